import { explainFailedCall } from '../client/connection-error';
import { Interrupted } from '../client/context';
import type { Context } from '../client/context';
import { CliError, formatError } from '../errors/cli-error';
import { downloadState } from './cluster/download-state';
import { ImportRun, Superseded } from './cluster/import-run';
import { holdsOtherEnsemble } from './cluster/same-ensemble';
import { interruptibly } from './interruption';
import { claimCluster } from './run/cluster-checks';
import { Migration } from './run/migration';
import { checkRunOptions } from './run/run-options';
import type { RunOptions } from './run/run-options';
import { RunReport } from './run/run-report';
import { loadState, parseServerNames, withSource } from './source/source';
import type { Source } from './source/source';

/** Implements `grove migrate run`. Every failure is reported with the system that is authoritative, and with what to do next. */
export async function runMigration(context: Context, servers: readonly string[], options: RunOptions): Promise<void> {
  const { terminal } = context;
  checkRunOptions(options, terminal);
  parseServerNames(servers, options);
  // Exit code 0 means that the switch has happened, so a closed pipe must not end the command successfully.
  terminal.requireOutput?.('the run has ended; run the command again to learn which system is authoritative');
  const report = new RunReport(context);
  try {
    await interruptibly(terminal, (signal) =>
      withSource(context, servers, options, signal, (source) => migrate(context, options, source, report, signal)),
    );
  } catch (error) {
    if (error instanceof Superseded) report.stage = 'superseded';
    const message = `${formatError(await explainFailedCall(context, error)).replace(/\.$/, '')}. ${report.advice}`;
    report.printJson('failed', { message });
    if (!(error instanceof Interrupted)) throw new CliError(message, error instanceof CliError ? error.exitCode : 1);
    terminal.note(`Interrupted. ${report.advice}`);
    throw error;
  }
}

async function migrate(context: Context, options: RunOptions, source: Source, report: RunReport, signal: AbortSignal): Promise<void> {
  const run = new ImportRun(context, signal);
  try {
    const phase = await claimCluster(context, run, report, signal);
    if (phase === 'finished') throw await finishedError(context, source, report, signal);
    if (phase === 'importing')
      report.event(
        'resumed',
        {},
        'Resuming an earlier run, which has not switched. ZooKeeper is authoritative, and may be started if it is stopped.',
      );
    const state = await loadState(context, source, options.force === true, signal);
    const migration = new Migration({ context, options, source, state, run, report, signal });
    await migration.check();
    await migration.importAll();
    if (options.verify === true) await migration.verify();
    if (options.offline !== true) await migration.awaitInstruction();
    await migration.confirmSwitch(await migration.switchOver());
  } finally {
    run.close();
  }
}

/** Explains why a cluster that has finished a migration is refused. It is authoritative only for the ensemble that it has replaced. */
async function finishedError(context: Context, source: Source, report: RunReport, signal: AbortSignal): Promise<CliError> {
  const finished = 'this cluster has already finished a migration';
  try {
    const state = await loadState(context, source, true, signal);
    const { imports } = await downloadState(context, signal);
    if (!holdsOtherEnsemble(state, imports, imports.finishedZxid))
      return new CliError(`${finished}; compare it with \`grove migrate verify\`, or start a new cluster`);
  } catch (error) {
    signal.throwIfAborted();
    return new CliError(`${finished}, but whether it was from these servers cannot be checked: ${formatError(error)}`);
  }
  report.stage = 'starting';
  return new CliError(
    `${finished}, apparently from another ensemble: it has none of these servers' znodes. Check --endpoints, and use a new cluster for each ensemble`,
  );
}
