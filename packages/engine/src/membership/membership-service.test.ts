import { ErrorCode, decodeControl, encodeControl, encodeMembershipChange, type ControlMessage, type MembershipChange } from '@grove/wire';
import type { EngineOptions } from '../options';
import {
  address,
  awaitSuccess,
  change,
  cluster,
  codeOf,
  latestMembers,
  list,
  membersOf,
  ordinaryCaller,
  outcome,
  requestChange,
  seenBy,
  superuser,
  type PendingChange,
} from '../testing/member-commands';
import { TestClient, create } from '../testing/test-client';
import type { TestCluster, TestReplica } from '../testing/test-cluster';

test.each(['leader', 'follower'] as const)('a replica added through a %s joins as a learner and is promoted after catching up', (by) => {
  const roles = cluster();
  const { testCluster } = roles;
  const client = new TestClient(testCluster).open(roles.follower.id);
  for (let n = 0; n < 20; n += 1) expect(client.do(create(`/n${n}`)).code).toBe(0);
  const added = testCluster.add();
  added.start();
  // The replica is not a member until it is added.
  testCluster.clock.run(500);
  expect(added.engine?.status().config.members).toEqual([]);
  expect(list(testCluster, roles.follower)).toMatchObject({ version: 0, members: [{ replica: 1 }, { replica: 2 }, { replica: 3 }] });

  const firstChange = awaitSuccess(testCluster, requestChange(roles[by], { joining: [address(4)], version: 0 }));
  expect(membersOf(firstChange)).toEqual([1, 2, 3, -4]);
  expect(firstChange.version).toBeGreaterThan(0);
  testCluster.clock.until(() => testCluster.replicas.every((replica) => seenBy(replica).join() === '1,2,3,4'));
  testCluster.untilReady();
  expect(new TestClient(testCluster).open(4).do({ type: 'getData', path: '/n19', watch: false }).code).toBe(0);
  expect(list(testCluster, added).version).toBeGreaterThan(firstChange.version);
  testCluster.untilConverged();
  testCluster.assertHealthy();
});

test('only an authenticated superuser, or its session, can change the membership', () => {
  const { testCluster, follower } = cluster();
  expect(codeOf(testCluster, requestChange(follower, { leaving: [1] }, ordinaryCaller))).toBe(ErrorCode.NOAUTH);
  expect(
    codeOf(testCluster, requestChange(follower, { leaving: [1] }, { ...superuser, sessionId: 5, sessionSecret: new Uint8Array(16) })),
  ).toBe(ErrorCode.SESSIONEXPIRED);
  expect(list(testCluster, follower).version).toBe(0);
  // Here the identity comes from the session, not from the call.
  const client = new TestClient(testCluster);
  follower.engine?.openSession(
    5_000,
    (result) => {
      if (result.ok) Object.assign(client, { sessionId: result.value.sessionId, secret: result.value.sessionSecret });
    },
    superuser.caller,
  );
  testCluster.clock.until(() => client.sessionId !== 0);
  const { sessionId, secret: sessionSecret } = client;
  const call = { sessionId, sessionSecret, linearizable: false, minZxid: 0 };
  expect(codeOf(testCluster, requestChange(follower, { joining: [address(7)] }, call))).toBe(0);
});

test('a change with an expected version applies only to that version, and repeating it has no effect', () => {
  const { testCluster, follower, other } = cluster();
  expect(codeOf(testCluster, requestChange(follower, { joining: [address(4)], version: 7 }))).toBe(ErrorCode.BADVERSION);
  const { version } = awaitSuccess(testCluster, requestChange(follower, { joining: [address(4)], version: 0 }));
  expect(codeOf(testCluster, requestChange(other, { joining: [address(4)], version: 0 }))).toBe(ErrorCode.BADVERSION);
  // Without an expected version, a change that is already in effect succeeds.
  expect(awaitSuccess(testCluster, requestChange(other, { joining: [address(4)] })).version).toBe(version);
  expect(awaitSuccess(testCluster, requestChange(follower, { leaving: [4], version })).version).toBeGreaterThan(version);
  expect(membersOf(list(testCluster, follower))).toEqual([1, 2, 3]);
});

