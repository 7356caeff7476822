import { TestServer } from '@grove/replica/testing/test-server.testkit';
import { ErrorCode, GroveError, Right, anyone, connect, digestIdentity, ownAcl, type Child, type GroveClient } from './index';

const none = new Uint8Array(0);
const text = (value: string): Uint8Array => Buffer.from(value);
let server: TestServer;
let client: GroveClient;

beforeEach(async () => {
  server = await TestServer.start();
  client = await connect({ endpoints: [server.endpoint] });
});

afterEach(async () => {
  await client.close();
  await server.stop();
});

describe('create', () => {
  test.each([
    [{}, 'persistent', 0],
    [{ ephemeral: true }, 'ephemeral', 0],
    [{ container: true }, 'container', 0],
    [{ ttlMs: 5_000, sequential: true }, 'ttl', 5_000],
  ] as const)('with %j creates a %s znode', async (options, kind, ttlMs) => {
    const { stat } = await client.create('/a', none, options);
    expect(stat).toMatchObject({ kind, ttlMs });
  });

  test('rejects conflicting kinds without sending a request', async () => {
    await expect(client.create('/a', none, { ephemeral: true, ttlMs: 1 })).rejects.toMatchObject({ name: 'BADARGUMENTS', path: '/a' });
    expect(server.znodes.has('/a')).toBe(false);
  });

  test('creates missing parents with the same ACL', async () => {
    const acl = [{ rights: Right.read, identity: anyone }];
    await expect(client.create('/a/b/c', none)).rejects.toMatchObject({ name: 'NONODE' });
    await client.create('/a/b/c', text('x'), { parents: true, acl });
    expect((await client.getAcl('/a')).acl).toEqual(acl);
    expect((await client.getData('/a/b')).data).toHaveLength(0);
  });
});

test('delete removes a subtree and returns the number of deleted znodes', async () => {
  await client.create('/a/b/c', none, { parents: true });
  await expect(client.delete('/a')).rejects.toMatchObject({ name: 'NOTEMPTY' });
  expect(await client.delete('/a', { subtree: true })).toMatchObject({ deleted: 3 });
  expect(server.znodes.size).toBe(1);
});

describe('paginated children', () => {
  beforeEach(async () => {
    await client.create('/p', none);
    await Promise.all(
      Array.from({ length: 25 }, (_, index) => client.create(`/p/${String(index).padStart(2, '0')}`, text(`data ${index}`))),
    );
  });

  test('returns each child once despite concurrent creates and deletes', async () => {
    const names: string[] = [];
    const sizes: number[] = [];
    for await (const { children, stat } of client.getChildrenPages('/p', { pageSize: 10 })) {
      sizes.push(children.length);
      names.push(...children.map(({ name }) => name));
      expect(stat.numChildren).toBeGreaterThan(20);
      await client.delete(`/p/${names[0]}`).catch(() => undefined);
    }
    expect(sizes).toEqual([10, 10, 5]);
    expect(new Set(names).size).toBe(25);
  });

  test('includes data and Stat on request, except for unreadable children', async () => {
    await client.setAcl('/p/01', [{ rights: Right.read, identity: { scheme: 'ip', id: '10.0.0.1' } }]);
    const found = new Map<string, Child>();
    for await (const child of client.children('/p', { withData: true, pageSize: 7 })) found.set(child.name, child);
    expect(found.size).toBe(25);
    expect(Buffer.from(found.get('24')?.data ?? none).toString()).toBe('data 24');
    expect(found.get('24')?.stat?.dataLength).toBe(7);
    expect(found.get('01')).toMatchObject({ stat: null });
    expect(found.get('01')?.data).toHaveLength(0);
    for await (const { stat, data } of client.children('/p')) expect([stat, data.length]).toEqual([null, 0]);
  });

  test('stops fetching after an early break, and fails for a missing znode', async () => {
    const received = jest.spyOn(server, 'onOperation');
    for await (const _ of client.children('/p', { pageSize: 1 })) break;
    await client.sync();
    expect(received.mock.calls).toMatchObject([[{ type: 'getChildren' }], [{ type: 'sync' }]]);
    await expect(client.children('/none').next()).rejects.toMatchObject({ name: 'NONODE', path: '/none' });
  });

  test('sets the watch only once, when it fetches the first page', async () => {
    const received = jest.spyOn(server, 'onOperation');
    for await (const page of client.getChildrenPages('/p', { pageSize: 10, watch: () => undefined })) expect(page.zxid).toBeGreaterThan(0);
    expect(received.mock.calls.map(([operation]) => 'watch' in operation && operation.watch)).toEqual([true, false, false]);
  });
});

