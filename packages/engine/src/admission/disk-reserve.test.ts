import { ErrorCode } from '@grove/wire';
import { TestClient, TestCluster, create } from '../testing/test-cluster';

const RESERVE = 1e9;

function cluster(): TestCluster {
  const made = new TestCluster(3, { diskReserveBytes: RESERVE });
  made.start();
  made.untilReady();
  return made;
}

const low = (made: TestCluster, id: number): boolean => made.replica(id).engine?.status().diskLow === true;
const refuses = (made: TestCluster, id: number): boolean => made.replica(id).engine?.status().refusedForDisk === true;

function fill(made: TestCluster, ids: readonly number[], freeBytes = RESERVE - 1): void {
  for (const id of ids) made.replica(id).freeBytes = freeBytes;
  made.clock.until(() => ids.every((id) => low(made, id)));
  made.clock.run(500);
}

function leaderId(made: TestCluster): number {
  made.clock.until(() => made.leader !== undefined);
  return made.leader?.id ?? 0;
}

test('S08 rejects writes that add data while a majority is below the disk reserve, but allows deletions, reads and sessions', () => {
  const made = cluster();
  const client = new TestClient(made).open(1);
  expect(client.do(create('/a')).code).toBe(0);
  fill(made, [2, 3]);
  const refused = client.do(create('/b'));
  expect(refused).toMatchObject({ code: ErrorCode.THROTTLEDOP, retryAfterMs: 5000 });
  expect(refused.message).toContain('(replicas 2, 3)');
  expect(refused.message).toContain('free up disk space');
  expect(client.do({ type: 'setData', path: '/a', data: new Uint8Array(1), version: null }).code).toBe(ErrorCode.THROTTLEDOP);
  expect(client.do({ type: 'exists', path: '/a', watch: false }).code).toBe(0);
  expect(client.do({ type: 'delete', path: '/a', version: null }).code).toBe(0);
  const other = new TestClient(made).open(2);
  made.clock.until(() => other.sessionId !== 0);
  expect(other.do({ type: 'close' }).code).toBe(0);

  // Because of hysteresis, free space slightly above the reserve does not clear the disk pressure.
  for (const id of [2, 3]) made.replica(id).freeBytes = RESERVE * 1.2;
  made.clock.run(5_000);
  client.ping();
  expect(low(made, 2)).toBe(true);
  for (const id of [2, 3]) made.replica(id).freeBytes = RESERVE * 1.3;
  made.clock.until(() => ![1, 2, 3].some((id) => refuses(made, id)));
  expect(client.do(create('/b')).code).toBe(0);
  made.untilConverged();
  made.assertHealthy();
});

test('S08 expires sessions and their ephemeral znodes when the disks are full', () => {
  const made = cluster();
  const client = new TestClient(made).open(1, 4000);
  expect(client.do(create('/e', '', 'ephemeral')).code).toBe(0);
  fill(made, [1, 2, 3]);
  client.disconnect();
  made.clock.until(() => made.replicas.every(({ engine }) => engine?.status().sessions === 0), 20_000);
  made.clock.until(() => made.replica(2).engine?.status().znodes === made.replica(1).engine?.status().znodes);
  const other = new TestClient(made).open(2);
  expect(other.do({ type: 'exists', path: '/e', watch: false }).code).toBe(ErrorCode.NONODE);
});

test('S08 a leader that is low on disk space transfers leadership to a voter with space; if no voter has space, the cluster still has a leader', () => {
  const made = cluster();
  const first = leaderId(made);
  const [full = 0, free = 0] = [1, 2, 3].filter((id) => id !== first);
  fill(made, [full]);
  fill(made, [first]);
  made.clock.until(() => made.leader?.id === free);
  made.replica(full).freeBytes = 1e12;
  made.clock.until(() => !refuses(made, free));
  const client = new TestClient(made).open(free);
  expect(client.do(create('/a')).code).toBe(0);
  fill(made, [1, 2, 3]);
  made.clock.run(3_000);
  const { term } = made.leader?.engine?.status() ?? { term: 0 };
  made.clock.run(20_000);
  expect(made.leader?.engine?.status().term).toBe(term);
});

test('S08 a single replica below the disk reserve blocks no writes, including those of its own clients', () => {
  const made = cluster();
  const leader = leaderId(made);
  const full = leader === 1 ? 2 : 1;
  fill(made, [full]);
  const client = new TestClient(made).open(full);
  for (let n = 0; n < 20; n++) expect(client.do(create(`/n${n}`)).code).toBe(0);
  expect(made.replica(full).engine?.status()).toMatchObject({ ready: true, limitation: 'the disk of this replica is nearly full' });
  made.untilConverged();
  expect(made.leader?.id).toBe(leader);
});

test('S08 a follower below half its disk reserve stops appending, still votes, and catches up when space is freed', () => {
  const made = cluster();
  const leader = leaderId(made);
  const [full = 0, third = 0] = [1, 2, 3].filter((id) => id !== leader);
  const stranded = new TestClient(made).open(full);
  made.clock.until(() => stranded.sessionId !== 0);
  fill(made, [full], RESERVE / 2 - 1);
  const before = made.replica(full).engine?.status().appliedIndex ?? 0;
  const client = new TestClient(made).open(leader);
  for (let n = 0; n < 20; n++) expect(client.do(create(`/n${n}`)).code).toBe(0);
  // The replica with the full disk falls behind, although it may still have appended the entry that opened the new client's session.
  expect(made.replica(full).engine?.status()).toMatchObject({ ready: false });
  expect(made.replica(full).engine?.status().appliedIndex).toBeLessThan(before + 20);
  expect(stranded.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
  made.clock.run(10_000);

  // The replica with the full disk still votes, so the replica that has the complete log can be elected.
  made.replica(leader).crash();
  made.clock.until(() => made.leader?.id === third);
  made.replica(full).freeBytes = 1e12;
  made.clock.until(() => made.replica(full).engine?.status().ready === true, 60_000);
  made.replica(leader).start();
  made.untilReady();
  made.untilConverged();
  made.assertHealthy();
});

test('S08 rejects writes that add data if one of three replicas is down and another is low on disk space', () => {
  const made = cluster();
  const leader = leaderId(made);
  const [full = 0, down = 0] = [1, 2, 3].filter((id) => id !== leader);
  fill(made, [full]);
  made.replica(down).crash();
  made.clock.until(() => refuses(made, leader) && refuses(made, full), 20_000);
  made.replica(down).start();
  made.clock.until(() => !refuses(made, leader) && !refuses(made, full), 20_000);
});

test('accepts writes if the free disk space is unknown', () => {
  const made = cluster();
  for (const replica of made.replicas) replica.freeBytes = null;
  made.clock.run(10_000);
  expect(made.replica(1).engine?.status()).toMatchObject({ diskFreeBytes: null, diskLow: false });
  expect(new TestClient(made).open(1).do(create('/a')).code).toBe(0);
});
