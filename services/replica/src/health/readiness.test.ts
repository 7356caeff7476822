import { TestClient, create } from '@grove/engine/testing/test-client';
import { TestCluster, type TestReplica } from '@grove/engine/testing/test-cluster';
import { notUpReason } from './readiness';

const reasonOf = ({ engine }: TestReplica): string | null => (engine === null ? 'down' : notUpReason(engine.status()));

test('replicas that wait for an initialization name `grove init`', () => {
  const cluster = new TestCluster(3, { form: false });
  cluster.start();
  cluster.clock.run(200);
  expect(cluster.replicas.map(reasonOf)).toEqual(Array(3).fill(expect.stringContaining('run `grove init`')));
});

test('a replacement is up only once the cluster can spare the next replica', () => {
  const cluster = TestCluster.started(3);
  expect(cluster.replicas.map(reasonOf)).toEqual([null, null, null]);
  const leader = cluster.leader?.id ?? 0;
  const [lost = 0, next = 0] = [1, 2, 3].filter((id) => id !== leader);
  const client = new TestClient(cluster).open(leader);
  cluster.replica(lost).crash();
  for (let n = 0; n < 100; n++) client.do(create(`/${n}`));

  cluster.hold('append', 0, lost);
  const replacement = cluster.replaced(cluster.replica(lost));
  replacement.start();
  cluster.clock.run(3_000);
  expect([replacement.engine?.status().leader, reasonOf(replacement)]).toEqual([leader, expect.any(String)]);

  cluster.release();
  cluster.clock.until(() => reasonOf(replacement) === null);
  cluster.replica(next).crash();
  expect(client.do(create('/after')).code).toBe(0);
  expect(replacement.engine?.status().role).toBe('follower');
});
