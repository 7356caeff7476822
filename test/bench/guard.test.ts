import { JOURNAL_PAGE_BYTES } from '@grove/storage';
import type { Operation } from '@grove/wire';
import { TestClient, create } from '@grove/engine/testing/test-client';
import { CountedCluster, type OperationCounts } from './operation-counts';

/**
 * Detects performance regressions without timing anything, by counting the work that three replicas do on virtual time. Counts must match
 * exactly, and byte totals must be within a margin. If a change intentionally alters these numbers, update them here and check the effect
 * with `npm run bench`.
 */
const DATA_BYTES = 1024;
const SET: Operation = { type: 'setData', path: '/guarded', data: new Uint8Array(DATA_BYTES).fill(7), version: -1 };
const GET: Operation = { type: 'getData', path: '/guarded', watch: false };
const GET_AND_WATCH: Operation = { type: 'getData', path: '/guarded', watch: true };
/**
 * Each measurement runs this many rounds and uses the minimum, because heartbeats and 64 KiB buffer allocations inflate the counts in some
 * rounds.
 */
const ROUNDS = 6;
const PIPELINED = 16;
const READS = 32;
/**
 * Margins for byte totals. A total above the upper margin is a regression. A total below the lower margin means that the expected value is
 * outdated.
 */
const BYTES_MORE = 1.02;
const BYTES_LESS = 0.9;

type ReplicaRole = 'leader' | 'follower';

function world(at: ReplicaRole, watchers = 0) {
  const cluster = new CountedCluster(3);
  cluster.start();
  cluster.untilReady();
  // Advance past the maximum session timeout. After that, the change history retains znode data only if a watch requests values.
  cluster.clock.run(41_000);
  const leader = cluster.leader?.id ?? 0;
  const replica = at === 'leader' ? leader : (leader % 3) + 1;
  const client = new TestClient(cluster).open(replica);
  client.do(create('/guarded'));
  const watching = Array.from({ length: watchers }, () => {
    const watcher = new TestClient(cluster).open(replica);
    watcher.do(GET_AND_WATCH);
    return watcher;
  });
  // Warm up the buffers with some writes. Skip this if there are watchers, because the writes would trigger their one-shot watches.
  if (watchers === 0) for (let n = 0; n < 50; n++) client.do(SET);
  cluster.clock.run(100);
  const settle = (): void => {
    cluster.untilConverged();
    cluster.clock.run(2);
  };
  return { cluster, client, watching, settle };
}

/** Counts the work done for one write on an otherwise idle cluster. */
function singleWrite(at: ReplicaRole): OperationCounts {
  const { cluster, client, settle } = world(at);
  return minCounts(() => {
    // A write that closely follows another one goes only to a quorum.
    cluster.clock.run(10);
    return cluster.count(() => {
      client.do(SET);
      settle();
    });
  });
}

/** Counts the work done for one write while a watch on another znode requests values. */
function singleWriteWithValues(): OperationCounts {
  const { cluster, client, settle } = world('leader');
  client.do({ type: 'addWatch', path: '/else', mode: 'persistent', withData: true, withPreviousData: true });
  cluster.clock.run(500);
  return minCounts(() =>
    cluster.count(() => {
      client.do(SET);
      settle();
    }),
  );
}

/** Counts the work done for `PIPELINED` sequential writes on the leader. */
function consecutiveWrites(watched: boolean): OperationCounts {
  const { cluster, client, settle } = world('leader');
  const leader = cluster.leader?.id ?? 0;
  if (watched) {
    for (const follower of [1, 2, 3].filter((id) => id !== leader)) {
      new TestClient(cluster).open(follower).do({ type: 'getData', path: '/', watch: true });
    }
  }
  // Let the followers send their periodic session reports, from which the leader learns which followers are waiting for commits.
  cluster.clock.run(1_000);
  return minCounts(() => {
    const counts = cluster.count(() => {
      for (let n = 0; n < PIPELINED; n++) client.do(SET);
    });
    settle();
    // Start every round on an idle cluster, whether or not a heartbeat has ended this round early.
    cluster.clock.run(10);
    return counts;
  });
}

