import { configOfIds, TestCluster, type ClusterSettings } from './testing/cluster';
import { testSealer, textBytes } from './testing/sealer';

/** Replica 1 leads, and receives no acknowledgement after its no-op entry at index 1. */
function withoutAcknowledgements(settings: ClusterSettings = {}): TestCluster {
  const cluster = new TestCluster(settings);
  cluster.elect(1);
  cluster.lose = ({ message }) => message.type === 'appendReply';
  return cluster;
}

function write(cluster: TestCluster, origin: number): void {
  cluster.input(1, { type: 'propose', count: 1, body: textBytes('x'), waiting: [origin] });
  cluster.settle();
}

const commits = (cluster: TestCluster): number[] => [...cluster.replicas.values()].map(({ raft }) => raft.commitIndex);

describe('early commit', () => {
  it('lets the waiting follower apply a write before the leader has received any acknowledgement', () => {
    const cluster = withoutAcknowledgements();
    write(cluster, 2);
    expect(commits(cluster)).toEqual([1, 2, 1]);
    expect(cluster.at(2).appliedBodies).toEqual(['x']);
  });

  it.each([1, 2])('waits for the disk of replica %i', (id) => {
    const cluster = withoutAcknowledgements();
    cluster.hungDisks.add(id);
    write(cluster, 2);
    expect(commits(cluster)).toEqual([1, 1, 1]);
    cluster.sync(id);
    cluster.settle();
    expect(commits(cluster)).toEqual([1, 2, 1]);
  });

  it.each([
    ['five voters', { voters: [1, 2, 3, 4, 5] }, 2],
    ['a learner', { learners: [4] }, 4],
  ])('does not apply to %s, even if the leader announces its index', (_, settings, origin) => {
    const cluster = withoutAcknowledgements(settings);
    write(cluster, origin);
    cluster.receive(origin, 1, { type: 'durable', term: 1, index: 2 });
    expect(cluster.at(origin).raft.commitIndex).toBe(1);
  });

  it('does not apply while a membership change is pending', () => {
    const cluster = withoutAcknowledgements();
    cluster.input(1, { type: 'proposeConfig', config: configOfIds([1, 2, 3], [4]) });
    write(cluster, 2);
    cluster.receive(2, 1, { type: 'durable', term: 1, index: 3 });
    expect([cluster.at(2).raft.lastIndex, cluster.at(2).raft.commitIndex]).toEqual([3, 1]);
  });

  it('does not apply to a follower whose log is damaged', () => {
    const cluster = new TestCluster();
    cluster.start(2, undefined, true);
    const prev = { index: 0, term: 0, chain: 0 };
    cluster.receive(2, 1, { type: 'append', term: 1, prev, commitIndex: 0, blocks: [testSealer.seal(prev, 1, 'noop', 1, textBytes(''))] });
    cluster.receive(2, 1, { type: 'durable', term: 1, index: 1 });
    expect([cluster.at(2).raft.durableIndex, cluster.at(2).raft.commitIndex]).toEqual([1, 0]);
  });

  it('does not commit a block of an older term (§3.6.2)', () => {
    const cluster = new TestCluster();
    const prev = { index: 0, term: 0, chain: 0 };
    const old = testSealer.seal(prev, 1, 'entries', 1, textBytes('old'));
    cluster.receive(2, 1, { type: 'append', term: 3, prev, commitIndex: 0, blocks: [old] });
    cluster.receive(2, 1, { type: 'durable', term: 3, index: 2 });
    expect([cluster.at(2).raft.durableIndex, cluster.at(2).raft.commitIndex]).toEqual([1, 0]);
  });

  it("forgets an earlier leader's announcement", () => {
    const cluster = new TestCluster();
    const prev = { index: 0, term: 0, chain: 0 };
    cluster.receive(2, 1, { type: 'durable', term: 1, index: 1 });
    cluster.receive(2, 3, { type: 'append', term: 2, prev, commitIndex: 0, blocks: [testSealer.seal(prev, 2, 'noop', 1, textBytes(''))] });
    expect([cluster.at(2).raft.durableIndex, cluster.at(2).raft.commitIndex]).toEqual([1, 0]);
  });

  it.each([1, 3])('makes a linearizable read at replica %i wait until the announced index is committed', (id) => {
    const cluster = withoutAcknowledgements();
    write(cluster, 2);
    cluster.input(id, { type: 'readIndex', token: 7 });
    cluster.settle();
    expect(cluster.at(id).reads.has(7)).toBe(false);
    cluster.lose = () => false;
    cluster.advance(1_000);
    expect(cluster.at(id).reads.get(7)).toBe(2);
  });

  it('keeps a follower that has lost an early committed block from voting until it has the block again', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.lose = ({ to, message }) => message.type === 'appendReply' || (to === 3 && message.type === 'append');
    write(cluster, 2);
    expect(commits(cluster)).toEqual([1, 2, 1]);
    cluster.crash(2, false);
    cluster.disks.get(2)?.blocks.pop();
    const follower = cluster.start(2, undefined, true);
    // The follower's disk hangs, so it has the leader's commit index on disk, but not the lost block.
    cluster.hungDisks.add(2);
    cluster.lose = ({ to, message }) => to === 3 && message.type === 'append';
    cluster.advance(200);
    expect([follower.raft.commitIndex, follower.raft.lastIndex, follower.raft.canVote]).toEqual([1, 2, false]);
    cluster.hungDisks.clear();
    cluster.sync(2);
    cluster.advance(200);
    expect([follower.raft.commitIndex, follower.raft.canVote]).toEqual([2, true]);
  });
});
