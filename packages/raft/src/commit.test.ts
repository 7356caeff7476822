import { raftDefaults } from './defaults';
import { configOfIds, TestCluster } from './testing/cluster';
import { effectsOf } from './testing/expect';
import { emptyDisk, type TestMessage } from './testing/replica';
import { testSealer, textBytes } from './testing/sealer';
import type { Block, Message } from './types';

describe('commit', () => {
  it('happens once an entry is durable on a majority (§3.5)', () => {
    const cluster = new TestCluster({ voters: [1, 2, 3, 4, 5] });
    cluster.elect(1);
    cluster.instantDisk = false;
    cluster.propose('x');
    cluster.settle();
    cluster.sync(1);
    cluster.sync(2);
    cluster.settle();
    expect(cluster.at(1).raft.commitIndex).toBe(1);
    cluster.sync(3);
    cluster.settle();
    expect(cluster.at(1).raft.commitIndex).toBe(2);
  });

  it.each([1, 2])('is applied by replica %d while its disk hangs, until a window of blocks waits for that disk (§10.2.1)', (id) => {
    const cluster = new TestCluster();
    cluster.elect(1);
    const replica = cluster.at(id);
    cluster.hungDisks.add(id);
    cluster.propose('x');
    cluster.settle();
    expect([replica.raft.durableIndex, replica.appliedIndex]).toEqual([1, 2]);
    cluster.input(1, { type: 'propose', count: 1, body: new Uint8Array(raftDefaults.appendWindowBytes) });
    cluster.settle();
    expect([replica.raft.commitIndex, replica.appliedIndex]).toEqual([3, 2]);
    cluster.hungDisks.clear();
    cluster.sync(id);
    expect(replica.appliedIndex).toBe(3);
  });

  it('is announced to followers immediately, not with the next block', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.propose('x');
    cluster.settle();
    expect(cluster.at(2).appliedBodies).toEqual(['x']);
    expect(cluster.at(3).appliedBodies).toEqual(['x']);
  });

  it('S17 waits for the fsync in a single-replica cluster (etcd 14370)', () => {
    const cluster = new TestCluster({ voters: [1], instantDisk: false });
    cluster.input(1, { type: 'tick' });
    cluster.sync(1);
    expect(cluster.at(1).raft.role).toBe('leader');
    cluster.sync(1);
    cluster.propose('x', 1);
    expect(cluster.at(1).appliedBodies).toEqual([]);
    expect(cluster.at(1).raft).toMatchObject({ commitIndex: 1, undurableBlocks: 1 });
    cluster.sync(1);
    expect(cluster.at(1).appliedBodies).toEqual(['x']);
  });

  it('S01 keeps every acknowledged write after all replicas crash and the old leader stays down (ZK-3911, 4646, 3023, 4785)', () => {
    for (const survivors of [
      [2, 3],
      [1, 3],
      [1, 2],
    ]) {
      const cluster = new TestCluster({ seed: survivors[0] ?? 1 });
      cluster.elect(1);
      cluster.instantDisk = false;
      cluster.propose('acknowledged');
      cluster.settle();
      cluster.sync(1);
      cluster.settle();
      // Both followers have the entry only in memory, so the leader must not commit it yet.
      expect(cluster.at(1).appliedBodies).toEqual([]);
      // Once one follower has synced the entry to disk, that follower and the leader form a majority.
      cluster.sync(2);
      cluster.settle();
      expect(cluster.at(1).appliedBodies).toEqual(['acknowledged']);
      for (const id of [1, 2, 3]) cluster.crash(id, false);
      cluster.instantDisk = true;
      for (const id of survivors) cluster.start(id);
      cluster.advance(3000);
      for (const id of survivors) expect(cluster.at(id).appliedBodies).toEqual(['acknowledged']);
    }
  });

  it('S20 does not commit a block from an older term by counting replicas (§3.6.2, figure 3.7; logcabin 44)', () => {
    // Replica 1 led term 2 and replicated its block to replica 2. Replica 5 led term 3 and did not replicate its block.
    const start = { index: 0, term: 0, chain: 0 };
    const first = testSealer.seal(start, 1, 'noop', 1, new Uint8Array(0));
    const at1 = { index: 1, term: 1, chain: first.chain };
    const ofTerm2 = testSealer.seal(at1, 2, 'entries', 1, textBytes('two'));
    const ofTerm3 = testSealer.seal(at1, 3, 'entries', 1, textBytes('three'));
    const logs: Record<number, Block[]> = { 1: [first, ofTerm2], 2: [first, ofTerm2], 3: [first], 4: [first], 5: [first, ofTerm3] };
    const cluster = new TestCluster({ voters: [1, 2, 3, 4, 5] });
    for (const id of [1, 2, 3, 4, 5]) {
      const disk = emptyDisk(configOfIds([1, 2, 3, 4, 5]), `volume-${id}`);
      disk.blocks = logs[id] ?? [];
      disk.hardState = { term: 3, votedFor: null };
      cluster.start(id, disk);
    }
    // Replica 1 is the leader of term 4. It replicates the block from term 2, but not the no-op entry of its own term.
    cluster.lose = (message) =>
      message.to === 5 ||
      message.from === 5 ||
      (message.message.type === 'append' && message.message.blocks.some((block) => block.term === 4) && message.message.prev.index >= 2);
    cluster.elect(1);
    const { raft } = cluster.at(1);
    for (const id of [2, 3, 4]) {
      cluster.receive(1, id, {
        type: 'appendReply',
        term: raft.term,
        accepted: true,
        index: 2,
        hintTerm: 2,
        hintChain: ofTerm2.chain,
        refusedIndex: 0,
      });
    }
    expect([2, 3, 4].map((id) => raft.matchIndexOf(id))).toEqual([2, 2, 2]);
    expect(raft.commitIndex).toBe(0);
    // Once a block of the current term is on a majority, all earlier blocks are committed too.
    const noop = raft.lastPosition;
    for (const id of [2, 3]) {
      cluster.receive(1, id, {
        type: 'appendReply',
        term: raft.term,
        accepted: true,
        index: 3,
        hintTerm: noop.term,
        hintChain: noop.chain,
        refusedIndex: 0,
      });
    }
    expect(raft.commitIndex).toBe(3);
  });

  it('is reported in order and without duplicates', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    const reported: number[] = [];
    cluster.watch = (replica, effect) => {
      if (replica.id === 2 && effect.type === 'commit') reported.push(effect.index);
    };
    for (let count = 0; count < 20; count++) cluster.propose(`number ${count}`, 1, 1 + (count % 3));
    cluster.settle();
    expect(reported).toEqual(reported.toSorted((a, b) => a - b));
    expect(new Set(reported).size).toBe(reported.length);
    expect(reported[reported.length - 1]).toBe(cluster.at(1).raft.lastIndex);
  });

  it('ignores proposals on a replica that is not the leader', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    expect(cluster.propose('x', 2)).toEqual([]);
    expect(effectsOf(cluster.propose('x', 1), 'persist')).toHaveLength(1);
  });
});

