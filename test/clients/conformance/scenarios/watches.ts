import { changePolicy, type GroveClient } from '@grove/typescript';
import { ClientError, fromBase64, type Handle } from '../driver';
import { eventually, upTo, type Scenarios } from '../scenario';
import { HISTORY_BYTES } from '../test-clusters';

/** Waits for `count` changes, and returns all changes as `TYPE PATH DATA`, with the path relative to `root`. */
async function changesOf(watch: Handle, count: number, root: string): Promise<string[]> {
  const changes = await watch.awaitEvents('change', count);
  return changes.map(({ type, path, data }) => `${type} ${path.replace(root, '.')} ${data}`.trim());
}

/** Returns the contents of a cache, with paths relative to `root`. */
export async function contentsOf(cache: Handle, root: string): Promise<Record<string, string>> {
  const { nodes } = await cache.ask('cached');
  return Object.fromEntries(Object.entries(nodes).map(([path, data]) => [path.replace(root, '.'), fromBase64(data)]));
}

/** Writes enough changes to remove all earlier changes from every replica's history. */
async function overflowHistory(admin: GroveClient, parent: string): Promise<void> {
  const nameBytes = 500;
  const names = upTo((4 * HISTORY_BYTES) / nameBytes).map((number) => String(number).padEnd(nameBytes, 'x'));
  await admin.create(parent, '');
  await Promise.all(names.map((name) => admin.create(`${parent}/${name}`, '')));
}

