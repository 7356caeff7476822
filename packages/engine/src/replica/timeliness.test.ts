import { ErrorCode, toUnaryResponse, encodeOperation } from '@grove/wire';
import { cluster } from '../testing/member-commands';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';

const MEGABIT_BYTES_PER_MS = 125;
const EXISTS = { type: 'exists', path: '/lock', watch: false } as const;

type Cluster = ReturnType<typeof cluster>;

function holderAt(testCluster: TestCluster, replica: TestReplica): TestClient {
  const client = new TestClient(testCluster).open(replica.id, 10_000);
  expect(client.do(create('/lock', '', 'ephemeral')).code).toBe(0);
  return client;
}

function writerAt(testCluster: TestCluster, replica: TestReplica): TestClient {
  const client = new TestClient(testCluster).open(replica.id, 10_000);
  expect(client.do(create('/data')).code).toBe(0);
  return client;
}

function write(client: TestClient, bytes = 1): number {
  const id = client.add({ type: 'setData', path: '/data', data: new Uint8Array(bytes), version: null });
  client.flush();
  return id;
}

/** Runs for `durationMs`, and calls `step` every 100 ms. */
function runWith(testCluster: TestCluster, durationMs: number, step: () => void): void {
  for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 100) {
    step();
    testCluster.clock.run(100);
  }
}

/** Returns the code of a sessionless read, or null if it is still waiting after `waitMs`. */
function unaryRead(testCluster: TestCluster, replica: TestReplica, allowReadOnly = false, waitMs = 5): number | null {
  let code: number | null = null;
  const call = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0, allowReadOnly };
  replica.engine?.call(
    { ...call, operation: encodeOperation(EXISTS) },
    (response) => (code = toUnaryResponse('exists', response)?.code ?? null),
  );
  testCluster.clock.run(waitMs);
  return code;
}

const terms = ({ replicas }: TestCluster) => replicas.map(({ engine }) => engine?.status().term);

