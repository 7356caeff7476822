import { TestCluster } from './testing/cluster';
import { effectsOf, sentOf } from './testing/expect';

/** Advances time, delaying each message and disk write by `delayMs`. */
function advanceSlowly(cluster: TestCluster, ms: number, delayMs: number): void {
  for (let passed = 1; passed <= ms; passed++) {
    cluster.nowMs += 1;
    if (passed % delayMs === 0) {
      for (let count = cluster.queue.length; count > 0; count--) cluster.deliverOne();
      for (const id of cluster.replicas.keys()) cluster.sync(id);
    }
    for (const { id, raft } of cluster.replicas.values()) if (raft.nextDeadlineMs <= cluster.nowMs) cluster.input(id, { type: 'tick' });
  }
}

/** Returns a cluster whose leader, replica 1, has crashed. The followers have noticed the crash but have not started an election yet. */
function withoutLeader(): TestCluster {
  const cluster = new TestCluster();
  cluster.elect(1);
  cluster.advance(500);
  cluster.crash(1);
  return cluster;
}

/** Fires the replica's election timer without delivering its messages. */
function startCampaign(cluster: TestCluster, id: number) {
  cluster.nowMs = Math.max(cluster.nowMs, cluster.at(id).raft.nextDeadlineMs);
  return cluster.input(id, { type: 'tick' });
}

