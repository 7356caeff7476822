import { fork, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import type { PlantedFault } from './plan';
import { Summary } from './summary';
import type { SeedOutcome, SeedTask } from './worker';

export interface RunOptions {
  readonly from: number;
  /** Maximum number of seeds to run. */
  readonly seeds: number;
  /** Further seeds to run after the range. */
  readonly extraSeeds?: readonly number[];
  /** No new seed is started after this many minutes. */
  readonly minutes: number;
  readonly jobs: number;
  readonly planted: PlantedFault | null;
  readonly stopAtFirstViolation: boolean;
  /** Path of the compiled worker script. Tests must set it, because they run from source. */
  readonly workerFile?: string;
  readonly onOutcome?: (outcome: SeedOutcome, summary: Summary) => void;
}

/**
 * Most objects live for only milliseconds, so the young generation is large. Optimized code is kept from one seed to the next, and no core is
 * free for V8's background threads. Versions after Node.js 20 have no interrupt budget.
 */
const WORKER_NODE_ARGS = [
  ...['--max-semi-space-size=64', '--retain-maps-for-n-gc=1000', '--no-flush-bytecode', '--single-threaded-gc'],
  ...(process.versions.node.startsWith('20.') ? ['--interrupt-budget=600000'] : []),
];

/** Runs seeds in worker processes, one seed at a time per worker, and aggregates the results. */
export function runSeeds(options: RunOptions): Promise<Summary> {
  const summary = new Summary();
  const endsAt = performance.now() + options.minutes * 60_000;
  const past = options.from + options.seeds;
  let nextSeed = options.from;
  const extraSeeds = [...(options.extraSeeds ?? [])];
  let stopped = false;
  const workers: ChildProcess[] = [];

  const next = (): SeedTask | null => {
    if (stopped || performance.now() >= endsAt) return null;
    const seed = nextSeed < past ? nextSeed++ : extraSeeds.shift();
    return seed === undefined ? null : { seed, planted: options.planted };
  };

  const work = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const first = next();
      if (first === null) {
        resolve();
        return;
      }
      let task = first;
      const worker = fork(options.workerFile ?? join(__dirname, 'worker.js'), {
        stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
        execArgv: WORKER_NODE_ARGS,
      });
      workers.push(worker);
      worker.on('message', (outcome: SeedOutcome) => {
        summary.add(outcome);
        options.onOutcome?.(outcome, summary);
        if (options.stopAtFirstViolation && summary.violations.length > 0) stopped = true;
        const following = next();
        if (following === null) {
          worker.disconnect();
          return;
        }
        task = following;
        worker.send(following);
      });
      worker.once('error', reject);
      worker.once('exit', (code, signal) => {
        if (code !== 0 || signal !== null) {
          const outcome = { ok: false, seed: task.seed, message: `the worker process exited with ${signal ?? code}` } as const;
          summary.add(outcome);
          options.onOutcome?.(outcome, summary);
          stopped = true;
        }
        resolve();
      });
      worker.send(first);
    });

  return Promise.all(Array.from({ length: options.jobs }, work)).then(
    () => summary,
    (error: unknown) => {
      for (const worker of workers) worker.kill();
      throw error;
    },
  );
}