test.each<[string, Partial<MembershipChange>]>([
  ['no voter would remain', { leaving: [1, 2, 3] }],
  ['a replaced voter has no replacement', { replacing: [1] }],
  ['a non-member is promoted', { promoting: [4] }],
  ['a full member list is combined with observers', { members: [address(1), address(2), address(3)], observing: [address(4)] }],
  ['a non-member is removed', { leaving: [8] }],
  ['a replica ID is out of range', { joining: [address(10)] }],
  ['a replica ID is listed twice', { joining: [address(4), address(4, 'elsewhere')] }],
  ['a replica both leaves and joins', { leaving: [3], joining: [address(3, 'elsewhere')] }],
  ['an address is malformed', { joining: [{ replica: 4, peerAddress: 'r4:7420;x', clientAddress: 'r4:7410' }] }],
  ['an address has no port', { joining: [{ replica: 4, peerAddress: 'r4', clientAddress: 'r4:7410' }] }],
  ['an address belongs to another member', { joining: [{ replica: 4, peerAddress: 'r3:7420', clientAddress: 'r4:7410' }] }],
  ['a full member list is combined with removals', { members: [address(1), address(2), address(3)], leaving: [3] }],
  ['a full member list has a duplicate', { members: [address(1), address(2), address(3), address(3, 'elsewhere')] }],
])('rejects a change without any effect if %s', (_description, of) => {
  const { testCluster, follower } = cluster();
  expect(codeOf(testCluster, requestChange(follower, of))).toBe(ErrorCode.BADARGUMENTS);
  expect(list(testCluster, follower).version).toBe(0);
});

test('an added member that never starts does not affect the quorum', () => {
  const { testCluster, follower } = cluster();
  awaitSuccess(testCluster, requestChange(follower, { joining: [address(4), address(5)] }));
  testCluster.clock.run(3_000);
  expect(seenBy(follower)).toEqual([1, 2, 3, -4, -5]);
  // There are still three voters, so two form a quorum.
  follower.crash();
  const client = new TestClient(testCluster).open(testCluster.leader?.id ?? 0);
  expect(client.do(create('/on')).code).toBe(0);
});

test('a complete member list removes and adds members in one change', () => {
  const { testCluster, leader, follower, other } = cluster();
  const stays = [leader, follower].map(({ id }) => address(id));
  const membership = awaitSuccess(testCluster, requestChange(follower, { members: [...stays, address(6)] }));
  expect(membersOf(membership)).toEqual([...[leader.id, follower.id].sort(), -6]);
  testCluster.clock.run(2_000);
  // The removed replica is notified and stops serving.
  expect(other.engine?.status().ready).toBe(false);
  expect(other.logLines.some((line) => line.includes('was removed from the cluster'))).toBe(true);
  expect(new TestClient(testCluster).open(follower.id).do(create('/on')).code).toBe(0);
  testCluster.assertHealthy();
});

test('a leader asked to remove itself transfers leadership first, and writes continue', () => {
  const { testCluster, leader, follower } = cluster();
  const client = new TestClient(testCluster).open(follower.id);
  const pending = requestChange(leader, { leaving: [leader.id] });
  testCluster.clock.until(() => testCluster.leader !== undefined && testCluster.leader !== leader);
  const response = outcome(testCluster, pending);
  expect(response).toMatchObject({ ok: true });
  expect(seenBy(follower)).not.toContain(leader.id);
  expect(client.do(create('/on')).code).toBe(0);
  testCluster.clock.run(2_000);
  expect(leader.engine?.status()).toMatchObject({ ready: false });
  expect(testCluster.leader).not.toBe(leader);
  testCluster.assertHealthy();
});

test('a leader that has lost its link to one follower can be removed, as a dry run predicts', () => {
  const { testCluster, leader, follower, other } = cluster();
  testCluster.partition(leader.id, other.id);
  testCluster.clock.run(2_000);
  expect(awaitSuccess(testCluster, requestChange(follower, { leaving: [leader.id], dryRun: true })).dryRun?.code).toBe(0);
  expect(testCluster.leader).toBe(leader);
  const remaining = membersOf(awaitSuccess(testCluster, requestChange(follower, { leaving: [leader.id] })));
  expect(remaining).toEqual([follower.id, other.id].sort());
  expect(new TestClient(testCluster).open(other.id).do(create('/on')).code).toBe(0);
});

test('removing the leader is refused without a leadership transfer if a follower is down, as a dry run predicts', () => {
  const { testCluster, leader, follower, other } = cluster();
  other.crash();
  testCluster.clock.run(2_000);
  const term = leader.engine?.status().term ?? 0;
  const { code, message } = awaitSuccess(testCluster, requestChange(follower, { leaving: [leader.id], dryRun: true })).dryRun ?? {};
  expect(code).toBe(ErrorCode.NEWCONFIGNOQUORUM);
  expect(outcome(testCluster, requestChange(follower, { leaving: [leader.id] }))).toMatchObject({ code, message });
  expect(follower.engine?.status()).toMatchObject({ leader: leader.id, term });
  expect(seenBy(follower)).toEqual([1, 2, 3]);
});