/** Counts the total work done for `PIPELINED` writes sent in one frame. */
function pipelinedWrites(at: ReplicaRole): OperationCounts {
  const { cluster, client, settle } = world(at);
  return minCounts(() => {
    let last = 0;
    for (let n = 0; n < PIPELINED; n++) last = client.add(SET);
    return cluster.count(() => {
      client.flush();
      client.responseTo(last);
      settle();
    });
  });
}

function reads(at: ReplicaRole, linearizable: boolean): OperationCounts {
  const { cluster, client } = world(at);
  return minCounts(() => {
    let last = 0;
    for (let n = 0; n < READS; n++) last = client.add(GET, { linearizable });
    return cluster.count(() => {
      client.flush();
      client.responseTo(last);
    });
  });
}

/** Returns the minimum of each count over all rounds. */
function minCounts(round: () => OperationCounts): OperationCounts {
  const counts = round();
  for (let n = 1; n < ROUNDS; n++) {
    const next = round();
    for (const name of Object.keys(counts) as (keyof OperationCounts)[]) counts[name] = Math.min(counts[name], next[name]);
  }
  return counts;
}

type ByteCounts = Pick<OperationCounts, 'messageBytes' | 'rowBytes' | 'allocatedBytes' | 'copiedBytes'>;

function expectBytes(counts: OperationCounts, expected: Partial<ByteCounts>): void {
  const found = Object.fromEntries(Object.keys(expected).map((name) => [name, counts[name as keyof ByteCounts]]));
  const near = Object.entries(expected).map(([name, bytes]: [string, number]) => {
    const now = found[name] ?? Number.NaN;
    return [name, now <= bytes * BYTES_MORE && now >= bytes * BYTES_LESS ? now : bytes];
  });
  // Compare all values at once, so that a failure shows the current numbers.
  expect(found).toEqual(Object.fromEntries(near));
}

// These counts exclude the tail marker (a file that records the end of the log) and the key-value store. Both are written later, in
// batches. The copied bytes include two extra kinds of copy: the in-memory disk copies each log write and store write, and each large block
// of log entries is copied to compute its checksum.
describe('cost of a 1 KiB write on three replicas', () => {
  test('a single write on the leader: two appends, two acknowledgements, two commit notifications, one fsync per replica, two deferred callbacks', () => {
    const counts = singleWrite('leader');
    expect(counts).toMatchObject({
      messages: 4,
      controlMessages: 2,
      batches: 0,
      fsyncs: 3,
      journalBytes: 3 * JOURNAL_PAGE_BYTES,
      tailMarkerWrites: 0,
      deferred: 2,
    });
    expect(counts.views).toBeLessThanOrEqual(30);
    expectBytes(counts, { messageBytes: 2326, allocatedBytes: 5678, copiedBytes: 29_547 });
  });

  test('a single write with a watch that requests values: each replica also copies the new and old data', () => {
    const { copiedBytes } = singleWriteWithValues();
    expect(copiedBytes - singleWrite('leader').copiedBytes).toBeGreaterThan(5 * DATA_BYTES);
    expectBytes(singleWriteWithValues(), { allocatedBytes: 5678, copiedBytes: 38_763, messageBytes: 2326 });
  });

  test('a single write on a follower adds only the forwarding', () => {
    const counts = singleWrite('follower');
    expect(counts).toMatchObject({
      messages: 5,
      controlMessages: 2,
      batches: 0,
      fsyncs: 3,
      journalBytes: 3 * JOURNAL_PAGE_BYTES,
      tailMarkerWrites: 0,
      deferred: 2,
    });
    expect(counts.views).toBeLessThanOrEqual(34);
    expectBytes(counts, { messageBytes: 3413, allocatedBytes: 6778, copiedBytes: 30_626 });
  });

  test('sequential writes move from the journal to the store in unsynced batches after about 200 ms', () => {
    const { cluster, client } = world('leader');
    cluster.clock.run(200);
    const counts = cluster.count(() => {
      for (let n = 0; n < PIPELINED; n++) client.do(SET);
      cluster.clock.run(300);
    });
    // The follower that is not needed for the quorum syncs several writes at once.
    expect(counts.fsyncs).toBe(2 * PIPELINED + 3);
    // Each replica flushes its journal once, and may also store its commit index.
    expect(counts.batches).toBeLessThanOrEqual(2 * 3);
    expect(counts.rows).toBeGreaterThanOrEqual(3 * PIPELINED);
  });

  test('sequential writes: commit notifications are sent separately only if there are watchers', () => {
    const unwatched = consecutiveWrites(false);
    const watched = consecutiveWrites(true);
    expect([unwatched.messages, watched.messages]).toEqual([2 * PIPELINED + 4, 4 * PIPELINED]);
    // A follower with watchers is notified at once, even before it has acknowledged the write, because its disk may be slow.
    expect([unwatched.controlMessages, watched.controlMessages]).toEqual([1, 2 * PIPELINED]);
  });

  test('many writes in one frame on the leader: one block and one fsync per replica', () => {
    const counts = pipelinedWrites('leader');
    expect(counts).toMatchObject({
      messages: 4,
      controlMessages: 2,
      batches: 3,
      fsyncs: 3,
      rows: 3,
      tailMarkerWrites: 0,
      deferred: 2,
    });
    expectBytes(counts, { messageBytes: 34_252, rowBytes: 51_270, allocatedBytes: 103_390, copiedBytes: 169_651 });
  });

  test('many writes in one frame on a follower add only the forwarding', () => {
    const counts = pipelinedWrites('follower');
    expect(counts).toMatchObject({
      messages: 5,
      controlMessages: 2,
      batches: 3,
      fsyncs: 3,
      rows: 3,
      tailMarkerWrites: 0,
      deferred: 3,
    });
    expectBytes(counts, { messageBytes: 51_301, rowBytes: 51_270, allocatedBytes: 103_335, copiedBytes: 169_661 });
  });
});

