import { TestCluster } from './testing/cluster';

describe('check-quorum', () => {
  it('makes a leader step down if no majority responds within an election timeout (§6.2)', () => {
    const cluster = new TestCluster();
    const leader = cluster.elect(1);
    cluster.lose = (message) => message.to === 1;
    cluster.advance(400);
    expect(leader.raft.role).toBe('leader');
    cluster.advance(200);
    expect(leader.raft.role).not.toBe('leader');
    expect(leader.notes.join()).toContain('stepped down: only 1 of 3 voters responded');
  });

  it('keeps a leader in place while a bare majority responds', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.lose = (message) => message.to === 3 || message.from === 3;
    cluster.advance(3000);
    expect(cluster.at(1).raft).toMatchObject({ role: 'leader', term: 1 });
  });

  it.each([
    // Three replicas: 2 and 3 cannot reach each other, and messages from 1 to 3 are lost.
    [3, ['2>3', '3>2', '1>3']],
    // Only messages from the leader to 3 are lost.
    [3, ['1>3']],
    // Five replicas: 4 and 5 are cut off from 1 and 2, but can reach 3.
    [5, ['1>4', '4>1', '1>5', '5>1', '2>4', '4>2', '2>5', '5>2']],
  ])('S25 keeps a leader that reaches a majority despite partial and one-way partitions (Cloudflare 2020): %i, %j', (size, links) => {
    const cluster = new TestCluster({ voters: [1, 2, 3, 4, 5].slice(0, size) });
    cluster.elect(1);
    const cut = new Set(links);
    cluster.lose = (message) => cut.has(`${message.from}>${message.to}`);
    cluster.advance(5000);
    expect(cluster.leaders.map((leader) => [leader.id, leader.raft.term])).toEqual([[1, 1]]);
    cluster.propose('x', 1);
    cluster.settle();
    expect(cluster.at(2).appliedBodies).toEqual(['x']);
    // The leader also keeps its leadership after the partition heals.
    cluster.lose = () => false;
    cluster.advance(2000);
    expect(cluster.leaders.map((leader) => [leader.id, leader.raft.term])).toEqual([[1, 1]]);
    for (const replica of cluster.replicas.values()) expect(replica.appliedBodies).toEqual(['x']);
  });

  it('S25 moves leadership to the only replica that reaches a majority and keeps it there', () => {
    const cluster = new TestCluster({ voters: [1, 2, 3, 4, 5] });
    cluster.elect(1);
    // Every replica, including the leader, can reach only replica 3.
    cluster.lose = (message) => message.from !== 3 && message.to !== 3;
    cluster.advance(5000);
    expect(cluster.leaders.map((leader) => leader.id)).toEqual([3]);
    const { term } = cluster.leader.raft;
    cluster.advance(10_000);
    expect(cluster.leaders.map((leader) => [leader.id, leader.raft.term])).toEqual([[3, term]]);
  });

  it('S56 causes no election after a 200 ms pause of any replica', () => {
    for (const paused of [1, 2, 3]) {
      const cluster = new TestCluster();
      cluster.elect(1);
      cluster.advance(1000);
      const replica = cluster.at(paused);
      cluster.replicas.delete(paused);
      cluster.lose = () => false;
      cluster.advance(200);
      cluster.replicas.set(paused, replica);
      // When the paused replica resumes, its timer fires before it processes the queued messages.
      cluster.input(paused, { type: 'tick' });
      cluster.advance(1000);
      expect(cluster.leaders.map((leader) => [leader.id, leader.raft.term])).toEqual([[1, 1]]);
    }
  });

  describe('after a large block', () => {
    /** Pauses a replica some time after a block, optionally while another replica is down. Returns the leaders and their terms. */
    function leadersAfterPause({ paused = 1, pauseMs = 550, afterMs = 100, down = 0, mebibytes = 9 }) {
      const cluster = new TestCluster();
      cluster.elect(1);
      cluster.replicas.delete(down);
      cluster.input(1, { type: 'propose', count: 1, body: new Uint8Array(mebibytes * 1024 * 1024) });
      cluster.advance(afterMs);
      const replica = cluster.at(paused);
      cluster.replicas.delete(paused);
      cluster.advance(pauseMs);
      cluster.replicas.set(paused, replica);
      cluster.input(paused, { type: 'tick' });
      cluster.advance(2000);
      return cluster.leaders.map((leader) => [leader.id, leader.raft.term]);
    }

    it('tolerates a longer pause of the leader, or of the only follower', () => {
      expect(leadersAfterPause({ afterMs: 0 })).toEqual([[1, 1]]);
      expect(leadersAfterPause({ paused: 2, down: 3 })).toEqual([[1, 1]]);
    });

    it('replaces a leader that is paused for a second', () => {
      expect(leadersAfterPause({ pauseMs: 1000 })).toEqual([[expect.any(Number), 2]]);
    });

    it('uses the normal timeout later, and for the blocks that the default limits allow', () => {
      expect(leadersAfterPause({ mebibytes: 6 })).toEqual([[expect.any(Number), 2]]);
      expect(leadersAfterPause({ afterMs: 5000 })).toEqual([[expect.any(Number), 2]]);
    });
  });

  it('S56 replaces a leader that is paused for 2 s, which steps down when it wakes', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    const old = cluster.at(1);
    cluster.replicas.delete(1);
    cluster.advance(2000);
    expect(cluster.leader.id).not.toBe(1);
    cluster.replicas.set(1, old);
    cluster.input(1, { type: 'tick' });
    cluster.advance(100);
    expect(old.raft.role).toBe('follower');
    expect(old.raft.leader).toBe(cluster.leader.id);
  });

  it('runs only after a new heartbeat round if the leader was paused', () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    // All replicas pause together, so the leader has not been replaced.
    cluster.nowMs += 5000;
    cluster.input(1, { type: 'tick' });
    cluster.settle();
    for (const id of [2, 3]) cluster.input(id, { type: 'tick' });
    cluster.advance(1000);
    expect(cluster.leaders.map((leader) => [leader.id, leader.raft.term])).toEqual([[1, 1]]);
  });
});
