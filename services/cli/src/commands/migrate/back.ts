import { returnToZooKeeper, type BackOptions } from '@grove/migration';
import type { Context } from '../../client/context';
import { usageError } from '../../errors/cli-error';
import { withReport } from './run-output';

/** Implements `grove migrate back`. */
export function back(context: Context, servers: readonly string[], options: BackOptions): Promise<void> {
  checkBackOptions(servers, options);
  return withReport(context, servers, options, (migration, report) => returnToZooKeeper(migration, servers, options, report));
}

function checkBackOptions(servers: readonly string[], { startCommand, switchWhenReady, dryRun, cancel }: BackOptions): void {
  if (cancel === true) {
    if (dryRun === true) throw usageError('--cancel cannot be used with --dry-run');
    return;
  }
  if (servers.length === 0) throw usageError('list the ZooKeeper servers that are to get the state');
  if (startCommand?.trim() === '') throw usageError('--start-command is empty; specify the command that starts every ZooKeeper server');
  if (switchWhenReady === true && startCommand === undefined) throw usageError('--switch-when-ready requires --start-command');
}
