import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Right, anyone, digestIdentity } from '@grove/typescript';
import type { Operation } from '@grove/wire';
import { SUPERUSER } from '@grove/replica/testing/test-server.testkit';
import { formatAcl, parseAcl } from './input/acl-text';
import { TestClient } from '@grove/engine/testing/test-client';
import { newCliFixture, ok, type CliFixture } from './run-grove.testkit';

let fixture: CliFixture;
const grove = (...args: string[]): ReturnType<CliFixture['run']> => fixture.run(args);

beforeEach(async () => {
  fixture = await newCliFixture();
});

afterEach(() => fixture.stop());

const bob = ['--auth', 'digest:bob:secret'];

describe('ACL syntax', () => {
  test.each([
    'world:anyone:cdrwa',
    'auth::r',
    'ip:::1:r,ip:fe80::a:rw,ip:10.0.0.0/8:a',
    'x509:CN=me,O=we,C=de:cd',
    `digest:${digestIdentity('bob', 'secret').id}:cdrwa,world:anyone:r`,
  ])('%s round-trips', (text) => {
    expect(parseAcl(text).map(formatAcl).join(',')).toBe(text);
  });

  test.each(['', 'world:anyone', 'world:anyone:', 'world:anyone:x', 'anyone:r', 'world:anyone:r,', 'world:anyone:r,,world:anyone:r'])(
    'rejects "%s"',
    (text) => {
      expect(() => parseAcl(text)).toThrow('invalid ACL');
    },
  );
});

describe('ACLs and authentication', () => {
  test('an ACL admits the authenticated identity that it lists and denies others', async () => {
    expect(await grove(...bob, 'create', '/mine', 'x', '--acl', 'auth::cdrwa')).toEqual(ok('/mine\n'));
    const refused = await grove('get', '/mine');
    expect(refused).toMatchObject({ code: 1, out: '' });
    expect(refused.err).toMatch(/^grove: NOAUTH: \/mine \(.*--auth.*\)\n$/);
    expect(await grove(...bob, 'get', '/mine')).toEqual(ok('x'));
    expect(await fixture.run(['get', '/mine'], { environment: { GROVE_AUTH: 'digest:eve:x digest:bob:secret' } })).toEqual(ok('x'));
    expect(await grove(...bob, 'acl', 'get', '/mine')).toEqual(ok(`digest:${digestIdentity('bob', 'secret').id}:cdrwa\n`));
    expect(await grove(...bob, 'acl', 'set', '/mine', 'world:anyone:r', '-v', '0')).toEqual(ok(''));
    expect(await grove('get', '/mine')).toEqual(ok('x'));
    expect(await grove('--output', 'json', 'acl', 'get', '/mine')).toEqual(
      ok(`${JSON.stringify({ path: '/mine', acl: [{ scheme: 'world', id: 'anyone', rights: 'r' }] }, null, 2)}\n`),
    );
    expect((await grove('--auth', `digest:${SUPERUSER}`, 'acl', 'set', '/mine', 'world:anyone:r', '-v', '0')).err).toContain('BADVERSION');
  });

  test('acl set -R updates all descendants, and acl get -s shows the ACL version', async () => {
    await grove('create', '-p', '/a/b/c');
    expect(await grove('acl', 'set', '-R', '/a', 'world:anyone:cdrwa', '--output', 'json')).toEqual(
      ok('{\n  "path": "/a",\n  "changed": 3\n}\n'),
    );
    expect((await grove('acl', 'get', '-s', '/a/b/c')).out).toMatch(/^world:anyone:cdrwa\n(.+\n)*aversion +1\n/);
  });

  test("acl set -R skips a znode that is deleted meanwhile, and does not overwrite a concurrent change of the root's ACL", async () => {
    await grove('create', '-p', '/a/b/c');
    const other = new TestClient(fixture.server.cluster).open(1);
    const interfere = (interference: Operation): void => {
      fixture.server.onOperation = ({ type }) => type === 'setAcl' && other.do(interference);
    };
    interfere({ type: 'delete', path: '/a/b/c', version: null });
    expect(JSON.parse((await grove('acl', 'set', '-R', '/a', 'world:anyone:ra', '--json')).out)).toEqual({ path: '/a', changed: 2 });
    interfere({ type: 'setAcl', path: '/a', acl: [{ rights: Right.read | Right.admin, identity: anyone }], aversion: null });
    expect((await grove('acl', 'set', '-R', '/a', 'world:anyone:cdrwa', '-v', '1')).err).toContain('BADVERSION');
    expect(await grove('acl', 'get', '/a')).toEqual(ok('world:anyone:ra\n'));
  });

  test('whoami prints the identities as a table or as JSON', async () => {
    expect(await grove(...bob, 'whoami')).toEqual(ok('ip      127.0.0.1\ndigest  bob\n'));
    expect(JSON.parse((await grove('whoami', '--output', 'json')).out)).toEqual([{ scheme: 'ip', id: '127.0.0.1' }]);
  });

  test.each([
    [['--auth', 'digest:nobody', 'whoami'], 2, 'grove: --auth digest: must be followed by USER:PASSWORD'],
    [['--auth', 'bob', 'whoami'], 2, 'grove: --auth requires SCHEME:CREDENTIAL'],
    [['--auth', 'kerberos:secret', 'whoami'], 1, 'grove: AUTHFAILED: unsupported authentication scheme'],
    [['acl', 'set', '/', 'nonsense'], 2, 'grove: invalid ACL "nonsense"'],
    [['--tls-cert', 'x', 'ls', '/'], 2, 'grove: --tls-cert and --tls-key must be used together'],
    [['--tls-ca', '/none/such', 'ls', '/'], 2, 'grove: --tls-ca: ENOENT'],
  ] as const)('%j prints a one-line error without the secret and exits with %d', async (args, code, line) => {
    const ran = await grove(...args);
    expect({ code: ran.code, out: ran.out }).toEqual({ code, out: '' });
    expect(ran.err.split('\n')[0]).toContain(line);
    expect(ran.err).not.toContain('secret');
  });

  test('--tls fails against a plaintext replica', async () => {
    const ran = await grove('--tls', '--timeout', '0.3', 'ls', '/');
    expect(ran.code).toBe(1);
    expect(ran.err).toContain('CONNECTIONLOSS');
  });
});

