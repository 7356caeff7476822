import type { Context } from '../context';
import { OperatorError, messageOf } from '../../operator-error';
import { whyNotReturnedTo } from '../source/returned-files';
import { downloadState } from '../cluster/download-state';
import { identifyCluster } from '../cluster/identity';
import { ImportRun } from '../cluster/import-run';
import { holdsOtherEnsemble } from '../cluster/same-ensemble';
import { interruptibly } from '../interruption';
import { claimCluster, returnedZxidAt } from './cluster-checks';
import { Migration, type MigrationDeps } from './migration';
import type { RunOptions } from './run-options';
import type { RunReport } from './run-report';
import { SwitchFence } from './switch-fence';
import { listFences, removeFences } from '../source/fences';
import { listAll, loadState, withSource, type Source } from '../source/source';

/** Checks and imports, and then calls `work`. After a failure, `report` knows which system is authoritative. */
export async function withImport<T>(
  unbound: Context,
  servers: readonly string[],
  options: RunOptions,
  isRehearsal: boolean,
  report: RunReport,
  work: (migration: Migration) => Promise<T>,
): Promise<T> {
  const sourceOptions = { ...options, writes: options.fence === true && !isRehearsal };
  const { clusterId, context } = await identifyCluster(unbound);
  const fence = new SwitchFence(clusterId, options, report);
  try {
    return await interruptibly(context.terminal, (signal) =>
      withSource(context, servers, sourceOptions, signal, async (source) => {
        const run = new ImportRun(context, signal);
        try {
          return await work(await importState({ context, options, source, run, fence, isRehearsal, report, signal }, clusterId));
        } finally {
          run.close();
        }
      }),
    );
  } catch (error) {
    // Ctrl-C has also ended the connections to ZooKeeper's hosts.
    await fence.withdraw((remove) => withSource(context, servers, sourceOptions, new AbortController().signal, remove));
    throw error;
  }
}

async function importState(deps: Omit<MigrationDeps, 'state'>, clusterId: string): Promise<Migration> {
  const { context, options, source, run, isRehearsal, report, signal } = deps;
  const leftovers = (await listFences(source)).filter(({ fence }) => fence.clusterId === clusterId);
  const phase = await claimCluster(context, run, report, signal);
  if (phase === 'finished') throw await finishedError(context, source, report, signal);
  if (phase === 'importing') {
    const lost = whyNotReturnedTo(await listAll(source, signal), await returnedZxidAt(context, await run.commit(), signal));
    if (lost !== null && options.allow?.includes('other-ensemble') !== true) {
      report.stage = 'contested';
      throw new OperatorError(`${lost}, or pass --allow other-ensemble to discard that state`);
    }
    report.hasLeftoverFence = leftovers.length > 0;
    if (options.fence === true && options.offline !== true && !isRehearsal) {
      await removeFences(leftovers);
      report.hasLeftoverFence = false;
    }
    const start = report.hasLeftoverFence
      ? 'but cannot start or elect a leader until you run `grove migrate unfence`'
      : 'and may be started if it is stopped';
    report.event('resumed', {}, `Resuming an earlier run, which has not switched. ZooKeeper is authoritative, ${start}.`);
  }
  const state = await loadState(context, source, options.force === true, signal);
  // A run fences only after its checks. If it has stopped ZooKeeper since, those that need a running server cannot be repeated.
  const allow = [...(options.allow ?? []), ...(leftovers.length > 0 ? ['jvm-properties', 'client-port'] : [])];
  const migration = new Migration({ ...deps, options: { ...options, allow }, state });
  await migration.check();
  await migration.importAll();
  if (options.verify === true) await migration.verify();
  return migration;
}

/** Explains why a cluster that has finished a migration is refused. It is authoritative only for the ensemble that it has replaced. */
async function finishedError(context: Context, source: Source, report: RunReport, signal: AbortSignal): Promise<OperatorError> {
  const finished = 'this cluster has already finished a migration';
  try {
    const state = await loadState(context, source, true, signal);
    const { imports } = await downloadState(context, signal);
    if (!holdsOtherEnsemble(state, imports, imports.finishedZxid))
      return new OperatorError(`${finished}; compare it with \`grove migrate verify\`, or start a new cluster`);
  } catch (error) {
    signal.throwIfAborted();
    return new OperatorError(`${finished}, but whether it was from these servers cannot be checked: ${messageOf(error)}`);
  }
  report.stage = 'starting';
  return new OperatorError(
    `${finished}, apparently from another ensemble: it has none of these servers' znodes. Check --endpoints, and use a new cluster for each ensemble`,
  );
}
