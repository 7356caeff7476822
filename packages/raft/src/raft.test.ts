import { TestCluster } from './testing/cluster';

describe('smoke test', () => {
  it('elects a leader, appends an entry and commits it on every replica', () => {
    const cluster = new TestCluster();
    cluster.advance(1000);
    expect(cluster.leaders).toHaveLength(1);
    expect(cluster.leader.raft.ready).toBe(true);
    cluster.propose('a');
    cluster.propose('b');
    cluster.settle();
    for (const replica of cluster.replicas.values()) expect(replica.appliedBodies).toEqual(['a', 'b']);
  });
});