describe.each<[string, (at: Cluster) => void]>([
  ['the link from the leader is slow', (at) => at.testCluster.throttle(at.leader.id, at.follower.id, MEGABIT_BYTES_PER_MS / 4)],
  ['the appends are lost', (at) => at.testCluster.cutChannel(at.leader.id, at.follower.id, 'append')],
  ['the heartbeats are lost', (at) => at.testCluster.cutChannel(at.leader.id, at.follower.id, 'control')],
  ['its session reports are lost', (at) => at.testCluster.cutChannel(at.follower.id, at.leader.id, 'control')],
  ['it is partitioned from the leader', (at) => at.testCluster.partition(at.follower.id, at.leader.id)],
])('a follower that falls behind because %s', (_, impair) => {
  test('P13 P14 sends its clients away within 2 s, and serves only stale reads that are allowed', () => {
    const at = cluster();
    const { testCluster, leader, follower, other } = at;
    const holder = holderAt(testCluster, follower);
    const writer = writerAt(testCluster, other);
    impair(at);
    runWith(testCluster, 2_000, () => write(writer, 20_000));
    expect(holder.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
    expect(holder.attach(leader.id).do(EXISTS).code).toBe(0);
    runWith(testCluster, 5_000, () => {
      write(writer, 20_000);
      expect(testCluster.replicas.filter(({ engine }) => engine?.isReady !== true)).toEqual([follower]);
    });
    expect(new TestClient(testCluster).open(follower.id).ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
    expect([unaryRead(testCluster, follower), unaryRead(testCluster, follower, true)]).toEqual([ErrorCode.CONNECTIONLOSS, 0]);
    const readOnly = new TestClient(testCluster).open(follower.id, 10_000, true);
    runWith(testCluster, 500, () => write(writer, 20_000));
    expect([readOnly.readOnly, readOnly.do(EXISTS).code]).toEqual([true, 0]);
    expect(writer.ended).toBeNull();
  });
});

test('P13 a follower of an idle cluster sends a client away if its write is lost, and recovers with the connection', () => {
  const { testCluster, leader, follower } = cluster();
  const writer = writerAt(testCluster, follower);
  testCluster.clock.run(2_000);
  testCluster.cutChannel(follower.id, leader.id, 'append');
  write(writer);
  testCluster.clock.run(2_000);
  expect(writer.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
  testCluster.heal();
  testCluster.clock.run(1_000);
  expect(follower.engine?.isReady).toBe(true);
});

describe.each(['leader', 'follower'] as const)('if the disk of the %s hangs', (role) => {
  test('P13 its clients are served for 8 s as if it did not', () => {
    const at = cluster();
    const writer = writerAt(at.testCluster, at[role]);
    const termsBefore = terms(at.testCluster);
    at[role].stalledUntilMs = at.testCluster.clock.nowMs + 8_000;
    runWith(at.testCluster, 9_000, () => {
      const startMs = at.testCluster.clock.nowMs;
      expect(writer.responseTo(write(writer, 20_000)).code).toBe(0);
      expect(at.testCluster.clock.nowMs - startMs).toBeLessThan(20);
    });
    expect(terms(at.testCluster)).toEqual(termsBefore);
    expect(at[role].logLines.filter((line) => line.includes('the disk is stalled'))).toHaveLength(1);
  });

  test('P13 it sends its clients away once 16 MiB wait for the disk', () => {
    const at = cluster();
    const [holder, writer] = [holderAt(at.testCluster, at[role]), writerAt(at.testCluster, at.other)];
    at[role].syncMs = 3_600_000;
    for (let count = 0; count < 17; count += 1) writer.responseTo(write(writer, 1_000_000));
    runWith(at.testCluster, 3_000, () => write(writer));
    expect(holder.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
    expect(holder.attach(at.other.id).do(EXISTS).code).toBe(0);
  });

  test('P5 a power loss of all replicas loses none of the writes that it has acknowledged', () => {
    const at = cluster();
    const { testCluster } = at;
    const writer = writerAt(testCluster, at[role]);
    at[role].syncMs = 3_600_000;
    for (let count = 0; count < 200; count += 1) expect(writer.responseTo(write(writer, 50_000)).code).toBe(0);
    for (const replica of testCluster.replicas) replica.crash();
    at[role].syncMs = 1;
    // Without one of the two intact copies, the other must win the election.
    for (const replica of testCluster.replicas) if (replica !== at.other) replica.start();
    testCluster.clock.run(3_000);
    const { result } = new TestClient(testCluster).open(at[role].id).do({ type: 'exists', path: '/data', watch: false });
    expect(result).toMatchObject({ stat: { version: 200 } });
  });
});

describe('a ZooKeeper client at a follower that is cut off', () => {
  function cutOff(timeoutMs: number, allowReadOnly = false): Cluster & { client: TestClient } {
    const at = cluster();
    const client = new TestClient(at.testCluster);
    client.caller = { identities: [], protocol: 'zookeeper' };
    client.open(at.follower.id, timeoutMs, allowReadOnly).do(EXISTS);
    at.testCluster.partition(at.follower.id, at.leader.id);
    return { ...at, client };
  }

  test('P13 is served read-only within 3 s if it accepts that', () => {
    const { testCluster, follower, other, client } = cutOff(10_000, true);
    testCluster.partition(follower.id, other.id);
    testCluster.clock.run(3_000);
    expect(client.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
    expect([client.attach(follower.id, client.lastZxid, true).do(EXISTS).code, client.readOnly]).toEqual([ErrorCode.NONODE, true]);
  });

  test('P13 keeps its connection for 10 s, and gets the response that it waited for', () => {
    const { testCluster, client } = cutOff(30_000);
    const id = client.add(create('/late'));
    client.flush();
    testCluster.clock.run(10_000);
    testCluster.heal();
    expect(client.responseTo(id).code).toBe(0);
  });

  test.each([
    ['once the replica is over 10 s behind', 30_000, 11_000],
    ['in time to keep a short session', 9_000, 5_500],
  ])('P13 P14 is sent away %s', (_, timeoutMs, keptMs) => {
    const { testCluster, leader, client } = cutOff(timeoutMs);
    testCluster.clock.run(keptMs);
    expect(client.ended).toBeNull();
    testCluster.clock.run(1_000);
    expect(client.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
    expect(client.attach(leader.id).do(create('/kept')).code).toBe(0);
  });
});

test('P13 a ZooKeeper client is sent away if its write is first lost, and then waits for a follower that lags', () => {
  const { testCluster, leader, follower } = cluster();
  const [writer, client] = [writerAt(testCluster, leader), new TestClient(testCluster)];
  client.caller = { identities: [], protocol: 'zookeeper' };
  client.open(follower.id, 30_000).do(EXISTS);
  const load = (): void => {
    write(writer, 300 * MEGABIT_BYTES_PER_MS);
    client.ping();
    client.flush();
  };
  testCluster.throttle(leader.id, follower.id, MEGABIT_BYTES_PER_MS);
  testCluster.cutChannel(follower.id, leader.id, 'append');
  client.add(create('/late'));
  runWith(testCluster, 7_000, load);
  testCluster.heal();
  runWith(testCluster, 4_000, load);
  expect(client.ended).toBeNull();
  runWith(testCluster, 500, load);
  expect(client.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
});

test('P13 a ZooKeeper client stays at a follower that lags steadily by 3 s, and is served', () => {
  const { testCluster, leader, follower } = cluster();
  const [writer, client] = [writerAt(testCluster, leader), new TestClient(testCluster)];
  client.caller = { identities: [], protocol: 'zookeeper' };
  client.open(follower.id, 30_000).do(EXISTS);
  testCluster.throttle(leader.id, follower.id, MEGABIT_BYTES_PER_MS);
  write(writer, 3_000 * MEGABIT_BYTES_PER_MS);
  runWith(testCluster, 20_000, () => {
    write(writer, 99 * MEGABIT_BYTES_PER_MS);
    client.ping();
    client.flush();
  });
  expect([follower.engine?.status().ready, client.ended]).toEqual([false, null]);
  expect(client.do(create('/served')).code).toBe(0);
});

test.each<[string, string, (at: Cluster) => void]>([
  ['is replaced', 'cut off from it', (at) => at.testCluster.cutChannel(at.leader.id, at.follower.id, 'append')],
  ['keeps leading', 'down', (at) => at.follower.crash()],
])('P13 a leader whose syncs take 450 ms %s if a follower is %s', (outcome, _, impair) => {
  const at = cluster();
  const writer = writerAt(at.testCluster, at.other);
  at.leader.syncMs = 450;
  impair(at);
  runWith(at.testCluster, 2_000, () => write(writer));
  expect(at.testCluster.leader?.id).toBe((outcome === 'is replaced' ? at.other : at.leader).id);
  expect(writer.ended).toBeNull();
});

test.each<[string, number[]]>([
  ['all disks need 300 ms per sync', [300, 300]],
  ['all disks need 600 ms per sync', [600, 600]],
  ['all disks need 3 s per sync', [3_000, 3_000]],
  ['one of the two remaining disks is slow', [1, 1_000]],
  ['two of the four remaining disks are slow', [1, 1_000, 1, 1_000]],
  ['the four remaining disks differ', [200, 1_500, 700, 1_000]],
])('a leader is elected within a few syncs if %s', (_, syncsMs) => {
  const testCluster = TestCluster.started(syncsMs.length + 1, {});
  const { leader } = testCluster;
  const survivors = testCluster.replicas.filter((replica) => replica !== leader);
  for (const [at, replica] of survivors.entries()) replica.syncMs = syncsMs[at] ?? 0;
  leader?.crash();
  testCluster.clock.run(1_000 + 6 * Math.max(...syncsMs));
  expect(survivors.map(({ engine }) => engine?.status())).toContainEqual(expect.objectContaining({ role: 'leader', ready: true }));
});

test('P13 an isolated leader sends its clients away as soon as an isolated follower would', () => {
  const { testCluster, leader, follower, other } = cluster();
  const holder = holderAt(testCluster, leader);
  for (const { id } of [follower, other]) testCluster.partition(leader.id, id);
  testCluster.clock.run(1_600);
  expect(holder.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
});

test.each<[string, 'leader' | 'follower', (at: Cluster) => void]>([
  ['whose appends are lost', 'follower', (at) => at.testCluster.cutChannel(at.leader.id, at.follower.id, 'append')],
  ['that is partitioned from the leader', 'follower', (at) => at.testCluster.partition(at.follower.id, at.leader.id)],
  [
    'that was an isolated leader',
    'leader',
    (at) => [at.follower, at.other].forEach(({ id }) => at.testCluster.partition(at.leader.id, id)),
  ],
])('P13 a replica %s reports its lag in pongs, so that its clients leave sooner if it freezes', (_, role, impair) => {
  const at = cluster();
  const [holder, writer] = [holderAt(at.testCluster, at[role]), writerAt(at.testCluster, at.other)];
  holder.ping();
  expect(holder.behindMs).toBe(0);
  impair(at);
  runWith(at.testCluster, 900, () => write(writer));
  holder.ping();
  expect(holder.ended).toBeNull();
  expect(holder.behindMs).toBeGreaterThan(700);
  expect(holder.behindMs).toBeLessThan(1_100);
});

describe('P13 no read is over 2 s stale while a slow link delivers old appends', () => {
  function expectNoStaleRead(appendEveryMs: number, outageMs: number): void {
    const { testCluster, leader, follower } = cluster();
    const writer = writerAt(testCluster, leader);
    testCluster.cutChannel(leader.id, follower.id, 'control');
    testCluster.throttle(leader.id, follower.id, 10_000 / appendEveryMs);
    for (let queuedMs = 0; queuedMs < 6_000; queuedMs += appendEveryMs) writer.responseTo(write(writer, 10_000));
    expect(writer.do(create('/lock')).code).toBe(0);
    testCluster.clock.after(outageMs, () => testCluster.heal());
    testCluster.clock.run(2_000);
    runWith(testCluster, 6_000, () => expect(unaryRead(testCluster, follower)).not.toBe(ErrorCode.NONODE));
    testCluster.untilReady();
    expect(unaryRead(testCluster, follower)).toBe(0);
  }

  test.each([
    [100, 1_400],
    [600, 1_400],
    [600, 3_000],
  ])('every %i ms, and heartbeats are lost for %i ms', expectNoStaleRead);
});

test('P13 no read is over 2 s stale at a partitioned leader that keeps pausing', () => {
  const { testCluster, leader, follower, other } = cluster();
  const writer = writerAt(testCluster, other);
  for (const { id } of [follower, other]) testCluster.partition(leader.id, id);
  expect(writer.do(create('/lock')).code).toBe(0);
  const writtenMs = testCluster.clock.nowMs;
  for (let pause = 0; pause < 5; pause += 1) {
    leader.pause();
    testCluster.clock.run(840);
    leader.resume();
    if (testCluster.clock.nowMs - writtenMs > 2_000) expect(unaryRead(testCluster, leader)).not.toBe(ErrorCode.NONODE);
    testCluster.clock.run(40);
  }
});

test('P13 a session does not read from a replica that was paused until it has caught up', () => {
  const { testCluster, follower, other } = cluster();
  const reader = holderAt(testCluster, follower);
  follower.pause();
  const { zxid } = writerAt(testCluster, other).do(create('/new'));
  testCluster.clock.run(2_000);
  const id = reader.add({ type: 'exists', path: '/new', watch: false });
  reader.flush();
  follower.resume();
  expect(reader.responseTo(id)).toMatchObject({ code: 0, zxid });
});

test.each([
  ['keeps its clients after one pause', 'follower', [2_500], true],
  ['keeps its clients if it catches up between pauses', 'follower', [800, 800], true],
  ['keeps its clients if all replicas pause repeatedly', 'all', [800, 800, 800, 800], true],
] as const)('P13 a follower %s', (_, who, pausesMs, staysConnected) => {
  const { testCluster, follower } = cluster();
  const holder = holderAt(testCluster, follower);
  const paused = who === 'all' ? testCluster.replicas : [follower];
  for (const pauseMs of pausesMs) {
    for (const replica of paused) replica.pause();
    testCluster.clock.run(pauseMs);
    for (const replica of paused) replica.resume();
    testCluster.clock.run(20);
  }
  testCluster.clock.run(1_000);
  expect([holder.ended === null, follower.engine?.isReady]).toEqual([staysConnected, true]);
});

test('an observer with a raised --lag-max-ms keeps its clients', () => {
  const { testCluster, follower, other } = cluster();
  follower.kill();
  follower.overrides = { lagMsMax: 10_000 };
  follower.start();
  testCluster.untilReady();
  const holder = holderAt(testCluster, follower);
  const writer = writerAt(testCluster, other);
  testCluster.hold('append', testCluster.leader?.id, follower.id);
  runWith(testCluster, 8_000, () => {
    write(writer);
    holder.ping();
  });
  expect([holder.ended, follower.engine?.isReady]).toEqual([null, true]);
});

test('P13 a replica whose peers refuse its connections serves no reads, because a firewall may hide a majority', () => {
  const { testCluster, leader, follower, other } = cluster();
  holderAt(testCluster, follower);
  leader.kill();
  other.kill();
  testCluster.clock.run(3_000);
  expect(unaryRead(testCluster, follower)).toBe(ErrorCode.CONNECTIONLOSS);
});

describe.each<[string, (testCluster: TestCluster) => void]>([
  [
    'all disks stall for 6 s',
    (testCluster) => testCluster.replicas.forEach((replica) => (replica.stalledUntilMs = testCluster.clock.nowMs + 6_000)),
  ],
  [
    'the disks of the leader and of one follower are slow',
    ({ leader, replicas }) =>
      [leader, replicas.find((replica) => replica !== leader)].forEach((replica) => Object.assign(replica ?? {}, { syncMs: 3_000 })),
  ],
  [
    "every disk is slow, and a follower's even more so",
    ({ leader, replicas }) => replicas.forEach((replica) => (replica.syncMs = replica.id === ((leader?.id ?? 0) % 3) + 1 ? 5_000 : 1_500)),
  ],
  ['every sync takes over 2 s', ({ replicas }) => replicas.forEach((replica) => (replica.syncMs = 2_000 + 50 * replica.id))],
])('if %s', (_, impair) => {
  test.each(['leader', 'follower'] as const)(
    'P14 there is no election, and all sessions stay confirmed during writes at the %s',
    (role) => {
      const at = cluster();
      const { testCluster } = at;
      const idle = testCluster.replicas.map(({ id }) => new TestClient(testCluster).open(id, 10_000));
      const writer = writerAt(testCluster, at[role]);
      const termsBefore = terms(testCluster);
      impair(testCluster);
      runWith(testCluster, 12_000, () => {
        write(writer);
        for (const client of idle) client.ping();
      });
      expect([writer, ...idle].map(({ ended }) => ended)).toEqual([null, null, null, null]);
      expect(terms(testCluster)).toEqual(termsBefore);
      expect(writer.answers.length).toBeGreaterThan(5);
    },
  );
});

test('P14 confirmations do not wait for the disks', () => {
  const { testCluster, follower } = cluster();
  const writer = writerAt(testCluster, follower);
  for (const replica of testCluster.replicas) if (replica !== testCluster.leader) replica.syncMs = 6_000;
  write(writer);
  runWith(testCluster, 5_000, () => writer.ping());
  expect(writer.confirmedMsAgo).toBeLessThan(500);
});

test('P14 a leader that gets acknowledgements but no heartbeat replies is replaced, so that sessions are confirmed again', () => {
  const { testCluster, leader, follower, other } = cluster();
  const [holder, writer] = [holderAt(testCluster, follower), writerAt(testCluster, leader)];
  for (const { id } of [follower, other]) testCluster.cutChannel(id, leader.id, 'control');
  runWith(testCluster, 3_000, () => {
    write(writer);
    if (holder.ended === null) holder.ping();
    else holder.attach(other.id);
  });
  expect([follower.id, other.id]).toContain(testCluster.leader?.id);
  expect(holder.confirmedMsAgo).toBeLessThan(500);
  expect(holder.do(EXISTS).code).toBe(0);
});

test('P14 sessions survive a freeze of all replicas that is longer than their timeout', () => {
  const { testCluster, follower } = cluster();
  const holder = holderAt(testCluster, follower);
  testCluster.clock.run(1_000);
  for (const replica of testCluster.replicas) replica.pause();
  testCluster.clock.run(15_000);
  holder.disconnect();
  for (const replica of testCluster.replicas) replica.resume();
  testCluster.clock.run(2_000);
  expect(holder.attach(follower.id).do(EXISTS).code).toBe(0);
});

test('a session expires about a timeout after its client has died together with its follower', () => {
  const { testCluster, leader, follower } = cluster();
  holderAt(testCluster, follower);
  follower.kill();
  testCluster.clock.run(9_900);
  expect(leader.engine?.status().sessions).toBe(1);
  testCluster.clock.run(1_400);
  expect(leader.engine?.status().sessions).toBe(0);
});

function throttleAll(testCluster: TestCluster, senders = testCluster.replicas): void {
  for (const from of senders) for (const to of testCluster.replicas) testCluster.throttle(from.id, to.id, MEGABIT_BYTES_PER_MS);
}

test('a leader is replaced if only its links are slow', () => {
  const { testCluster, leader, follower } = cluster();
  const writer = writerAt(testCluster, follower);
  throttleAll(testCluster, [leader]);
  const id = write(writer, 1_000_000);
  testCluster.clock.run(1_500);
  expect(writer.answers.at(-1)).toMatchObject({ id, code: 0 });
});

test('P13 a leader with slow links is replaced although it pauses so often that its timers are always late', () => {
  const { testCluster, leader, follower } = cluster();
  const writer = writerAt(testCluster, follower);
  throttleAll(testCluster, [leader]);
  const id = write(writer, 1_000_000);
  for (let elapsedMs = 0; elapsedMs < 3_000; elapsedMs += 100) {
    leader.pause();
    testCluster.clock.run(90);
    leader.resume();
    testCluster.clock.run(10);
  }
  expect(writer.answers.at(-1)).toMatchObject({ id, code: 0 });
});

test('P13 a follower takes over if its large write is slow to reach the leader, but not the other follower', () => {
  const { testCluster, leader, follower } = cluster();
  const writer = writerAt(testCluster, follower);
  testCluster.throttle(follower.id, leader.id, MEGABIT_BYTES_PER_MS);
  const id = write(writer, 1_000_000);
  testCluster.clock.run(1_500);
  expect(writer.answers.at(-1)).toMatchObject({ id, code: 0 });
  expect(testCluster.leader).toBe(follower);
});

test.each([
  [25_000, 1],
  [2_000, 12],
  [100, 200],
])('P13 a leader with slow links is replaced if writes of %d bytes queue up at a follower', (bytes, writesPerStep) => {
  const { testCluster, leader, follower, other } = cluster();
  const writer = writerAt(testCluster, follower);
  throttleAll(testCluster, [leader]);
  for (const { id } of [follower, other]) testCluster.throttle(id, leader.id, MEGABIT_BYTES_PER_MS);
  let lastId = 0;
  runWith(testCluster, 3_000, () => {
    for (let count = 0; count < writesPerStep; count += 1) lastId = write(writer, bytes);
  });
  expect(writer.answers.at(-1)).toMatchObject({ id: lastId, code: 0 });
});

test("P13 a follower whose large write is slow takes over soon after the other follower's disk has recovered", () => {
  const { testCluster, leader, follower, other } = cluster();
  const writer = writerAt(testCluster, follower);
  testCluster.throttle(follower.id, leader.id, MEGABIT_BYTES_PER_MS);
  other.stalledUntilMs = testCluster.clock.nowMs + 2_000;
  write(writer);
  testCluster.clock.run(400);
  const id = write(writer, 1_000_000);
  testCluster.clock.run(1_600);
  expect(testCluster.leader?.id).toBe(leader.id);
  testCluster.clock.run(2_000);
  expect(writer.answers.at(-1)).toMatchObject({ id, code: 0 });
});

describe('a leader that was replaced because of its slow links', () => {
  function replacedLeader(): Cluster & { holder: TestClient; writer: TestClient } {
    const at = cluster();
    const { testCluster, leader, other } = at;
    const [writer, holder] = [writerAt(testCluster, other), holderAt(testCluster, leader)];
    throttleAll(testCluster, [leader]);
    for (const { id } of testCluster.replicas) testCluster.throttle(id, leader.id, MEGABIT_BYTES_PER_MS);
    for (let step = 0; step < 30 && [leader, null, undefined].includes(testCluster.leader); step += 1) {
      write(writer, 25_000);
      testCluster.clock.run(100);
    }
    expect(testCluster.leader?.id ?? leader.id).not.toBe(leader.id);
    return { ...at, holder, writer };
  }

  test('P13 sends its clients away if it falls behind, and recovers', () => {
    const { testCluster, leader, other, holder, writer } = replacedLeader();
    runWith(testCluster, 1_800, () => write(writer, 25_000));
    expect(holder.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
    expect(holder.attach(other.id).do(EXISTS).code).toBe(0);
    testCluster.clock.run(8_000);
    expect(leader.engine?.isReady).toBe(true);
  });

  test('keeps its clients if its links have recovered meanwhile', () => {
    const { testCluster, holder, writer } = replacedLeader();
    for (const from of testCluster.replicas) for (const to of testCluster.replicas) testCluster.throttle(from.id, to.id, Infinity);
    runWith(testCluster, 3_000, () => write(writer, 25_000));
    expect(holder.ended).toBeNull();
  });
});

test('a large write causes no election if all links of its follower are slow', () => {
  const { testCluster, follower } = cluster();
  const writer = writerAt(testCluster, follower);
  const termsBefore = terms(testCluster);
  throttleAll(testCluster, [follower]);
  const id = write(writer, 1_000_000);
  runWith(testCluster, 9_000, () => writer.ping());
  expect(writer.answers.at(-1)).toMatchObject({ id, code: 0 });
  expect(terms(testCluster)).toEqual(termsBefore);
});

test('if all links are slow, a large write causes no election although the links of the leader stop for a second', () => {
  const { testCluster, leader, follower } = cluster();
  const writer = writerAt(testCluster, follower);
  const termsBefore = terms(testCluster);
  throttleAll(testCluster);
  const id = write(writer, 500_000);
  testCluster.clock.run(3_500);
  testCluster.hold('append', leader.id);
  testCluster.clock.run(1_500);
  expect(terms(testCluster)).toEqual(termsBefore);
  testCluster.release();
  testCluster.clock.run(4_500);
  expect(writer.answers.at(-1)).toMatchObject({ id, code: 0 });
});

test.each(['leader', 'follower'] as const)('if all links are slow, writes at the %s cause no election and evict nobody', (role) => {
  const at = cluster();
  const { testCluster } = at;
  const idle = testCluster.replicas.map(({ id }) => new TestClient(testCluster).open(id, 10_000));
  const writer = writerAt(testCluster, at[role]);
  const termsBefore = terms(testCluster);
  throttleAll(testCluster);
  runWith(testCluster, 30_000, () => {
    write(writer, 20_000);
    for (const client of idle) client.ping();
  });
  expect([writer, ...idle].map(({ ended }) => ended)).toEqual([null, null, null, null]);
  expect(terms(testCluster)).toEqual(termsBefore);
  expect(writer.answers.length).toBeGreaterThan(100);
});

test('a follower keeps up while its acknowledgements wait behind a large forwarded write', () => {
  const { testCluster, leader, follower } = cluster();
  const local = writerAt(testCluster, leader);
  const remote = new TestClient(testCluster).open(follower.id, 10_000);
  remote.do(EXISTS);
  throttleAll(testCluster);
  write(remote, 1_000_000);
  runWith(testCluster, 3_000, () => write(local));
  testCluster.clock.run(2_000);
  write(local);
  testCluster.clock.run(2_500);
  expect([remote.ended, follower.engine?.isReady]).toEqual([null, true]);
});

test('P13 if all links are slow, a follower keeps its clients although a small write was applied late because of a large one', () => {
  const { testCluster, leader, follower } = cluster();
  const local = writerAt(testCluster, leader);
  const remote = holderAt(testCluster, follower);
  throttleAll(testCluster);
  write(local, 40_000);
  testCluster.clock.run(10);
  const smallId = write(remote);
  testCluster.clock.run(10);
  // The follower's acknowledgements wait behind this write.
  const largeId = write(remote, 500_000);
  runWith(testCluster, 3_000, () => write(local));
  expect(remote.ended).toBeNull();
  expect(remote.answers.at(-1)).toMatchObject({ id: smallId, code: 0 });
  expect(remote.responseTo(largeId).code).toBe(0);
});

test('P13 a follower whose slow links hold up its writes sends its clients away', () => {
  const { testCluster, follower } = cluster();
  const writer = writerAt(testCluster, follower);
  throttleAll(testCluster, [follower]);
  runWith(testCluster, 3_000, () => write(writer, 25_000));
  expect(writer.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
});