describe('access control', () => {
  test('addAuth and setAcl restrict access, as reported by getAcl and whoAmI', async () => {
    await client.addAuth('digest', 'bob:secret');
    expect(await client.whoAmI()).toEqual([
      { scheme: 'ip', id: '127.0.0.1' },
      { scheme: 'digest', id: 'bob' },
    ]);
    await client.create('/mine', text('x'), { acl: ownAcl });
    // Test vector for super:admin from ZooKeeper's documentation.
    expect(digestIdentity('super', 'admin')).toEqual({ scheme: 'digest', id: 'super:xQJmxLMiHGwaqBvst5y6rkB6HQs=' });
    expect((await client.getAcl('/mine')).acl).toEqual([{ rights: Right.all, identity: digestIdentity('bob', 'secret') }]);
    const other = await connect({ endpoints: [client.endpoint ?? ''] });
    await expect(other.getData('/mine')).rejects.toMatchObject({ name: 'NOAUTH', path: '/mine' });
    await other.close();
    const bob = await connect({ endpoints: [client.endpoint ?? ''], auth: [{ scheme: 'digest', credential: 'bob:secret' }] });
    expect((await bob.getData('/mine')).data).toHaveLength(1);
    const { stat } = await bob.setAcl('/mine', [{ rights: Right.all, identity: anyone }], { version: 0 });
    expect(stat.aversion).toBe(1);
    await expect(bob.setAcl('/mine', ownAcl, { version: 0 })).rejects.toMatchObject({ name: 'BADVERSION' });
    await bob.close();
  });

  test('connect fails if a credential is rejected', async () => {
    const attempt = connect({ endpoints: [client.endpoint ?? ''], auth: [{ scheme: 'digest', credential: 'no colon' }] });
    await expect(attempt).rejects.toMatchObject({ code: ErrorCode.AUTHFAILED, name: 'AUTHFAILED' });
  });
});

test('sets, lists and removes quotas; omitted limits are unlimited', async () => {
  await client.create('/q/n', text('12345'), { parents: true });
  await client.setQuota('/q', { countHard: 10, bytesSoft: 100 });
  expect(await client.listQuotas()).toEqual([
    { path: '/q', quota: { countHard: 10, countSoft: -1, bytesHard: -1, bytesSoft: 100 }, count: 2, bytes: 5 },
  ]);
  await client.removeQuota('/q');
  expect(await client.listQuotas('/q/n')).toEqual([]);
  await expect(client.removeQuota('/q')).rejects.toMatchObject({ name: 'NONODE' });
});

test('supports getAllChildrenNumber, getEphemerals and multiRead', async () => {
  await client.create('/c/d/e', text('deep'), { parents: true });
  await client.create('/c/mine', none, { ephemeral: true });
  expect(await client.getAllChildrenNumber('/c')).toMatchObject({ count: 3 });
  expect((await client.getEphemerals()).paths).toEqual(['/c/mine']);
  expect((await client.getEphemerals('/other')).paths).toEqual([]);
  const { results } = await client.multiRead([
    { type: 'getData', path: '/c/d/e' },
    { type: 'exists', path: '/none' },
    { type: 'getChildren', path: '/c' },
  ]);
  expect(results).toMatchObject([
    { code: 0, result: { type: 'getData', data: text('deep') } },
    { code: ErrorCode.NONODE, result: null },
    { code: 0, result: { type: 'getChildren', children: ['mine', 'd'] } },
  ]);
});

