import { Field } from '@grove/tree/internal/memory/znode-columns';
import type { TreeState } from '@grove/tree/internal/state/tree-state';
import { ErrorCode, decodeControl, decodeSnapshot, encodeControl, encodeSnapshot, encodeUtf8, type DigestSamples } from '@grove/wire';
import type { EngineOptions } from '../options';
import type { PeerChannel } from '../ports';
import { contextOf, memberContextOf } from '../testing/engine-context';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';
import { StateAudit } from './state-audit';

const EVERY = 20;
const CHUNK_KEY = 0x63;

/** Three replicas with frequent snapshots. `/k` exists, and writes go through `second`. */
class Three {
  readonly cluster: TestCluster;
  readonly leader: TestReplica;
  readonly second: TestReplica;
  readonly third: TestReplica;
  private readonly client: TestClient;

  constructor(overrides: Partial<EngineOptions> = {}) {
    const cluster = TestCluster.started(3, { snapshotEveryEntries: EVERY, logKeepEntries: 1, superuserX509: 'CN=root', ...overrides });
    const { leader } = cluster;
    const [second, third] = cluster.replicas.filter((replica) => replica !== leader);
    if (leader === undefined || second === undefined || third === undefined) throw new Error('no leader');
    [this.cluster, this.leader, this.second, this.third] = [cluster, leader, second, third];
    this.client = new TestClient(cluster).open(second.id, 40_000);
    expect(this.client.do(create('/k', 'right')).code).toBe(0);
    cluster.clock.run(1_000);
  }

  write(count: number, pauseMs = 10): void {
    for (let n = 0; n < count; n += 1) {
      expect(this.client.do(create('/n-', '', 'persistent', true)).code).toBe(0);
      this.cluster.clock.run(pauseMs);
    }
  }

  /** Writes the original value of `/k` again. Returns the zxid. */
  overwrite(): number {
    return this.client.do({ type: 'setData', path: '/k', data: encodeUtf8('right'), version: -1 }).zxid;
  }

  /** Passes every peer message through `change`. */
  rewrite(change: (from: number, channel: PeerChannel, bytes: Uint8Array) => Uint8Array): void {
    const send = this.cluster.send.bind(this.cluster);
    this.cluster.send = (from, to, channel, bytes) => send(from, to, channel, change(from, channel, bytes));
  }

  /** Restarts the replica after it has exited, and checks that all replicas then have the original value. */
  expectRepaired(wrong: TestReplica, reason: string): void {
    const { cluster } = this;
    cluster.clock.until(() => cluster.replicas.some(({ fatal }) => fatal.length > 0));
    expect(wrong.fatal[0]).toContain(reason);
    wrong.crash();
    wrong.fatal.length = 0;
    wrong.start();
    cluster.untilReady();
    cluster.untilConverged();
    cluster.assertHealthy();
    for (const { id } of cluster.replicas) {
      const { result } = new TestClient(cluster).open(id).do({ type: 'getData', path: '/k', watch: false });
      expect(result).toMatchObject({ data: encodeUtf8('right') });
    }
  }
}

const stateOf = (replica: TestReplica): TreeState => (memberContextOf(replica.engine).tree as unknown as { state: TreeState }).state;

function flipValue(replica: TestReplica): void {
  const { store } = stateOf(replica);
  const reference = store.columns.get(store.rowOf(encodeUtf8('/k')), Field.dataRef);
  store.arena.bytesOf(reference)[store.arena.offsetOf(reference)] = 0;
}

/** Changes `/k` together with its checksums, so that only other replicas can tell. */
function diverge(replica: TestReplica): void {
  const { store } = stateOf(replica);
  store.rewriteData(store.rowOf(encodeUtf8('/k')), encodeUtf8('wrong'), false);
}

/** Corrupts every snapshot that is now on the replica's disk. */
function damageSnapshots({ snapshots }: TestReplica): void {
  const chunks = snapshots.dump().filter(({ key }) => key[0] === CHUNK_KEY);
  expect(chunks).not.toEqual([]);
  snapshots.batch(
    chunks.map(({ key, value }) => ({ type: 'put', key, value: value.map((byte) => byte ^ 1) })),
    true,
    () => undefined,
  );
}

