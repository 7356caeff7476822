import * as api from '@grove/typescript';
import { connectRecipes } from '@grove/typescript/recipes';
import { encodeOperation } from '@grove/wire';
import { FaultProxy } from '../../cluster/fault-proxy';
import { GroveCluster } from '../../cluster/grove-cluster';
import { until } from '../../cluster/until';

jest.setTimeout(30_000);

let cluster: GroveCluster;
let address: string;
let root: api.GroveClient;

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'chroot', replicas: 1 });
  address = cluster.endpoints().join();
  root = await api.connect({ endpoints: address });
}, 60_000);

afterAll(async () => {
  await root.close();
  await cluster.close();
});

const pathsOf = (items: readonly { readonly path: string }[]): string[] => items.map(({ path }) => path).sort();

test('NONODE for a full path names the chroot', async () => {
  const endpoints = `${address}/full`;
  await using client = await api.connect({ endpoints });
  const { zxid } = await client.create('/a', '', { parents: true });
  const write = { type: 'setData', path: '/full/a', data: '', version: 0 } as const;
  for (const call of [
    () => client.getData('/full/a'),
    () => client.multi([write]),
    () => client.history.getData('/full/a', zxid),
    () => api.writeOnce(endpoints, write),
  ])
    await expect(call()).rejects.toThrow(/^NONODE: .*relative to the chroot \/full/);
});

test('multiRead, submit, ephemerals and quotas are relative to the chroot, and nothing outside it is reported', async () => {
  await using client = await api.connect({ endpoints: `${address}/outer/app` });
  await client.create('/a/b', 'b', { parents: true });
  expect((await client.create('/', '', { sequential: true, ephemeral: true })).path).toBe('/0000000001');
  expect((await client.multiRead([{ type: 'getData', path: '/a/b' }])).results[0]?.code).toBe(0);
  const submitted = await new Promise((resolve) => {
    const create = encodeOperation({ type: 'create', path: '/s', data: new Uint8Array(0), kind: 'persistent', sequential: false });
    client.submit('create', create, (response) => resolve(response.result()));
  });
  expect(submitted).toMatchObject({ path: '/s' });
  expect((await root.getChildren('/outer/app')).children.toSorted()).toEqual(['0000000001', 'a', 's']);

  const sibling = { type: 'create', path: '/outer/apple', data: '', kind: 'ephemeral', sequential: false } as const;
  await api.writeOnce(address, sibling, { session: client.credentials });
  expect((await client.getEphemerals()).paths).toEqual(['/0000000001']);
  for (const path of ['le', '', '/../apple']) await expect(client.getData(path)).rejects.toMatchObject({ name: 'BADARGUMENTS', path });
  await root.setQuota('/outer', { countHard: 100 });
  expect(await client.listQuotas()).toEqual([]);
  await root.removeQuota('/outer');
  await client.setQuota('/a', { countHard: 100 });
  expect(pathsOf(await client.listQuotas())).toEqual(['/a']);
  await expect(api.readPolicy(client)).rejects.toThrow('outside the chroot /outer/app');
});

test('watches are restored below the chroot after a reconnect', async () => {
  await root.create('/watched', '');
  const proxy = await FaultProxy.start(address);
  try {
    await using client = await api.connect({ endpoints: proxy.endpoint, chroot: '/watched' });
    const seen: string[] = [];
    await client.addWatch('/', ({ path }) => seen.push(`recursive ${path}`), { recursive: true, withData: true });
    await client.exists('/a', { watch: ({ path }) => seen.push(`once ${path}`) });
    proxy.refuse(true);
    await root.create('/a', '');
    await root.create('/watched/a', '');
    proxy.refuse(false);
    await until('both watches have fired', 10_000, () => seen.length === 2);
    expect(seen.sort()).toEqual(['once /a', 'recursive /a']);
  } finally {
    await proxy.close();
  }
});

test('watch streams, history and writeOnce use the chroot, and calls about the cluster ignore it', async () => {
  const endpoints = `${address}/past`;
  await using client = await api.connect({ endpoints });
  await using own = client.watchStream('/', { recursive: true });
  await using separate = api.watchStream('/a', { endpoints });
  await Promise.all([own.live(), separate.live()]);
  await client.create('/', '');
  const create = { type: 'create', path: '/a', data: 'a', kind: 'persistent', sequential: false } as const;
  const { result, zxid } = await api.writeOnce(endpoints, create);
  expect(result).toMatchObject({ path: '/a' });
  await expect(api.writeOnce(address, create, { chroot: '/past' })).rejects.toMatchObject({ name: 'NODEEXISTS', path: '/a' });
  expect([(await own.next()).value?.path, (await separate.next()).value?.path]).toEqual(['/', '/a']);

  await client.delete('/a');
  const { history } = client;
  await expect(history.purge()).rejects.toThrow('without a chroot');
  for await (const change of history.changes('/a', { limit: 1 })) expect(change).toMatchObject({ path: '/a', before: { path: '/a' } });
  expect(pathsOf((await history.subtree('/', zxid)).nodes)).toEqual(['/', '/a']);
  expect(pathsOf((await history.diff('/', zxid)).differences)).toEqual(['/a']);
  await expect(history.getData('/none', zxid)).rejects.toMatchObject({ name: 'NONODE', path: '/none' });
  expect(pathsOf((await history.restore('/', zxid)).steps)).toEqual(['/a']);
  expect((await root.getData('/past/a')).text).toBe('a');

  expect((await api.listMembers(endpoints)).members).toHaveLength(1);
  expect((await api.serverInfo(endpoints)).featureLevel).toBeGreaterThan(0);
});

test('the recipes create a missing chroot as a persistent znode, and a cache follows its deletion', async () => {
  await using grove = await connectRecipes({ endpoints: `${address}/team/recipes` });
  await using cache = await grove.cache('/');
  expect(await grove.counter('/count').add()).toBe(1);
  expect((await root.exists('/team/recipes'))?.kind).toBe('persistent');
  expect(pathsOf([...cache.values()])).toEqual(['/', '/count']);
  await grove.client.delete('/', { subtree: true });
  expect(cache.size).toBe(0);
  await using hold = await grove.lock('/locks/a');
  expect(await root.exists(`/team/recipes${hold.znode}`)).not.toBeNull();
  expect((await root.exists('/team/recipes'))?.kind).toBe('persistent');
});