describe('cost of reads', () => {
  test.each(['leader', 'follower'] as const)('local reads on the %s: no messages, no batches and one deferred callback per frame', (at) => {
    const counts = reads(at, false);
    expect(counts).toMatchObject({ messages: 0, controlMessages: 0, batches: 0, fsyncs: 0, deferred: 1 });
    expectBytes(counts, { messageBytes: 0, rowBytes: 0, allocatedBytes: 34_784, copiedBytes: 101_536 });
  });

  test('linearizable reads on a follower: one leader round trip per frame and no batches', () => {
    const counts = reads('follower', true);
    expect(counts).toMatchObject({ messages: 0, batches: 0, fsyncs: 0 });
    expect(counts.controlMessages).toBeLessThanOrEqual(6);
    expect(counts.deferred).toBeLessThanOrEqual(2);
  });
});

test('notifying 100 watchers adds no peer messages or fsyncs', () => {
  const { cluster, client, watching, settle } = world('leader', 100);
  const counts = cluster.count(() => {
    client.do(SET);
    settle();
  });
  expect(watching.map(({ events }) => events.length)).toEqual(watching.map(() => 1));
  expect(counts).toMatchObject({ messages: 4, batches: 0, fsyncs: 3, deferred: 3 });
});

test('the instrumentation counts allocations, copies and views, and is removed afterwards', () => {
  const cluster = new CountedCluster(1);
  const constructorBefore = globalThis.Uint8Array;
  const counts = cluster.count(() => {
    const allocated = new Uint8Array(100);
    const view = allocated.subarray(10, 20);
    allocated.set(view, 50);
    view.slice();
    allocated.copyWithin(0, 50, 60);
    new Uint8Array(allocated.buffer, 5, 5);
    new Uint8Array([1, 2, 3]);
    cluster.clock.after(0, () => undefined);
  });
  expect(counts).toMatchObject({ allocatedBytes: 100 + 10 + 3, copiedBytes: 10 + 10 + 10 + 3, views: 2, deferred: 1 });
  expect(globalThis.Uint8Array).toBe(constructorBefore);
  expect(cluster.count(() => undefined)).toMatchObject({ allocatedBytes: 0, copiedBytes: 0, views: 0, deferred: 0 });
});