test('a dry run and the real change both fail if no other voter could take over from the leader', () => {
  const { testCluster, leader, follower, other } = cluster();
  const edit = { leaving: [follower.id, other.id], joining: [address(leader.id, 'elsewhere')] };
  const { code, message } = awaitSuccess(testCluster, requestChange(leader, { ...edit, dryRun: true })).dryRun ?? {};
  expect(code).toBe(ErrorCode.NEWCONFIGNOQUORUM);
  expect(outcome(testCluster, requestChange(leader, edit))).toMatchObject({ code, message });
});

/** Makes the replica ignore requests to take over leadership. */
function declines({ engine }: TestReplica): void {
  const onPeerMessage = engine?.onPeerMessage.bind(engine);
  if (engine === null || onPeerMessage === undefined) throw new Error('no engine');
  engine.onPeerMessage = (from, channel, bytes, incarnation) => {
    if (channel !== 'control' || decodeControl(bytes)?.type !== 'timeoutNow') onPeerMessage(from, channel, bytes, incarnation);
  };
}

test('removing the leader fails after every other voter has declined leadership once', () => {
  const { testCluster, leader, follower, other } = cluster();
  for (const replica of [follower, other]) declines(replica);
  const pending = requestChange(leader, { leaving: [leader.id] });
  testCluster.clock.run(2_500);
  expect(pending.result).toMatchObject({ ok: false, code: ErrorCode.NEWCONFIGNOQUORUM });
  expect(testCluster.leader).toBe(leader);
  expect(new TestClient(testCluster).open(follower.id).do(create('/on')).code).toBe(0);
  expect(list(testCluster, leader).version).toBe(0);
});

test.each([0, 1])('removing the leader succeeds if only one of two voters accepts leadership', (which) => {
  const { testCluster, leader, follower, other } = cluster();
  const silent = [follower, other][which] ?? other;
  declines(silent);
  const pending = requestChange(leader, { leaving: [leader.id] });
  testCluster.clock.run(2_500);
  expect(pending.result).toMatchObject({ ok: true });
  expect(testCluster.leader).not.toBe(silent);
});

test('S21 a cluster shrinks to one voter, which cannot be removed, and grows again with both old and empty data directories', () => {
  const { testCluster, leader, follower, other } = cluster();
  awaitSuccess(testCluster, requestChange(leader, { leaving: [follower.id] }));
  awaitSuccess(testCluster, requestChange(leader, { leaving: [other.id] }));
  expect(codeOf(testCluster, requestChange(leader, { leaving: [leader.id] }))).toBe(ErrorCode.BADARGUMENTS);
  expect(new TestClient(testCluster).open(leader.id).do(create('/alone')).code).toBe(0);
  // Add a replica with its old data directory.
  awaitSuccess(testCluster, requestChange(leader, { joining: [address(follower.id)] }));
  testCluster.clock.until(() => seenBy(leader).length === 2 && seenBy(leader).every((id) => id > 0));
  // Wait for the promotion to be committed.
  testCluster.clock.run(50);
  // Add a replica with an empty data directory.
  other.crash();
  const fresh = wiped(testCluster, other);
  awaitSuccess(testCluster, requestChange(leader, { joining: [address(fresh.id)] }));
  testCluster.clock.until(() => testCluster.replicas.every((replica) => seenBy(replica).join() === '1,2,3'));
  testCluster.untilReady();
  testCluster.untilConverged();
  testCluster.assertHealthy();
});

function wiped(testCluster: TestCluster, replica: TestReplica): TestReplica {
  const fresh = testCluster.replaced(replica);
  fresh.start();
  return fresh;
}

test('a joining replica keeps its registered address regardless of its own settings', () => {
  const { testCluster, leader, follower, other } = cluster();
  awaitSuccess(testCluster, requestChange(leader, { joining: [address(other.id, 'elsewhere'), address(4, 'fourth')] }));
  other.crash();
  const fresh = testCluster.replaced(other);
  fresh.peerAddress = 'elsewhere:7420';
  const added = testCluster.add();
  added.peerAddress = 'fourth:7420';
  for (const replica of [fresh, added]) replica.start();
  testCluster.clock.until(() => seenBy(leader).length === 4 && seenBy(leader).every((id) => id > 0));
  const { members } = list(testCluster, follower);
  for (const [id, host] of [
    [fresh.id, 'elsewhere'],
    [4, 'fourth'],
  ] as const) {
    expect(members.find(({ replica }) => replica === id)).toMatchObject({ ...address(id, host), voter: true });
  }
  testCluster.assertHealthy();
});

