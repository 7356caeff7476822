import { Tree } from '@grove/tree';
import { ErrorCode, encodeOperation, type MultiPart, type Operation } from '@grove/wire';
import { fakeContext } from '../testing/fake-context';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';
import { READ_WORK_PER_TICK, ReadBudget, readWork, type WaitingReader } from './read-budget';

const TIMEOUT_MS = 40_000;
const CHILDREN = 8_000;
/** Virtual time taken by one slow read. */
const SLOW_MS = 5;
/** Number of slow reads that can start within one tick's budget. */
const SLOW_PER_TICK = Math.ceil(READ_WORK_PER_TICK / readWork(CHILDREN, 0));

let world: ReturnType<typeof withMany>;

beforeAll(() => {
  world = withMany();
});

afterAll(() => {
  jest.restoreAllMocks();
});

beforeEach(() => {
  world.peak.reads = 0;
});

/** Creates a cluster with a znode that has many children. `peak` records the maximum number of slow reads in one tick. */
function withMany(): { cluster: TestCluster; leader: number; slow: Operation; peak: { reads: number }; zxid: number } {
  const cluster = TestCluster.started(3);
  const leader = cluster.leader?.id ?? 0;
  const owner = new TestClient(cluster).open(leader, TIMEOUT_MS);
  const { zxid } = owner.do(create('/many'));
  owner.do(create('/small'));
  // This handcrafted page token is older than all children, so the read scans every child and returns an empty page.
  const pageToken = Uint8Array.of(1, zxid, 0, 0, 0);
  const slow: Operation = { type: 'getChildren', path: '/many', watch: false, pageSize: 1, pageToken };
  for (let at = 0; at < CHILDREN; at += 4_000) {
    const parts: MultiPart[] = Array.from({ length: 4_000 }, (_, n) => ({ ...create(`/many/${at + n}`), type: 'create' }) as MultiPart);
    expect(owner.do({ type: 'multi', parts }).code).toBe(0);
  }
  cluster.untilConverged();
  const peak = { reads: 0 };
  let reads = 0;
  const { read } = Tree.prototype;
  jest.spyOn(Tree.prototype, 'read').mockImplementation(function (this: Tree, ...args: Parameters<typeof read>) {
    read.apply(this, args);
    if (args[3].rows < CHILDREN) return;
    reads += 1;
    cluster.clock.nowMs += SLOW_MS;
  });
  const after = cluster.clock.after.bind(cluster.clock);
  cluster.clock.after = (delayMs, fire) =>
    after(delayMs, () => {
      reads = 0;
      fire();
      peak.reads = Math.max(peak.reads, reads);
    });
  return { cluster, leader, slow, peak, zxid };
}

test("spreads slow reads over several ticks in order, without delaying another session's fast read", () => {
  const { cluster, leader, slow, peak } = world;
  const greedy = new TestClient(cluster).open(leader, TIMEOUT_MS);
  const small = new TestClient(cluster).open(leader, TIMEOUT_MS);
  cluster.clock.run(10);
  const ids = Array.from({ length: 60 }, () => greedy.add(slow));
  cluster.clock.after(0.1, () => {
    greedy.flush();
  });
  cluster.clock.until(() => greedy.answers.length > 0);
  expect(greedy.answers.length).toBeLessThanOrEqual(2 * SLOW_PER_TICK);
  const quick = small.add({ type: 'getData', path: '/small', watch: false });
  small.flush();
  small.responseTo(quick);
  expect(greedy.answers.length).toBeLessThan(ids.length);
  cluster.clock.until(() => greedy.answers.length === ids.length);
  expect(greedy.answers.map(({ id }) => id)).toEqual(ids);
  expect(greedy.answers.every(({ code }) => code === 0)).toBe(true);
  expect(peak.reads).toBeLessThanOrEqual(2 * SLOW_PER_TICK);
  cluster.assertHealthy();
});

test('P2 slow reads do not see a later write of their session, even if it commits before they finish', () => {
  const { cluster, leader, slow, peak } = world;
  const client = new TestClient(cluster).open(leader, TIMEOUT_MS);
  cluster.clock.run(10);
  for (let n = 0; n < 20; n += 1) client.add({ type: 'getAllChildrenNumber', path: '/many' });
  const reads = Array.from({ length: 20 }, () => client.add(slow));
  const write = client.add(create('/many/new'));
  const behind = client.add({ type: 'exists', path: '/many/new', watch: false });
  client.add({ type: 'delete', path: '/many/new', version: null });
  cluster.clock.after(0.1, () => {
    client.flush();
  });
  client.responseTo(behind);
  expect(client.answers.map(({ id }) => id)).toEqual(Array.from({ length: 43 }, (_, n) => n + 1));
  for (const { id, code, result } of client.answers) {
    expect(code).toBe(0);
    if (reads.includes(id)) expect(result).toMatchObject({ stat: { numChildren: CHILDREN } });
  }
  expect(client.answers.find(({ id }) => id === write)?.code).toBe(0);
  expect(peak.reads).toBeLessThanOrEqual(2 * SLOW_PER_TICK);
  cluster.untilConverged();
  cluster.assertHealthy();
});

