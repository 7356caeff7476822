import { configOfIds, member, TestCluster } from './testing/cluster';
import { effectsOf, notes, sentOf } from './testing/expect';
import { emptyDisk } from './testing/replica';
import type { ClusterConfig, Member } from './types';

function change(config: ClusterConfig, edit: (members: Member[]) => Member[]): ClusterConfig {
  return { members: edit([...config.members]) };
}

function voterIds(cluster: TestCluster, id: number): number[] {
  return cluster
    .at(id)
    .raft.config.members.filter((one) => one.voter)
    .map((one) => one.id)
    .sort();
}

function moved(cluster: TestCluster, ids: readonly number[]): ClusterConfig {
  return change(cluster.at(1).raft.config, (members) =>
    members.map((one) => (ids.includes(one.id) ? { ...one, peerAddress: `moved-${one.id}:7410` } : one)),
  );
}

describe('membership', () => {
  it('adds a learner, which replicates but does not count towards a quorum (§4.2.1)', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.start(4, emptyDisk({ members: [] }, 'volume-4'));
    cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2, 3], [4]) });
    cluster.propose('x', 1);
    cluster.settle();
    expect(cluster.at(4).appliedBodies).toEqual(['x']);
    expect(cluster.at(4).raft).toMatchObject({ role: 'learner', canVote: false });
    // With two voters down, the learner's acknowledgement does not make a quorum.
    cluster.lose = (message) => [2, 3].includes(message.from) || [2, 3].includes(message.to);
    cluster.propose('y', 1);
    cluster.settle();
    expect(cluster.at(1).raft.matchIndexOf(4)).toBe(cluster.at(1).raft.lastIndex);
    expect(cluster.at(1).appliedBodies).toEqual(['x']);
  });

  it('promotes a caught-up learner to a voter (§4.2.1)', () => {
    const cluster = new TestCluster({ learners: [4] });
    cluster.elect(1);
    cluster.advance(100);
    cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2, 3, 4]) });
    cluster.advance(100);
    expect(cluster.at(4).raft).toMatchObject({ role: 'follower', canVote: true });
    cluster.crash(1);
    cluster.lose = (message) => message.to === 3 || message.from === 3;
    cluster.advance(2000);
    // Two of four voters are not a majority, but three are.
    expect(cluster.leaders).toEqual([]);
    cluster.lose = () => false;
    cluster.advance(2000);
    expect(cluster.leaders).toHaveLength(1);
  });

  it('does not promote a learner that is not known to have caught up (§4.2.1)', () => {
    const cluster = new TestCluster({ learners: [4] });
    cluster.lose = (message) => message.to === 4;
    cluster.elect(1);
    cluster.advance(100);
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2, 3, 4]) }))).toContain('is not a caught-up learner');
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2, 3, 5], [4]) }))).toContain(
      'is not a caught-up learner',
    );
  });

  it('takes effect as soon as the change is in the log (§4.1)', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.lose = () => true;
    const effects = cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2]) });
    expect(effectsOf(effects, 'configChanged')).toMatchObject([{ index: 2, committed: false }]);
    expect(voterIds(cluster, 1)).toEqual([1, 2]);
    expect(cluster.at(1).raft.commitIndex).toBe(1);
  });

  it('reverts a change whose block is truncated (§4.1)', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.lose = (message) => message.from === 1 || message.to === 1;
    cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2]) });
    cluster.elect(2);
    cluster.propose('x', 2);
    cluster.settle();
    cluster.lose = () => false;
    cluster.advance(500);
    expect(voterIds(cluster, 1)).toEqual([1, 2, 3]);
    expect(cluster.at(1).appliedBodies).toEqual(['x']);
  });

  it('S21 allows one voter per change and one change at a time (§4.1)', () => {
    const cluster = new TestCluster({ voters: [1, 2, 3, 4, 5] });
    cluster.elect(1);
    cluster.advance(100);
    const refused = (config: ClusterConfig): string => notes(cluster.input(1, { type: 'proposeConfig', config }));
    expect(refused(configOfIds([1, 2, 3]))).toContain('change one voter at a time');
    expect(refused(configOfIds([]))).toContain('no voter');
    expect(refused({ members: [...configOfIds([1, 2, 3, 4, 5]).members, member(5)] })).toContain('listed twice');
    cluster.lose = () => true;
    expect(refused(configOfIds([1, 2, 3, 4]))).toBe('');
    expect(refused(configOfIds([1, 2, 3]))).toContain('is not committed yet');
  });

  it('accepts a change that modifies only addresses', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: moved(cluster, [2]) }))).toBe('');
    cluster.settle();
    expect(cluster.at(2).raft.config.members[1]?.peerAddress).toBe('moved-2:7410');
  });

  it('S29 counts a voter whose address is being changed as unreachable', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.advance(100);
    const refused = (ids: number[]): string => notes(cluster.input(1, { type: 'proposeConfig', config: moved(cluster, ids) }));
    expect(refused([1, 2])).toContain('would have no quorum');
    cluster.crash(3);
    cluster.advance(1_000);
    expect(refused([2])).toContain('would have no quorum');
    // The address of a voter that is already unreachable may be changed.
    expect(refused([3])).toBe('');
    const two = new TestCluster({ voters: [1, 2] });
    two.elect(1);
    two.advance(100);
    expect(notes(two.input(1, { type: 'proposeConfig', config: moved(two, [2]) }))).toContain('would have no quorum');
    const sole = new TestCluster({ voters: [1] });
    sole.elect(1);
    sole.advance(100);
    expect(notes(sole.input(1, { type: 'proposeConfig', config: moved(sole, [1]) }))).toBe('');
  });

  it("S29 does not remove a voter until another voter's new address is confirmed", () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.advance(100);
    // Change the leader's own address. As with any member, the new address cannot be confirmed immediately, because peers briefly keep
    // using the old address.
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: moved(cluster, [1]) }))).toBe('');
    cluster.advance(100);
    const without = (id: number): ClusterConfig => change(cluster.at(1).raft.config, (members) => members.filter((one) => one.id !== id));
    expect(cluster.at(1).raft.blockerOf(without(2))).toMatchObject({ kind: 'settling' });
    expect(cluster.at(1).raft.blockerOf(without(1))).toBeNull();
    cluster.advance(2_000);
    expect(cluster.at(1).raft.blockerOf(without(2))).toBeNull();
  });

  it('reports the commit of a change on every member', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    const reported: string[] = [];
    cluster.watch = (replica, effect) => {
      if (effect.type === 'configChanged') reported.push(`${replica.id} ${effect.committed}`);
    };
    cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2, 3], [4]) });
    cluster.settle();
    expect(reported.toSorted()).toEqual(['1 false', '1 true', '2 false', '2 true', '3 false', '3 true']);
  });

  it('S21 lets a removed leader lead until the removal is committed, then step down (§4.2.2)', () => {
    const cluster = new TestCluster();
    const old = cluster.elect(1);
    cluster.advance(100);
    cluster.lose = () => true;
    cluster.input(1, { type: 'proposeConfig', config: configOfIds([2, 3]) });
    cluster.settle();
    expect(old.raft.role).toBe('leader');
    cluster.lose = () => false;
    cluster.advance(500);
    expect(old.raft.role).toBe('learner');
    expect(old.notes.join()).toContain('no longer a voter');
    expect(cluster.leaders).toHaveLength(1);
    expect(cluster.leader.id).not.toBe(1);
  });

  it('S21 does not count a removed leader towards the quorum (§4.2.2)', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.lose = (message) => message.to === 3;
    cluster.input(1, { type: 'proposeConfig', config: configOfIds([2, 3]) });
    cluster.settle();
    // The entry is not committed: only one of the two remaining voters has it, and the removed leader's copy does not count.
    expect(cluster.at(1).raft.commitIndex).toBe(1);
  });

  it('is not disrupted by a replica that is unaware of its removal (§4.2.3)', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.advance(100);
    cluster.lose = (message) => message.to === 3 && message.message.type === 'append';
    cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2]) });
    cluster.lose = () => false;
    cluster.advance(5000);
    expect(cluster.at(3).raft.role).toBe('candidate');
    expect(cluster.leaders.map((leader) => [leader.id, leader.raft.term])).toEqual([[1, 1]]);
  });

  it('S29 adds a learner while a voter is down, as long as there is a quorum (etcd 21667)', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.crash(3);
    cluster.advance(2000);
    cluster.start(4, emptyDisk({ members: [] }, 'volume-4'));
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2, 3], [4]) }))).toBe('');
    cluster.advance(200);
    expect(cluster.at(4).raft).toMatchObject({ role: 'learner', canVote: false });
    // After the promotion, three of four voters are up, which is a quorum.
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2, 3, 4]) }))).toBe('');
    cluster.propose('x', 1);
    cluster.advance(200);
    expect(cluster.at(4).appliedBodies).toEqual(['x']);
    // Once the learner has been promoted, the failed voter can be removed.
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2, 4]) }))).toBe('');
    cluster.advance(200);
    expect(voterIds(cluster, 4)).toEqual([1, 2, 4]);
  });

  it('S29 refuses to remove a reachable voter if that would lose quorum', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.advance(100);
    cluster.crash(3);
    cluster.advance(2000);
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 3]) }))).toContain('only 1 are known to be reachable');
    // A leader is normally allowed to remove itself, but this proposal is rejected because only one of the two remaining voters is up.
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: configOfIds([2, 3]) }))).toContain('only 1 are known to be reachable');
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2]) }))).toBe('');
    cluster.propose('x', 1);
    cluster.settle();
    expect(cluster.at(2).appliedBodies).toEqual(['x']);
  });

  it('S29 does not promote a learner when its address changes (etcd 21736)', () => {
    const cluster = new TestCluster({ learners: [4] });
    cluster.elect(1);
    cluster.advance(100);
    const moved = change(cluster.at(1).raft.config, (members) =>
      members.map((one) => (one.id === 4 ? { ...one, peerAddress: 'elsewhere:7410' } : one)),
    );
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: moved }))).toBe('');
    cluster.advance(200);
    for (const id of [1, 2, 3, 4]) expect(voterIds(cluster, id)).toEqual([1, 2, 3]);
    expect(cluster.at(4).raft).toMatchObject({ role: 'learner', canVote: false });
  });

  it('S29 keeps a member removed across restarts, and readmits it only as a learner (etcd 19557, 20387)', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.advance(100);
    cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2]) });
    cluster.advance(500);
    for (const id of [1, 2, 3]) {
      cluster.crash(id);
      cluster.start(id);
    }
    cluster.advance(3000);
    expect([1, 2]).toContain(cluster.leader.id);
    expect(voterIds(cluster, cluster.leader.id)).toEqual([1, 2]);
    const { id } = cluster.leader;
    expect(notes(cluster.input(id, { type: 'proposeConfig', config: configOfIds([1, 2, 3]) }))).toContain('is not a caught-up learner');
    expect(notes(cluster.input(id, { type: 'proposeConfig', config: configOfIds([1, 2], [3]) }))).toBe('');
    cluster.advance(1000);
    expect(cluster.at(3).raft).toMatchObject({ role: 'learner', canVote: false });
  });

  it("S21 rejects changes until the new leader's no-op is committed (etcd 7625, 1759, 2746; the single-server bug)", () => {
    const cluster = new TestCluster();
    cluster.lose = ({ message }) => message.type === 'append';
    cluster.elect(1);
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2]) }))).toContain(
      'not yet committed an entry in its term',
    );
    cluster.lose = () => false;
    cluster.advance(200);
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2]) }))).toBe('');
  });

  it('S21 treats a wiped replica with the same ID as a new member that must catch up before voting', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.propose('x', 1);
    cluster.settle();
    cluster.crash(3);
    // Restart replica 3 with an empty disk. The configuration still lists ID 3 as a voter, but with the incarnation (data directory ID) of
    // the old disk.
    cluster.start(3, emptyDisk(configOfIds([1, 2, 3]), 'second-volume'));
    expect(cluster.at(3).raft).toMatchObject({ role: 'learner', canVote: false });
    const request = { type: 'vote', term: 2, preVote: true, lastIndex: 9, lastTerm: 1, transfer: false } as const;
    expect(sentOf(cluster.receive(3, 2, request), 'voteReply')).toMatchObject([{ granted: false }]);
    cluster.loseMessages(() => true);
    const replaced = change(cluster.at(1).raft.config, (members) =>
      members.map((one) => (one.id === 3 ? member(3, false, 'second-volume') : one)),
    );
    // The wiped replica cannot become a voter immediately, since that would remove one voter and add another in a single change.
    const atOnce = change(replaced, (members) => members.map((one) => ({ ...one, voter: true })));
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: atOnce }))).toContain('change one voter at a time');
    cluster.lose = ({ to, message }) => to === 3 && message.type === 'append';
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: replaced }))).toBe('');
    cluster.advance(200);
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: atOnce }))).toContain('is not a caught-up learner');
    cluster.lose = () => false;
    cluster.advance(200);
    expect(cluster.at(3).raft).toMatchObject({ role: 'learner', canVote: false });
    expect(cluster.at(3).appliedBodies).toEqual(['x']);
    expect(notes(cluster.input(1, { type: 'proposeConfig', config: atOnce }))).toBe('');
    cluster.advance(200);
    expect(cluster.at(3).raft).toMatchObject({ role: 'follower', canVote: true });
    expect(voterIds(cluster, 2)).toEqual([1, 2, 3]);
  });
});

