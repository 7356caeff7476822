import { serverInfo } from '@grove/typescript';
import { failure, upTo, type Scenarios } from '../scenario';

const EVERY_BYTE = String.fromCharCode(...upTo(256).map((number) => number - 1));

export const treeScenarios: Scenarios = {
  'creates, reads, updates and deletes a znode': async ({ client, root }) => {
    const path = `${root}/nœud 木`;
    expect(await client.call('exists', { path })).toMatchObject({ stat: null });
    expect(await client.call('create', { path, data: 'one' })).toMatchObject({ path });
    const { data, stat } = await client.call('getData', { path });
    expect(data).toBe('one');
    expect(stat).toMatchObject({ version: 0, mzxid: stat.czxid, kind: 'persistent', ownerSessionId: 0, dataLength: 3, numChildren: 0 });
    const changed = await client.call('setData', { path, data: 'three', version: 0 });
    expect(changed.stat).toMatchObject({ version: 1, czxid: stat.czxid, dataLength: 5 });
    expect(changed.stat.mzxid).toBeGreaterThan(stat.mzxid);
    await client.call('setData', { path, data: '' });
    expect(await client.call('getData', { path })).toMatchObject({ data: '', stat: { version: 2 } });
    expect(await client.call('getChildren', { path: root })).toMatchObject({ children: ['nœud 木'] });
    await client.call('delete', { path, version: 2 });
    expect(await client.call('exists', { path })).toMatchObject({ stat: null });
  },

  'reports each tree error by type, with its path': async ({ client, root }) => {
    const [path, missing] = [`${root}/a`, `${root}/missing`];
    await client.call('create', { path, data: '' });
    await client.call('setData', { path, data: 'changed' });
    for (const op of ['getData', 'getChildren', 'countDescendants', 'getAcl', 'delete'] as const)
      expect(await failure(client.call(op, { path: missing }), 'NONODE')).toMatchObject({ path: missing });
    await failure(client.call('setData', { path: missing, data: '' }), 'NONODE');
    await failure(client.call('create', { path: `${missing}/child`, data: '' }), 'NONODE');
    expect((await failure(client.call('create', { path, data: '' }), 'NODEEXISTS')).message).toContain(path);
    // Version 0 is a condition, although it is also the default value of a protobuf field.
    await failure(client.call('setData', { path, data: '', version: 0 }), 'BADVERSION');
    await failure(client.call('delete', { path, version: 0 }), 'BADVERSION');
    await failure(client.call('delete', { path: root }), 'NOTEMPTY');
    for (const invalid of ['relative', `${root}//a`, `${root}/..`])
      await failure(client.call('create', { path: invalid, data: '' }), 'BADARGUMENTS');
  },

  'creates parents, sequential, container and TTL znodes, and deletes a subtree': async ({ client, root }) => {
    await client.call('create', { path: `${root}/a/b/c`, data: '', parents: true });
    for (const suffix of ['0000000000', '0000000001']) {
      const { path } = await client.call('create', { path: `${root}/a/b/c/n-`, data: '', sequential: true });
      expect(path).toBe(`${root}/a/b/c/n-${suffix}`);
    }
    await client.call('create', { path: `${root}/container`, data: '', kind: 'container' });
    await client.call('create', { path: `${root}/ttl`, data: '', kind: 'ttl', ttlMs: 600_000 });
    for (const kind of ['container', 'ttl'])
      expect(await client.call('exists', { path: `${root}/${kind}` })).toMatchObject({ stat: { kind } });
    expect(await client.call('countDescendants', { path: root })).toMatchObject({ count: 7 });
    await client.call('delete', { path: `${root}/a`, subtree: true });
    expect(await client.call('countDescendants', { path: root })).toMatchObject({ count: 2 });
  },

  'lists more children than fit in one page': async ({ admin, client, root }) => {
    const names = upTo(1_200).map(String);
    await Promise.all(names.map((name) => admin.create(`${root}/${name}`, '')));
    const { children } = await client.call('getChildren', { path: root, linearizable: true });
    expect(children.toSorted()).toEqual(names.toSorted());
    expect((await client.call('getSubtree', { path: root })).nodes).toHaveLength(names.length + 1);
  },

  "P9: reads another client's write after sync, with a minimum zxid, or linearizably": async ({ admin, client, root }) => {
    const { zxid } = await admin.setData(root, '1');
    expect(await client.call('getData', { path: root, minZxid: zxid })).toMatchObject({ data: '1' });
    await admin.setData(root, '2');
    expect(await client.call('getData', { path: root, linearizable: true })).toMatchObject({ data: '2' });
    await admin.setData(root, '3');
    await client.call('sync', { path: root });
    expect(await client.call('getData', { path: root })).toMatchObject({ data: '3' });
  },

  'put creates or updates, and honours its condition': async ({ client, root }) => {
    const path = `${root}/parent/a`;
    await failure(client.call('put', { path, data: '1' }), 'NONODE');
    const first = await client.call('put', { path, data: '1', parents: true, expectedMzxid: -1 });
    expect(first).toMatchObject({ created: true, stat: { version: 0 } });
    await failure(client.call('put', { path, data: '2', expectedMzxid: -1 }), 'BADVERSION');
    const second = await client.call('put', { path, data: '2', expectedMzxid: first.stat.mzxid });
    expect(second).toMatchObject({ created: false, stat: { version: 1 } });
    await failure(client.call('put', { path, data: '3', expectedMzxid: first.stat.mzxid }), 'BADVERSION');
    await client.call('put', { path, data: '4' });
    expect(await client.call('getData', { path })).toMatchObject({ data: '4', stat: { version: 2 } });
  },

  'update creates a missing znode, and loses no change under contention': async ({ client, root }) => {
    const path = `${root}/counter`;
    const results = await Promise.all(upTo(10).map(() => client.call('increment', { path })));
    expect(results.map(({ value }) => value).sort((a, b) => a - b)).toEqual(upTo(10));
    expect(await client.call('getData', { path })).toMatchObject({ data: '10', stat: { version: 9 } });
  },

  'P3: multi applies all parts or none, and names the failing part': async ({ client, root }) => {
    const [a, b] = [`${root}/a`, `${root}/b`];
    const { results } = await client.call('multi', {
      parts: [
        { op: 'checkNotExists', path: a },
        { op: 'create', path: a, data: '1' },
        { op: 'setData', path: a, data: '2', version: 0 },
        { op: 'check', path: a, version: 1 },
        { op: 'getData', path: a },
        { op: 'create', path: `${a}/n-`, data: '', kind: 'ephemeral', sequential: true },
        { op: 'create', path: b, data: '' },
        { op: 'delete', path: b },
      ],
    });
    expect(results).toMatchObject([{}, { path: a }, { stat: { version: 1 } }, {}, { data: '2' }, { path: `${a}/n-0000000000` }, {}, {}]);
    const failing = client.call('multi', {
      parts: [
        { op: 'create', path: b, data: '' },
        { op: 'check', path: a, version: 0 },
        { op: 'setData', path: a, data: '3' },
      ],
    });
    expect(await failure(failing, 'BADVERSION')).toMatchObject({ part: 1 });
    expect(await failure(client.call('multi', { parts: [{ op: 'delete', path: b }] }), 'NONODE')).toMatchObject({ part: 0 });
    expect(await client.call('getData', { path: a })).toMatchObject({ data: '2' });
  },

  'keeps binary data of the maximum size intact, and refuses more': async ({ clusters, client, root }) => {
    const { maxDataBytes } = await serverInfo(clusters.main.endpoint(1));
    const data = ''.padEnd(maxDataBytes, EVERY_BYTE);
    const path = `${root}/large`;
    const watch = await client.open('watch', { path });
    await client.call('create', { path, data });
    // Compare without `toBe`, which would print megabytes on a mismatch.
    expect((await client.call('getData', { path })).data === data).toBe(true);
    expect((await client.call('getSubtree', { path })).nodes.map((node) => node.data === data)).toEqual([true]);
    expect((await watch.awaitEvents('change')).map((change) => change.data === data)).toEqual([true]);
    await watch.ask('stop');
    await failure(client.call('setData', { path, data: `${data}x` }), 'DATATOOLARGE');
    await client.call('delete', { path, version: 0 });
  },
};
