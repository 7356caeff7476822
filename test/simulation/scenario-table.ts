import { CLUSTER_LABELS, CLUSTER_REQUIRED } from './cluster-counts';
import type { RunLoop } from './environment/run-loop';
import { faultSwitch } from './planted/fault-switch';
import type { Finding, Scenario, ScenarioEntry, SeedOutcome, SeedReport, SeedTask } from './scenario';
import type { Trace } from './trace';
import { ViolationError, type Violation } from './violation';

const LOCK_RUN_EVERY = 4;

/** Everything that `npm run simulate -- --scenario NAME` and the tests can run. DESIGN.md describes each scenario. */
export const SCENARIOS = {
  cluster: {
    description: 'all guarantees under overlapping faults; includes timeliness, and lock in every fourth seed',
    required: CLUSTER_REQUIRED,
    labels: CLUSTER_LABELS,
    load: loadCluster,
  },
  timeliness: {
    description: 'clients of an impaired replica are served in time',
    required: [],
    labels: CLUSTER_LABELS,
    load: loadTimeliness,
  },
  lock: {
    description: 'every kind of lock through Hold and the TypeScript recipes, and the other recipes, while an operator interferes',
    required: ['holdTurns', 'holdsLost', 'recipeTurns', 'recipeHoldsLost', 'renewed', 'evictions', 'revocations', 'membershipChanges'],
    load: loadLock,
  },
  import: {
    description: 'an import from ZooKeeper',
    required: ['skips', 'skipsLost', 'retries', 'snapshotInstalls', 'sessions', 'frozenSessions'],
    load: loadImport,
  },
  recovery: {
    description: 'disaster recovery from one data directory',
    required: [],
    load: loadRecovery,
  },
  subtree: {
    description: 'an interrupted copy, move or restore',
    required: ['crashes', 'lateWrites', 'rivalWrites', 'converged'],
    load: loadSubtree,
  },
  history: {
    description: 'the history store, its retention and its queries',
    required: ['answered', 'refused', 'abandoned', 'purgedSecrets'],
    load: loadHistory,
  },
  backup: {
    description: 'continuous backup and repeated recovery',
    required: ['writes', 'recoveries', 'purges', 'answers', 'refusals', 'expiries'],
    load: loadBackup,
  },
} as const satisfies Record<string, ScenarioEntry>;
export type ScenarioName = keyof typeof SCENARIOS;

/** Runs one seed in this process. An exception is returned as a violation. */
export async function runTask(scenario: Scenario, task: SeedTask): Promise<SeedOutcome> {
  try {
    return { seed: task.seed, ...(await scenario.run(task)) };
  } catch (error) {
    return { seed: task.seed, violations: [findingOf(error)], stats: {}, trace: [] };
  }
}

async function loadCluster(): Promise<Scenario> {
  const { LockRun } = await import('./scenarios/lock-run.ts');
  const { PLANTED_FAULTS } = await import('./plan.ts');
  const { plant } = await import('./planted/planted-faults.ts');
  const { runSeed } = await import('./simulation.ts');
  const switchTo = faultSwitch(PLANTED_FAULTS, plant);
  return {
    faults: PLANTED_FAULTS,
    run: async ({ seed, planted, isTraced }) => {
      const result = runSeed(seed, { planted: switchTo(planted), trace: isTraced });
      const names = [...(Object.keys(CLUSTER_LABELS) as (keyof typeof CLUSTER_LABELS)[]), 'simulatedMs'] as const;
      const stats = Object.fromEntries(names.map((name) => [name, result[name]]));
      const hasLockRun = seed % LOCK_RUN_EVERY === 0 && planted === null && !isTraced && result.violation === null;
      const violations = hasLockRun ? (await completeLockRun(new LockRun(seed, null, false))).violations : findingsOf(result.violation);
      return { violations, stats, trace: result.trace };
    },
  };
}

async function loadTimeliness(): Promise<Scenario> {
  const { PLANTED_FAULTS } = await import('./plan.ts');
  const { plant } = await import('./planted/planted-faults.ts');
  const { runTimeliness } = await import('./timeliness/timeliness-run.ts');
  const switchTo = faultSwitch(PLANTED_FAULTS, plant);
  return {
    faults: PLANTED_FAULTS,
    run: ({ seed, planted, isTraced }) => {
      switchTo(planted);
      const { violation, trace, ...stats } = runTimeliness(seed, isTraced);
      return { violations: findingsOf(violation), stats, trace };
    },
  };
}

