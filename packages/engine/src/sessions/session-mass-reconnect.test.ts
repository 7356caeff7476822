import type { EngineOptions } from '../options';
import { TestClient } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const TIMEOUT_MS = 4_000;

let cluster: TestCluster;
let leader: number;
let follower: number;

beforeEach(() => start());

function start(options: Partial<EngineOptions> = {}): void {
  cluster = TestCluster.started(3, options);
  leader = cluster.leader?.id ?? 0;
  follower = leader === 1 ? 2 : 1;
}

afterEach(() => cluster.assertHealthy());

/** Opens sessions, and disconnects their clients. */
function fleet(count: number): TestClient[] {
  const clients = Array.from({ length: count }, () => new TestClient(cluster).open(follower, TIMEOUT_MS));
  cluster.clock.run(20);
  for (const client of clients) client.disconnect();
  return clients;
}

function reconnect(clients: readonly TestClient[], replica = follower): void {
  for (const client of clients) {
    client.disconnect();
    client.attach(replica);
  }
}

function expired(): number {
  return cluster.replicas.reduce((sum, { sessionsExpired }) => sum + sessionsExpired, 0);
}

/** Calls `step` every 100 ms, and returns the time until the first expiry. */
function untilExpiry(step: (count: number) => void): number {
  let count = 0;
  for (; expired() === 0 && count < 200; count += 1) {
    step(count);
    cluster.clock.run(100);
  }
  return 100 * count;
}

test('the attaches of a burst share messages to the leader', () => {
  const clients = fleet(500);
  const send = jest.spyOn(cluster, 'send');
  reconnect(clients);
  cluster.clock.until(() => clients.every(({ generation }) => generation === 2));
  expect(send.mock.calls.filter(([from, , channel]) => from === follower && channel === 'append').length).toBeLessThan(50);
});

test('attempts that are abandoned while they wait for admission are not logged', () => {
  const clients = fleet(100);
  const zxid = Math.max(...clients.map(({ lastZxid }) => lastZxid));
  for (let attempt = 0; attempt < 10; attempt += 1) reconnect(clients);
  cluster.clock.run(100);
  const entries = Math.max(...clients.map(({ lastZxid }) => lastZxid)) - zxid;
  expect(entries).toBeGreaterThanOrEqual(98);
  expect(entries).toBeLessThan(110);
});

test('a batched attach that was abandoned does not take the session from a later connection', () => {
  const clients = fleet(50);
  cluster.hold('append', follower);
  reconnect(clients);
  cluster.clock.run(10);
  reconnect(clients, leader);
  cluster.clock.run(50);
  cluster.release();
  cluster.clock.run(200);
  expect(clients.map(({ generation, ended }) => [generation, ended])).toEqual(clients.map(() => [2, null]));
});

test('attach requests that cannot be logged renew their sessions, unless the secret is wrong', () => {
  const clients = fleet(10);
  for (const client of clients.slice(7)) client.secret = new Uint8Array(16);
  cluster.hold('append', follower);
  for (let attempt = 0; attempt < 5; attempt += 1) {
    reconnect(clients);
    cluster.clock.run(2_500);
  }
  cluster.release();
  cluster.untilReady();
  reconnect(clients);
  cluster.clock.run(100);
  expect(clients.map(({ ended }) => ended === null)).toEqual(clients.map((_, at) => at < 7));
  expect(expired()).toBe(3);
});

test.each([
  ['no', []],
  ['one', [0]],
  ['a second', [0, 55]],
])(
  'sessions whose requests are read after their timeout survive while others return, with %s leader change',
  (_name, changes: number[]) => {
    const clients = fleet(700);
    for (let step = 0; step < 70; step += 1) {
      if (changes.includes(step)) {
        const stalled = cluster.leader;
        stalled?.pause();
        cluster.clock.run(600);
        stalled?.resume();
        cluster.untilReady();
      }
      reconnect(clients.slice(10 * step, 10 * step + 10));
      cluster.clock.run(100);
      if (step % 10 === 0) for (const client of clients) client.ping();
    }
    expect(expired()).toBe(0);
    expect(clients.filter(({ generation }) => generation !== 2).length).toBe(0);
  },
);

test('sessions that keep returning late defer an expiry by one timeout at most', () => {
  const clients = fleet(301);
  const durationMs = untilExpiry((step) => reconnect(clients.slice(10 * (step % 30), 10 * (step % 30) + 10)));
  expect(durationMs).toBeGreaterThanOrEqual(2 * TIMEOUT_MS);
  expect(durationMs).toBeLessThanOrEqual(2 * TIMEOUT_MS + 300);
  expect(expired()).toBe(1);
});

test.each([
  [0, 100],
  [1, 100],
  [1, 2_100],
  [50, 100],
])('%i sessions that reconnect every %i ms do not delay the expiry of 100 dead ones', (count, intervalMs) => {
  const looping = fleet(100 + count).slice(100);
  expect(untilExpiry((step) => reconnect((100 * step) % intervalMs === 0 ? looping : []))).toBeLessThanOrEqual(TIMEOUT_MS + 300);
  cluster.clock.run(100);
  expect(expired()).toBe(100);
});

test('during a backlog of attaches, a connected client gets empty frames for a third of its timeout', () => {
  // Holding the attaches back stands for a slow cluster, which evicts nobody.
  start({ lagMsMax: 60_000 });
  const clients = fleet(1_100);
  const connected = new TestClient(cluster).open(follower, 12_000);
  cluster.clock.run(100);
  cluster.hold('append', follower);
  reconnect(clients);
  const frames = [1_400, 1_400, 1_200, 1_500].map((durationMs) => {
    const before = connected.eventsByFrame.length;
    cluster.clock.run(durationMs);
    return connected.eventsByFrame.length - before;
  });
  expect(frames).toEqual([1, 1, 1, 0]);
  expect(connected.received).toEqual(['started']);
});
