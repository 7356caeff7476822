import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

test('answers a single read immediately, and batches the responses to several reads in one frame', () => {
  const cluster = TestCluster.started(3, {}, 1);
  const client = new TestClient(cluster).opened(1, 40_000);
  client.do(create('/a'));
  const answeredEarly = (reads: number): number => {
    const ids = Array.from({ length: reads }, () => {
      const id = client.add({ type: 'getData', path: '/a', watch: false });
      client.flush();
      client.respondIfAlone();
      return id;
    });
    const answered = (): number => ids.filter((id) => client.answers.some((response) => response.id === id)).length;
    const early = answered();
    cluster.clock.run(1);
    expect(answered()).toBe(reads);
    return early;
  };
  expect([1, 3, 3, 1, 1].map(answeredEarly)).toEqual([1, 1, 0, 0, 1]);
});

test.each(['leader', 'follower'])('the %s sends a single write immediately, and batches several writes', (role) => {
  const cluster = TestCluster.started(3, {}, 1);
  const leader = cluster.leader?.id ?? 0;
  const client = new TestClient(cluster).open(role === 'leader' ? leader : (leader % 3) + 1, 40_000);
  client.do(create('/a'));
  const send = jest.spyOn(cluster, 'send');
  const isSentEarly = (writes: number): boolean => {
    cluster.clock.run(10);
    send.mockClear();
    const ids = Array.from({ length: writes }, () => {
      const id = client.add(create('/a/', '', 'persistent', true));
      client.flush();
      client.respondIfAlone();
      return id;
    });
    const isSent = send.mock.calls.length > 0;
    for (const id of ids) expect(client.responseTo(id).code).toBe(0);
    return isSent;
  };
  expect([1, 3, 3, 1, 1].map(isSentEarly)).toEqual([true, true, false, false, true]);
});