describe('quotas', () => {
  test('sets a quota, lists it with its usage, and removes it', async () => {
    await grove('create', '-p', '/q/n', '12345');
    expect(await grove('quota', 'set', '/q', '-N', '10')).toEqual(ok(''));
    expect(await grove('quota', 'set', '/q', '--bytes-soft', '100')).toEqual(ok(''));
    expect(await grove('quota', 'list')).toEqual(
      ok('PATH  ZNODES  SOFT  HARD  BYTES  SOFT  HARD\n/q    2       -     10    5      100   -\n'),
    );
    expect(JSON.parse((await grove('--output', 'json', 'quota', 'list', '/q/n')).out)).toEqual([
      { path: '/q', quota: { countHard: 10, countSoft: -1, bytesHard: -1, bytesSoft: 100 }, count: 2, bytes: 5 },
    ]);
    expect(await grove('quota', 'remove', '/q')).toEqual(ok(''));
    expect(await grove('quota', 'list', '/q')).toEqual(ok(''));
    expect((await grove('quota', 'remove', '/q')).err).toContain('NONODE');
  });

  test.each([
    [['quota', 'set', '/q'], 'grove: specify at least one limit'],
    [['quota', 'set', '/q', '-N', '1.5'], 'error: option'],
    [['quota', 'set', '/q', '-N', '0'], 'error: option'],
    [['quota', 'frobnicate'], "error: unknown command 'frobnicate'"],
  ] as const)('%j is a usage error', async (args, line) => {
    const ran = await grove(...args);
    expect(ran.code).toBe(2);
    expect(ran.err.split('\n')[0]).toContain(line);
  });
});

