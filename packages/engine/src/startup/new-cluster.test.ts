import { skipForAge } from '@grove/tree';
import { ErrorCode } from '@grove/wire';
import { TestClient, create, type TestResponse } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';
import { beginRecoveredCluster, firstZxid, readDataDir, stateMarksOf, type RescuedDataDir, type StateMarks } from './new-cluster';

function read(cluster: TestCluster, replica: TestReplica): RescuedDataDir {
  let read: RescuedDataDir | null = null;
  readDataDir(
    cluster.options(replica.id),
    replica.newProcess(),
    () => undefined,
    (error, rescued) => {
      if (error !== null) throw error;
      read = rescued;
    },
  );
  cluster.clock.until(() => read !== null);
  if (read === null) throw new Error('nothing was read');
  return read;
}

/** Recovers a new cluster from this replica's data directory, and wipes the other replicas. */
function recovered(cluster: TestCluster, from: TestReplica, other?: Partial<StateMarks>): number {
  const state = read(cluster, from);
  const rescued = { ...state, otherStates: [{ ...stateMarksOf(state), lineageId: 'other', counters: new Map(), ...other }] };
  const fresh = cluster.replaced(from);
  let begun = 0;
  beginRecoveredCluster(cluster.options(from.id), fresh.newProcess(), rescued, (error, zxid) => {
    if (error !== null) throw error;
    begun = zxid;
  });
  cluster.clock.until(() => begun !== 0);
  fresh.crash();
  for (const replica of [...cluster.replicas]) if (replica.id !== from.id) cluster.replaced(replica);
  return begun;
}

function numberOf({ result }: TestResponse): number {
  return result?.type === 'create' ? Number(result.path.slice(-10)) : NaN;
}

function written(options = {}): { cluster: TestCluster; client: TestClient } {
  const cluster = TestCluster.started(3, options);
  const client = new TestClient(cluster).open(1, 40_000);
  for (let n = 0; n < 60; n += 1) expect(client.do(create(`/n${n}`)).code).toBe(0);
  return { cluster, client };
}

describe.each([
  ['all data is in the log', {}],
  ['most data is in a snapshot', { snapshotEveryEntries: 20, logKeepEntries: 5 }],
])('two of three data directories are lost; %s', (_, options) => {
  test("the recovered cluster has all of the survivor's acknowledged writes and grows back to three voters", () => {
    const { cluster, client } = written(options);
    cluster.untilConverged();
    const { lastZxid } = client;
    for (const replica of cluster.replicas) replica.crash();
    const begun = recovered(cluster, cluster.replica(2));
    expect(begun).toBeGreaterThan(lastZxid + 2 ** 40 - 1);
    cluster.start();
    cluster.clock.until(
      () =>
        cluster
          .replica(2)
          .engine?.status()
          .config.members.filter(({ voter }) => voter).length === 3,
    );
    cluster.untilReady();
    cluster.untilConverged();
    const reader = new TestClient(cluster).open(3, 40_000);
    for (let n = 0; n < 60; n += 1) expect(reader.do({ type: 'exists', path: `/n${n}`, watch: false }).code).toBe(ErrorCode.OK);
    const after = reader.do(create('/after'));
    expect(after.code).toBe(0);
    expect(after.zxid).toBeGreaterThan(begun);
    cluster.assertHealthy();
  });
});

test("the old cluster's sessions and ephemeral znodes are gone, and its cursors fail with COMPACTED", () => {
  const { cluster, client } = written();
  expect(client.do({ type: 'create', path: '/mine', data: new Uint8Array(0), kind: 'ephemeral', sequential: false }).code).toBe(0);
  cluster.untilConverged();
  for (const replica of cluster.replicas) replica.crash();
  recovered(cluster, cluster.replica(1));
  cluster.start();
  cluster.untilReady();
  client.attach(1);
  cluster.clock.until(() => client.ended !== null);
  expect(client.ended?.code).toBe(ErrorCode.SESSIONEXPIRED);
  const reader = new TestClient(cluster).open(1, 40_000);
  expect(reader.do({ type: 'exists', path: '/mine', watch: false }).code).toBe(ErrorCode.NONODE);
  expect(cluster.replica(1).engine?.status().historyFirstZxid).toBeGreaterThan(2 ** 40);
  cluster.assertHealthy();
});

test('sequence numbers that the lost replicas may have assigned are not reused', () => {
  const { cluster, client } = written();
  const sequential = { ...create('/n1/lock-'), sequential: true };
  expect(client.do(sequential).result).toMatchObject({ path: '/n1/lock-0000000000' });
  cluster.untilConverged();
  for (const replica of cluster.replicas) replica.crash();
  recovered(cluster, cluster.replica(1));
  cluster.start();
  cluster.untilReady();
  const next = new TestClient(cluster).open(2, 40_000).do(sequential);
  expect(numberOf(next)).toBeGreaterThan(1_000_000);
});

test.each([
  ['had no children', '/n1'],
  ['did not exist', '/later'],
])('two recoveries from one source repeat no sequential name under a parent that %s', (_, parent) => {
  const numbers = [1_000, 2_000].flatMap((delayMs) => {
    // Simulated clusters are deterministic, so both sources are the same.
    const { cluster } = written();
    cluster.untilConverged();
    for (const replica of cluster.replicas) replica.crash();
    cluster.clock.run(delayMs);
    recovered(cluster, cluster.replica(1));
    cluster.start();
    cluster.untilReady();
    const client = new TestClient(cluster).open(1, 40_000);
    expect(client.do({ type: 'exists', path: '/n1', watch: false }).result).toMatchObject({ stat: { cversion: 0 } });
    client.do(create(parent));
    const names = [1, 2].map(() => numberOf(client.do(create(`${parent}/item-`, '', 'persistent', true))));
    cluster.untilConverged();
    return names;
  });
  const [first = 0, , second = 0] = numbers;
  expect(numbers).toEqual([first, first + 1, second, second + 1]);
  expect(first).toBeGreaterThanOrEqual(1_000_000);
  expect(second).toBeGreaterThan(first + 1_000);
});