function rewriteSamples(three: Three, change: (samples: DigestSamples, from: number) => DigestSamples | undefined): void {
  three.rewrite((from, channel, bytes) => {
    const message = channel === 'control' ? decodeControl(bytes) : null;
    if (message?.type !== 'heartbeat' && message?.type !== 'heartbeatReply') return bytes;
    return encodeControl({ ...message, samples: message.samples && change(message.samples, from) });
  });
}

afterEach(() => jest.restoreAllMocks());

const newestIndex = (replica: TestReplica): number => memberContextOf(replica.engine).snapshots.newest?.meta.index ?? 0;
const linesWith = (replica: TestReplica, text: string): string[] => replica.logLines.filter((line) => line.includes(text));

function save(cluster: TestCluster, replica: TestReplica): number {
  const call = {
    sessionId: 0,
    sessionSecret: new Uint8Array(0),
    linearizable: false,
    minZxid: 0,
    caller: { identities: ['x509:CN=root'] },
  };
  const codes: number[] = [];
  replica.engine?.saveSnapshot(call, { send: () => undefined, backlogBytes: () => 0, end: (code) => void codes.push(code) });
  cluster.clock.until(() => codes.length > 0, 20_000);
  return codes[0] ?? -1;
}

test.each([
  ['a flipped bit in a value', flipValue, 'state is corrupted in memory'],
  ['a state that differs from the majority', diverge, 'state diverged from the majority'],
])('P11: the leader of an idle cluster finds %s within a second', (_, corrupt, reason) => {
  const three = new Three();
  corrupt(three.leader);
  three.cluster.clock.run(1_000);
  expect(three.leader.engine?.status().diverged).toBe(true);
  three.expectRepaired(three.leader, reason);
  expect(linesWith(three.leader, 'will not vote')).toEqual([]);
});

test('P11: one corrupted replica of two voters repairs itself, although no majority can outvote it', () => {
  const cluster = TestCluster.started(2, {});
  const client = new TestClient(cluster).open(1, 40_000);
  expect(client.do(create('/k', 'right')).code).toBe(0);
  const wrong = cluster.replica(2);
  cluster.untilConverged();
  diverge(wrong);
  // Without a later write, the replica would notice that its digest differs from the one that both had agreed on.
  expect(client.do(create('/later')).code).toBe(0);
  cluster.clock.run(10_000);
  expect([cluster.replica(1).fatal, wrong.fatal.splice(0)]).toEqual([[], [expect.stringContaining('state diverged from the log')]]);
  wrong.crash();
  wrong.start();
  cluster.untilReady();
  cluster.untilConverged();
  expect(new TestClient(cluster).open(2).do(create('/next')).code).toBe(0);
});

test('P11: a corrupted value does not reach a backup', () => {
  const { cluster, leader } = new Three();
  flipValue(leader);
  expect(save(cluster, leader)).toBe(ErrorCode.CONNECTIONLOSS);
  expect(newestIndex(leader)).toBe(0);
});

test('P11: a lagging replica gets the last confirmed snapshot of a diverged leader, and then outvotes it', () => {
  const three = new Three();
  three.third.crash();
  three.write(2 * EVERY);
  three.cluster.clock.run(500);
  const confirmed = newestIndex(three.leader);
  expect(confirmed).toBeGreaterThan(0);
  three.write(1, 0);
  diverge(three.leader);
  three.write(1, 0);
  three.write(4 * EVERY);
  expect(newestIndex(three.leader)).toBe(confirmed);
  three.third.start();
  three.expectRepaired(three.leader, 'state diverged from the majority');
  expect(linesWith(three.third, 'installed a snapshot')).toHaveLength(1);
});

test('P11: during a tie, the diverged leader saves no backup, and finds from its log that it is wrong', () => {
  const three = new Three();
  three.third.crash();
  three.write(1, 0);
  diverge(three.leader);
  expect(save(three.cluster, three.leader)).toBe(ErrorCode.CONNECTIONLOSS);
  expect(newestIndex(three.leader)).toBe(0);
  three.third.start();
  three.expectRepaired(three.leader, 'state diverged from the log');
});

test('P11: a wrong snapshot is not confirmed after the wrong value has been overwritten', () => {
  const three = new Three();
  three.third.crash();
  three.write(1, 0);
  diverge(three.leader);
  three.write(EVERY);
  const zxid = three.overwrite();
  three.cluster.clock.until(() => newestIndex(three.leader) > 0);
  expect(newestIndex(three.leader)).toBeGreaterThanOrEqual(zxid);
  three.cluster.assertHealthy();
});