/** Creates a cluster that replica 1 bootstrapped alone. After the other replicas have joined, replica 1 loses its data directory. */
function grown(of: Partial<EngineOptions>): { testCluster: TestCluster; fresh: TestReplica; client: TestClient } {
  const { testCluster, leader } = cluster(1);
  for (const id of [2, 3]) {
    testCluster.add().start();
    awaitSuccess(testCluster, requestChange(leader, { joining: [address(id)] }));
    testCluster.clock.until(() => seenBy(leader).includes(id));
  }
  testCluster.untilReady();
  leader.crash();
  testCluster.clock.until(() => testCluster.leader !== undefined);
  const client = new TestClient(testCluster).open(testCluster.leader?.id ?? 0);
  expect(client.do(create('/before')).code).toBe(0);
  const fresh = testCluster.replaced(leader);
  fresh.overrides = of;
  fresh.start();
  return { testCluster, fresh, client };
}

test('a wiped initial member started with --join rejoins instead of bootstrapping', () => {
  const { testCluster, fresh, client } = grown({ joinsOnly: true });
  testCluster.clock.until(() => seenBy(fresh).join() === '1,2,3');
  expect(client.do(create('/after')).code).toBe(0);
  testCluster.untilConverged();
  testCluster.assertHealthy();
  // A replica that may only join a cluster never bootstraps one, even if it knows no peers. Check this both before and after the leader
  // reaches the replica.
  const alone = grown({ joinsOnly: true, initialMembers: [{ id: 1, peerAddress: 'r1:7420', clientAddress: 'r1:7410' }] });
  for (const id of [2, 3]) alone.testCluster.partition(1, id);
  alone.testCluster.clock.run(5_000);
  expect(alone.fresh.engine?.status()).toMatchObject({ ready: false, config: { members: [] } });
  alone.testCluster.heal();
  alone.testCluster.clock.until(() => seenBy(alone.fresh).join() === '1,2,3');
});

test('a wiped initial member that bootstrapped its own cluster does not count towards the quorum', () => {
  const { testCluster, fresh, client } = grown({ initialMembers: [{ id: 1, peerAddress: 'r1:7420', clientAddress: 'r1:7410' }] });
  // Let the replica with the empty data directory reach the other replicas.
  const addresses = new Map([2, 3].map((id) => [id, `r${id}:7420`]));
  Object.defineProperty(fresh, 'peers', { get: () => addresses, set: () => undefined });
  testCluster.clock.run(500);
  testCluster.replicas.find((replica) => replica !== fresh && replica !== testCluster.leader)?.crash();
  const { leader } = testCluster;
  const before = leader?.engine?.status().commitIndex ?? 0;
  client.add(create('/on'));
  client.flush();
  testCluster.clock.run(2_000);
  expect(client.answers.some(({ id, code }) => id === 2 && code === 0)).toBe(false);
  expect(leader?.engine?.status()).toMatchObject({ commitIndex: before });
  // The replica with the empty data directory cannot vote either, so the other replicas elect no leader.
  expect(testCluster.replicas.filter((replica) => replica !== fresh && replica.engine?.status().role === 'leader')).toEqual([]);
  expect(leader?.logLines.some((line) => line.includes('ignoring a replica whose data directory'))).toBe(true);
});

test('a wiped sole initial member waits until its cluster contacts it, and rejoins', () => {
  const { testCluster, fresh, client } = grown({
    form: false,
    initialMembers: [{ id: 1, peerAddress: 'r1:7420', clientAddress: 'r1:7410' }],
  });
  testCluster.clock.until(() => seenBy(fresh).join() === '1,2,3');
  expect(fresh.engine?.status().term).toBe(testCluster.leader?.engine?.status().term);
  expect(client.do(create('/on')).code).toBe(0);
  testCluster.untilReady();
  testCluster.untilConverged();
  testCluster.assertHealthy();
});

/** Records the messages of these types that `sender` sends. */
function sentBy(testCluster: TestCluster, sender: TestReplica, types: readonly string[]): { to: number; message: ControlMessage }[] {
  const sent: { to: number; message: ControlMessage }[] = [];
  const send = testCluster.send.bind(testCluster);
  testCluster.send = (from, to, channel, bytes) => {
    const message = channel === 'control' ? decodeControl(bytes) : null;
    if (message !== null && from === sender.id && types.includes(message.type)) sent.push({ to, message });
    send(from, to, channel, bytes);
  };
  return sent;
}