describe('a replica with a damaged log', () => {
  function damaged() {
    const cluster = new TestCluster();
    cluster.elect(1);
    for (let count = 0; count < 5; count++) cluster.propose(`number ${count}`);
    cluster.settle();
    const disk = cluster.disks.get(3);
    if (disk === undefined) throw new Error('no disk');
    cluster.crash(3, false);
    disk.blocks.length = 2;
    return { cluster, disk };
  }

  it('S23 does not vote or campaign until it has everything that a leader committed in its own term (CORDS)', () => {
    const { cluster, disk } = damaged();
    // Now the leader crashes too. If the replica with the damaged log voted, it could elect a leader that lacks an acknowledged write.
    cluster.crash(1, false);
    cluster.start(3, disk, true);
    cluster.advance(5000);
    expect(cluster.leaders).toEqual([]);
    expect(cluster.at(3).raft).toMatchObject({ role: 'follower', canVote: false, damaged: true });
    cluster.start(1);
    cluster.advance(3000);
    expect(cluster.leaders).toHaveLength(1);
    expect(cluster.at(3).raft).toMatchObject({ canVote: true, damaged: false });
    expect(cluster.at(3).appliedBodies).toHaveLength(5);
  });

  it('S23 is not considered repaired by a commit index from an earlier term', () => {
    const { disk } = damaged();
    const cluster = new TestCluster();
    cluster.start(3, disk, true);
    const position = cluster.at(3).raft.lastPosition;
    cluster.receive(3, 2, { type: 'append', term: 7, prev: position, commitIndex: position.index, blocks: [] });
    expect(cluster.at(3).raft.damaged).toBe(true);
    const noop = testSealer.seal(position, 7, 'noop', 1, new Uint8Array(0));
    cluster.hungDisks.add(3);
    cluster.receive(3, 2, { type: 'append', term: 7, prev: position, commitIndex: noop.lastIndex, blocks: [noop] });
    // The log still counts as damaged, because the committed block is not durable yet.
    expect(cluster.at(3).raft.damaged).toBe(true);
    cluster.sync(3);
    expect(cluster.at(3).raft.damaged).toBe(false);
  });

  it('S23 is repaired in an idle cluster even if no append carried the commit index', () => {
    const cluster = new TestCluster();
    cluster.start(3, undefined, true);
    cluster.elect(1);
    // Replica 3 received the no-op before it was committed, and learned of the commit only through heartbeats. A heartbeat is not enough to
    // mark a damaged log as repaired.
    expect(cluster.at(3).raft).toMatchObject({ commitIndex: 1, damaged: true });
    cluster.advance(200);
    expect(cluster.at(3).raft.damaged).toBe(false);
  });

  /** Replica 3 acknowledges index 2 and restarts without it. The acknowledgement is still in flight, and replica 2 never has the block. */
  function withDelayedAcknowledgement() {
    const cluster = new TestCluster();
    cluster.elect(1);
    const delayed: TestMessage[] = [];
    const appends: Message[] = [];
    cluster.lose = (sent) => {
      if (sent.from === 3 && sent.message.type === 'appendReply') delayed.push(sent);
      if (sent.to === 3 && sent.message.type === 'append' && delayed.length > 0) appends.push(sent.message);
      return sent.to === 2 || (delayed.length > 0 && sent.message.type.startsWith('append'));
    };
    cluster.propose('acknowledged');
    cluster.settle();
    cluster.crash(3, false);
    cluster.disks.get(3)?.blocks.pop();
    const follower = cluster.start(3, undefined, true);
    /** Lets the leader commit index 2 with the delayed acknowledgement, and checks that replica 3 votes only once it has that index. */
    const expectNoVoteUntilRestored = (): void => {
      for (const { message } of delayed.slice(0, 1)) cluster.receive(1, 3, message);
      expect(cluster.at(1).appliedBodies).toEqual(['acknowledged']);
      expect(follower.raft).toMatchObject({ lastIndex: 1, commitIndex: 1, canVote: false });
      cluster.lose = ({ to }) => to === 2;
      cluster.advance(1_000);
      expect([follower.raft.canVote, follower.appliedBodies[0]]).toEqual([true, 'acknowledged']);
    };
    return { cluster, follower, appends, expectNoVoteUntilRestored };
  }

  it('S23 is not repaired by empty probes while its acknowledgement of a lost block is in flight', () => {
    const { cluster, appends, expectNoVoteUntilRestored } = withDelayedAcknowledgement();
    cluster.advance(700);
    expect(appends.length).toBeGreaterThan(1);
    for (const append of appends) {
      expect(append).toMatchObject({ commitIndex: 1, announcedIndex: 2, blocks: [] });
      cluster.receive(3, 1, append);
    }
    expectNoVoteUntilRestored();
  });

  it('S23 is not repaired by the commit index of an append that follows a lost block', () => {
    const { cluster, follower, appends, expectNoVoteUntilRestored } = withDelayedAcknowledgement();
    const announcedIndex = cluster.at(1).raft.lastIndex;
    cluster.receive(3, 1, { type: 'append', term: 1, prev: follower.raft.lastPosition, commitIndex: 0, blocks: [], announcedIndex });
    cluster.propose('next');
    cluster.settle();
    expect(appends).toMatchObject([{ prev: { index: 2 }, commitIndex: 1 }]);
    for (const append of appends) cluster.receive(3, 1, append);
    expectNoVoteUntilRestored();
  });

  it('S23 is repaired while the leader always has uncommitted blocks', () => {
    const { cluster, disk } = damaged();
    const follower = cluster.start(3, disk, true);
    for (let count = 0; count < 20; count++) {
      cluster.propose(`more ${count}`);
      for (let inFlight = cluster.queue.length; inFlight > 0; inFlight--) cluster.deliverOne();
      expect(cluster.at(1).raft.commitIndex).toBeLessThan(cluster.at(1).raft.lastIndex);
    }
    expect(follower.raft.damaged).toBe(false);
  });

  it('S23 is repaired in an idle cluster', () => {
    const { cluster, disk } = damaged();
    cluster.start(3, disk, true);
    cluster.advance(500);
    expect(cluster.at(3).raft.damaged).toBe(false);
    expect(cluster.at(3).appliedBodies).toHaveLength(5);
  });
});
