import { fork, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { RUN_SOURCES } from '../cluster/repository';
import type { SeedOutcome, SeedTask } from './scenario';
import type { ScenarioName } from './scenario-table';
import { Summary, type FoundViolation } from './summary';

export interface RunOptions {
  /** No new seed is started after this many minutes. Default: no limit. */
  readonly minutes?: number;
  /** Maximum number of worker processes. Default: 1. */
  readonly jobs?: number;
  readonly planted?: string | null;
  readonly stopAtFirstViolation?: boolean;
  readonly onOutcome?: (outcome: SeedOutcome, summary: Summary) => void;
}

/** Seeds run several times faster in a worker process than in Jest's sandbox. */
const WORKER_FILE = join(__dirname, 'worker.ts');

/**
 * Most objects live for only milliseconds, so the young generation is large. Optimized code is kept from one seed to the next, and no core is
 * free for V8's background threads.
 */
const WORKER_NODE_ARGS = ['--max-semi-space-size=64', '--retain-maps-for-n-gc=1000', '--no-flush-bytecode', '--single-threaded-gc'];

/** A process that runs the seeds of one scenario, one at a time. */
export class Worker {
  hasExited = false;
  private readonly process: ChildProcess;
  /** Resolves to the exit code or signal. Rejects if the process cannot be started. */
  private readonly exit: Promise<string | number | null>;
  private onOutcome: (outcome: SeedOutcome) => void = () => undefined;

  constructor(scenario: ScenarioName) {
    this.process = fork(WORKER_FILE, [scenario], {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      execArgv: [...RUN_SOURCES, ...WORKER_NODE_ARGS],
    });
    this.process.on('message', (outcome: SeedOutcome) => this.onOutcome(outcome));
    this.exit = new Promise((resolve, reject) => {
      this.process.once('error', reject);
      this.process.once('exit', (code, signal) => {
        this.hasExited = true;
        resolve(signal ?? code);
      });
    });
  }

  /** If the process exits, the outcome is an exception. */
  run(seed: number, planted: string | null): Promise<SeedOutcome> {
    return new Promise((resolve, reject) => {
      this.onOutcome = resolve;
      this.exit.then((cause) => {
        resolve({
          seed,
          violations: [{ invariant: 'exception', message: `the worker process exited with ${cause}` }],
          stats: {},
          trace: [],
        });
      }, reject);
      // A send fails only if the process has exited.
      this.process.send({ seed, planted, isTraced: false } satisfies SeedTask, () => undefined);
    });
  }

  /** Runs up to `count` seeds with a planted fault, and returns the first violation. */
  async find(fault: string, from: number, count: number): Promise<FoundViolation | undefined> {
    for (const seed of seedRange(from, count)) {
      const [violation] = (await this.run(seed, fault)).violations;
      if (violation !== undefined) return { seed, ...violation };
    }
    return undefined;
  }

  async close(): Promise<void> {
    if (this.process.connected) this.process.disconnect();
    await this.exit;
  }
}

export function* seedRange(from: number, count: number): Generator<number> {
  for (let seed = from; seed < from + count; seed += 1) yield seed;
}

/** Runs seeds of a scenario in worker processes, and aggregates the results. No new seed is started after a worker has exited. */
export async function runSeeds(scenario: ScenarioName, seeds: Iterable<number>, options: RunOptions = {}): Promise<Summary> {
  const { minutes = Infinity, jobs = 1, planted = null, stopAtFirstViolation = false } = options;
  const summary = new Summary(scenario);
  const endsAt = performance.now() + minutes * 60_000;
  const waiting = seeds[Symbol.iterator]();
  let isStopped = false;

  const work = async (): Promise<void> => {
    let worker: Worker | undefined;
    try {
      while (!isStopped && performance.now() < endsAt) {
        const next = waiting.next();
        if (next.done === true) break;
        worker ??= new Worker(scenario);
        const outcome = await worker.run(next.value, planted);
        summary.add(outcome);
        options.onOutcome?.(outcome, summary);
        if (worker.hasExited || (stopAtFirstViolation && outcome.violations.length > 0)) break;
      }
    } finally {
      isStopped = true;
      await worker?.close();
    }
  };

  await Promise.all(Array.from({ length: jobs }, work));
  return summary;
}

/** Searches up to `count` seeds for each planted fault, from the seed given for it. Returns the first violation of each fault found. */
export async function findFaults(
  scenario: ScenarioName,
  firstSeeds: Readonly<Record<string, number>>,
  count: number,
): Promise<Record<string, FoundViolation>> {
  const found: Record<string, FoundViolation> = {};
  const worker = new Worker(scenario);
  for (const [fault, from] of Object.entries(firstSeeds)) {
    const violation = await worker.find(fault, from, count);
    if (violation !== undefined) found[fault] = violation;
  }
  await worker.close();
  return found;
}