describe('leadership transfer', () => {
  it('rejects proposals until the target has caught up, then completes quickly (§3.10)', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.advance(100);
    cluster.lose = (message) => message.to === 2 && message.message.type === 'append';
    cluster.propose('x', 1);
    const effects = cluster.input(1, { type: 'transferLeadership', to: 2 });
    expect(sentOf(effects, 'timeoutNow')).toEqual([]);
    expect(cluster.at(1).raft.canPropose).toBe(false);
    expect(cluster.propose('refused', 1)).toEqual([]);
    cluster.settle();
    cluster.lose = () => false;
    cluster.input(1, { type: 'peerReset', peer: 2 });
    cluster.advance(120);
    expect(cluster.leader.id).toBe(2);
    expect(cluster.leader.appliedBodies).toEqual(['x']);
  });

  it('defaults to the follower with the longest log', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.advance(100);
    cluster.hungDisks.add(2);
    cluster.propose('x', 1);
    cluster.settle();
    cluster.input(1, { type: 'transferLeadership', to: null });
    cluster.settle();
    expect(cluster.leaders.map((leader) => leader.id)).toEqual([3]);
  });

  it('is aborted after an election timeout, and proposals resume (§3.10)', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.advance(100);
    cluster.lose = ({ message }) => message.type === 'timeoutNow';
    cluster.input(1, { type: 'transferLeadership', to: 2 });
    cluster.advance(500);
    expect(cluster.at(1).raft).toMatchObject({ role: 'leader', canPropose: true, term: 1 });
    expect(cluster.at(1).notes.join()).toContain('leadership transfer to replica 2 failed');
  });

  it('is refused for a learner, a non-member and the leader itself', () => {
    const cluster = new TestCluster({ learners: [4] });
    cluster.elect(1);
    cluster.advance(100);
    for (const to of [1, 4, 9])
      expect(notes(cluster.input(1, { type: 'transferLeadership', to }))).toContain('is the current leader or not a voter');
    expect(cluster.at(1).raft.canPropose).toBe(true);
  });
});
