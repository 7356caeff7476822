import { ErrorCode, type Operation } from '@grove/wire';
import type { EngineOptions } from './options';
import type { PeerChannel } from './ports';
import { TestClient, create } from './testing/test-client';
import { TestCluster, type TestReplica } from './testing/test-cluster';

const MIB = 1024 * 1024;
const DATA_BYTES = 10 * MIB;
const data = new Uint8Array(DATA_BYTES).fill(7);
const raised = { maxDataBytes: DATA_BYTES, maxFrameBytes: DATA_BYTES + MIB };

/** A cluster in which each peer connection carries 5 MiB/s, so that one value takes several election timeouts to arrive. */
class SlowLinkCluster extends TestCluster {
  /** The number of large messages sent, by sender, receiver and channel. */
  readonly copies = new Map<string, number>();
  /** The number of large messages to lose from now on. */
  losses = 0;

  throttleAll(bytesPerMs: number): void {
    for (const from of this.replicas) for (const to of this.replicas) this.throttle(from.id, to.id, bytesPerMs);
  }

  override send(from: number, to: number, channel: PeerChannel, bytes: Uint8Array, sender?: TestReplica): void {
    const link = `${from}-${to} ${channel}`;
    if (bytes.length >= DATA_BYTES) {
      this.copies.set(link, (this.copies.get(link) ?? 0) + 1);
      if (this.losses-- > 0) return;
    }
    super.send(from, to, channel, bytes, sender);
  }
}

function start<Cluster extends TestCluster>(cluster: Cluster): { cluster: Cluster; leader: number; near: number; far: number } {
  cluster.start();
  cluster.untilReady();
  const leader = cluster.leader?.id ?? 0;
  return { cluster, leader, near: (leader % 3) + 1, far: ((leader + 1) % 3) + 1 };
}

function slowCluster(options: Partial<EngineOptions> = {}): ReturnType<typeof start<SlowLinkCluster>> {
  const cluster = new SlowLinkCluster(3, { ...raised, ...options });
  cluster.throttleAll(5 * 1024);
  return start(cluster);
}

function createLarge(path: string): Operation {
  return { type: 'create', path, data, kind: 'persistent', sequential: false };
}

function termsOf(cluster: TestCluster): (number | undefined)[] {
  return cluster.replicas.map(({ engine }) => engine?.status().term);
}

describe('10 MiB znodes on slow links', () => {
  test('each of four concurrent writes crosses a link once, pings are answered meanwhile, and the term does not change', () => {
    const { cluster, leader, near, far } = slowCluster();
    const terms = termsOf(cluster);
    const writers = [leader, near, near, far].map((replica) => new TestClient(cluster).opened(replica, 40_000));
    for (const [n, writer] of writers.entries()) {
      writer.add(createLarge(`/n${n}`));
      writer.flush();
      writer.ping();
    }
    cluster.clock.run(10);
    expect(writers.map(({ pongZxid }) => pongZxid > 0)).toEqual([true, true, true, true]);
    cluster.clock.until(() => writers.every(({ answers }) => answers.length === 1), 15_000);
    expect(writers.map(({ answers }) => answers[0]?.code)).toEqual([0, 0, 0, 0]);
    expect([near, far].map((to) => cluster.copies.get(`${leader}-${to} append`))).toEqual([4, 4]);
    // A forwarded write is resent only if it fills the window, which leaves no room for a smaller probe.
    expect(cluster.copies.get(`${near}-${leader} append`)).toBeLessThanOrEqual(4);
    expect(cluster.copies.get(`${far}-${leader} append`)).toBe(1);
    cluster.untilConverged();
    expect(termsOf(cluster)).toEqual(terms);
  });

  test('a lost forwarded write and lost appends are resent', () => {
    // The loss can cost the leader its term, and it would then send its client away.
    const { cluster, leader, near } = slowCluster({ lagMsMax: 60_000 });
    const [remote, local] = [new TestClient(cluster).opened(near, 40_000), new TestClient(cluster).opened(leader, 40_000)];
    cluster.losses = 1;
    expect(remote.do(createLarge('/forwarded')).code).toBe(0);
    cluster.losses = 2;
    expect(local.do(createLarge('/appended')).code).toBe(0);
    cluster.untilConverged();
  });

  test('a follower with the default limits receives each snapshot chunk once, and serves the data', () => {
    const { cluster, leader, far } = slowCluster({ snapshotEveryEntries: 5, logKeepEntries: 0 });
    const writer = new TestClient(cluster).opened(leader, 40_000);
    cluster.replica(far).kill();
    for (const path of ['/a', '/b']) writer.do(createLarge(path));
    for (let n = 0; n < 20; n += 1) writer.do(create(`/small${n}`));
    cluster.clock.run(5_000);
    cluster.replica(far).overrides = { maxDataBytes: MIB - 1, maxFrameBytes: 4 * MIB };
    cluster.replica(far).start();
    cluster.untilConverged();
    expect(cluster.copies.get(`${leader}-${far} snapshot`)).toBe(2);
    cluster.untilReady();
    const reader = new TestClient(cluster).opened(far, 40_000);
    const { result } = reader.do({ type: 'getData', path: '/b', watch: false });
    expect(result?.type === 'getData' && result.data.length).toBe(DATA_BYTES);
    expect(reader.do({ type: 'setData', path: '/b', data: data.subarray(0, MIB), version: null }).code).toBe(ErrorCode.DATATOOLARGE);
    cluster.assertHealthy();
  });
});