test.each(['was removed', 'has the wrong incarnation'])(
  'a leader ignores membership changes and session reports from a replica that %s',
  (variant) => {
    const { testCluster, leader, follower } = cluster();
    const incarnation = variant === 'was removed' ? (follower.engine?.incarnation ?? '') : 'another';
    if (variant === 'was removed') awaitSuccess(testCluster, requestChange(leader, { leaving: [follower.id] }));
    testCluster.clock.run(100);
    const before = list(testCluster, leader);
    const { term } = leader.engine?.status() ?? { term: 0 };
    const sent = sentBy(testCluster, leader, ['membershipChangeReply', 'sessionReportReply']);
    const bytes = encodeMembershipChange(change({ joining: [address(5)] }), null);
    for (const message of [
      { type: 'membershipChange', term, token: 1, change: bytes } as const,
      {
        type: 'sessionReport',
        term,
        round: 1_000_000,
        sessionIds: [],
        valuesWanted: false,
        commitsDelayable: false,
        featureLevel: 0,
        pressureFlags: 0,
      } as const,
    ]) {
      leader.engine?.onPeerMessage(follower.id, 'control', encodeControl(message), incarnation);
    }
    testCluster.clock.run(500);
    expect(list(testCluster, leader)).toEqual(before);
    expect(
      sent.filter(({ message }) => message.type === 'membershipChangeReply' || ('round' in message && message.round === 1_000_000)),
    ).toEqual([]);
  },
);

test('S29 rejects a change that would leave no reachable quorum', () => {
  const { testCluster, leader, follower, other } = cluster();
  other.crash();
  testCluster.clock.run(1_000);
  expect(codeOf(testCluster, requestChange(leader, { leaving: [follower.id] }))).toBe(ErrorCode.NEWCONFIGNOQUORUM);
  // Removing the crashed replica is allowed.
  expect(codeOf(testCluster, requestChange(leader, { leaving: [other.id] }))).toBe(0);
});

test.each([
  ['3 voters, one dead: another leaves', 3, 'leave'],
  ['3 voters, one dead: another moves', 3, 'move'],
  ['5 voters, two dead: another leaves', 5, 'leave'],
] as const)('S29 a newly elected leader does not count crashed replicas as reachable: %s', (_, size, scenario) => {
  const { testCluster, leader, follower, other } = cluster(size);
  const { id } = other;
  testCluster.clock.run(2_000);
  const dead = [
    leader,
    ...testCluster.replicas.filter((replica) => ![leader.id, follower.id, id].includes(replica.id)).slice(0, size === 5 ? 1 : 0),
  ];
  dead.forEach((replica) => replica.crash());
  // The request waits for the next leader, which handles it right after its election.
  const pending = requestChange(follower, scenario === 'leave' ? { leaving: [id] } : { joining: [address(id, 'elsewhere')] });
  expect(codeOf(testCluster, pending)).toBe(ErrorCode.NEWCONFIGNOQUORUM);
  testCluster.clock.until(() => testCluster.leader !== undefined);
  expect(new TestClient(testCluster).open(follower.id).do(create('/on')).code).toBe(0);
  dead.forEach((replica) => replica.start());
  testCluster.untilConverged();
  expect(latestMembers(follower)).toHaveLength(size);
  testCluster.assertHealthy();
});

test('a paused leader does not crash if it handles a request immediately after resuming, and applies the retried request', () => {
  const { testCluster, leader, follower } = cluster();
  testCluster.clock.run(1_000);
  const { term } = leader.engine?.status() ?? { term: 0 };
  const bytes = encodeMembershipChange(change({ joining: [address(4)] }), null);
  const sendRequest = () =>
    leader.engine?.onPeerMessage(follower.id, 'control', encodeControl({ type: 'membershipChange', term, token: 1, change: bytes }));
  testCluster.clock.nowMs += 520;
  sendRequest();
  expect(list(testCluster, leader).members).toHaveLength(3);
  testCluster.clock.run(1_000);
  sendRequest();
  testCluster.clock.run(100);
  expect(list(testCluster, leader).members).toHaveLength(4);
  testCluster.assertHealthy();
});

test('a leader remembers its last 100 replies and evicts only the oldest', () => {
  const { testCluster, leader, follower } = cluster();
  const { term } = leader.engine?.status() ?? { term: 0 };
  const sent = sentBy(testCluster, leader, ['membershipChangeReply']);
  const sendRequest = (token: number): unknown => {
    const joining = [{ ...address(3), clientAddress: `r3:${8_000 + token}` }];
    const bytes = encodeMembershipChange(change({ joining }), null);
    leader.engine?.onPeerMessage(follower.id, 'control', encodeControl({ type: 'membershipChange', term, token, change: bytes }));
    testCluster.clock.run(5);
    return sent.at(-1)?.message;
  };
  const responses = Array.from({ length: 105 }, (_, at) => sendRequest(at + 1));
  for (const token of [6, 50, 105]) expect(sendRequest(token)).toEqual(responses[token - 1]);
});

