import { createHash } from 'node:crypto';
import { changePolicy, createPolicy, type Acl, type GroveClient } from '@grove/typescript';
import { startReplica, type LocalCluster } from '@grove/local-cluster';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { rightNames } from '@grove/access-policy';
import { until } from '../../cluster/until';

const digestOf = (credential: string): string => `${credential.split(':')[0]}:${createHash('sha1').update(credential).digest('base64')}`;
const aclOf = (scheme: string, id: string): Acl[] => [{ rights: 31, identity: { scheme, id } }];
const subject = 'world:anyone';

jest.setTimeout(30_000);

let replica: LocalCluster;
let admin: GroveClient;
let other: Recipes;
let grove: Recipes;

beforeAll(async () => {
  replica = await startReplica({ settings: { 'superuser-digest': digestOf('root:secret') } });
  other = await connectRecipes({ endpoints: replica.endpoints, auth: [{ scheme: 'digest', credential: 'root:secret' }] });
  admin = other.client;
  await createPolicy(admin, {
    anonymous: true,
    users: [],
    roles: [{ name: 'admin', members: ['oidc:boss'] }],
    rules: [{ path: '/', who: subject, allow: rightNames }],
  });
  grove = await connectRecipes({ endpoints: replica.endpoints });
}, 60_000);

afterAll(async () => {
  await Promise.all([grove.close(), other.close()]);
  await replica.stop();
});

const eventually = (check: () => boolean | Promise<boolean>): Promise<boolean> => until(String(check), 4_000, check);

const mechanisms = {
  policy: {
    revoke: (path: string) =>
      changePolicy(admin, (policy) => ({ ...policy, rules: [...policy.rules, { path, who: subject, deny: rightNames }] })),
    grant: (path: string) => changePolicy(admin, (policy) => ({ ...policy, rules: policy.rules.filter((rule) => rule.path !== path) })),
  },
  acl: {
    revoke: (path: string) => admin.setAcl(path, aclOf('digest', digestOf('bob:secret'))),
    grant: (path: string) => admin.setAcl(path, aclOf('world', 'anyone')),
  },
};

describe.each(['policy', 'acl'] as const)('access revoked by %s', (name) => {
  const { revoke, grant } = mechanisms[name];

  test('a cache whose root becomes unreadable is not live, keeps its content, reports the error, and catches up afterwards', async () => {
    const path = `/${name}-root`;
    await admin.create(`${path}/child`, 'kept', { parents: true });
    await grove.client.sync();
    await using cache = await grove.cache(path);
    const changes: unknown[] = [];
    const errors: string[] = [];
    cache.onChange((change) => changes.push(change));
    const stop = grove.onEvent((event) => event.type === 'failed' && event.path === path && errors.push(String(event.error)));
    await revoke(path);
    await admin.setData(path, 'new');
    await grove.client.sync();
    expect([cache.isLive, cache.get()?.text]).toEqual([false, '']);
    await eventually(() => errors.length > 0);
    stop();
    expect([errors[0], cache.get(`${path}/child`)?.text, changes]).toEqual([expect.stringContaining('NOAUTH'), 'kept', []]);
    await grant(path);
    await eventually(() => cache.isLive);
    expect(cache.get()?.text).toBe('new');
  });

  test('a cache keeps a child that it may no longer read, catches up when access returns, and reports later changes once', async () => {
    const path = `/${name}-tree/child`;
    await admin.create(`${path}/below`, 'kept', { parents: true });
    await grove.client.sync();
    await using cache = await grove.cache(`/${name}-tree`);
    const errors: string[] = [];
    const stop = grove.onEvent((event) => event.type === 'failed' && errors.push(String(event.error)));
    await revoke(path);
    await admin.setData(path, 'new');
    await eventually(() => errors.length > 0);
    stop();
    expect(errors[0]).toContain(`NOAUTH: ${path}:`);
    expect([cache.isLive, cache.get(path)?.text, cache.get(`${path}/below`)?.text]).toEqual([false, '', 'kept']);
    await grant(path);
    await eventually(() => cache.isLive && cache.get(path)?.text === 'new');
    const seen: unknown[] = [];
    cache.onChange(({ znode }) => seen.push(znode?.text));
    await grove.client.setData(path, 'last');
    await cache.close();
    expect(seen).toEqual(['last']);
    expect(await grove.client.checkWatches(cache.path)).toBe(false);
  });

  test('a waiter passes a barrier that was removed while the waiter had no access to it', async () => {
    const path = `/${name}-barrier`;
    await admin.create(path, '');
    const waiting = grove.barrier(path).wait({ timeoutMs: 4_000 });
    await eventually(() => grove.client.checkWatches(path));
    await revoke(path);
    await admin.delete(path);
    if (name === 'policy') await grant(path);
    await expect(waiting).resolves.toBeUndefined();
  });
});

test('a discovery drops an unreadable instance after it has been deleted', async () => {
  await admin.create('/service/a', 'a:80', { parents: true });
  await grove.client.sync();
  await using discovery = await grove.discover('/service');
  await mechanisms.acl.revoke('/service/a');
  await new Promise((reported) => grove.onEvent(reported));
  expect([discovery.isLive, discovery.instances.length]).toEqual([false, 1]);
  await admin.delete('/service/a');
  await eventually(() => discovery.isLive && discovery.instances.length === 0);
});

test.each([1, 2])(
  'a waiter acquires a permit (of %i in total) that was released while the waiter had no access to the semaphore',
  async (permits) => {
    const path = `/permits-${permits}`;
    const holds = await Promise.all(Array.from({ length: permits }, () => other.semaphore(path, permits)));
    const calls = jest.spyOn(grove.client.recipeCalls, 'attempt');
    const waiting = grove.semaphore(path, permits, () => 'held', { timeoutMs: 4_000 });
    await eventually(() => calls.mock.calls.length > 1);
    calls.mockRestore();
    await mechanisms.policy.revoke(path);
    for (const hold of holds) await hold.release();
    await mechanisms.policy.grant(path);
    expect(await waiting).toBe('held');
  },
);

test('a holder whose access is revoked loses its lock, and can still delete its lock node', async () => {
  const hold = await grove.lock('/held');
  await eventually(() => grove.client.checkWatches(hold.znode));
  await mechanisms.policy.revoke('/held');
  await eventually(() => !hold.isHeld);
  await hold.release();
  expect(await admin.exists(hold.znode, { consistency: 'linearizable' })).toBeNull();
  await mechanisms.policy.grant('/held');
});

test('a cache shows znodes that addAuth makes readable', async () => {
  await admin.create('/private', '');
  await admin.create('/private/a', 'secret', { acl: aclOf('digest', digestOf('bob:secret')) });
  await using bob = await connectRecipes({ endpoints: replica.endpoints });
  const cache = await bob.cache('/private');
  expect(cache.get('/private/a')).toBeUndefined();
  await bob.client.addAuth('digest', 'bob:secret');
  await eventually(() => cache.get('/private/a')?.text === 'secret');
});