test('rejects excess reads queued before a write of the same session, so that they cannot block the apply loop indefinitely', () => {
  const { cluster, leader, slow } = world;
  const client = new TestClient(cluster).open(leader, TIMEOUT_MS);
  const other = new TestClient(cluster).open(leader, TIMEOUT_MS);
  cluster.clock.run(10);
  for (let n = 0; n < 300; n += 1) client.add(slow);
  const write = client.add(create('/greedy'));
  client.flush();
  expect(other.do(create('/other')).code).toBe(0);
  expect(client.responseTo(write).code).toBe(0);
  const codes = client.answers.map(({ code }) => code);
  expect(codes).toHaveLength(301);
  expect(new Set(codes)).toEqual(new Set([0, ErrorCode.THROTTLEDOP]));
  expect(codes.indexOf(ErrorCode.THROTTLEDOP)).toBeGreaterThan(40);
  expect(client.answers.find(({ code }) => code !== 0)).toMatchObject({ message: expect.stringContaining('before a write') as string });
});

test('P2 P6 setWatches replays a long history over several ticks from one state, and live events follow', () => {
  const { cluster, leader, zxid } = world;
  const client = new TestClient(cluster).open(leader, TIMEOUT_MS);
  const other = new TestClient(cluster).open(leader, TIMEOUT_MS);
  cluster.clock.run(10);
  let maxEvents = 0;
  const after = cluster.clock.after.bind(cluster.clock);
  cluster.clock.after = (delayMs, fire) =>
    after(delayMs, () => {
      const before = client.events.length;
      fire();
      maxEvents = Math.max(maxEvents, client.events.length - before);
    });
  const none = { dataPaths: [], existsPaths: [], childPaths: [], persistentPaths: [] };
  const set = client.add({ type: 'setWatches', relativeZxid: zxid, ...none, persistentRecursivePaths: ['/many'] });
  const setMore = client.add({ type: 'setWatches', relativeZxid: zxid, ...none, persistentRecursivePaths: ['/nothing'] });
  const read = client.add({ type: 'exists', path: '/many/other', watch: false });
  const write = client.add(create('/many/own'));
  cluster.clock.after(0.1, () => {
    other.add(create('/many/other'));
    other.flush();
    client.flush();
  });
  client.responseTo(write);
  other.do({ type: 'sync', path: '/' });
  cluster.clock.run(10);
  const paths = client.events.map(({ path }) => path);
  // The events for the children come first, followed by the changes that the earlier tests made.
  expect(paths.slice(0, CHILDREN)).toEqual(Array.from({ length: CHILDREN }, (_, n) => `/many/${n}`));
  expect(paths.slice(-2)).toEqual(['/many/other', '/many/own']);
  expect(new Set(paths.filter((path) => path !== '/many/new')).size).toBe(CHILDREN + 2);
  const zxids = client.events.map((event) => event.zxid);
  expect(zxids).toEqual(zxids.toSorted((a, b) => a - b));
  const answered = client.received.filter((line) => line.startsWith('answer'));
  expect(answered).toEqual([set, setMore, read, write].map((id) => `answer ${id}`));
  // The other client's write was applied after the missed events were replayed. Its event arrives before the response that reflects the
  // write.
  expect(client.received.indexOf('created /many/other')).toBeLessThan(client.received.indexOf(`answer ${write}`));
  // A watch set by one setWatches request must not fire before the next request finishes, or the next request would replay the same event.
  expect(client.received.indexOf('created /many/other')).toBeGreaterThan(client.received.indexOf(`answer ${setMore}`));
  expect(maxEvents).toBeLessThanOrEqual(READ_WORK_PER_TICK);
  cluster.untilConverged();
  cluster.assertHealthy();
});

test('spreads slow unary reads over several ticks', () => {
  const { cluster, leader, slow, peak } = world;
  const codes: number[] = [];
  const operation = encodeOperation(slow);
  cluster.clock.after(0.1, () => {
    for (let n = 0; n < 40; n += 1) {
      cluster
        .replica(leader)
        .engine?.call({ operation, sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 }, (response) =>
          codes.push(response.length),
        );
    }
  });
  cluster.clock.until(() => codes.length === 40);
  expect(codes.every((length) => length > 0)).toBe(true);
  expect(peak.reads).toBeLessThanOrEqual(2 * SLOW_PER_TICK);
});

test('serves waiting readers round-robin and gives new readers their own budget', () => {
  const done: string[] = [];
  let flushRequests = 0;
  const turn = new ReadBudget(fakeContext({ requestFlush: () => (flushRequests += 1) }));
  const reader = (name: string, reads: number): WaitingReader => {
    let left = reads;
    const self = {
      identity: '',
      drain: (): void => {
        for (; left > 0; left -= 1) {
          if (turn.isSpent) {
            turn.wait(self);
            return;
          }
          turn.spend(READ_WORK_PER_TICK / 2);
          done.push(name);
        }
      },
    };
    return self;
  };
  reader('a', 6).drain();
  reader('b', 3).drain();
  expect(done).toEqual(['a', 'a']);
  turn.end();
  reader('c', 1).drain();
  expect(done.slice(2)).toEqual(['a', 'a', 'c']);
  turn.end();
  turn.end();
  turn.end();
  expect(done.slice(5)).toEqual(['b', 'b', 'a', 'a', 'b']);
  expect(flushRequests).toBeGreaterThan(3);
});

test('identities take turns, so many waiting readers of one identity do not delay another identity', () => {
  const turn = new ReadBudget(fakeContext());
  const served: string[] = [];
  for (const identity of ['a', 'a', 'a', 'b']) {
    const drain = (): void => {
      served.push(identity);
      turn.spend(READ_WORK_PER_TICK);
    };
    turn.wait({ identity, drain });
  }
  for (let tick = 0; tick < 4; tick++) turn.end();
  expect(served).toEqual(['a', 'b', 'a', 'a']);
});
