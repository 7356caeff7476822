import { TestCluster, type TestReplica } from '@grove/engine/testing/test-cluster';
import { readConfiguration } from './configuration';

const MEMBERS = '1=r1:7420,2=r2:7420,3=r3:7420';

/** Starts the replica with a `--members` in which replica `id` has the host `wildcard`. */
function startWithWildcard(replica: TestReplica, id: number, wildcard = '0.0.0.0'): void {
  const args = [`--replica=${replica.id}`, `--members=${MEMBERS.replace(`r${id}`, wildcard)}`, '--data-dir=/nonexistent'];
  const result = readConfiguration(args, {}, 'host', '0');
  if (result.type !== 'configuration') throw new Error(JSON.stringify(result));
  replica.overrides = result.configuration.engine;
  replica.start();
}

function refusal(id: number, wildcard = '0.0.0.0'): unknown[] {
  return [expect.stringContaining(`lists replica ${id} at ${wildcard}:7420, where the others cannot reach it`)];
}

function storedAddresses({ engine }: TestReplica): string[] | undefined {
  return engine?.status().config.members.map(({ peerAddress }) => peerAddress);
}

test('an empty replica that lists itself at 0.0.0.0 rejoins an existing cluster, which keeps its stored address', () => {
  const cluster = TestCluster.started(3);
  cluster.replica(3).crash();
  startWithWildcard(cluster.replaced(cluster.replica(3)), 3);
  cluster.untilReady();
  cluster.assertHealthy();
  expect(storedAddresses(cluster.replica(3))).toEqual(['r1:7420', 'r2:7420', 'r3:7420']);
});

test.each(['0.0.0.0', '[::]'])(
  'a replica that lists itself at %s fails to bootstrap, and its peers wait for the correction',
  (wildcard) => {
    const cluster = new TestCluster(3);
    const mistaken = cluster.replica(3);
    cluster.replica(1).start();
    cluster.replica(2).start();
    startWithWildcard(mistaken, 3, wildcard);
    cluster.clock.run(1_000);
    expect(cluster.replicas.map(({ fatal }) => fatal)).toEqual([[], [], refusal(3, wildcard)]);
    expect(cluster.replicas.map(storedAddresses)).toEqual([[], [], []]);

    mistaken.kill();
    mistaken.overrides = {};
    mistaken.start();
    cluster.untilReady();
    expect(storedAddresses(cluster.replica(1))).toEqual(['r1:7420', 'r2:7420', 'r3:7420']);
  },
);

test.each<[string, (replica: number) => number, unknown[]]>([
  ['each replica lists itself', (replica) => replica, [refusal(1), refusal(2), refusal(3)]],
  // Replica 3 receives no probe, so it never learns that the cluster is new.
  ['all replicas list the same member', () => 3, [refusal(3), refusal(3), []]],
])('no cluster is bootstrapped if %s at 0.0.0.0', (_description, listed, failures) => {
  const cluster = new TestCluster(3);
  for (const replica of cluster.replicas) startWithWildcard(replica, listed(replica.id));
  cluster.clock.run(1_000);
  expect(cluster.replicas.map(({ fatal }) => fatal)).toEqual(failures);
  expect(cluster.replicas.map(storedAddresses)).toEqual([[], [], []]);
});
