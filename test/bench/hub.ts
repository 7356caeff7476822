import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readRows, type Row } from './report';
import type { SuiteContext } from './suite';
import { commandInHub } from './targets/namespaces';

/**
 * Reruns a suite in the hub, a private network namespace, and returns its rows. The hub has no route to other hosts, so the caller must
 * first download what the suite needs.
 */
export async function runInHub(suite: string, context: SuiteContext): Promise<Row[]> {
  const directory = mkdtempSync(join(tmpdir(), 'grove-bench-'));
  const json = join(directory, 'rows.json');
  const numbers = { rounds: context.rounds, seconds: context.seconds, 'session-seconds': context.sessionSeconds };
  try {
    const { file, args, env } = commandInHub([
      ...['--suite', suite, `--only=${context.only}`, '--json', json, '--targets', context.targets.join(',')],
      ...Object.entries(numbers).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, String(value)])),
      ...(context.quick ? ['--quick'] : []),
    ]);
    const child = spawn(file, args, { env, stdio: ['ignore', 'ignore', 'inherit'] });
    const onAbort = (): void => void child.kill('SIGTERM');
    context.signal.addEventListener('abort', onAbort, { once: true });
    const code = await new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('exit', resolve);
    });
    context.signal.removeEventListener('abort', onAbort);
    context.signal.throwIfAborted();
    if (!existsSync(json)) throw new Error(`the ${suite} suite failed in its network namespace`);
    if (code !== 0) context.failed(`${suite}: a measurement failed in the network namespace`);
    return readRows(json);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
