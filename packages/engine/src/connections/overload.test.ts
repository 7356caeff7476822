import { ErrorCode, type Operation } from '@grove/wire';
import type { SessionStream } from '../api';
import { EVENTS_PER_TICK } from '../delivery/event-dispatch';
import { FRAMES_PER_TICK } from '../delivery/outgoing-frames';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const SESSIONS = 10_000;
const TIMEOUT_MS = 30_000;

function cluster(overrides = {}): { testCluster: TestCluster; leader: number; follower: number } {
  const testCluster = TestCluster.started(3, overrides);
  const leader = testCluster.leader?.id ?? 0;
  return { testCluster, leader, follower: leader === 1 ? 2 : 1 };
}

function set(path: string, bytes: number): Operation {
  return { type: 'setData', path, data: new Uint8Array(bytes), version: null };
}

/** Advances virtual time until `done` returns true, and returns the elapsed time. */
function until(testCluster: TestCluster, limitMs: number, done: () => boolean): number {
  const beganMs = testCluster.clock.nowMs;
  for (; !done(); testCluster.clock.run(1)) {
    if (testCluster.clock.nowMs - beganMs > limitMs) throw new Error(`not within ${limitMs} ms`);
  }
  return testCluster.clock.nowMs - beganMs;
}

describe('ten thousand sessions', () => {
  test('S59 all sessions reattach without expiring after their replica crashes, and all receive the event for one change', () => {
    const { testCluster, leader, follower } = cluster();
    const clients = Array.from({ length: SESSIONS }, () => new TestClient(testCluster).open(follower, TIMEOUT_MS));
    let waiting = clients;
    const allStarted = (): boolean => {
      waiting = waiting.filter((client) => client.received.length === 0);
      return waiting.length === 0;
    };
    until(testCluster, TIMEOUT_MS, allStarted);
    const peak = testCluster.trackPeakWork();
    expect(testCluster.replica(leader).engine?.status().sessions).toBe(SESSIONS);
    const owner = new TestClient(testCluster).open(leader, TIMEOUT_MS);
    owner.do(create('/news'));

    // The replica that serves the clients crashes, and all clients attach to another replica in the same tick.
    testCluster.replica(follower).crash();
    waiting = clients;
    for (const [at, client] of clients.entries()) {
      client.received.length = 0;
      client.attach(at % 2 === 0 ? leader : 6 - leader - follower);
    }
    expect(until(testCluster, TIMEOUT_MS, allStarted)).toBeLessThan(1_000);
    expect(clients.filter((client) => client.ended !== null)).toEqual([]);
    expect(testCluster.leader?.id).toBe(leader);

    // All clients watch one znode. Delivering its events must not delay another session's write.
    for (const client of clients) {
      client.add({ type: 'getData', path: '/news', watch: true });
      client.flush();
    }
    until(testCluster, 1_000, () => clients.every((client) => client.answers.length === 1));
    owner.add(set('/news', 100));
    owner.flush();
    const small = new TestClient(testCluster).open(leader, TIMEOUT_MS);
    const write = small.add(create('/small'));
    small.flush();
    waiting = clients;
    until(testCluster, 1_000, () => {
      waiting = waiting.filter((client) => client.events.length === 0);
      return waiting.length === 0 && small.answers.some(({ id }) => id === write);
    });
    expect(clients.every((client) => client.events.length === 1)).toBe(true);
    // The work per tick stayed bounded, regardless of the number of sessions.
    expect(testCluster.work.events).toBe(SESSIONS);
    expect(peak.events).toBeLessThanOrEqual(EVENTS_PER_TICK);
    expect(peak.frames).toBeLessThanOrEqual(FRAMES_PER_TICK);

    // Sessions that keep pinging must not expire because the server was busy.
    for (let round = 0; round < 4; round += 1) {
      for (const client of clients) client.ping();
      testCluster.clock.run(TIMEOUT_MS / 3);
    }
    expect(clients.filter((client) => client.ended !== null)).toEqual([]);
    expect(testCluster.leader?.engine?.status().sessions).toBeGreaterThanOrEqual(SESSIONS);
    testCluster.assertHealthy();
  });
});

