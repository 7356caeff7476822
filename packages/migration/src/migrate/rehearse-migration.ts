import { setTimeout as sleep } from 'node:timers/promises';
import type { Context } from './context';
import { rehearsalAddresses } from './run/cluster-checks';
import type { Migration } from './run/migration';
import type { RunOptions } from './run/run-options';
import type { RunReport } from './run/run-report';
import { withImport } from './run/with-import';

const TRIALS = 5;

export interface RehearsalOptions extends Omit<RunOptions, 'stopTimeout' | 'watchRestart'> {
  /** Seconds. */
  readonly follow?: number;
}

/** Does everything except the switch, beside the running ensemble. Returns the topics of what blocks the switch. */
export function rehearseMigration(
  context: Context,
  servers: readonly string[],
  options: RehearsalOptions,
  report: RunReport,
): Promise<ReadonlySet<string>> {
  return withImport(context, servers, { ...options, verify: true, stopTimeout: 0, watchRestart: 0 }, true, report, async (migration) => {
    const { signal } = migration.deps;
    await migration.catchUpEverywhere();
    const obstacle = await migration.whyNotSwitchable();
    if (obstacle !== null) migration.blockers.rehearse({ severity: 'blocker', topic: 'switch', message: obstacle });
    await reportResult(migration, options.follow === undefined);
    const end = options.follow === undefined ? context.terminal.interrupted : sleep(options.follow * 1000, undefined, { signal });
    await migration.follower.followUntil(end).catch((error: unknown) => {
      // Ctrl-C is the usual end of a rehearsal.
      if (!signal.aborted) throw error;
    });
    return migration.blockers.rehearsed;
  });
}

async function reportResult(migration: Migration, followsUntilInterrupted: boolean): Promise<void> {
  const { context, state, report, signal } = migration.deps;
  const predictedSwitchMs = await predictSwitchMs(migration);
  const shortestMs = state.sessions().reduce((min, { timeoutMs }) => Math.min(min, timeoutMs), Infinity);
  const ports = await rehearsalAddresses(context, signal);
  const blockers = [...migration.blockers.rehearsed];
  const verdict = blockers.length === 0 ? 'Nothing blocks the switch.' : `The switch is blocked by: ${blockers.join(', ')}.`;
  const lines = [
    `Rehearsed with ${migration.summary()}. ${verdict}`,
    `Writes would pause while ZooKeeper's servers exit, and for about ${predictedSwitchMs} ms more. A Java client then needs up to 2 s to reconnect.`,
    ...(shortestMs === Infinity ? [] : [`The total must stay below the shortest session timeout, which is ${shortestMs} ms.`]),
    ports.length === 0
      ? 'To let clients try their logins and reads, start the replicas with --zookeeper-rehearsal-port.'
      : `Clients can try their logins and reads at ${ports.join(',')}.`,
    ...(followsUntilInterrupted ? ['Following ZooKeeper, which is authoritative; Ctrl-C exits.'] : []),
  ];
  const fields = { blockers, predictedSwitchMs, ...(shortestMs !== Infinity && { shortestTimeoutMs: shortestMs }), ports };
  report.event('rehearsed', { ...migration.counts(), ...fields }, lines.join('\n'));
}

/**
 * Measures the work that follows ZooKeeper's stop, and returns the median in milliseconds. The switch probes the servers, reads their logs
 * and commits a batch twice: for the last changes, and for the finish.
 */
async function predictSwitchMs({ follower, evidence }: Migration): Promise<number> {
  const durations: number[] = [];
  for (let trial = 0; trial < TRIALS; trial += 1) {
    await follower.catchUp();
    const startMs = performance.now();
    for (let round = 0; round < 2; round += 1) {
      await evidence.whyUnobservable();
      await follower.catchUp();
      await follower.send([]);
    }
    durations.push(performance.now() - startMs);
  }
  return Math.ceil(durations.sort((one, other) => one - other)[Math.floor(TRIALS / 2)] ?? 0);
}