test.each([
  ['the floor', { floor: 50_000_000 }, 51],
  ['a counter', { counters: new Map([['/n1', 50_000_000]]) }, 51],
  ['the counter of a lost parent', { counters: new Map([['/lost', 50_000_000]]) }, 51],
  ['a very high counter under its own parent', { counters: new Map([['/n1', 2_000_000_000]]) }, 2_001],
  [
    'no very high counter of another parent',
    {
      counters: new Map([
        ['/n2', 2_000_000_000],
        ['/lost', 2_000_000_000],
      ]),
    },
    1,
  ],
  ['nothing of another cluster', { clusterId: 'another', floor: 50_000_000 }, 1],
])('of another known state, a recovery passes %s', (_, other, millions) => {
  const { cluster } = written();
  cluster.untilConverged();
  for (const replica of cluster.replicas) replica.crash();
  recovered(cluster, cluster.replica(1), other);
  cluster.start();
  cluster.untilReady();
  const next = new TestClient(cluster).open(1, 40_000).do(create('/n1/item-', '', 'persistent', true));
  expect(Math.floor(numberOf(next) / 1_000_000)).toBe(millions);
});

test.each([
  ['has issued no name', true, 53],
  ['may have issued names', false, 54],
])('the jump for a day-old source is not added to that of an earlier recovery that %s', (_, isUnusedRecovery, millions) => {
  const { cluster } = written();
  cluster.untilConverged();
  for (const replica of cluster.replicas) replica.crash();
  cluster.clock.run(86_400_000);
  const timeMs = cluster.replica(1).newProcess().clock.wallMs();
  recovered(cluster, cluster.replica(1), { floor: 53_300_000, timeMs, isUnusedRecovery });
  cluster.start();
  cluster.untilReady();
  const next = new TestClient(cluster).open(1, 40_000).do(create('/n1/item-', '', 'persistent', true));
  expect(Math.floor(numberOf(next) / 1_000_000)).toBe(millions);
});

test.each([0, 240_000, 86_400_000, 3e11])('recoveries are a million apart after a minute and a tenth of the age of %d ms', (ageMs) => {
  expect(skipForAge(1.1 * ageMs + 60_000) - skipForAge(ageMs)).toBeGreaterThanOrEqual(1_000_000);
  expect(skipForAge(ageMs)).toBeLessThan(140_000_000);
});

test('a later recovery starts above every zxid that an earlier recovery can have reached', () => {
  const day = 86_400_000;
  const beganMs = Date.UTC(2026, 0, 1);
  // Returns the zxid that a cluster reaches after `ms` milliseconds at 100,000 writes per second.
  const after = (begun: number, ms: number): number => begun + ms * 100;
  const never = after(1, 30 * day);
  const first = firstZxid(never, beganMs, beganMs + 1_000);
  const backup = after(first, 60_000);
  const savedMs = beganMs + 61_000;
  // Restore the same backup repeatedly, seconds and days apart, with an older backup in between.
  let highest = after(first, 120_000);
  for (const [known, knownMs, wallMs] of [
    [backup, savedMs, savedMs + 60_000],
    [backup, savedMs, savedMs + 65_000],
    [never, beganMs, savedMs + 70_000],
    [backup, savedMs, savedMs + 3 * day],
    [backup, savedMs, savedMs + 30 * day],
  ] as const) {
    const begun = firstZxid(known, knownMs, wallMs);
    expect(begun).toBeGreaterThan(highest);
    highest = after(begun, 4_000);
  }
  // The first zxid is higher than every zxid in the data, even if the wall clock is far behind the data's timestamps.
  const late = firstZxid(highest, savedMs, beganMs - 1_000 * day);
  expect(late).toBeGreaterThan(highest + 2 ** 39);
});

test.each([1, 44_000, 2 ** 20])("a recovery starts above every zxid of a cluster that continued from ZooKeeper's epoch %i", (epoch) => {
  const day = 86_400_000;
  const importedMs = Date.UTC(2026, 0, 1);
  const imported = epoch * 2 ** 32;
  // The cluster runs at 100,000 writes per second. Every recovery uses a backup from the day of the import.
  let [begun, begunMs] = [imported, importedMs];
  for (const days of [1, 2, 30, 3_650]) {
    const wallMs = importedMs + days * day;
    const reached = begun + (wallMs - begunMs) * 100;
    [begun, begunMs] = [firstZxid(imported + 5, importedMs, wallMs, imported), wallMs];
    expect(begun).toBeGreaterThan(reached);
    expect(Number.isSafeInteger(begun)).toBe(true);
  }
});

test('reading an empty data directory fails without writing to it', () => {
  const cluster = new TestCluster(1);
  let errorText = '';
  readDataDir(
    cluster.options(1),
    cluster.replica(1).newProcess(),
    () => undefined,
    (error) => {
      errorText = String(error);
    },
  );
  cluster.clock.until(() => errorText !== '');
  expect(errorText).toContain('the data directory is empty');
  expect([...cluster.replica(1).log.dump()]).toEqual([]);
});

test('committed entries are readable after a restart without a snapshot, a leader or any peer', () => {
  const { cluster } = written();
  cluster.untilConverged();
  cluster.clock.run(3_000);
  for (const replica of cluster.replicas) replica.kill();
  const left = cluster.replica(3);
  left.start();
  cluster.clock.run(1_000);
  expect(left.engine?.status()).toMatchObject({ leader: 0, znodes: 64 });
});