describe('fairness between sessions', () => {
  test('S57 serves the read and the write of a small session promptly while another sends a frame of 10,000 requests', () => {
    const { testCluster, follower } = cluster();
    const greedy = new TestClient(testCluster).open(follower, TIMEOUT_MS);
    const small = new TestClient(testCluster).open(follower, TIMEOUT_MS);
    greedy.do(create('/n'));
    small.do(create('/small'));
    for (let at = 0; at < 5_000; at += 1) {
      greedy.add(set('/n', 100));
      greedy.add({ type: 'getData', path: '/n', watch: false });
    }
    greedy.flush();
    const responsesBefore = greedy.answers.length;
    const beganMs = testCluster.clock.nowMs;
    const read = small.add({ type: 'getData', path: '/small', watch: false });
    small.flush();
    expect(small.responseTo(read).code).toBe(0);
    // The read is answered in the same tick, before any of the other session's writes is committed.
    expect([testCluster.clock.nowMs - beganMs, greedy.answers.length - responsesBefore]).toEqual([0, 0]);
    small.do(set('/small', 1));
    expect(testCluster.clock.nowMs - beganMs).toBeLessThan(20);
    testCluster.clock.until(() => greedy.answers.length === responsesBefore + 10_000);
    expect(greedy.answers.every(({ code }) => code === 0)).toBe(true);
    expect(greedy.answers.map(({ id }) => id)).toEqual([...greedy.answers].map(({ id }) => id).sort((a, b) => a - b));
  });

  test('S57 a session with the maximum number of writes in flight does not make other sessions wait for all of those writes', () => {
    const { testCluster, follower } = cluster();
    const greedy = new TestClient(testCluster).open(follower, TIMEOUT_MS);
    const small = new TestClient(testCluster).open(follower, TIMEOUT_MS);
    greedy.do(create('/n'));
    small.do(create('/small'));
    const before = greedy.answers.length;
    // Send 14 consecutive frames of 1 MiB each.
    for (let frame = 0; frame < 14; frame += 1) {
      for (let at = 0; at < 16; at += 1) greedy.add(set('/n', 64 * 1024));
      greedy.flush();
    }
    small.do(set('/small', 1));
    expect(greedy.answers.length - before).toBeLessThan((14 * 16) / 3);
    testCluster.clock.until(() => greedy.answers.length === before + 14 * 16);
    expect(greedy.answers.every(({ code }) => code === 0)).toBe(true);
  });
});

/** A client that reads its frames only when the test tells it to. */
class SlowClient {
  readonly client: TestClient;
  readonly stream: SessionStream;
  ended = false;
  unreadBytes = 0;
  peakUnreadBytes = 0;
  unreadBytesOfOthers = 0;
  private unread: Uint8Array[] = [];

  constructor(testCluster: TestCluster, replica: number) {
    const engine = testCluster.replica(replica).running;
    this.stream = engine.openStream({
      send: (frame) => {
        this.unread.push(frame);
        this.unreadBytes += frame.length;
        this.peakUnreadBytes = Math.max(this.peakUnreadBytes, this.unreadBytes);
      },
      backlogBytes: () => this.unreadBytes,
      backlogOfAllBytes: () => this.unreadBytes + this.unreadBytesOfOthers,
      end: () => {
        this.ended = true;
      },
    });
    this.client = new TestClient(testCluster).openOver(this.stream);
    testCluster.clock.run(10);
    this.read();
  }

  read(): void {
    const { unread } = this;
    this.unread = [];
    this.unreadBytes = 0;
    for (const frame of unread) this.client.see(frame);
    this.stream.drained?.();
  }
}

