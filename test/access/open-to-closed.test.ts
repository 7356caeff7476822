import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@grove/typescript';
import { GroveCluster } from '../cluster/grove-cluster';
import { grove } from '../cluster/grove-command';
import { superuser } from '../cluster/superuser';
import { until } from '../cluster/until';
import { sendFourLetterWord } from '../cluster/zookeeper-server';
import { post, type TestCredential } from './protocol-clients';

/** Follows the steps of docs/operations/access-control.md with the CLI. The tests share one cluster and depend on their order. */

jest.setTimeout(60_000);

const app: TestCredential = { scheme: 'password', credential: 'app:pass word' };
let cluster: GroveCluster;
let adminPassword = '';

const anonymous = (...args: string[]) => grove(cluster.endpoints(), ...args);
const tried = (...args: string[]) => anonymous('--auth', `password:alice:${adminPassword}`, ...args);
async function admin(...args: string[]): Promise<string> {
  const { code, out, err } = await tried(...args);
  if (code !== 0) throw new Error(err);
  return out;
}
const call = (method: string, request: object, credential?: TestCredential) => post(cluster.endpoint(1), method, request, credential);
const auditText = (): string => readFileSync(join(cluster.dataDirectory(1), 'audit.log'), 'utf8');
const auditLines = (): Record<string, unknown>[] =>
  auditText()
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>);

function fileOf(name: string, content: Buffer | string): string {
  writeFileSync(join(cluster.directory, name), content);
  return join(cluster.directory, name);
}

beforeAll(async () => {
  const flags = { ...superuser.flags, 'audit-log': 'audit.log', 'four-letter-words': '*' };
  cluster = await GroveCluster.start({ name: 'access', replicas: 1, zooKeeper: true, flags });
});
afterAll(() => cluster.close());

test('only the superuser can create the first administrator, and anonymous access continues afterwards', async () => {
  expect(await anonymous('access', 'init')).toMatchObject({
    code: 1,
    out: '',
    err: expect.stringContaining('GROVE_SUPERUSER_DIGEST') as string,
  });
  adminPassword = (await anonymous(...superuser.args, 'access', 'init', 'alice', '--open')).out.trim();
  await call('Create', { path: '/billing/keys/k', parents: true, data: btoa('secret data') });
  await expect(call('GetData', { path: '/zookeeper/access' })).rejects.toThrow('NOAUTH');
});

test('FollowHolders rejects a denied caller even if the holders are cached for another caller', async () => {
  const addUser = ['access', 'user', 'add', 'app', '--password-file', fileOf('password', Buffer.from('\ufeffpass word\r\n', 'utf16le'))];
  expect((await tried(...addUser)).err).toContain('fewer than 16 characters');
  await admin(...addUser, '--allow-short-password');
  await call('RecipeService/Hold', { path: '/billing/keys/lock', id: 'a'.repeat(32) });
  const follow = async (headers: object) => {
    const request = { method: 'POST', headers: { 'content-type': 'application/json', ...headers }, body: '{"path":"/billing/keys/lock"}' };
    const reader = (await fetch(`http://${cluster.endpoint(1)}/grove.v1.RecipeService/FollowHolders`, request)).body?.getReader();
    return { first: Buffer.from(((await reader?.read())?.value as Uint8Array | undefined) ?? []).toString(), reader };
  };
  const asApp = { authorization: `Basic ${btoa(app.credential)}` };
  const before = [await follow({}), await follow(asApp)];
  await admin('access', 'deny', '/billing/keys', 'user:app');
  const streams = [...before, await follow(asApp), await follow({})];
  expect(streams.map(({ first }) => /NOAUTH|holders/.exec(first)?.[0])).toEqual(['holders', 'holders', 'NOAUTH', 'holders']);
  for (const { reader } of streams) await reader?.cancel();
});

test('after `grove access close`, only policy rules grant access', async () => {
  await admin('access', 'role', 'add', 'billing', 'user:app');
  await admin('access', 'grant', '/billing', 'role:billing', 'all');
  await admin('access', 'close');
  await expect(call('GetData', { path: '/billing' })).rejects.toThrow('anonymous access is disabled');
  await expect(call('OpenSession', {})).rejects.toThrow('AUTHFAILED');
  await expect(call('GetData', { path: '/billing' }, { ...app, credential: 'app:guess' })).rejects.toThrow('invalid user name or password');
  await expect(call('GetData', { path: '/billing/keys/k' }, app)).rejects.toThrow('NOAUTH');
  await expect(call('DiagnosticsService/Examine', {}, app)).rejects.toThrow('NOAUTH');
  await call('RecipeService/Hold', { path: '/billing/lock', id: 'b'.repeat(32) }, app);
  const { out } = await anonymous('--auth', `password:${app.credential}`, 'ls', '-R', '/');
  expect(out).toContain('/billing/lock');
  expect(out).not.toMatch(/keys|access|quota/);
});

