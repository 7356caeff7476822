import { connect, historyInfo, ownAcl, type GroveClient } from '@grove/typescript';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove } from '../../cluster/grove-command';
import { until } from '../../cluster/until';

jest.setTimeout(60_000);

const BOB = { scheme: 'digest', credential: 'bob:secret' };
const ID = '0123456789abcdef';

let cluster: GroveCluster;
let client: GroveClient;
let recipes: Recipes;

const run = (...args: string[]) => grove(cluster.endpoints(), '--auth', 'digest:bob:secret', ...args);
const nodes = (method: string, target: string, body?: string) =>
  fetch(`http://${cluster.endpoint(1)}/v1/nodes${target}`, { method, ...(body !== undefined && { body }) });
const isGone = (path: string) => async () => (await client.exists(path)) === null;

async function post(method: string, request: object): Promise<Record<string, unknown>> {
  const response = await fetch(`http://${cluster.endpoint(1)}/grove.v1.${method}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ ...request, call: { credentials: [{ ...BOB, credential: btoa(BOB.credential) }] } }),
  });
  return (await response.json()) as Record<string, unknown>;
}

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'protective-rules', replicas: 1, flags: { 'reap-interval-ms': 100 } });
  client = await connect({ endpoints: cluster.endpoints(), auth: [BOB] });
  recipes = await connectRecipes({ endpoints: cluster.endpoints(), auth: [BOB] });
  await until('the replica records history', 30_000, async () => (await historyInfo(cluster.endpoint(1))).ranges.length > 0);
});

afterAll(async () => {
  await Promise.all([client.close(), recipes.close()]);
  await cluster.close();
});

test.each<[string, (path: string) => Promise<unknown>]>([
  ['grpc', (path) => client.setData(path, 'config')],
  ['http', (path) => nodes('PUT', path, 'config')],
  ['cli', (path) => run('put', path, 'config')],
])("data that is written to a lock's parent through %s outlasts the lock", async (name, write) => {
  const path = `/parent-${name}`;
  await recipes.lock(`${path}/locks/job`, () => write(path));
  await until('the unused parents are deleted', 10_000, isGone(`${path}/locks`));
  expect(await client.getData(path)).toMatchObject({ text: 'config', stat: { kind: 'persistent' } });
});

describe('a restore under a running registration', () => {
  async function deleteAndRegisterAgain(path: string): Promise<number> {
    await client.create(path, 'config', { acl: ownAcl });
    await recipes.register(`${path}/api`, 'address');
    const { zxid } = await client.create(`${path}/db`, 'url', { acl: ownAcl });
    await client.delete(path, { subtree: true });
    await until('the instance is registered again', 10_000, async () => (await client.exists(`${path}/api`))?.numChildren === 1);
    return zxid;
  }

  test.each<[string, (path: string, zxid: number) => Promise<unknown>, object]>([
    ['grpc', (path, zxid) => client.history.restore(path, zxid), {}],
    ['http', (path, zxid) => restoreOverHttp(path, zxid), { status: 200, hasFailed: false }],
    ['cli', (path, zxid) => run('restore', path, '--at', String(zxid), '-y'), { code: 0 }],
  ])('brings back the data and ACLs of the parents through %s', async (name, restore, result) => {
    const path = `/restored-${name}`;
    expect(await restore(path, await deleteAndRegisterAgain(path))).toMatchObject(result);
    expect(await client.getData(path)).toMatchObject({ text: 'config', stat: { kind: 'persistent' } });
    expect((await client.getData(`${path}/db`)).text).toBe('url');
    for (const each of [path, `${path}/api`]) expect([each, (await nodes('GET', each)).status]).toEqual([each, 403]);
  });

  async function restoreOverHttp(path: string, zxid: number): Promise<object> {
    const call = { credentials: [{ ...BOB, credential: btoa(BOB.credential) }] };
    const message = Buffer.from(JSON.stringify({ path, at: { zxid }, call }));
    const body = Buffer.concat([Buffer.of(0, 0, 0, 0, message.length), message]);
    const headers = { 'content-type': 'application/connect+json' };
    const response = await fetch(`http://${cluster.endpoint(1)}/grove.v1.HistoryService/Restore`, { method: 'POST', headers, body });
    return { status: response.status, hasFailed: /"error"|FAILED/.test(await response.text()) };
  }

  test('does not bring back an ACL that was tightened before the deletion', async () => {
    const { zxid } = await client.create('/tightened', 'secret');
    await client.setAcl('/tightened', ownAcl);
    await client.delete('/tightened');
    await recipes.register('/tightened/api', 'address');
    expect(await run('restore', '/tightened', '--at', String(zxid), '-y')).toMatchObject({ code: 1 });
    expect((await client.getData('/tightened')).stat.dataLength).toBe(0);
  });

  test('reports a container that a client has asked for, because it stays a container', async () => {
    const { zxid } = await client.create('/explicit', 'config');
    await client.delete('/explicit');
    await client.create('/explicit', '', { container: true });
    await expect(client.history.restore('/explicit', zxid)).rejects.toThrow(/INCOMPLETE.*as a container/s);
  });
});