describe('a slow client', () => {
  function withLarge(overrides = {}): { testCluster: TestCluster; leader: number; owner: TestClient } {
    const { testCluster, leader } = cluster(overrides);
    const owner = new TestClient(testCluster).open(leader, TIMEOUT_MS);
    owner.do(create('/large'));
    owner.do(set('/large', 300_000));
    return { testCluster, leader, owner };
  }

  test('may pipeline reads beyond the backlog limit: the excess waits and responses stay in order', () => {
    const { testCluster, leader, owner } = withLarge();
    const slow = new SlowClient(testCluster, leader);
    const ids = Array.from({ length: 200 }, () => slow.client.add({ type: 'getData', path: '/large', watch: false }));
    slow.client.flush();
    for (let round = 0; round < 200 && slow.client.answers.length < ids.length; round += 1) {
      testCluster.clock.run(1);
      owner.do(set('/large', 300_000));
      slow.read();
    }
    expect(slow.client.answers.map(({ id }) => id)).toEqual(ids);
    expect(slow.client.answers.every(({ code }) => code === 0)).toBe(true);
    expect(slow.ended).toBe(false);
    expect(slow.peakUnreadBytes).toBeLessThan(2 * 1024 * 1024);
  });

  test('S40 receives a watch event while its large reads are paused by backpressure', () => {
    const { testCluster, leader, owner } = withLarge();
    owner.do(create('/news'));
    const slow = new SlowClient(testCluster, leader);
    slow.client.add({ type: 'getData', path: '/news', watch: true });
    for (let n = 0; n < 200; n += 1) slow.client.add({ type: 'getData', path: '/large', watch: false });
    slow.client.flush();
    testCluster.clock.run(1);
    owner.do(set('/news', 1));
    testCluster.clock.run(1);
    // The client consumes its backlog, which lets more of its queued read requests run. It stops consuming before all of those requests
    // have been answered.
    for (let round = 0; round < 2; round += 1) {
      slow.read();
      testCluster.clock.run(1);
    }
    expect(slow.client.events).toMatchObject([{ path: '/news' }]);
    expect(slow.client.answers.length).toBeLessThan(50);
  });

  test('S58 S28 is disconnected with an error code if it never reads and memory is scarce, with bounded memory and no effect on the leader or other clients', () => {
    const { testCluster, leader, owner } = withLarge();
    const term = testCluster.leader?.engine?.status().term;
    const slow = new SlowClient(testCluster, leader);
    for (let n = 0; n < 200; n += 1) slow.client.add({ type: 'getData', path: '/large', watch: false });
    slow.client.flush();
    testCluster.clock.run(1_000);
    expect(slow.ended).toBe(false);
    expect(slow.peakUnreadBytes).toBeLessThan(2 * 1024 * 1024);
    // The client keeps pinging but reads nothing.
    for (let round = 0; round < 4; round += 1) {
      slow.client.ping();
      testCluster.clock.run(2_000);
    }
    // So far, it cannot be told from a client on a slow link.
    expect(slow.ended).toBe(false);
    slow.unreadBytesOfOthers = 128 * 1024 * 1024;
    testCluster.clock.run(1_000);
    slow.read();
    expect(slow.client.ended?.code).toBe(ErrorCode.THROTTLEDOP);
    expect(testCluster.leader?.engine?.status().term).toBe(term);
    expect(owner.do(create('/fine')).code).toBe(0);
    testCluster.assertHealthy();
  });

  test('S58 is disconnected if responses that cannot be delayed exceed its backlog limit', () => {
    const { testCluster, leader, owner } = withLarge({ maxClientBacklogBytes: 1024 * 1024 });
    const slow = new SlowClient(testCluster, leader);
    // Reads that precede a write of the same session must run before the write is applied, even if the client's backlog is full.
    for (let n = 0; n < 50; n += 1) slow.client.add({ type: 'getData', path: '/large', watch: false });
    slow.client.add(create('/behind'));
    slow.client.flush();
    testCluster.clock.run(100);
    expect(slow.ended).toBe(true);
    expect(slow.peakUnreadBytes).toBeLessThan(3 * 1024 * 1024);
    slow.read();
    expect(slow.client.ended?.code).toBe(ErrorCode.THROTTLEDOP);
    expect(owner.do(create('/fine')).code).toBe(0);
  });

  test('S58 gets a lower backlog limit as the shared backlog fills up', () => {
    const { testCluster, leader } = withLarge({ maxBacklogBytes: 4 * 1024 * 1024 });
    let allBytes = 4 * 1024 * 1024;
    const frames: Uint8Array[] = [];
    let ended = false;
    const stream = testCluster.replica(leader).engine?.openStream({
      send: (frame) => frames.push(frame),
      backlogBytes: () => 300_000,
      backlogOfAllBytes: () => allBytes,
      end: () => {
        ended = true;
      },
    });
    if (stream === undefined) throw new Error('no engine');
    const client = new TestClient(testCluster).openOver(stream);
    testCluster.clock.run(10);
    expect(ended).toBe(true);
    allBytes = 0;
    for (const frame of frames) client.see(frame);
    expect(client.ended?.code).toBe(ErrorCode.THROTTLEDOP);
  });
});
