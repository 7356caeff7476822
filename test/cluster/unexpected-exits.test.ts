import { rmSync } from 'node:fs';
import { GroveCluster } from './grove-cluster';
import { until } from './until';

/** On SIGUSR2, the replica prints a cause and a long dump, like V8, and exits. */
const CRASH = `data:text/javascript,process.on('SIGUSR2', () => { console.error('the cause' + '\\nthe dump'.repeat(500)); process.exit(3); })`;

async function crashedCluster(): Promise<GroveCluster> {
  const cluster = await GroveCluster.start({ name: 'unexpected-exit', replicas: 1, nodeArgs: ['--import', CRASH] });
  process.kill(cluster.pid(1), 'SIGUSR2');
  await until('the replica exits', 10_000, () => !cluster.isRunning(1));
  return cluster;
}

test('closing a cluster fails with the start of the output of a replica that has exited by itself, even after its restart', async () => {
  const cluster = await crashedCluster();
  cluster.startReplica(1);
  await expect(cluster.close()).rejects.toThrow(/^replica 1 exited unexpectedly \(exit code 3\)[^]*"starting"[^]*\nthe cause\nthe dump/);
  rmSync(cluster.directory, { recursive: true });
});

test('an exit for which the test waits is no failure', async () => {
  const cluster = await crashedCluster();
  expect(await cluster.waitExit(1)).toEqual({ code: 3, signal: null });
  await cluster.close();
});