test('P11: a snapshot that cannot wait for a majority is stored only if the log leads to the same state', () => {
  const three = new Three();
  const { cluster, leader, second, third } = three;
  third.crash();
  three.write(1, 0);
  diverge(leader);
  three.write(18 * EVERY, 0);
  cluster.clock.run(2_500);
  expect(newestIndex(leader)).toBe(0);
  expect(linesWith(second, 'no majority has confirmed')).not.toEqual([]);
  third.start();
  three.expectRepaired(leader, 'state diverged from the log');
});

test.each([
  ['diverged', 'leader', 'state cannot be verified'],
  ['correct', 'second', 'state diverged from the log'],
] as const)('P11: only the diverged replica stops if the %s one cannot read its snapshot during a tie', (_, damaged, reason) => {
  const three = new Three();
  const { cluster, leader, second, third } = three;
  three.write(2 * EVERY);
  cluster.clock.run(500);
  third.crash();
  damageSnapshots(three[damaged]);
  three.write(1, 0);
  diverge(leader);
  cluster.clock.until(() => leader.fatal.length > 0, 11_000);
  leader.crash();
  cluster.clock.run(20_000);
  expect(linesWith(three[damaged], 'could not read the snapshot')).not.toEqual([]);
  expect(second.fatal).toEqual([]);
  third.start();
  three.expectRepaired(leader, reason);
});

test('P11: the digest of a replica that has exited does not confirm the same fault in another replica', () => {
  const three = new Three();
  const { cluster, leader, second, third } = three;
  third.crash();
  three.write(1, 20);
  diverge(second);
  cluster.clock.until(() => second.fatal.length > 0);
  second.crash();
  diverge(leader);
  cluster.clock.run(200);
  const { digestGuard } = memberContextOf(leader.engine);
  expect(digestGuard.hasMajority({ zxid: digestGuard.newestBlockEnd, digest: leader.engine?.status().digest ?? '' })).toBe(false);
  expect(digestGuard.isDisputed).toBe(true);
});

describe("P11: a peer's digest no longer counts", () => {
  function isConfirmed({ engine }: TestReplica): boolean {
    const { digestGuard, tree } = memberContextOf(engine);
    return digestGuard.hasMajority({ zxid: tree.appliedZxid, digest: tree.digest() });
  }

  test('after its connection is reset', () => {
    const three = new Three();
    const { cluster, leader, second, third } = three;
    third.crash();
    three.write(1, 1_000);
    expect(isConfirmed(leader)).toBe(true);
    second.crash();
    cluster.clock.run(20);
    expect([cluster.leader?.id, isConfirmed(leader)]).toEqual([leader.id, false]);
  });

  test("after this replica's digest has changed to match it", () => {
    const three = new Three();
    const { cluster, leader, second, third } = three;
    const { digestGuard } = memberContextOf(leader.engine);
    third.crash();
    three.write(1, 20);
    diverge(second);
    cluster.clock.until(() => digestGuard.isDisputed);
    diverge(leader);
    digestGuard.refresh();
    expect(leader.engine?.status().digest).toBe(second.engine?.status().digest);
    expect(isConfirmed(leader)).toBe(false);
  });
});

test('P11: the sender and the recipient of an unconfirmed snapshot count as one source, even after a restart', () => {
  // A bug in the leader would repeat the fault during the replay.
  jest.spyOn(StateAudit.prototype, 'begin').mockImplementation((request) => request.done('correct', 0));
  const three = new Three();
  const { cluster, leader, third } = three;
  third.crash();
  three.write(1, 0);
  diverge(leader);
  three.write(1, 0);
  three.write(18 * EVERY, 0);
  cluster.clock.run(2_500);
  expect(linesWith(leader, 'no majority has confirmed')).not.toEqual([]);
  for (let start = 0; start < 2; start += 1) {
    third.crash();
    third.start();
    three.write(EVERY, 100);
    expect(third.engine?.status().digest).toBe(leader.engine?.status().digest);
    cluster.assertHealthy();
  }
});

