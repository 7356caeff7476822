import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { REPLICA_PROGRAM } from '../../cluster/replica-program';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const PROVOKE = ['--allow-natives-syntax', '--gc-global', '--retain-maps-for-n-gc=0', '--require', join(__dirname, 'fast-api-abort.cjs')];
const bin = (service: string, name: string): string => join(repositoryRoot, 'services', service, 'bin', name);
const run = (...args: string[]) => spawnSync(process.execPath, [...PROVOKE, ...args], { encoding: 'utf8' });

// If this test fails, Node.js may have been fixed. Grove can use fast API calls again once it requires that version.
test('Node.js aborts if a collection within a fast API call invalidates the calling code', () => {
  const { stdout, stderr } = run('--eval', '');
  expect(stdout + stderr).toContain('abort: Lazy deopt after a fast API call');
});

test.each([
  ['grove', [bin('cli', 'grove.cjs'), '--version']],
  ['grove-replica', [bin('replica', 'grove-replica.cjs'), '--version']],
  ['grove-replica recover', [REPLICA_PROGRAM, 'recover', '--help']],
])('%s survives such a collection', (_, args) => {
  expect(run(...args)).toMatchObject({ status: 0, stdout: expect.stringContaining('survived') as string });
});

test('a running replica survives such a collection', () =>
  withCluster({ name: 'fast-api', replicas: 1, nodeArgs: PROVOKE }, async (cluster) => {
    await until('the collection has run', 10_000, () => cluster.readLog(1).includes('survived'));
    expect(await cluster.status(1)).toMatchObject({ ready: true });
  }));