export const watchScenarios: Scenarios = {
  'watches a znode or a subtree': async ({ client, root }) => {
    const path = `${root}/a`;
    const single = await client.open('watch', { path });
    const recursive = await client.open('watch', { path, recursive: true });
    await client.call('create', { path, data: '1' });
    await client.call('create', { path: `${path}/b`, data: '2' });
    await client.call('create', { path: `${root}/ab`, data: 'unrelated' });
    await client.call('setData', { path: `${path}/b`, data: '3' });
    await client.call('delete', { path: `${path}/b` });
    const { stat } = await client.call('setData', { path, data: '4' });
    expect(await changesOf(single, 4, root)).toEqual(['created ./a 1', 'children ./a', 'children ./a', 'changed ./a 4']);
    expect(await changesOf(recursive, 5, root)).toEqual([
      'created ./a 1',
      'created ./a/b 2',
      'changed ./a/b 3',
      'deleted ./a/b',
      'changed ./a 4',
    ]);
    expect(recursive.received('change').at(-1)?.zxid).toBe(stat.mzxid);
    await single.ask('stop');
    await client.call('delete', { path });
    await recursive.awaitEvents('change', 6);
    await recursive.ask('stop');
    expect(single.received('change')).toHaveLength(4);
  },

  'P7: resumes from the cursor of an event, also within a multi': async ({ client, root }) => {
    const first = await client.open('watch', { path: root, recursive: true });
    await client.call('multi', { parts: ['a', 'b', 'c'].map((name) => ({ op: 'create', path: `${root}/${name}`, data: name })) });
    const [{ cursor } = { cursor: '' }] = await first.awaitEvents('change', 3);
    await first.ask('stop');
    await client.call('delete', { path: `${root}/a` });
    const second = await client.open('watch', { path: root, recursive: true, cursor });
    expect(await changesOf(second, 3, root)).toEqual(['created ./b b', 'created ./c c', 'deleted ./a']);
    await second.ask('stop');
  },

  'P7: reads a subtree in pages, and continues from its cursor without a gap': async ({ admin, client, root }) => {
    const leaves = upTo(12).map((number) => `${root}/${number % 3}/${number}`);
    await Promise.all(leaves.map((path) => admin.create(path, path, { parents: true })));
    const { nodes, cursor } = await client.call('getSubtree', { path: root, pageSize: 5, linearizable: true });
    expect(nodes.map(({ path }) => path).sort()).toEqual([root, `${root}/0`, `${root}/1`, `${root}/2`, ...leaves].sort());
    expect(nodes[0]).toMatchObject({ path: root, stat: { numChildren: 3 } });
    expect(nodes.filter(({ path, data }) => data === path)).toHaveLength(leaves.length);
    await admin.delete(`${root}/1/1`);
    const watch = await client.open('watch', { path: root, recursive: true, cursor });
    await admin.setData(root, 'later');
    expect(await changesOf(watch, 2, root)).toEqual(['deleted ./1/1', 'changed . later']);
    await watch.ask('stop');
    expect(await client.call('getSubtree', { path: `${root}/missing` })).toMatchObject({ nodes: [] });
  },

  'a cache follows a subtree, also through the deletion of its root': async ({ admin, client, root }) => {
    const path = `${root}/config`;
    await client.call('create', { path: `${path}/a/b`, data: '1', parents: true });
    const cache = await client.open('cache', { path });
    expect(await contentsOf(cache, path)).toEqual({ '.': '', './a': '', './a/b': '1' });
    await admin.setData(`${path}/a/b`, '2');
    await admin.create(`${path}/c`, '3');
    await admin.delete(`${path}/a/b`);
    expect(await cache.awaitEvents('cacheChange', 3)).toMatchObject([
      { path: `${path}/a/b`, data: '2' },
      { path: `${path}/c`, data: '3' },
      { path: `${path}/a/b`, data: null },
    ]);
    expect(await contentsOf(cache, path)).toEqual({ '.': '', './a': '', './c': '3' });
    await admin.delete(path, { subtree: true });
    await eventually(() => contentsOf(cache, path), {});
    await admin.create(path, 'again');
    await eventually(() => contentsOf(cache, path), { '.': 'again' });
    await cache.ask('stop');
  },

  'a watch reports a lost permission as NOAUTH, and then resumes where it stopped': async ({ admin, connect, root: path }) => {
    const watch = await (await connect()).open('watch', { path, resume: true });
    await changePolicy(admin, (policy) => ({ ...policy, rules: [...policy.rules, { path, who: 'world:anyone', deny: ['read'] }] }));
    await admin.setData(path, 'while denied');
    expect((await watch.awaitEvents('failed'))[0]).toMatchObject({ error: { name: 'NOAUTH' } });
    expect(watch.received('change')).toEqual([]);
    await changePolicy(admin, (policy) => ({ ...policy, rules: policy.rules.filter((rule) => rule.path !== path) }));
    await admin.setData(path, 'later');
    expect(await changesOf(watch, 2, path)).toEqual(['changed . while denied', 'changed . later']);
  },

  'a watch without an error handler does not end silently': async ({ admin, network, startDriver, together, root, sharedRoot }) => {
    const [driver, proxies] = [startDriver(), await network()];
    const client = await driver.connect({ endpoints: proxies.endpoints, sessionTimeoutMs: 40_000 });
    const watch = await client.open('watch', { path: root, recursive: true, unattended: true });
    proxies.partition();
    await admin.create(`${root}/missed`, '');
    await together(() => overflowHistory(admin, `${sharedRoot}/filler`));
    proxies.heal();
    await eventually(() => JSON.stringify(watch.received('failed')) + driver.stderr, expect.stringContaining('COMPACTED'));
  },

  'P7: after the history is compacted, a watch reports COMPACTED and a cache reloads': async (context) => {
    const { admin, connect, network, together, root, sharedRoot } = context;
    const proxies = await network();
    const client = await connect({ endpoints: proxies.endpoints });
    await client.call('create', { path: `${root}/old`, data: '' });
    const { cursor } = await client.call('getSubtree', { path: root });
    const watch = await client.open('watch', { path: root, recursive: true });
    const cache = await client.open('cache', { path: root });
    proxies.partition();
    await admin.delete(`${root}/old`);
    await admin.create(`${root}/new`, '1');
    await together(() => overflowHistory(admin, `${sharedRoot}/filler`));
    proxies.heal();
    expect(await watch.awaitEvents('failed')).toMatchObject([{ error: { name: 'COMPACTED' } }]);
    await eventually(() => contentsOf(cache, root), { '.': '', './new': '1' });
    expect(await cache.awaitEvents('cacheChange', 2)).toContainEqual(expect.objectContaining({ path: `${root}/old`, data: null }));
    const error = await client.open('watch', { path: root, recursive: true, cursor }).then(
      async (late) => (await late.awaitEvents('failed'))[0]?.error,
      (refusal: unknown) => (refusal instanceof ClientError ? refusal.report : refusal),
    );
    expect(error).toMatchObject({ name: 'COMPACTED' });
  },
};
