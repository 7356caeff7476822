import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';

/** Block keys consist of `b` and the block's first index. */
const isBlock = (key: Uint8Array): boolean => key[0] === 0x62;
const blocksOf = (replica: TestReplica): Uint8Array[] =>
  replica.log
    .dump()
    .map(({ key }) => key)
    .filter(isBlock);

function past(key: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(key.length + 1);
  bytes.set(key);
  return bytes;
}

function drop(replica: TestReplica, keys: readonly (Uint8Array | undefined)[]): void {
  for (const key of keys) if (key !== undefined) expect(replica.log.dropRange(key, past(key))).toBe(1);
}

function flipRecord(replica: TestReplica, name: string): void {
  const record = replica.log.dump().find(({ key }) => Buffer.from(key).toString('latin1') === `m/${name}`);
  expect(replica.log.flipByte(record?.key ?? new Uint8Array(0), 3)).toBe(true);
}

/** Corrupts the records in the snapshot store whose keys have this prefix. */
function flipSnapshots(replica: TestReplica, prefix: number): void {
  const rows = replica.snapshots.dump().filter(({ key }) => key[0] === prefix);
  expect(rows.length).toBeGreaterThan(0);
  for (const { key } of rows) expect(replica.snapshots.flipByte(key, 30)).toBe(true);
}

function corruptTailMarker(replica: TestReplica): void {
  const content = replica.tailMarker.content()?.slice() ?? new Uint8Array(0);
  content[9] = (content[9] ?? 0) ^ 1;
  replica.tailMarker.replace(content);
}

function flipJournal(replica: TestReplica, at: number): void {
  const { content } = replica.journal;
  content[at] = (content[at] ?? 0) ^ 1;
}

const kinds: readonly (readonly [string, (replica: TestReplica) => void])[] = [
  ['a flipped byte in a block', (replica) => void replica.log.flipByte(blocksOf(replica).at(-3) ?? new Uint8Array(0), 45)],
  ['a flipped byte in the first block', (replica) => void replica.log.flipByte(blocksOf(replica)[0] ?? new Uint8Array(0), 5)],
  ['a block lost from the middle', (replica) => drop(replica, [blocksOf(replica).at(-4)])],
  ['a lost tail', (replica) => drop(replica, blocksOf(replica).slice(-3))],
  ['all blocks lost', (replica) => drop(replica, blocksOf(replica))],
  ['a lost tail marker', (replica) => replica.tailMarker.lose()],
  ['a flipped byte in a block’s header', (replica) => void replica.log.flipByte(blocksOf(replica).at(-5) ?? new Uint8Array(0), 17)],
  ['a flipped byte in the last block', (replica) => void replica.log.flipByte(blocksOf(replica).at(-1) ?? new Uint8Array(0), 41)],
  ['a flipped byte in the tail marker', (replica) => corruptTailMarker(replica)],
  ['a lost journal', (replica) => replica.journal.lose()],
  ['a flipped byte in the journal’s header', (replica) => flipJournal(replica, 9)],
  ['a corrupted journal checkpoint', (replica) => flipRecord(replica, 'journal')],
  ['a corrupted log start record', (replica) => flipRecord(replica, 'base')],
  ['a corrupted identity record (rejoins as a new member)', (replica) => flipRecord(replica, 'identity')],
  ['a corrupted term and vote record', (replica) => flipRecord(replica, 'hard-state')],
  ['a corrupted start counter', (replica) => flipRecord(replica, 'boots')],
  ['a corrupted initial configuration', (replica) => flipRecord(replica, 'initial-config')],
  ['a corrupted configuration at the start of the log', (replica) => flipRecord(replica, 'start-config')],
  ['corrupted metadata in all snapshots', (replica) => flipSnapshots(replica, 0x6d)],
  ['corruption in every snapshot chunk', (replica) => flipSnapshots(replica, 0x63)],
];

test.each(kinds)('S23 %s: the replica starts, repairs itself from its peers and converges', (_, damage) => {
  const cluster = TestCluster.started(3, { snapshotEveryEntries: 25, logKeepEntries: 10, blockBytesMax: 4096 });
  const client = new TestClient(cluster).open(cluster.leader?.id ?? 1);
  const victim = cluster.replicas.find((replica) => replica !== cluster.leader);
  if (victim === undefined) throw new Error('nobody follows');
  // Keep the replica down until it needs a snapshot, so that its log starts from the leader's snapshot.
  victim.crash();
  for (let n = 0; n < 80; n++) expect(client.do(create(`/n${n}`, 'x')).code).toBe(0);
  victim.start();
  cluster.untilConverged();
  for (let n = 0; n < 12; n++) expect(client.do(create(`/o${n}`, 'x')).code).toBe(0);
  cluster.untilConverged();
  cluster.clock.run(500);
  // Kill the process instead of crashing the machine, so that recently written blocks reach the store, where the damage is injected.
  victim.kill();
  expect(blocksOf(victim).length).toBeGreaterThan(5);
  damage(victim);
  for (let n = 0; n < 5; n++) expect(client.do(create(`/m${n}`)).code).toBe(0);

  victim.start();
  cluster.untilReady();
  cluster.untilConverged();
  cluster.assertHealthy();
  // Check that the repaired replica counts towards the quorum again: writes continue while another replica is down.
  cluster.clock.run(2_000);
  const other = cluster.replicas.find((replica) => replica !== cluster.leader && replica !== victim);
  other?.crash();
  expect(client.do(create('/counted')).code).toBe(0);
  // The repair survives the next restart.
  victim.crash();
  other?.start();
  const linesBefore = victim.logLines.length;
  victim.start();
  cluster.clock.until(() => cluster.replicas.every(({ engine }) => engine?.status().ready === true));
  cluster.untilConverged();
  expect(victim.logLines.slice(linesBefore).join('\n')).not.toContain('damaged');
  cluster.assertHealthy();
});
