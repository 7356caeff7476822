import { TestClient } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

test('lists sessions, optionally with their ephemeral znodes and watches', () => {
  const cluster = TestCluster.started(1);
  const [one, other] = [new TestClient(cluster).open(1), new TestClient(cluster).open(1)];
  for (const path of ['/e', '/f']) one.do({ type: 'create', path, data: new Uint8Array(0), kind: 'ephemeral', sequential: false });
  one.do({ type: 'exists', path: '/w', watch: true });
  other.do({ type: 'getData', path: '/e', watch: true });
  other.do({ type: 'getChildren', path: '/e', watch: true });
  // As in ZooKeeper, a child watch is counted but not listed, and a persistent watch counts twice.
  other.do({ type: 'getChildren', path: '/f', watch: true });
  one.do({ type: 'getData', path: '/e', watch: true });
  one.do({ type: 'exists', path: '/e', watch: true });
  one.do({ type: 'addWatch', path: '/', mode: 'persistent' });
  const { engine } = cluster.replica(1);
  const all = engine?.inspect(true);
  expect(all?.sessions.map(({ id, ephemeralCount }) => [id, ephemeralCount])).toEqual([
    [one.sessionId, 2],
    [other.sessionId, 0],
  ]);
  expect(all?.ephemerals).toEqual([
    { sessionId: one.sessionId, path: '/e' },
    { sessionId: one.sessionId, path: '/f' },
  ]);
  expect(all?.watches).toEqual([
    { sessionId: one.sessionId, path: '/w' },
    { sessionId: other.sessionId, path: '/e' },
    { sessionId: one.sessionId, path: '/e' },
    { sessionId: one.sessionId, path: '/' },
  ]);
  expect(all?.watchCount).toBe(7);
  expect(engine?.inspect(false)).toEqual({ ...all, ephemerals: [], watches: [] });
  // The configuration has never changed, and a single replica has no followers to list as caught up.
  expect(all).toMatchObject({ configZxid: 0, inStep: [] });
});

test('lists caught-up followers only on the leader, and omits those that are down', () => {
  const cluster = TestCluster.started(3);
  const client = new TestClient(cluster).open(1);
  expect(client.do({ type: 'create', path: '/a', data: new Uint8Array(0), kind: 'persistent', sequential: false }).code).toBe(0);
  cluster.untilConverged();
  const { leader } = cluster;
  const [one, other] = cluster.replicas.filter((replica) => replica !== leader);
  expect(leader?.engine?.inspect(false).inStep).toEqual([one?.id, other?.id]);
  expect(one?.engine?.inspect(false).inStep).toEqual([]);
  other?.crash();
  cluster.clock.run(3_000);
  expect(leader?.engine?.inspect(false)).toMatchObject({ inStep: [one?.id], connected: [one?.id] });
});