test.each([
  [100_000, 'near', 2_500],
  [1_000_000, 'near', 21_000],
  [1_000_000, 'leader', 11_000],
] as const)('a write of %d bytes at the %s replica commits although every link carries only 100 kB/s', (bytes, at, withinMs) => {
  const { cluster, ...replicas } = slowCluster({ sessionTimeoutMsMax: 400_000 });
  const writer = new TestClient(cluster).open(replicas[at], 400_000);
  expect(writer.do(create('/before')).code).toBe(0);
  const terms = termsOf(cluster);
  cluster.throttleAll(100);
  const id = writer.add(create('/large', 'x'.repeat(bytes)));
  writer.flush();
  cluster.clock.until(() => writer.answers.some((response) => response.id === id), withinMs);
  expect([writer.responseTo(id).code, termsOf(cluster)]).toEqual([0, terms]);
  // No further copy of the write may delay the next one.
  const answeredMs = cluster.clock.nowMs;
  expect(writer.do(create('/after')).code).toBe(0);
  expect(cluster.clock.nowMs - answeredMs).toBeLessThan(100);
});

test('a leader sends heartbeats between the slow steps of one event loop iteration', () => {
  const sent: string[] = [];
  class SlowCopyCluster extends TestCluster {
    override send(from: number, to: number, channel: PeerChannel, bytes: Uint8Array, sender?: TestReplica): void {
      if (bytes.length >= DATA_BYTES) this.clock.nowMs += 200;
      if (bytes.length >= DATA_BYTES || sent.length > 0) sent.push(channel);
      super.send(from, to, channel, bytes, sender);
    }
  }
  const { cluster, leader } = start(new SlowCopyCluster(3, raised));
  const terms = termsOf(cluster);
  expect(new TestClient(cluster).opened(leader, 40_000).do(createLarge('/large')).code).toBe(0);
  expect(sent.slice(0, 6)).toEqual(['append', 'control', 'control', 'append', 'control', 'control']);
  expect(termsOf(cluster)).toEqual(terms);
});

describe('events with large values', () => {
  test('a multi with a large value is sent to one watcher per tick', () => {
    const { cluster, leader } = start(new TestCluster(1, raised));
    const watchers = [1, 2, 3].map(() => new TestClient(cluster).opened(leader, 40_000));
    for (const watcher of watchers) watcher.do({ type: 'addWatch', path: '/large', mode: 'persistent', withData: true });
    const peak = cluster.trackPeakWork();
    const parts = [create('/small'), createLarge('/large')];
    expect(new TestClient(cluster).opened(leader, 40_000).do({ type: 'multi', parts } as Operation).code).toBe(0);
    expect(watchers.map(({ details }) => details[0]?.data?.length)).toEqual([DATA_BYTES, DATA_BYTES, DATA_BYTES]);
    expect(peak.events).toBe(1);
  });

  test('Watch streams are served one per tick', () => {
    const { cluster, leader } = start(new TestCluster(1, raised));
    const sizes: number[] = [];
    const call = { path: '/large', recursive: false, startCursor: new Uint8Array(0), types: [], minZxid: 0, withData: true };
    for (let n = 0; n < 3; n += 1) {
      const sink = { send: (response: Uint8Array) => sizes.push(response.length), backlogBytes: () => 0, end: () => undefined };
      cluster.replica(leader).engine?.openWatch(call, sink);
    }
    const writer = new TestClient(cluster).opened(leader, 40_000);
    const peak = cluster.trackPeakWork();
    writer.do(createLarge('/large'));
    cluster.clock.until(() => sizes.filter((size) => size > DATA_BYTES).length === 3);
    expect(peak.events).toBe(1);
  });
});
