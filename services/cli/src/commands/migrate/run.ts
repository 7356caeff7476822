import { rehearseMigration, runMigration, type RehearsalOptions, type RunOptions } from '@grove/migration';
import type { Context } from '../../client/context';
import { usageError } from '../../errors/cli-error';
import type { Terminal } from '../../output/terminal';
import { withReport } from './run-output';

/** Implements `grove migrate run`. */
export function run(context: Context, servers: readonly string[], options: RunOptions): Promise<void> {
  checkRunOptions(options, context.terminal);
  return withReport(context, servers, options, (migration, report) => runMigration(migration, servers, options, report));
}

/** Implements `grove migrate rehearse`. Returns 1 if something blocks the switch. */
export async function rehearse(context: Context, servers: readonly string[], options: RehearsalOptions): Promise<number> {
  const blockers = await withReport(context, servers, options, (migration, report) =>
    rehearseMigration(migration, servers, options, report),
  );
  return blockers.size === 0 ? 0 : 1;
}

function checkRunOptions(options: RunOptions, terminal: Pick<Terminal, 'readLines'>): void {
  const { offline, dropSessions, switchWhenReady, stopCommand, skipPortCheck } = options;
  if (stopCommand?.trim() === '') throw usageError('--stop-command is empty; specify the command that stops every ZooKeeper server');
  if (offline === true) {
    if (stopCommand === undefined && switchWhenReady !== true) return;
    throw usageError('--offline means that ZooKeeper is already stopped, so it cannot be used with --stop-command or --switch-when-ready');
  }
  if (dropSessions === true) throw usageError('--drop-sessions requires --offline');
  // Without a stop command, the run would wait unattended, and could take a crash or a restart of ZooKeeper for the operator's stop.
  if (switchWhenReady === true && stopCommand === undefined)
    throw usageError('--switch-when-ready requires --stop-command; if ZooKeeper is already stopped, use --offline');
  if (skipPortCheck === true && stopCommand === undefined)
    throw usageError('--skip-port-check requires --stop-command or --offline, because nothing else would show that ZooKeeper has stopped');
  if (switchWhenReady !== true && terminal.readLines === undefined)
    throw usageError('standard input is not available for the confirmation; use --switch-when-ready or --offline');
}