test("a paused leader that has read only one voter's message does not report a missing quorum", () => {
  const { testCluster, leader, follower } = cluster(5);
  testCluster.clock.run(1_000);
  const { term } = leader.engine?.status() ?? { term: 0 };
  const sent = sentBy(testCluster, leader, ['membershipChangeReply']);
  const bytes = encodeMembershipChange(change({ joining: [address(6)] }), null);
  const sendRequest = () =>
    leader.engine?.onPeerMessage(follower.id, 'control', encodeControl({ type: 'membershipChange', term, token: 1, change: bytes }));
  testCluster.clock.nowMs += 520;
  const heartbeatReply = { type: 'heartbeatReply', term, round: 0, digestZxid: 0, digest: '' } as const;
  leader.engine?.onPeerMessage(follower.id, 'control', encodeControl(heartbeatReply));
  // The request was resent several times during the pause.
  for (let n = 0; n < 3; n += 1) sendRequest();
  testCluster.clock.run(200);
  expect(sent).toEqual([]);
  sendRequest();
  testCluster.clock.run(100);
  expect(sent).toMatchObject([{ message: { code: 0 } }]);
  expect(list(testCluster, leader).members).toHaveLength(6);
  testCluster.assertHealthy();
});

test('rejects a change while another is uncommitted', () => {
  const { testCluster, leader, follower, other } = cluster();
  testCluster.hold('append');
  const first = requestChange(leader, { joining: [address(4)] });
  testCluster.clock.run(50);
  const second = requestChange(leader, { joining: [address(5)] });
  testCluster.clock.run(50);
  expect(codeOf(testCluster, second)).toBe(ErrorCode.RECONFIGINPROGRESS);
  expect(first.result).toBeNull();
  testCluster.release();
  expect(codeOf(testCluster, first)).toBe(0);
  testCluster.clock.until(() => [follower, other].every((replica) => seenBy(replica).join() === '1,2,3,-4'));
});

test('a change lost in a leader change is applied once by the next leader', () => {
  const { testCluster, leader, follower, other } = cluster();
  testCluster.hold('append');
  const pending = requestChange(leader, { joining: [address(4)], version: 0 });
  testCluster.clock.until(() => latestMembers(leader).includes(-4));
  // The change is only in the leader's log, so it is not reported.
  expect(seenBy(leader)).toEqual([1, 2, 3]);
  testCluster.partition(leader.id, follower.id);
  testCluster.partition(leader.id, other.id);
  testCluster.release();
  testCluster.clock.until(() => testCluster.leader !== undefined && testCluster.leader !== leader);
  expect(latestMembers(leader)).toContain(-4);
  expect(seenBy(testCluster.leader)).toEqual([1, 2, 3]);
  testCluster.heal();
  const membership = awaitSuccess(testCluster, pending);
  expect(membersOf(membership)).toEqual([1, 2, 3, -4]);
  expect(list(testCluster, follower)).toEqual(membership);
  testCluster.assertHealthy();
});

test('if the leader crashes before replying, a lost change is retried and a replicated one reports an unknown outcome', () => {
  for (const reached of [false, true]) {
    const { testCluster, leader, follower, other } = cluster();
    if (!reached) testCluster.hold('control');
    const pending = requestChange(follower, { joining: [address(4)], version: 0 });
    if (reached) {
      // Drop only the leader's reply.
      const { engine } = follower;
      const onPeerMessage = engine?.onPeerMessage.bind(engine);
      if (engine === null || onPeerMessage === undefined) throw new Error('no engine');
      engine.onPeerMessage = (from, channel, bytes) => {
        const isReply = channel === 'control' && decodeControl(bytes)?.type === 'membershipChangeReply';
        if (!isReply) onPeerMessage(from, channel, bytes);
      };
      testCluster.clock.until(() => seenBy(other).length === 4);
      testCluster.clock.run(100);
      Object.assign(engine, { onPeerMessage });
    }
    leader.crash();
    if (!reached) testCluster.release();
    const result = outcome(testCluster, pending);
    if (reached) expect(result).toMatchObject({ ok: false, code: ErrorCode.OUTCOMEUNKNOWN });
    else expect(result).toMatchObject({ ok: true });
    // The requester may get its response before the other replica applies the change.
    testCluster.untilConverged();
    expect(seenBy(other)).toEqual([1, 2, 3, -4]);
    testCluster.assertHealthy();
  }
});

test('a change without an expected version succeeds if the membership already matches it', () => {
  const { testCluster, leader, follower, other } = cluster();
  const { engine } = follower;
  const onPeerMessage = engine?.onPeerMessage.bind(engine);
  if (engine === null || onPeerMessage === undefined) throw new Error('no engine');
  engine.onPeerMessage = (from, channel, bytes) => {
    if (channel !== 'control' || decodeControl(bytes)?.type !== 'membershipChangeReply') onPeerMessage(from, channel, bytes);
  };
  const pending = requestChange(follower, { joining: [address(4)] });
  testCluster.clock.until(() => seenBy(other).length === 4);
  leader.crash();
  expect(membersOf(awaitSuccess(testCluster, pending))).toEqual([1, 2, 3, -4]);
});

