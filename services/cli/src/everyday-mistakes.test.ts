import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ErrorCode, GroveError, digestIdentity } from '@grove/typescript';
import { CliError, formatError } from './errors/cli-error';
import { explainForCommand } from './client/command-remedies';
import { checkIdentityArguments } from './input/identity-mistakes';
import { newCliFixture, type CliFixture, type RunResult } from './run-grove.testkit';

let fixture: CliFixture;
const grove = (line: string): Promise<RunResult> => fixture.run(line.split(' ').map((word) => word.replace('DIR', fixture.directory)));
const pem = (label: string): string => `-----BEGIN ${label}-----\nAAAA\n-----END ${label}-----\n`;

beforeAll(async () => {
  fixture = await newCliFixture();
  const files = {
    text: 'text',
    cert: pem('CERTIFICATE'),
    key: pem('PRIVATE KEY'),
    encrypted: pem('ENCRYPTED PRIVATE KEY'),
    ephemeral: '[{"op": "create", "path": "/e", "ephemeral": true}]',
  };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(fixture.directory, name), content);
  await grove('create /a');
});
afterAll(() => fixture.stop());

test.each([
  ['acl set /a digest:bob:secret:cdrwa', 2, 'openssl dgst'],
  ['acl set /a digest:bob:x:cdrwa', 2, 'placeholder'],
  ['create /b --acl world:anyone:r,digest:bob:secret:cdrwa', 2, 'not the password'],
  ['put /b x --acl digest:bob:secret:r', 2, 'not the password'],
  ['cp /a /b --acl digest:bob:secret:r', 2, 'not the password'],
  ['access grant /a digest:bob:secret all', 2, 'not the password'],
  ['access role add staff digest:bob:secret', 2, 'not the password'],
  ['access init digest:bob:secret', 2, 'not the password'],
  ['acl set -r /a world:anyone:r -v 9', 1, 'aversion'],
  ['lock /l ls -l', 2, 'put -- before the command'],
  ['backup restore DIR/text --data-dir d', 2, 'grove-replica recover'],
  ['backup inspect DIR/text', 1, 'grove backup save'],
  ['snapshot save DIR/backup', 2, 'grove backup'],
  ['delete /a', 2, 'grove rm PATH'],
  ['deleteall /a', 2, 'grove rm -r'],
  ['getAcl /a', 2, 'grove acl get'],
  ['setAcl /a world:anyone:r', 2, 'grove acl set'],
  ['getAllChildrenNumber /a', 2, 'grove count'],
  ['getEphemerals', 2, 'grove ephemerals'],
  ['quota del /a', 2, 'set, remove, list'],
  ['session list', 2, 'grove sessions'],
  ['rmr /a', 2, 'grove rm -r'],
  ['del /a', 2, 'grove rm PATH'],
  ['kv get a', 2, 'omit kv'],
  ['endpoint health', 2, 'grove check'],
  ['member delete 2', 2, 'list, add, remove'],
  ['-server h:1 ls /', 2, '--endpoints'],
  ['--cacert=ca.pem ls /', 2, '--tls-ca'],
  ['ls / --user bob:secret', 2, '--auth'],
  ['get /a --prefix', 2, 'grove ls -R'],
  ['get -w /a', 2, 'grove watch'],
  ['stat /a -z', 2, 'options are --at'],
  ['set /a x 0', 2, '--version'],
  ['create /b x world:anyone:r', 2, '--acl'],
  ['put /a hello world', 2, 'quote data'],
  ['acl set /a', 2, 'usage: grove acl set [options] <path> <list>'],
  ['set /a x -f DIR/text', 2, 'specify the data once'],
  ['create /b x -f DIR/text', 2, 'specify the data once'],
  ['set /a', 2, "'' for empty data"],
  ['put /a', 2, "'' for empty data"],
  ['create /x/y', 1, 'use -p'],
  ['set /x y', 1, 'grove put'],
  ['get /a/', 2, 'remove the trailing slash'],
  ['--endpoints https://127.0.0.1:1 ls', 2, 'remove https:// and pass --tls'],
  ['quota set /a --bytes 10MB', 2, 'without a unit'],
  ['put /a -f DIR/none', 1, 'correct the path'],
  ['multi DIR', 1, 'specify a file'],
  ['import DIR/text /b', 2, '--file'],
  ['--tls-ca DIR/key ls', 2, "use the CA's certificate"],
  ['--tls-cert DIR/key --tls-key DIR/cert ls', 2, 'swapped'],
  ['--tls-cert DIR/cert --tls-key DIR/encrypted ls', 2, 'openssl pkey'],
  ['create /subject --acl world:anyone:r,x509:/O=acme/CN=bob:cdrwa', 2, 'mean "CN=bob,O=acme"'],
  ['create /refused --acl x509:bob:r', 2, 'mean "CN=bob"'],
  ['create /pattern --acl x509:CN=intern-*:r', 2, 'no wildcards'],
  ['access grant /a x509:bob read', 2, 'mean "CN=bob"'],
  ['create /b -t 30', 2, 'with a unit'],
  ['create /b --ttl 30', 2, 'with a unit'],
  ['create /b @DIR/text', 2, 'use --file'],
  ['multi DIR/ephemeral', 2, 'would be deleted'],
  ['quota set /a --count 5 --count-soft 10', 2, 'below the hard limit'],
  ['lock /l true --timeout 5', 2, 'put -- before the command'],
  ['elect /l git checkout -- file', 2, 'wrong number of arguments before --'],
  ['watch /a --', 2, 'the command after -- is empty'],
  ['acl set /a ip:192.0.2.1:cdrwa', 1, '--allow-lockout'],
])('grove %s exits with %d, names the remedy and changes nothing', async (line, code, remedy) => {
  const ran = await grove(line);
  expect([...fixture.server.znodes.keys()]).toEqual(['/', '/a']);
  expect(ran.err.split('\n')[0]).toContain(remedy);
  expect(ran.err).not.toContain('secret');
  expect(ran.code).toBe(code);
});