test('P11: a copy that has stored an unconfirmed snapshot keeps its source if an earlier state is confirmed', () => {
  const three = new Three();
  const { cluster, leader, second, third } = three;
  const { digestGuard } = memberContextOf(second.engine);
  third.crash();
  // Without the leader's samples, no majority confirms the follower's state.
  rewriteSamples(three, () => undefined);
  three.write(1);
  const earlier = { zxid: digestGuard.newestBlockEnd, digest: second.engine?.status().digest ?? '' };
  digestGuard.digestSources.setSource(second.id, leader.id);
  three.write(18 * EVERY, 0);
  cluster.clock.run(2_500);
  expect(linesWith(second, 'no majority has confirmed')).not.toEqual([]);
  digestGuard.compare(earlier);
  expect([digestGuard.matched, digestGuard.source]).toEqual([earlier, leader.id]);
});

test('a lagging replica catches up while the third one is down, and the two then confirm snapshots', () => {
  const three = new Three();
  const { cluster, leader, second, third } = three;
  third.crash();
  three.write(3 * EVERY);
  second.crash();
  third.start();
  cluster.untilReady();
  expect([save(cluster, leader), save(cluster, third)]).toEqual([ErrorCode.OK, ErrorCode.OK]);
  expect(linesWith(leader, 'no majority has confirmed')).toEqual([]);
});

test.each([
  ['has applied entries since', 2],
  ['is at the same zxid', 0],
])('a leader that %s replaces a snapshot that is corrupted on disk, without a quorum', (_, writes) => {
  const three = new Three({ snapshotsKept: 1 });
  const { cluster, leader, second, third } = three;
  third.crash();
  three.write(2 * EVERY);
  expect(save(cluster, leader)).toBe(ErrorCode.OK);
  three.write(writes);
  cluster.clock.run(100);
  damageSnapshots(leader);
  second.crash();
  third.start();
  cluster.untilReady();
  cluster.untilConverged();
  expect(linesWith(third, 'failed verification').length).toBeLessThan(5);
});

test('a snapshot that is written again at the same zxid keeps its confirmation', () => {
  const three = new Three({ snapshotsKept: 1 });
  const { cluster, leader, second, third } = three;
  third.crash();
  three.write(2 * EVERY);
  expect(save(cluster, leader)).toBe(ErrorCode.OK);
  for (const replica of [leader, second]) replica.crash();
  leader.start();
  cluster.clock.run(500);
  damageSnapshots(leader);
  third.start();
  cluster.untilReady();
  expect(linesWith(leader, 'deleting it')).toHaveLength(1);
  expect(linesWith(leader, 'no majority has confirmed')).toEqual([]);
});

test.each([
  ['is corrupted', (three: Three) => diverge(three.leader), true],
  ['has applied an entry since', (three: Three) => three.write(1), false],
])('P5: keeps an unreadable snapshot that the state cannot replace, because it %s', (_, change, isDiverged) => {
  const three = new Three({ snapshotsKept: 1 });
  const { cluster, leader } = three;
  expect(save(cluster, leader)).toBe(ErrorCode.OK);
  const index = newestIndex(leader);
  damageSnapshots(leader);
  change(three);
  const { snapshots, tree } = memberContextOf(leader.engine);
  const results: unknown[] = [];
  snapshots.discardIfCorrupted(index, tree, (error, isKept) => results.push(error ?? isKept));
  cluster.clock.until(() => results.length > 0);
  expect([results, newestIndex(leader), leader.engine?.status().diverged]).toEqual([[true], index, isDiverged]);
});

test('backs off while a replica keeps rejecting snapshots', () => {
  const three = new Three();
  three.third.crash();
  three.write(3 * EVERY);
  let isCorrupted = true;
  three.rewrite((_, channel, bytes) => {
    const message = channel === 'snapshot' && isCorrupted ? decodeSnapshot(bytes) : null;
    return message?.type === 'chunk' ? encodeSnapshot({ ...message, data: message.data.subarray(1) }) : bytes;
  });
  three.third.start();
  three.cluster.clock.run(3_000);
  expect([2, 3]).toContain(linesWith(three.third, 'failed verification').length);
  isCorrupted = false;
  three.cluster.untilReady();
});