test('a follower asked to remove itself reports success', () => {
  const { testCluster, follower, other } = cluster();
  const pending = requestChange(follower, { leaving: [follower.id] });
  expect(membersOf(awaitSuccess(testCluster, pending))).not.toContain(follower.id);
  expect(membersOf(list(testCluster, other))).not.toContain(follower.id);
  // After its removal, the replica immediately directs callers to another replica.
  testCluster.clock.run(2_000);
  const late = requestChange(follower, { joining: [address(4)] });
  const listed: PendingChange = { result: null };
  follower.engine?.listMembers(superuser, (result) => (listed.result = result));
  for (const { result } of [late, listed]) expect(result).toMatchObject({ ok: false, code: ErrorCode.CONNECTIONLOSS });
});

test('a follower reports its own removal even if the commit takes longer than its leader timeout', () => {
  const { testCluster, leader, follower } = cluster();
  testCluster.hold('append');
  const pending = requestChange(follower, { leaving: [follower.id] });
  testCluster.clock.run(800);
  expect(follower.engine?.status().leader).toBe(0);
  expect(testCluster.leader).toBe(leader);
  testCluster.release();
  testCluster.clock.run(1_000);
  expect(pending.result).toMatchObject({ ok: true });
  expect(seenBy(leader)).not.toContain(follower.id);
});

test('a follower learns of its removal from the next leader if the leader crashes before notifying it', () => {
  const { testCluster, leader, follower } = cluster(4);
  const pending = requestChange(follower, { leaving: [follower.id], version: 0 });
  const { send } = testCluster;
  testCluster.send = (from, to, channel, bytes) => {
    const isRemovalNotice = from === leader.id && channel === 'control' && decodeControl(bytes)?.type === 'probeReply';
    if (!isRemovalNotice) send.call(testCluster, from, to, channel, bytes);
  };
  const others = testCluster.replicas.filter((replica) => replica !== leader && replica !== follower);
  testCluster.clock.until(() => others.every((replica) => !seenBy(replica).includes(follower.id)));
  // Wait until the other replicas have disconnected from the removed replica.
  testCluster.clock.run(1_500);
  expect(pending.result).toBeNull();
  leader.crash();
  testCluster.clock.run(3_000);
  expect(membersOf(awaitSuccess(testCluster, pending))).not.toContain(follower.id);
  expect(follower.logLines.some((line) => line.includes('was removed from the cluster'))).toBe(true);
});

test('a change that is lost when its leader fails is applied after two leader changes, even if the membership changed in between', () => {
  const { testCluster, leader, other } = cluster(5);
  testCluster.hold('append');
  const pending = requestChange(leader, { joining: [address(6)] });
  testCluster.clock.until(() => latestMembers(leader).includes(-6));
  for (const { id } of testCluster.replicas) if (id !== leader.id) testCluster.partition(leader.id, id);
  testCluster.release();
  testCluster.clock.until(() => testCluster.leader !== undefined && testCluster.leader !== leader);
  const second = testCluster.leader ?? other;
  awaitSuccess(testCluster, requestChange(second, { joining: [address(7)] }));
  // Keep the retried request from reaching the second leader.
  const onPeerMessage = second.engine?.onPeerMessage.bind(second.engine);
  if (second.engine === null || onPeerMessage === undefined) throw new Error('no engine');
  let wasRequested = false;
  second.engine.onPeerMessage = (from, channel, bytes, incarnation) => {
    const isChangeRequest = channel === 'control' && decodeControl(bytes)?.type === 'membershipChange';
    wasRequested ||= isChangeRequest;
    if (!isChangeRequest) onPeerMessage(from, channel, bytes, incarnation);
  };
  testCluster.heal();
  testCluster.clock.until(() => wasRequested);
  second.crash();
  expect(membersOf(awaitSuccess(testCluster, pending))).toEqual([1, 2, 3, 4, 5, -6, -7]);
  testCluster.assertHealthy();
});

test('a replica added again with its old data directory gets a removal notice only when it is removed again', () => {
  const { testCluster, leader, follower } = cluster();
  const warnings = () => follower.logLines.filter((line) => line.includes('was removed from the cluster')).length;
  for (const times of [1, 2]) {
    expect(membersOf(awaitSuccess(testCluster, requestChange(follower, { leaving: [follower.id] })))).not.toContain(follower.id);
    testCluster.clock.run(2_000);
    expect(warnings()).toBe(times);
    awaitSuccess(testCluster, requestChange(leader, { joining: [address(follower.id)] }));
    testCluster.clock.until(() => seenBy(follower).length === 3 && seenBy(follower).every((id) => id > 0));
    testCluster.untilReady();
    expect(warnings()).toBe(times);
  }
  testCluster.assertHealthy();
});