describe('znode kinds and subtrees', () => {
  test('create supports containers, TTL znodes and missing parents', async () => {
    expect(await grove('create', '--container', '/c')).toEqual(ok('/c\n'));
    expect(await grove('create', '-t', '5s', '-s', '/t-')).toEqual(ok('/t-0000000001\n'));
    expect((await grove('stat', '/c')).out).toMatch(/\nkind +container\n/);
    expect((await grove('stat', '/t-0000000001')).out).toMatch(/\nkind +ttl\n(.+\n)*ttlMs +5000\n/);
    expect(await grove('create', '--parents', '/x/y/z', 'deep')).toEqual(ok('/x/y/z\n'));
    expect(await grove('count', '/x')).toEqual(ok('2\n'));
    expect((await grove('create', '-e', '-c', '/no')).err).toContain('only one of');
  });

  test("rm -r uses one write, or several if the subtree exceeds the server's limit", async () => {
    await grove('create', '-p', '/d/e/f');
    expect(JSON.parse((await grove('rm', '-r', '/d', '--output', 'json')).out)).toEqual([{ path: '/d', deleted: 3 }]);
    const parts = Array.from({ length: 3_334 }, (_, index) => ({ op: 'create', path: `/d/${index}/below/deep`, parents: true }));
    await fixture.run(['multi', '-'], { stdin: JSON.stringify(parts) });
    expect(JSON.parse((await grove('rm', '-r', '/d', '--output', 'json')).out)).toEqual([{ path: '/d', deleted: 10_003 }]);
    expect(fixture.server.znodes.size).toBe(1);
    expect((await grove('rm', '-r', '/d')).err).toContain('NONODE');
  });

  test('ls lists children that span several pages', async () => {
    const parts = Array.from({ length: 1_050 }, (_, index) => ({
      op: 'create',
      path: `/p/n${String(index).padStart(4, '0')}`,
      parents: true,
    }));
    await fixture.run(['multi', '-'], { stdin: JSON.stringify(parts) });
    const names = parts.map(({ path }) => path.slice('/p/'.length));
    expect((await grove('ls', '/p')).out).toBe(names.map((name) => `${name}\n`).join(''));
    expect((await grove('ls', '-R', '/p')).out.split('\n')).toHaveLength(1_052);
  });

  test('getEphemerals lists ephemeral znodes with their sessions', async () => {
    const holder = await fixture.connect();
    await holder.create('/mine', new Uint8Array(0), { ephemeral: true });
    await holder.create('/stays', new Uint8Array(0));
    expect(await grove('ephemerals')).toEqual(ok(`${holder.sessionId}  /mine\n`));
    expect(await grove('ephemerals', '/', '--session', '1')).toEqual(ok(''));
    expect(JSON.parse((await grove('ephemerals', '--output', 'json')).out)).toEqual([{ path: '/mine', session: holder.sessionId }]);
    await holder.close();
  });

  test('multi supports every operation type', async () => {
    const parts = [
      { op: 'checkNotExists', path: '/m' },
      { op: 'create', path: '/m/n', data: 'a"b', parents: true, acl: 'world:anyone:cdrwa' },
      { op: 'create', path: '/m/t', ttlMs: 1000 },
      { op: 'get', path: '/m/n' },
      { op: 'ls', path: '/m' },
      { op: 'exists', path: '/m/t' },
      { op: 'delete', path: '/m', subtree: true },
    ];
    const file = join(fixture.directory, 'parts.json');
    writeFileSync(file, JSON.stringify(parts));
    expect(await grove('multi', file)).toEqual(ok('ok\n/m/n\n/m/t\n"a\\"b"\nn t\nok\nok\n'));
    const { results } = JSON.parse((await grove('--output', 'json', 'multi', file)).out) as { results: { result: object | null }[] };
    expect(results[3]?.result).toMatchObject({ type: 'getData', data: 'a"b', encoding: 'utf8' });
    expect(fixture.server.znodes.size).toBe(1);
  });

  test.each([
    [{ op: 'create', path: '/a', ttlMs: 'long' }, '"ttlMs" must be an integer'],
    [{ op: 'create', path: '/a', ttlMs: 5, container: true }, 'only one of'],
    [{ op: 'create', path: '/a', acl: 'anyone' }, 'invalid ACL'],
    [{ op: 'create', path: '/a', acl: [] }, '"acl" must be a string'],
    [{ op: 'frobnicate', path: '/a' }, '"op" must be create'],
  ])('multi rejects the part %j', async (part, line) => {
    const ran = await fixture.run(['multi', '-'], { stdin: JSON.stringify([part]) });
    expect(ran.code).toBe(2);
    expect(ran.err).toContain(line);
  });
});
