import { LockRun } from './scenarios/lock-run';
import type { PlantedFault } from './plan';
import { plant } from './planted/planted-faults';
import type { SeedResult } from './seed-result';
import { runSeed } from './simulation';

/** A message from the parent process that assigns one seed to a worker. */
export interface SeedTask {
  readonly seed: number;
  readonly planted: PlantedFault | null;
}

export type SeedOutcome =
  { readonly ok: true; readonly result: SeedResult } | { readonly ok: false; readonly seed: number; readonly message: string };

const LOCK_RUN_EVERY = 4;

let planted = false;

/** Runs one seed. An exception in the simulator itself is returned as a failed outcome. */
export function runTask(task: SeedTask): SeedOutcome {
  if (task.planted !== null && !planted) {
    plant(task.planted);
    planted = true;
  }
  try {
    return { ok: true, result: runSeed(task.seed, { planted: task.planted }) };
  } catch (error) {
    return { ok: false, seed: task.seed, message: error instanceof Error ? (error.stack ?? error.message) : String(error) };
  }
}

/** For every fourth seed, runs the lock workload after the seed's main run has passed. */
async function withLockRun(task: SeedTask, outcome: SeedOutcome): Promise<SeedOutcome> {
  if (task.seed % LOCK_RUN_EVERY !== 0 || task.planted !== null || !outcome.ok || outcome.result.violation !== null) return outcome;
  const { violations } = await new LockRun(task.seed).run().catch((error: unknown) => ({ violations: [String(error)] }));
  return violations.length === 0 ? outcome : { ok: false, seed: task.seed, message: `lock workload: ${violations.join('; ')}` };
}

if (process.send !== undefined && require.main === module) {
  process.on('message', (task: SeedTask) => {
    // Ignore send errors, because the parent may have exited.
    void withLockRun(task, runTask(task)).then((outcome) => process.send?.(outcome, () => undefined));
  });
}