test('without a leader, a change fails after a short wait and later changes fail immediately', () => {
  const { testCluster, leader, follower, other } = cluster();
  leader.crash();
  other.crash();
  const sendRequests = (): PendingChange[] => {
    const listed: PendingChange = { result: null };
    follower.engine?.listMembers(superuser, (result) => (listed.result = result));
    return [requestChange(follower, { joining: [address(4)] }), listed];
  };
  for (const waitMs of [3_500, 0]) {
    const requests = sendRequests();
    testCluster.clock.run(waitMs);
    for (const { result } of requests) expect(result).toMatchObject({ ok: false, code: ErrorCode.CONNECTIONLOSS });
  }
  // A non-linearizable request for the member list is still served from local state.
  const local: PendingChange = { result: null };
  follower.engine?.listMembers({ ...superuser, linearizable: false }, (result) => (local.result = result));
  expect(local.result).toMatchObject({ ok: true });
});

test('a moved voter is reached at its new address and keeps its vote', () => {
  const { testCluster, follower, other } = cluster();
  const membership = awaitSuccess(testCluster, requestChange(other, { joining: [address(follower.id, 'elsewhere')] }));
  expect(membersOf(membership)).toEqual([1, 2, 3]);
  expect(membership.members.find(({ replica }) => replica === follower.id)).toMatchObject({ peerAddress: 'elsewhere:7420' });
  // The old address is no longer used.
  testCluster.clock.run(2_500);
  expect(follower.engine?.status().ready).toBe(false);
  follower.peerAddress = 'elsewhere:7420';
  testCluster.untilReady();
  // Crash another voter, so that the quorum depends on the voter whose address changed.
  other.crash();
  expect(new TestClient(testCluster).open(follower.id).do(create('/on')).code).toBe(0);
});

test('S29 rejects moving a voter if the other voters are not a quorum', () => {
  const two = cluster(2);
  expect(codeOf(two.testCluster, requestChange(two.leader, { joining: [address(two.follower.id, 'elsewhere')] }))).toBe(
    ErrorCode.NEWCONFIGNOQUORUM,
  );
  expect(list(two.testCluster, two.leader).version).toBe(0);
  const sole = cluster(1);
  expect(awaitSuccess(sole.testCluster, requestChange(sole.leader, { joining: [address(1, 'elsewhere')] })).members).toMatchObject([
    { peerAddress: 'elsewhere:7420' },
  ]);
});

test('a leader asked to move itself transfers leadership first', () => {
  const { testCluster, leader, follower } = cluster();
  const client = new TestClient(testCluster).open(follower.id);
  const pending = requestChange(leader, { joining: [address(leader.id, 'elsewhere')] });
  testCluster.clock.until(() => testCluster.leader !== undefined && testCluster.leader !== leader);
  expect(awaitSuccess(testCluster, pending).members.find(({ replica }) => replica === leader.id)).toMatchObject({
    peerAddress: 'elsewhere:7420',
  });
  expect(client.do(create('/on')).code).toBe(0);
  testCluster.assertHealthy();
});

test('a change fires a watch on /zookeeper/config', () => {
  const { testCluster, follower } = cluster();
  const client = new TestClient(testCluster).open(follower.id);
  client.do({ type: 'getData', path: '/zookeeper/config', watch: true });
  awaitSuccess(testCluster, requestChange(follower, { joining: [address(4)] }));
  testCluster.clock.until(() => client.events.length > 0);
  expect(client.events).toMatchObject([{ type: 'dataChanged', path: '/zookeeper/config' }]);
});

test.each(['its old data directory', 'an empty data directory'])(
  'a replica that was down while the leader and the addresses changed finds the cluster when it starts with %s',
  (variant) => {
    const { testCluster, leader, follower } = cluster(5);
    const initialMembers = testCluster.options(follower.id).initialMembers;
    follower.crash();
    const added = testCluster.add();
    added.start();
    const others = testCluster.replicas.filter((replica) => replica !== follower && replica !== added);
    awaitSuccess(testCluster, requestChange(leader, { joining: [address(6)] }));
    testCluster.clock.until(() => seenBy(added).includes(6));
    for (const moves of others) {
      awaitSuccess(testCluster, requestChange(added, { joining: [address(moves.id, `new${moves.id}`)] }));
      moves.peerAddress = `new${moves.id}:7420`;
      testCluster.clock.run(3_000);
    }
    const back = variant === 'an empty data directory' ? testCluster.replaced(follower) : follower;
    back.overrides = { initialMembers };
    back.start();
    testCluster.clock.until(() => seenBy(back).join() === '1,2,3,4,5,6');
    testCluster.untilConverged();
    testCluster.assertHealthy();
  },
);
