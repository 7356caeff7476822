import { fromBase64, type Handle } from '../driver';
import { AT_ONCE_MS, OPEN, PRIVATE, eventually, failure, upTo, type Scenarios } from '../scenario';
import { instancesOf } from './locks';
import { contentsOf } from './watches';

/** Waits until the caches and discoveries report the error and are not live, or, for null, until they are live. */
async function statusBecomes(views: readonly Handle[], error: string | null): Promise<void> {
  const isLive = error === null;
  for (const view of views)
    await eventually(async () => {
      const status = await view.ask('inspect');
      return [status.live ?? isLive, status.error?.name ?? null];
    }, [isLive, error]);
}

export const cacheScenarios: Scenarios = {
  'a cache or discovery keeps a znode that becomes unreadable, and reports NOAUTH': async ({ admin, connect, root }) => {
    const client = await connect();
    const path = `${root}/a`;
    await admin.create(path, 'old');
    await admin.create(`${root}/never-readable`, 'secret', { acl: PRIVATE });
    await client.call('sync', { path });
    const views = [await client.open('cache', { path: root }), await client.open('discover', { path: root })] as const;
    const [cache, discovery] = views;
    const shown = async (): Promise<unknown> => [await contentsOf(cache, root), await instancesOf(discovery)];
    await statusBecomes(views, null);

    await admin.setAcl(path, PRIVATE);
    await admin.setData(path, 'new');
    await statusBecomes(views, 'NOAUTH');
    expect(await shown()).toEqual([{ '.': '', './a': 'old' }, ['old']]);
    await admin.setAcl(path, OPEN);
    await statusBecomes(views, null);
    expect(await shown()).toEqual([{ '.': '', './a': 'new' }, ['new']]);

    await admin.setAcl(path, PRIVATE);
    await statusBecomes(views, 'NOAUTH');
    await admin.delete(path);
    await statusBecomes(views, null);
    expect(await shown()).toEqual([{ '.': '' }, []]);
    expect((await cache.awaitEvents('cacheChange', 2)).map(({ data }) => data)).toEqual(['new', null]);
  },

  'a cache gains a subtree that becomes readable': async ({ admin, client, root }) => {
    await admin.create(`${root}/a`, 'granted', { acl: PRIVATE });
    await admin.create(`${root}/a/b`, 'child', { acl: OPEN });
    await client.call('sync', { path: root });
    const cache = await client.open('cache', { path: root });
    expect(await contentsOf(cache, root)).toEqual({ '.': '' });
    await admin.setAcl(`${root}/a`, OPEN);
    await eventually(() => contentsOf(cache, root), { '.': '', './a': 'granted', './a/b': 'child' });
    await cache.ask('stop');
  },

  'a cache or discovery keeps its contents while its root is unreadable': async ({ admin, connect, root }) => {
    const client = await connect();
    await client.call('create', { path: `${root}/a`, data: 'old' });
    const views = [await client.open('cache', { path: root }), await client.open('discover', { path: root })] as const;
    const [cache, discovery] = views;
    await admin.setAcl(root, PRIVATE);
    await statusBecomes(views, 'NOAUTH');
    expect([await contentsOf(cache, root), await instancesOf(discovery)]).toEqual([{ '.': '', './a': 'old' }, ['old']]);
    await admin.setAcl(root, OPEN);
    await statusBecomes(views, null);
    await admin.setData(`${root}/a`, 'new');
    expect(await cache.awaitEvents('cacheChange')).toMatchObject([{ data: 'new' }]);
  },

  'a cache or discovery keeps its contents during an outage, and is not live': async ({ admin, connect, network, root }) => {
    const proxies = await network();
    const client = await connect({ endpoints: proxies.endpoints });
    await client.call('create', { path: `${root}/a`, data: 'old' });
    const views = [await client.open('cache', { path: root }), await client.open('discover', { path: root })] as const;
    const [cache, discovery] = views;
    const shown = async (): Promise<unknown> => [await contentsOf(cache, root), await instancesOf(discovery)];
    proxies.partition();
    await admin.setData(`${root}/a`, 'new');
    for (const view of views) await eventually(async () => (await view.ask('inspect')).live ?? false, false, AT_ONCE_MS);
    expect(await shown()).toEqual([{ '.': '', './a': 'old' }, ['old']]);
    proxies.heal();
    await eventually(shown, [{ '.': '', './a': 'new' }, ['new']]);
    await statusBecomes(views, null);
  },

  'discovery lists only children, oldest first, and fails after it is closed': async ({ client, root: path }) => {
    for (const name of ['b', 'c', 'c/grandchild', 'a']) await client.call('create', { path: `${path}/${name}`, data: name });
    const discovery = await client.open('discover', { path });
    for (const name of ['a/grandchild', '0']) await client.call('create', { path: `${path}/${name}`, data: name });
    await eventually(async () => (await discovery.ask('instances')).instances.map(fromBase64), ['b', 'c', 'a', '0']);
    await discovery.ask('stop');
    await failure(discovery.ask('instances'), 'CLOSED');
  },

  'P3: a cache never shows half of a multi': async ({ admin, connect, root }) => {
    const [paths, turns] = [upTo(20).map((number) => `${root}/parts/${number}`), 20];
    const client = await connect();
    await client.call('create', { path: `${root}/parts`, data: '0' });
    await client.call('multi', { parts: paths.map((path) => ({ op: 'create', path, data: '0' })) });
    const cache = await client.open('cache', { path: `${root}/parts`, snapshots: true });
    const snapshots: Record<string, string>[] = [];
    for (const data of upTo(turns).map(String)) {
      const writing = admin.multi([`${root}/parts`, ...paths].map((path) => ({ type: 'setData', path, data })));
      snapshots.push((await cache.ask('cached')).nodes);
      await writing;
    }
    await eventually(() => cache.received('cacheChange').at(-1)?.data, String(turns));
    snapshots.push(...cache.received('cacheChange').map(({ nodes = {} }) => nodes));
    const values = snapshots.map((nodes) => [...new Set(Object.values(nodes))]);
    expect(values.find((each) => each.length !== 1)).toBeUndefined();
  },

  'reading a cache fails outside its root, and after it is closed': async ({ connect, root }) => {
    const client = await connect();
    const path = `${root}/config`;
    await client.call('create', { path, data: 'value' });
    const [cache, other] = [await client.open('cache', { path }), await client.open('cache', { path })];
    expect(await cache.ask('inspect', { path })).toMatchObject({ data: 'value' });
    expect(await cache.ask('inspect', { path: `${path}/missing` })).toMatchObject({ data: null });
    for (const outside of [root, `${path}uration`, 'config']) await failure(cache.ask('inspect', { path: outside }), 'BADARGUMENTS');
    await cache.ask('stop');
    await failure(cache.ask('inspect', { path }), 'CLOSED');
    await client.call('close', {});
    await failure(other.ask('inspect', { path }), 'CLOSED');
  },
};