test('P11: an outvoted replica asks its host to set the data aside, and deletes no snapshot before it exits', () => {
  const three = new Three();
  const { cluster, third } = three;
  const reasons: string[] = [];
  const newProcess = third.newProcess.bind(third);
  third.newProcess = () => ({ ...newProcess(), setAside: (reason) => void reasons.push(reason) });
  three.write(2 * EVERY);
  cluster.clock.run(500);
  third.crash();
  third.start();
  cluster.clock.until(() => contextOf(third.engine) !== null);
  const chunks = (): unknown => third.snapshots.dump().filter(({ key }) => key[0] === CHUNK_KEY);
  const before = chunks();
  diverge(third);
  cluster.clock.until(() => third.fatal.length > 0);
  expect(reasons).toEqual([expect.stringContaining('state diverged from the majority')]);
  expect(chunks()).toEqual(before);
  three.expectRepaired(third, 'state diverged from the majority');
  expect(linesWith(third, 'will not vote')).toEqual([]);
});

const changeCount = (replica: TestReplica): number => stateOf(replica).history.nextPosition;

/** Makes a replica reject a write because of a wrong version, and removes every trace from its digest before the next comparison. */
function loseChange({ cluster, second }: Three, wrong: TestReplica): void {
  const client = new TestClient(cluster).open(second.id);
  client.do(create('/lost', ''));
  cluster.untilConverged();
  const { store } = stateOf(wrong);
  const row = store.rowOf(encodeUtf8('/lost'));
  store.beginChange(row);
  store.columns.set(row, Field.version, 64);
  store.endChange(row);
  client.add({ type: 'setData', path: '/lost', data: encodeUtf8('next'), version: 0 });
  client.add({ type: 'delete', path: '/lost', version: null });
  // Closing the session discards its stored responses, which differ too.
  client.do({ type: 'close' });
}

describe('P7 P11: a replica that rejected a write because of a wrong version, in a znode that was then deleted,', () => {
  function expectHistoryRepaired(three: Three, wrong: TestReplica): void {
    three.cluster.clock.until(() => wrong.fatal.length > 0, 3_000);
    expect(wrong.fatal[0]).toMatch(/state diverged from the log .* changes, expected/);
    three.expectRepaired(wrong, 'state diverged from the log');
    expect(new Set(three.cluster.replicas.map(changeCount)).size).toBe(1);
    expect(linesWith(wrong, 'will not vote')).toEqual([]);
  }

  test.each(['leader', 'third'] as const)('is rebuilt within a second (%s)', (role) => {
    const three = new Three();
    loseChange(three, three[role]);
    three.cluster.clock.run(1_000);
    expect(three[role].engine?.status().diverged).toBe(true);
    expectHistoryRepaired(three, three[role]);
  });

  test.each(['leader', 'third'] as const)('completes no snapshot of its history (%s)', (role) => {
    const three = new Three();
    loseChange(three, three[role]);
    expect(save(three.cluster, three[role])).toBe(ErrorCode.CONNECTIONLOSS);
    expect(newestIndex(three[role])).toBe(0);
    expectHistoryRepaired(three, three[role]);
  });

  test('is rebuilt although only one peer is running', () => {
    const three = new Three();
    three.third.crash();
    loseChange(three, three.leader);
    three.cluster.clock.until(() => three.leader.fatal.length > 0, 3_000);
    three.third.start();
    expectHistoryRepaired(three, three.leader);
  });
});

test.each([
  ['reports no change counts', () => 0, 0],
  ['has inherited another change count', (count: number) => count && count + 1, 2],
])('P11: a correct leader keeps running and saves backups if a majority %s', (_, change, audits) => {
  const three = new Three();
  const { cluster, leader } = three;
  const begin = jest.spyOn(StateAudit.prototype, 'begin');
  rewriteSamples(three, (samples, from) => (from === leader.id ? samples : { ...samples, changeCount: change(samples.changeCount) }));
  three.write(3 * EVERY, 100);
  expect(save(cluster, leader)).toBe(ErrorCode.OK);
  expect(begin).toHaveBeenCalledTimes(audits);
  cluster.assertHealthy();
});

test('change counts stay equal after a restart and a snapshot transfer', () => {
  const three = new Three();
  const { cluster, second, third } = three;
  third.crash();
  three.write(3 * EVERY);
  third.start();
  cluster.untilReady();
  second.crash();
  second.start();
  cluster.untilReady();
  cluster.clock.run(2_000);
  expect(linesWith(third, 'installed a snapshot')).toHaveLength(1);
  expect(new Set(cluster.replicas.map(changeCount)).size).toBe(1);
  expect(cluster.replicas.flatMap((replica) => linesWith(replica, 'number of changes'))).toEqual([]);
});
