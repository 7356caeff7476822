import { fromBase64, type Client } from '../driver';
import { eventually, failure, type Scenarios } from '../scenario';

export const chrootScenarios: Scenarios = {
  'a chroot applies to requests, results and errors': async ({ admin, connect, root }) => {
    await admin.create(`${root}/apple`, 'outside');
    const client = await connect({ chroot: `${root}/app` });
    await failure(client.call('create', { path: '/a', data: '' }), 'NONODE');
    expect(await client.call('create', { path: '/a', data: '1', parents: true })).toMatchObject({ path: '/a' });
    expect(await admin.getData(`${root}/app/a`, { consistency: 'linearizable' })).toMatchObject({ text: '1' });
    const { path } = await client.call('create', { path: '/a/n-', data: '', sequential: true, kind: 'ephemeral' });
    expect(path).toMatch(/^\/a\/n-\d{10}$/);
    expect(await client.call('getEphemerals', { prefix: '/' })).toMatchObject({ paths: [path] });
    expect(await client.call('multi', { parts: [{ op: 'create', path: '/b', data: '' }] })).toMatchObject({ results: [{ path: '/b' }] });
    expect((await client.call('getChildren', { path: '/' })).children.toSorted()).toEqual(['a', 'b']);
    const { nodes } = await client.call('getSubtree', { path: '/', pageSize: 2 });
    expect(nodes.map((node) => node.path).sort()).toEqual(['/', '/a', path, '/b']);
    expect(await failure(client.call('getData', { path: '/missing' }), 'NONODE')).toMatchObject({ path: '/missing' });
    await failure(client.call('getData', { path: '/../apple' }), 'BADARGUMENTS', 'OTHER');
    await failure(client.call('getData', { path: 'le' }), 'BADARGUMENTS', 'OTHER');
  },

  'NONODE names the chroot if the path begins with the chroot': async ({ connect, root: chroot }) => {
    const client = await connect({ chroot });
    await client.call('create', { path: '/a', data: '' });
    const path = `${chroot}/a`;
    for (const request of [
      client.call('getData', { path }),
      client.call('getChildren', { path }),
      client.call('setData', { path, data: '' }),
      client.call('create', { path: `${path}/b`, data: '' }),
      client.call('multi', { parts: [{ op: 'delete', path }] }),
    ]) {
      const { message } = await failure(request, 'NONODE');
      expect(message).toContain('chroot');
      expect(message.replace(path, '')).toContain(chroot);
    }
  },

  'a suffix of the endpoints is a chroot for watches, caches and recipes': async ({ admin, clusters, connect, root }) => {
    const endpoints = clusters.main.endpoints().map((endpoint, at, all) => (at === all.length - 1 ? `${endpoint}${root}/app` : endpoint));
    await admin.create(`${root}/app`, '');
    const client = await connect({ endpoints });
    const [watch, cache] = [await client.open('watch', { path: '/', recursive: true }), await client.open('cache', { path: '/' })];
    await admin.create(`${root}/apple`, 'outside');
    await admin.create(`${root}/app/a`, '1');
    expect(await watch.awaitEvents('change')).toMatchObject([{ type: 'created', path: '/a', data: '1' }]);
    await eventually(async () => Object.keys((await cache.ask('cached')).nodes).sort(), ['/', '/a']);
    const lock = await client.open('lock', { path: '/lock' });
    expect(lock.result.znode).toMatch(/^\/lock\//);
    expect(await admin.exists(`${root}/app${lock.result.znode}`, { consistency: 'linearizable' })).toMatchObject({
      czxid: lock.result.token,
    });
    await client.open('register', { path: '/service', data: 'host-a' });
    const discovery = await client.open('discover', { path: '/service' });
    expect((await discovery.ask('instances')).instances.map(fromBase64)).toEqual(['host-a']);
    expect((await failure(connect({ endpoints, chroot: '/other' }), 'BADARGUMENTS', 'OTHER')).message).toContain('chroot');
  },

  'the recipes create a missing chroot as a persistent znode': async ({ admin, connect, root }) => {
    const path = '/a/b';
    const recipes: Record<string, (client: Client) => Promise<unknown>> = {
      lock: (client) => client.open('lock', { path }),
      election: (client) => client.open('lock', { path, kind: 'leader' }),
      registration: (client) => client.open('register', { path, data: '' }),
      queue: (client) => client.call('queuePut', { path, data: '' }),
      barrier: (client) => client.call('barrierCreate', { path }),
      group: (client) => client.open('doubleBarrier', { path, count: 1 }),
    };
    for (const [name, use] of Object.entries(recipes)) {
      const chroot = `${root}/${name}/app`;
      await use(await connect({ chroot }));
      expect([name, (await admin.exists(chroot, { consistency: 'linearizable' }))?.kind]).toEqual([name, 'persistent']);
    }
  },

  'a chroot applies to queues': async ({ admin, connect, root }) => {
    const client = await connect({ chroot: `${root}/app` });
    await client.call('queuePut', { path: '/queue', data: 'item' });
    expect(await admin.exists(`${root}/app/queue/entries`, { consistency: 'linearizable' })).toMatchObject({ numChildren: 1 });
    const item = await client.open('queueTake', { path: '/queue' });
    expect(item.result.data).toBe('item');
    await item.ask('release');
  },
};
