/** Starts and stops the cluster of `npm run test:kubernetes`, with the scripts in test/kubernetes/cluster. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot, SetupError } from '../setup.mjs';

const interruptSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/**
 * Runs a script and resolves with true if it succeeds. It gets its own process group, so that `signal` stops its descendants too, and a
 * second Ctrl-C cannot interrupt the teardown.
 */
function succeeds(script, signal) {
  return new Promise((resolve, reject) => {
    const child = spawn(join(repositoryRoot, 'test', 'kubernetes', 'cluster', script), { stdio: ['ignore', 2, 2], detached: true });
    const stop = () => process.kill(-child.pid, 'SIGTERM');
    signal?.addEventListener('abort', stop);
    child.once('error', (error) => reject(new SetupError(`${script} could not be started: ${error.message}`)));
    child.once('exit', (code) => {
      signal?.removeEventListener('abort', stop);
      resolve(code === 0);
    });
  });
}

async function run(script, signal) {
  const succeeded = signal?.aborted !== true && (await succeeds(script, signal));
  if (!succeeded)
    throw new SetupError(signal?.aborted ? 'Interrupted.' : `test/kubernetes/cluster/${script} failed; see the output above.`);
}

/**
 * Builds the images, starts a new one-node cluster, calls `runTests`, and tears the cluster down. `runTests` receives an AbortSignal that
 * fires on Ctrl-C. With `keep`, a running cluster and its images are reused, and the cluster is left running.
 */
export async function withKubernetes({ keep }, runTests) {
  if (process.platform !== 'linux') throw new SetupError('The Kubernetes tests use Linux namespaces. Run them on Linux.');
  await run('requirements.sh');

  const interruption = new AbortController();
  const { signal } = interruption;
  const interrupt = () => interruption.abort();
  for (const name of interruptSignals) process.on(name, interrupt);
  try {
    if (!keep || !(await succeeds('is-up.sh'))) {
      await run('down.sh');
      await run('build-image.sh', signal);
    }
    await run('up.sh', signal);
    const result = await runTests(signal);
    if (signal.aborted) throw new SetupError('Interrupted.');
    return result;
  } finally {
    if (keep) console.error('The cluster was kept. To stop it, run test/kubernetes/cluster/down.sh.');
    else await run('down.sh');
    for (const name of interruptSignals) process.off(name, interrupt);
  }
}