test('-- accepts data that looks like a reference to a file', async () => {
  expect(await grove('set /a -- @DIR/text')).toMatchObject({ code: 0, err: '' });
  expect((await grove('get /a')).out).toBe(`@${fixture.directory}/text`);
});

/** Three lines of a terminal with 80 columns. */
const NOAUTH_LENGTH_MAX = 240 - 'grove: '.length;

test.each([
  ['get', [], 'authenticate with --auth'],
  ['acl set', [], 'admin permission'],
  ['get', [{ scheme: 'digest', credential: 'bob:secret' }], 'digest password of "bob"'],
])('NOAUTH in %s with %j is explained in three lines', (name, auth, remedy) => {
  const message = formatError(explainForCommand(name, { auth, connection: {} }, new GroveError(ErrorCode.NOAUTH, '/app/config')));
  expect(message).toContain(remedy);
  expect(message.length).toBeLessThanOrEqual(NOAUTH_LENGTH_MAX);
});

test('every SHA-1 hash is accepted, and a longer hash only for ZooKeeper', () => {
  const check = (name: string, id: string) => (): void => checkIdentityArguments(name, [], `digest:${id}:r`);
  for (let password = 0; password < 200; password++) expect(check('create', digestIdentity('bob', String(password)).id)).not.toThrow();
  const sha256 = `bob:${Buffer.alloc(32).toString('base64')}`;
  expect(check('export', sha256)).not.toThrow();
  expect(check('import', sha256)).toThrow('no login can match');
});

const notSuperuser = new GroveError(ErrorCode.NOAUTH, '', 'any text', 0, 0, 'SUPERUSER_REQUIRED');

describe.each([notSuperuser, Object.assign(new CliError('h:1: NOAUTH: any text'), { cause: notSuperuser })])('$message', (error) => {
  test.each([
    [[], 'pass --auth digest:USER:PASSWORD'],
    [[{ scheme: 'digest', credential: 'admin:secret' }], '"admin" does not match'],
    [[{ scheme: 'password', credential: 'ann:secret' }], 'add your identity to the admin role'],
  ])('with the credentials %j names the remedy in three lines', (auth, text) => {
    const message = formatError(explainForCommand('backup save', { auth, connection: {} }, error));
    expect(message).toContain(text);
    expect(message.length).toBeLessThanOrEqual(NOAUTH_LENGTH_MAX);
    expect(message).not.toMatch(/secret|--superuser-x509/);
  });
});

test('a refusal shows the identity of the client certificate', () => {
  const tls = { certFile: join(fixture.directory, 'admin.crt'), keyFile: join(fixture.directory, 'admin.key') };
  const request = 'req -x509 -newkey ed25519 -nodes -subj /O=acme/CN=admin'.split(' ');
  execFileSync('openssl', [...request, '-out', tls.certFile, '-keyout', tls.keyFile], { stdio: 'ignore' });
  const explain = (code: number): string =>
    formatError(explainForCommand('get', { auth: [], connection: { tls } }, new GroveError(code, '/a')));
  expect(explain(ErrorCode.NOAUTH)).toContain('x509:CN=admin,O=acme');
  expect(explain(ErrorCode.NONODE)).not.toContain('x509');
});

test('a credential without a scheme is answered with the scheme for each kind of user', () => {
  const error = new GroveError(ErrorCode.AUTHFAILED, '', 'any text', 0, 0, 'UNSUPPORTED_SCHEME');
  expect(formatError(error)).toContain('digest:USER:PASSWORD for the superuser');
});
