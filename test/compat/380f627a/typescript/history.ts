/**
 * A program that follows the documentation of 0.6.0. It uses puts, subtrees, the history and plain HTTP.
 * Never edit it: it must keep compiling against the current types, and run unchanged.
 *
 * `grove` holds the exports of `grovekeeper`, either the current or the released ones.
 */
import { deepEqual, equal, match, ok, rejects, throws } from 'node:assert/strict';
import type * as Client from '@grove/typescript';
import type { ClientPutOptions, GroveClient, RestoreResult, Subtree, UpdateResult, ZnodeChange } from '@grove/typescript';
import type * as RecipesPackage from '@grove/typescript/recipes';
import type { TakenItem } from '@grove/typescript/recipes';

type Grove = typeof Client & typeof RecipesPackage;

export interface Cluster {
  /** The endpoints of three replicas. */
  readonly endpoints: readonly string[];
  /** `user:password` of the superuser. */
  readonly superuser: string;
}

export async function everyCall(grove: Grove, { endpoints, superuser }: Cluster): Promise<void> {
  const [endpoint = ''] = endpoints;
  const auth = [{ scheme: 'digest', credential: superuser }];
  const admin = await grove.connect({ endpoints: endpoints.join(','), auth, sessionTimeoutMs: 20_000 });
  try {
    await clusterId(grove, admin, endpoints);
    await writes(grove, admin);
    await subtrees(admin);
    await history(admin);
    ok((await grove.historyInfo(endpoint)).retentionMs > 0);
    await plainHttp(endpoint);
    await recipes(grove, endpoint);

    const other = await grove.connect({ endpoints: [endpoint] });
    await other.create('/terminated', '', { ephemeral: true });
    // The time limit follows the upgrade step for closing sessions.
    await grove.terminateSession(endpoint, other.sessionId, { auth, timeoutMs: 30_000 });
    equal(await admin.exists('/terminated', { consistency: 'linearizable' }), null);
    await other.close();
  } finally {
    await admin.close();
  }
  ok(admin.closing.aborted);
}

async function clusterId(grove: Grove, client: GroveClient, endpoints: readonly string[]): Promise<void> {
  match(client.clusterId ?? '', /^[0-9a-f-]{36}$/);
  await grove.checkSameCluster(endpoints, { clusterId: client.clusterId ?? '' });
  await rejects(grove.connect({ endpoints, clusterId: '00000000-0000-4000-8000-000000000000' }), grove.ClusterMismatchError);
}

async function writes(grove: Grove, client: GroveClient): Promise<void> {
  const absent: ClientPutOptions = { expectedMzxid: -1, parents: true };
  const first = await client.put('/app/config', '{"port":1}', absent);
  equal(first.created, true);
  await rejects(client.put('/app/config', '', absent), { name: 'BADVERSION' });
  const second = await client.put('/app/config', '{"port":2}', { expectedMzxid: first.stat.mzxid });
  deepEqual([second.created, second.stat.version], [false, 1]);
  equal(JSON.stringify((await client.getData('/app/config')).json()), '{"port":2}');
  await rejects(client.delete('/app/config', { expectedMzxid: first.stat.mzxid }), { name: 'BADVERSION' });
  await client.delete('/app/config', { expectedMzxid: second.stat.mzxid });

  const increment = (): Promise<UpdateResult> => client.update('/app/count', (old) => String(Number(old?.text ?? 0) + 1));
  deepEqual((await Promise.all([increment(), increment()])).map(({ text }) => text).sort(), ['1', '2']);

  await client.advanceSequence('/app', 700);
  equal((await client.create('/app/job-', 'text', { sequential: true })).path, '/app/job-0000000700');
  const job = await client.getData('/app/job-0000000700');
  throws(() => job.json(), grove.DataFormatError);
  await client.multi([
    { type: 'create', path: '/app/multi', data: null },
    { type: 'setData', path: '/app/multi', data: 'set' },
  ]);
  await rejects(client.getData('/app', { signal: AbortSignal.abort() }), { name: 'AbortError' });
}

async function subtrees(client: GroveClient): Promise<void> {
  await client.put('/tree/a/b', 'leaf', { parents: true });
  const subtree: Subtree = await client.getSubtree('/tree');
  deepEqual(
    subtree.nodes.map(({ path, text }) => `${path}=${text}`),
    ['/tree=', '/tree/a=', '/tree/a/b=leaf'],
  );
  const paged: string[] = [];
  for await (const { nodes } of client.getSubtreePages('/tree', { pageSize: 1, maxDepth: 1 })) paged.push(...nodes.map(({ path }) => path));
  deepEqual(paged, ['/tree', '/tree/a']);

  await client.put('/tree/later', '');
  const stream = client.watchStream('/tree', { recursive: true, startCursor: subtree.cursor });
  equal((await stream.next()).value?.path, '/tree/later');
  await stream.return();
}

async function history(client: GroveClient): Promise<void> {
  const { zxid: before } = await client.put('/past/a', 'one', { parents: true });
  await client.put('/past/a', 'two');
  await client.delete('/past', { subtree: true });

  const changes: ZnodeChange[] = [];
  for await (const change of client.history.changes('/past/a', { since: before })) changes.push(change);
  deepEqual(
    changes.map((change) => `${change.type} ${change.before?.text} ${change.after?.text}`),
    ['deleted two undefined', 'dataChanged one two'],
  );
  equal((await client.history.getData('/past/a', before)).text, 'one');
  equal((await client.history.getChildren('/past', before)).children.join(), 'a');
  equal((await client.history.subtree('/past', before)).nodes.length, 2);
  equal((await client.history.diff('/past', before)).differences.map(({ path }) => path).join(), '/past,/past/a');

  const plan: RestoreResult = await client.history.restore('/past', before, { dryRun: true });
  equal(await client.exists('/past'), null);
  equal((await client.history.restore('/past', before, { previewedZxid: plan.range.last.zxid })).counts.create, 2);
  equal((await client.getData('/past/a', { consistency: 'linearizable' })).text, 'one');

  ok((await client.history.info()).ranges.length > 0);
  ok((await client.history.purge()).zxid > before);
}

async function plainHttp(endpoint: string): Promise<void> {
  const url = `http://${endpoint}/v1/nodes/plain`;
  equal((await fetch(url)).status, 404);
  equal((await fetch(url, { method: 'PUT', body: 'one' })).status, 201);
  const read = await fetch(url);
  equal(await read.text(), 'one');
  const headers = { 'if-match': read.headers.get('etag') ?? '' };
  ok((await fetch(url, { method: 'PUT', body: 'two', headers })).ok);
  equal((await fetch(url, { method: 'DELETE', headers })).status, 412);
  ok((await fetch(url, { method: 'DELETE' })).ok);
}

async function recipes(grove: Grove, endpoint: string): Promise<void> {
  const connected = await grove.connectRecipes({ endpoints: endpoint, sessionTimeoutMs: 20_000 });
  equal(connected.state, 'CONNECTED');
  const states: string[] = [];
  connected.onState((state) => states.push(state));
  const queue = connected.queue('/queue');
  await queue.put('{"job":7}');
  equal(await queue.take((item: TakenItem) => JSON.stringify(item.json())), '{"job":7}');

  const hold = await connected.lock('/lock');
  const closed = connected.close({ waitForHoldersMs: 20_000 });
  await connected.client.sync();
  ok(hold.isHeld);
  await hold.release();
  await closed;
  equal(states.at(-1), 'CLOSED');
}