async function loadLock(): Promise<Scenario> {
  const { plantRenewalFault } = await import('../locks/plant-renewal-fault.ts');
  const { LockRun } = await import('./scenarios/lock-run.ts');
  const switchTo = faultSwitch(['deleted-lock-renewed'], plantRenewalFault);
  return {
    faults: ['deleted-lock-renewed', 'validity-exceeded', 'session-never-suspended'],
    run: ({ seed, planted, isTraced }) => {
      switchTo(planted);
      return completeLockRun(new LockRun(seed, planted, isTraced));
    },
  };
}

async function loadImport(): Promise<Scenario> {
  const { ImportRun } = await import('./scenarios/import-run.ts');
  return { faults: [], run: ({ seed, isTraced }) => completeInLoop(new ImportRun(seed, isTraced)) };
}

async function loadRecovery(): Promise<Scenario> {
  const { RecoveryRun } = await import('./scenarios/recovery-run.ts');
  return { faults: [], run: ({ seed, isTraced }) => completeInLoop(new RecoveryRun(seed, isTraced)) };
}

async function loadSubtree(): Promise<Scenario> {
  const { SUBTREE_FAULTS } = await import('./scenarios/subtree-faults.ts');
  const { SubtreeRun } = await import('./scenarios/subtree-run.ts');
  return {
    faults: Object.keys(SUBTREE_FAULTS),
    run: ({ seed, planted, isTraced }) => complete(new SubtreeRun(seed, planted as keyof typeof SUBTREE_FAULTS | null, isTraced)),
  };
}

async function loadHistory(): Promise<Scenario> {
  const { PLANTED_HISTORY_FAULTS, plantHistoryFault } = await import('./scenarios/history-faults.ts');
  const { observeRecorders } = await import('./scenarios/history-replica.ts');
  const { HistoryRun } = await import('./scenarios/history-run.ts');
  observeRecorders();
  const switchTo = faultSwitch(PLANTED_HISTORY_FAULTS, plantHistoryFault);
  return {
    faults: PLANTED_HISTORY_FAULTS,
    run: ({ seed, planted, isTraced }) => {
      switchTo(planted);
      return completeInLoop(new HistoryRun(seed, isTraced));
    },
  };
}

async function loadBackup(): Promise<Scenario> {
  await import('./scenarios/backup-zlib.ts');
  const { BACKUP_FAULTS } = await import('./scenarios/backup-planted.ts');
  const { BackupRun } = await import('./scenarios/backup-run.ts');
  return {
    faults: Object.keys(BACKUP_FAULTS),
    run: async ({ seed, planted, isTraced }) => {
      const fault = planted === null ? undefined : BACKUP_FAULTS[planted];
      const remove = fault?.plant();
      const run = new BackupRun(seed, isTraced);
      await run.run().finally(remove);
      // A run continues after a violation. A planted fault counts as found only by the invariant that it is meant to test.
      const first = run.loop.violations.find(({ invariant }) => fault === undefined || invariant === fault.violates);
      return { violations: findingsOf(first ?? null), stats: run.stats, trace: run.loop.trace.lines };
    },
  };
}

/** A run that returns its statistics, or throws at its first violation. */
interface Run<Stats> {
  readonly trace: Trace;
  run(): Stats | Promise<Stats>;
}

/** Runs `run` to its end. The trace is kept even if the run throws. */
async function complete(run: Run<object>): Promise<SeedReport> {
  try {
    return { violations: [], stats: await run.run(), trace: run.trace.lines };
  } catch (error) {
    return { violations: [findingOf(error)], stats: {}, trace: run.trace.lines };
  }
}

/** A run in simulated time. */
interface LoopRun {
  readonly loop: RunLoop;
  readonly check?: () => void;
  run(): Promise<object>;
}

function completeInLoop(run: LoopRun): Promise<SeedReport> {
  return complete({ trace: run.loop.trace, run: () => run.loop.run(run.run(), run.check) });
}

/** Names the lock workload in every violation, because the cluster scenario runs it too. */
async function completeLockRun(run: LoopRun): Promise<SeedReport> {
  const report = await completeInLoop(run);
  return { ...report, violations: report.violations.map((each) => ({ ...each, message: `lock workload: ${each.message}` })) };
}

function findingOf(error: unknown): Finding {
  if (error instanceof ViolationError) return { invariant: error.invariant, message: error.message };
  return { invariant: 'exception', message: error instanceof Error ? (error.stack ?? error.message) : String(error) };
}

function findingsOf(violation: Violation | null): Finding[] {
  return violation === null ? [] : [{ invariant: violation.invariant, message: `at ${violation.atMs} ms: ${violation.message}` }];
}