describe('a connection reset from the leader', () => {
  it.each([1, 3, 6, 10])('elects a new leader quickly if every message and write takes %i ms', (delayMs) => {
    for (let seed = 1; seed <= 40; seed++) {
      const cluster = new TestCluster({ seed });
      cluster.elect(1);
      cluster.advance(500);
      cluster.crash(1);
      cluster.instantDisk = false;
      // Allow enough time for the pre-vote delay, at most one retry, and a sequence of seven messages and disk writes.
      advanceSlowly(cluster, 40 + 9 * delayMs, delayMs);
      expect([seed, ...cluster.leaders.map((leader) => leader.raft.ready)]).toEqual([seed, true]);
    }
  });

  it('causes no split vote if both survivors start a pre-vote simultaneously', () => {
    const cluster = withoutLeader();
    startCampaign(cluster, 2);
    startCampaign(cluster, 3);
    cluster.settle();
    expect(cluster.leaders.map((leader) => [leader.id, leader.raft.term, leader.raft.ready])).toEqual([[3, 2, true]]);
  });

  it('gives priority to the longer log, even with a lower replica ID', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.advance(500);
    cluster.lose = (message) => message.to === 3;
    cluster.propose('x', 1);
    cluster.settle();
    cluster.lose = () => false;
    cluster.crash(1);
    startCampaign(cluster, 2);
    startCampaign(cluster, 3);
    cluster.settle();
    expect(cluster.leaders.map((leader) => [leader.id, leader.raft.term, leader.raft.ready])).toEqual([[2, 2, true]]);
  });

  it('counts unreachable voters as rejections and retries a split election immediately', () => {
    const cluster = withoutLeader();
    startCampaign(cluster, 2);
    cluster.lose = () => true;
    cluster.receive(2, 3, { type: 'voteReply', term: 2, preVote: true, granted: true });
    expect(cluster.at(2).raft).toMatchObject({ role: 'candidate', term: 2 });
    expect(cluster.at(2).raft.nextDeadlineMs).toBeGreaterThanOrEqual(cluster.nowMs + 300);
    cluster.receive(2, 3, { type: 'voteReply', term: 2, preVote: false, granted: false });
    expect(cluster.at(2).raft.nextDeadlineMs).toBeLessThanOrEqual(cluster.nowMs + 20);
  });

  it('waits for the vote of a peer that has reconnected', () => {
    const cluster = withoutLeader();
    startCampaign(cluster, 2);
    cluster.receive(2, 3, { type: 'voteReply', term: 2, preVote: true, granted: true });
    cluster.receive(2, 1, { type: 'voteReply', term: 1, preVote: true, granted: false });
    cluster.receive(2, 3, { type: 'voteReply', term: 2, preVote: false, granted: false });
    expect(cluster.at(2).raft.nextDeadlineMs).toBeGreaterThanOrEqual(cluster.nowMs + 300);
    cluster.receive(2, 1, { type: 'voteReply', term: 2, preVote: false, granted: true });
    expect(cluster.at(2).raft.role).toBe('leader');
  });

  it('yields to the first candidate, but is not blocked by a candidate that cannot win', () => {
    const cluster = withoutLeader();
    const request = { type: 'vote', term: 2, preVote: true, lastIndex: 1, lastTerm: 1, transfer: false } as const;
    expect(sentOf(cluster.receive(2, 3, request), 'voteReply')).toMatchObject([{ granted: true }]);
    expect(cluster.at(2).raft.nextDeadlineMs).toBeGreaterThanOrEqual(cluster.nowMs + 300);
    expect(cluster.at(2).raft.nextDeadlineMs).toBeLessThan(cluster.nowMs + 450);
    startCampaign(cluster, 2);
    expect(sentOf(cluster.receive(2, 3, request), 'voteReply')).toMatchObject([{ granted: true }]);
    expect(cluster.at(2).raft.nextDeadlineMs).toBeLessThan(cluster.nowMs + 20);
  });

  it('does not immediately campaign against an election in progress', () => {
    const cluster = withoutLeader();
    startCampaign(cluster, 2);
    cluster.receive(2, 3, { type: 'voteReply', term: 2, preVote: true, granted: false });
    expect(cluster.at(2).raft).toMatchObject({ role: 'follower', term: 2 });
    expect(cluster.at(2).raft.nextDeadlineMs).toBeGreaterThanOrEqual(cluster.nowMs + 300);
  });

  it('starts a late pre-vote without the grace period for local pauses', () => {
    const cluster = withoutLeader();
    cluster.nowMs = cluster.at(2).raft.nextDeadlineMs + 200;
    expect(sentOf(cluster.input(2, { type: 'tick' }), 'vote')).toHaveLength(2);
  });

  it('elects a new leader within tens of milliseconds if the leader has crashed', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const cluster = new TestCluster({ seed });
      cluster.elect(1);
      cluster.advance(500);
      cluster.crash(1);
      cluster.advance(60);
      expect(cluster.leaders.map((leader) => leader.raft.ready)).toEqual([true]);
    }
  });

  it('redials once and retries pre-votes at short random intervals until a leader responds', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.advance(500);
    const lost = cluster.at(2);
    cluster.lose = (message) => message.from === 1 || message.to === 1 || message.to === 3;
    let redials = 0;
    let rounds = 0;
    cluster.watch = (replica, effect) => {
      if (replica !== lost) return;
      if (effect.type === 'redial') redials += 1;
      if (effect.type === 'send' && effect.message.type === 'vote' && effect.to === 3) rounds += 1;
    };
    cluster.input(2, { type: 'peerReset', peer: 1 });
    cluster.input(2, { type: 'peerReset', peer: 1 });
    cluster.advance(200);
    expect(redials).toBe(1);
    expect(rounds).toBeGreaterThan(10);
    expect(lost.raft.term).toBe(1);
  });

  it('does not depose a leader whose lease the other replicas still hold', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.advance(500);
    cluster.lose = (message) => (message.from === 1 && message.to === 2) || (message.from === 2 && message.to === 1);
    cluster.input(2, { type: 'peerReset', peer: 1 });
    cluster.advance(2000);
    expect(cluster.leaders.map((leader) => [leader.id, leader.raft.term])).toEqual([[1, 1]]);
    expect(cluster.at(2).raft.role).toBe('candidate');
  });

  it("restores the lease with the leader's next message", () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.advance(500);
    const { term } = cluster.at(2).raft;
    const request = { type: 'vote', term: term + 1, preVote: true, lastIndex: 99, lastTerm: term, transfer: false } as const;
    cluster.input(2, { type: 'peerReset', peer: 1 });
    expect(sentOf(cluster.receive(2, 3, request), 'voteReply')).toMatchObject([{ granted: true }]);
    cluster.receive(2, 1, { type: 'heartbeat', term, commitIndex: 1, round: 99 });
    expect(sentOf(cluster.receive(2, 3, request), 'voteReply')).toMatchObject([{ granted: false }]);
    expect(cluster.at(2).raft.nextDeadlineMs).toBeGreaterThanOrEqual(cluster.nowMs + 300);
  });

  it('has no effect if the peer is not the leader', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    const before = cluster.at(2).raft.nextDeadlineMs;
    expect(cluster.input(2, { type: 'peerReset', peer: 3 })).toEqual([]);
    expect(cluster.at(2).raft.nextDeadlineMs).toBe(before);
  });

  it('S26 does not delay traffic to the other peers (ZK-2930, 3398, 3575, 4074)', () => {
    const cluster = new TestCluster({ voters: [1, 2, 3, 4, 5] });
    cluster.elect(1);
    cluster.lose = (message) => message.to === 5 || message.from === 5;
    cluster.crash(1);
    cluster.advance(80);
    expect(cluster.leaders.map((leader) => leader.raft.ready)).toEqual([true]);
    // The unresponsive peer does not delay the new leader's heartbeats and appends, so the new leader keeps its leadership.
    const { id, raft } = cluster.leader;
    const { term } = raft;
    cluster.propose('x', id);
    cluster.settle();
    for (const other of [2, 3, 4]) expect(cluster.at(other).appliedBodies).toEqual(['x']);
    cluster.advance(3000);
    expect(cluster.leaders.map((leader) => [leader.id, leader.raft.term])).toEqual([[id, term]]);
    for (const other of [2, 3, 4]) expect(cluster.at(other).raft).toMatchObject({ leader: id, term });
  });

  it('makes the leader probe a follower again if in-flight blocks were lost', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.lose = (message) => message.to === 2;
    cluster.propose('x', 1);
    cluster.settle();
    cluster.lose = () => false;
    cluster.input(1, { type: 'peerReset', peer: 2 });
    cluster.advance(120);
    expect(cluster.at(2).appliedBodies).toEqual(['x']);
  });
});