test('a multi supports checkNotExists and reads its own writes', async () => {
  const { results } = await client.multi([
    { type: 'checkNotExists', path: '/lock' },
    { type: 'create', path: '/lock', data: text('me'), kind: 'persistent', sequential: false },
    { type: 'getData', path: '/lock' },
  ]);
  expect(results[2]?.result).toMatchObject({ type: 'getData', data: text('me') });
  await expect(client.multi([{ type: 'checkNotExists', path: '/lock' }])).rejects.toMatchObject({ name: 'NODEEXISTS' });
});

describe('watches', () => {
  test('checks and removes watches by type, leaving other types', async () => {
    await client.create('/w', none);
    await client.getData('/w', { watch: () => undefined });
    await client.addWatch('/w', () => undefined, { recursive: true });
    expect(await client.checkWatches('/w', 'data')).toBe(true);
    expect(await client.checkWatches('/w', 'children')).toBe(false);
    await client.removeWatches('/w', { type: 'data' });
    expect(await client.checkWatches('/w', 'data')).toBe(false);
    expect(await client.checkWatches('/w')).toBe(true);
    await expect(client.removeWatches('/w', { type: 'data' })).rejects.toBeInstanceOf(GroveError);
    await client.removeWatches('/w');
    expect(server.engine.status().watches).toBe(0);
  });

  test('removing one listener keeps the others, including one still being added', async () => {
    const ignore = (): void => undefined;
    await client.create('/w', none);
    const first = await client.addWatch('/w', ignore);
    await client.addWatch('/w', ignore, { recursive: true });
    const read = client.getData('/w', { watch: ignore });
    const added = client.addWatch('/w', ignore);
    await first.remove();
    await read;
    const second = await added;
    const has = (type: 'data' | 'persistent' | 'persistentRecursive'): Promise<boolean> => client.checkWatches('/w', type);
    expect([await has('data'), await has('persistent'), await has('persistentRecursive')]).toEqual([true, true, true]);
    await second.remove();
    await second.remove();
    expect([await has('data'), await has('persistent'), await has('persistentRecursive')]).toEqual([true, false, true]);
    // The client's own watch registry must still hold the data watch and the recursive watch. Verify this by removing both locally.
    await server.stop();
    while (client.state === 'CONNECTED') await new Promise((resolve) => setTimeout(resolve, 5));
    await client.removeWatches('/w', { type: 'data', local: true });
    await client.removeWatches('/w', { type: 'persistentRecursive', local: true });
    await expect(client.removeWatches('/w', { local: true })).rejects.toMatchObject({ name: 'NOWATCHER' });
    await client.close(1);
  });

  test('removes watches locally while disconnected', async () => {
    await client.addWatch('/w', () => undefined);
    await server.stop();
    while (client.state === 'CONNECTED') await new Promise((resolve) => setTimeout(resolve, 5));
    await expect(client.removeWatches('/w', { type: 'data', local: true })).rejects.toMatchObject({ name: 'NOWATCHER' });
    await client.removeWatches('/w', { local: true });
    await expect(client.removeWatches('/w', { local: true })).rejects.toMatchObject({ name: 'NOWATCHER' });
    await client.close(1);
  });
});

test('a getData result is a plain object whose accessors are not enumerable', async () => {
  await client.create('/plain', text('7'));
  const result = await client.getData('/plain');
  expect([result.text, result.json()]).toEqual(['7', 7]);
  expect(Object.keys(result)).toEqual(['data', 'stat', 'zxid']);
  expect(Object.getPrototypeOf(result)).toBe(Object.prototype);
});