test('unauthenticated endpoints reveal no znode paths', async () => {
  const words = ['dump', 'wchc', 'wchp', 'cons', 'mntr'].map((word) => sendFourLetterWord(cluster.zooKeeperEndpoints()[0] ?? '', word));
  const pages = ['/metrics', '/status', '/readyz?verbose'].map(async (page) => (await fetch(cluster.httpUrl(1, page))).text());
  expect((await Promise.all([...words, ...pages])).join()).not.toContain('billing');
});

test('import copies sasl ACL entries, and they match the user with the same name', async () => {
  await admin('create', '/source', 'x', '--acl', 'sasl:app:r');
  await admin(
    'import',
    '--from',
    `zookeeper://${cluster.zooKeeperEndpoints()[0]}/source`,
    '/billing/copy',
    '--once',
    '--from-auth',
    'digest:super:secret',
  );
  expect(await call('GetAcl', { path: '/billing/copy' }, app)).toMatchObject({ acl: [{ identity: { scheme: 'sasl', id: 'app' } }] });
});

test('`grove access apply` accepts the output of `grove access show`, and an invalid change leaves the policy unchanged', async () => {
  const shown = await admin('access', 'show', '--json');
  expect(shown).not.toContain('scrypt');
  await admin('access', 'apply', fileOf('policy.json', shown));
  expect((await tried('access', 'apply', fileOf('typo.json', shown.replace('"deny"', '"denny"')))).err).toContain('rules[1]');
  expect((await tried('access', 'user', 'remove', 'alice')).err).toContain('the role admin needs a member');
  expect(await admin('access', 'show', '--json')).toBe(shown);
});

test('the audit log records denials and each acknowledged write once, even after kill -9, and contains no secrets', async () => {
  const client = await connect({ endpoints: cluster.endpoints(), auth: [app] });
  const created = await Promise.all(Array.from({ length: 50 }, () => client.create('/billing/"n', 'secret data', { sequential: true })));
  await cluster.kill(1);
  cluster.startReplica(1);
  await client.setData('/billing', '');
  await client.close();
  await until('the last line is written', 10_000, () =>
    auditLines().some(({ path, operation }) => operation === 'setData' && path === '/billing'),
  );
  const lines = auditLines();
  const common = { identity: ['user:app'], address: '127.0.0.1', operation: 'create', result: 'OK' };
  expect(lines.filter(({ path }) => String(path).includes('"n'))).toMatchObject(
    created.map(({ path, zxid }) => ({ ...common, path, zxid })),
  );
  expect(lines).toContainEqual(expect.objectContaining({ ...common, operation: 'getData', result: 'NOAUTH', path: '/billing/keys/k' }));
  expect(lines).toContainEqual(expect.objectContaining({ identity: [], operation: 'login app', result: 'AUTHFAILED' }));
  const secrets = ['secret', 'pass word', 'guess', adminPassword, superuser.flags['superuser-digest']];
  expect(secrets.filter((secret) => (auditText() + cluster.readLog(1)).includes(secret))).toEqual([]);
});

test('a planned rotation invalidates the old password immediately, and removing a user disconnects its sessions', async () => {
  const client = await connect({ endpoints: cluster.endpoints(), auth: [app] });
  await admin('access', 'user', 'password', 'app', '--keep-sessions');
  await expect(call('GetData', { path: '/billing' }, app)).rejects.toThrow('AUTHFAILED');
  await client.getData('/billing');
  await admin('access', 'user', 'remove', 'app');
  await expect(client.getData('/billing')).rejects.toThrow('the user was removed');
});

test('an administrator can save a backup and remove the policy', async () => {
  await admin('backup', 'save', join(cluster.directory, 'backup'));
  await admin('access', 'remove', '--force');
  expect(await call('GetData', { path: '/billing/keys/k' })).toMatchObject({ data: btoa('secret data') });
});