test('recipes in a private path create nothing that others can read, through gRPC, HTTP and the CLI', async () => {
  await client.create('/private', '', { acl: ownAcl });
  await recipes.once('/private/once', () => 'secret');
  await recipes.counter('/private/counters/a').add();
  await post('RecipeService/Hold', { path: '/private/locks/http', id: ID, data: btoa('secret') });
  await post('RecipeService/PutItem', { path: '/private/queues/http', id: ID, data: btoa('secret') });
  const isDenied = `fetch('http://${cluster.endpoint(1)}/v1/nodes/private/locks/cli').then(({ status }) => process.exit(status - 403))`;
  expect(await run('lock', '/private/locks/cli', '--', process.execPath, '-e', isDenied)).toMatchObject({ code: 0 });
  await until('the unused parent is deleted', 10_000, isGone('/private/locks/cli'));
  const paths = (await client.getSubtree('/private')).nodes.map(({ path }) => path);
  expect(paths).toHaveLength(12);
  for (const path of paths) expect([path, (await nodes('GET', path)).status]).toEqual([path, 403]);
});

test.each<[string, (path: string, breakLocks: boolean) => Promise<string>]>([
  ['grpc', (path, breakLocks) => client.delete(path, { subtree: true, breakLocks }).then(() => '', String)],
  ['multi', (path, breakLocks) => client.multi([{ type: 'delete', path, subtree: true, breakLocks }]).then(() => '', String)],
  ['http', async (path, breakLocks) => (await nodes('DELETE', `${path}?recursive${breakLocks ? '&break_locks' : ''}`)).text()],
  ['cli', async (path, breakLocks) => (await run('rm', '-r', path, ...(breakLocks ? ['--break-locks'] : []))).err],
])('P12 a subtree with a held lock is deleted through %s only if the request breaks locks', async (name, remove) => {
  const path = `/held-${name}`;
  const hold = await recipes.lock(`${path}/locks/job`);
  expect(await remove(path, false)).toMatch(/NOTEMPTY.*contains a live lock node.*stop its client/);
  expect([hold.isHeld, await client.exists(hold.znode)]).toEqual([true, expect.anything()]);
  expect([await remove(path, true), await client.exists(path)]).toEqual(['', null]);
});

test('P12 a larger number of permits admits no second holder, through gRPC, HTTP and the CLI', async () => {
  const path = '/semaphore';
  const hold = await recipes.semaphore(path, 1);
  await expect(recipes.semaphore(path, 5, { timeoutMs: 200 })).rejects.toThrow(/timed out|within/);
  expect(await run('lock', path, '--permits', '5', '--wait', '200ms', '--', 'true')).toMatchObject({ code: 75 });
  const request = { path, id: ID, kind: 'HOLD_KIND_SEMAPHORE', permits: 5 };
  expect(await post('RecipeService/Hold', { ...request, waitMs: 1 })).toMatchObject({ state: 'HOLD_STATE_QUEUED', ahead: 1 });
  await hold.release();
  expect(await post('RecipeService/Hold', request)).toMatchObject({ state: 'HOLD_STATE_HELD' });
});