describe('a hung disk', () => {
  it('S24 makes the leader transfer leadership after 10 s if the followers commit without it (hashicorp/raft 503, 612, 666; tarantool 9399; lavinmq 2151)', () => {
    const cluster = new TestCluster();
    const old = cluster.elect(1);
    cluster.advance(500);
    cluster.hungDisks.add(1);
    cluster.propose('x', 1);
    cluster.settle();
    cluster.advance(9_990);
    expect(old.raft.role).toBe('leader');
    cluster.advance(60);
    expect(old.raft.role).not.toBe('leader');
    expect(old.notes.join()).toMatch(/disk stalled for 1000\d ms; asking another voter to lead/);
    expect(cluster.leaders.map((leader) => leader.raft.ready)).toEqual([true]);
    // Entries that were durable on a majority survive.
    expect(cluster.leader.appliedBodies).toEqual(['x']);
  });

  it.each([
    ['before the followers have written the block', false],
    ['just after the followers have written the block', true],
  ])('P14 causes no election if all disks stall %s', (_, isCommitted) => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.advance(500);
    cluster.hungDisks.add(1);
    if (isCommitted) {
      cluster.propose('x', 1);
      cluster.settle();
    }
    for (const id of [2, 3]) cluster.hungDisks.add(id);
    if (!isCommitted) cluster.propose('x', 1);
    cluster.advance(12_000);
    const views = () => [...cluster.replicas.values()].map(({ raft }) => [raft.term, raft.leader]);
    expect(views()).toEqual([
      [1, 1],
      [1, 1],
      [1, 1],
    ]);
    expect(cluster.at(1).notes.filter((note) => note.includes('disk stalled'))).toHaveLength(1);
    cluster.hungDisks.clear();
    for (const id of cluster.replicas.keys()) cluster.sync(id);
    cluster.advance(1_000);
    expect(views()).toEqual([
      [1, 1],
      [1, 1],
      [1, 1],
    ]);
    expect(cluster.leader.appliedBodies).toEqual(['x']);
  });

  it('logs a series of stalls once', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.advance(500);
    for (const id of [1, 2, 3]) cluster.hungDisks.add(id);
    for (let round = 0; round < 6; round++) {
      cluster.propose('x', 1);
      cluster.advance(500);
      for (const id of [1, 2, 3]) cluster.sync(id);
      cluster.settle();
    }
    expect([cluster.leader.id, cluster.at(1).notes.filter((note) => note.includes('disk stalled')).length]).toEqual([1, 1]);
  });

  it('S24 makes the leader ask the next follower if the disk of the first is stalled too', () => {
    const cluster = new TestCluster({ voters: [1, 2, 3, 4, 5] });
    cluster.elect(1);
    cluster.advance(500);
    cluster.hungDisks.add(1);
    cluster.propose('x', 1);
    cluster.settle();
    cluster.hungDisks.add(2);
    cluster.advance(10_500);
    expect([cluster.leader.id, cluster.leader.appliedBodies]).toEqual([3, ['x']]);
  });

  it.each([1, 2, 3, 4, 5, 6, 7, 8])('lets the other voters campaign first if the requested election fails, with seed %d', (seed) => {
    const cluster = new TestCluster({ voters: [1, 2, 3], seed });
    cluster.elect(1);
    cluster.advance(500);
    cluster.lose = ({ from, to, message }) => from === 1 && to === 3 && message.type === 'append';
    cluster.propose('x', 1);
    cluster.settle();
    cluster.input(1, { type: 'requestSuccessor', leaderBytesPerSecond: 0, only: 3 });
    cluster.advance(1_000);
    expect(cluster.leader.id).toBe(2);
  });

  describe.each([
    ['all disks are equally slow', (cluster: TestCluster) => [2, 3].forEach((id) => cluster.hungDisks.add(id))],
    ['a follower is down', (cluster: TestCluster) => cluster.crash(3)],
  ])('if %s', (_, weakenFollowers) => {
    const stalledFor = (ms: number): TestCluster => {
      const cluster = new TestCluster();
      cluster.elect(1);
      cluster.advance(500);
      weakenFollowers(cluster);
      cluster.hungDisks.add(1);
      cluster.propose('x', 1);
      cluster.advance(ms);
      return cluster;
    };

    it('S24 makes the leader request a successor, because it cannot tell whether the others would do better', () => {
      expect(stalledFor(410).at(1).notes.join()).toContain('disk stalled for 400 ms');
    });
  });

  it('P10 is replaced within a second if the leader is also cut off from one follower', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.hungDisks.add(1);
    cluster.lose = ({ from, to }) => [from, to].includes(1) && [from, to].includes(3);
    cluster.propose('x', 1);
    cluster.advance(900);
    expect([cluster.leader.id, cluster.leader.appliedBodies]).toEqual([2, ['x']]);
  });

  it('keeps the leader once equally slow followers have overtaken it', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    for (const id of [1, 2, 3]) cluster.hungDisks.add(id);
    cluster.propose('x', 1);
    cluster.advance(500);
    for (const id of [2, 3]) {
      cluster.hungDisks.delete(id);
      cluster.sync(id);
    }
    cluster.advance(2_000);
    expect([cluster.leader.id, cluster.leader.appliedBodies]).toEqual([1, ['x']]);
  });

  it('S24 does not block commits if it occurs on a follower', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.hungDisks.add(3);
    for (let count = 0; count < 20; count++) cluster.propose(`number ${count}`, 1);
    cluster.settle();
    expect(cluster.at(1).appliedBodies).toHaveLength(20);
    cluster.advance(3000);
    expect(cluster.leaders.map((leader) => [leader.id, leader.raft.term])).toEqual([[1, 1]]);
  });

  it('is distinguished from a slow disk that makes progress', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.hungDisks.add(1);
    for (let count = 0; count < 10; count++) cluster.propose(`number ${count}`, 1);
    for (let count = 0; count < 10; count++) {
      cluster.advance(300);
      cluster.sync(1, 1);
    }
    expect(cluster.leaders.map((leader) => [leader.id, leader.raft.term])).toEqual([[1, 1]]);
  });

  it('allows a large write more time, but deposes the leader within a second if it is too far ahead of its disk', () => {
    const cluster = new TestCluster({ options: { appendWindowBytes: 1024 * 1024 } });
    cluster.elect(1);
    cluster.hungDisks.add(1);
    cluster.input(1, { type: 'propose', count: 1, body: new Uint8Array(5 * 1024 * 1024) });
    cluster.advance(500);
    expect(cluster.at(1).raft.role).toBe('leader');
    cluster.advance(100);
    expect(cluster.at(1).raft.role).not.toBe('leader');
  });

  it('is not suspected because the event loop paused during a large write', () => {
    const cluster = new TestCluster({ options: { appendWindowBytes: 1024 * 1024 } });
    cluster.elect(1);
    cluster.hungDisks.add(1);
    cluster.input(1, { type: 'propose', count: 1, body: new Uint8Array(5 * 1024 * 1024) });
    for (let pause = 0; pause < 4; pause++) {
      cluster.nowMs += 250;
      cluster.input(1, { type: 'tick' });
      cluster.settle();
    }
    expect(cluster.at(1).raft.role).toBe('leader');
    cluster.advance(500);
    expect(cluster.at(1).raft.role).not.toBe('leader');
  });

  it('does not depose a sole voter, but prevents a replica from campaigning', () => {
    const cluster = new TestCluster({ voters: [1] });
    cluster.elect(1);
    cluster.hungDisks.add(1);
    cluster.propose('x', 1);
    cluster.advance(5000);
    expect(cluster.at(1).raft.role).toBe('leader');
    const three = new TestCluster({ options: { persistStallMs: 200 } });
    three.hungDisks.add(2);
    three.receive(2, 1, { type: 'vote', term: 1, preVote: false, lastIndex: 0, lastTerm: 0, transfer: false });
    three.nowMs = three.at(2).raft.nextDeadlineMs;
    expect(effectsOf(three.input(2, { type: 'tick' }), 'send')).toEqual([]);
  });
});
