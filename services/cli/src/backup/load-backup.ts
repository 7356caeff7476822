import type * as Backup from '@grove/backup';
import { unlessInterrupted } from '../client/context';
import { usageError } from '../errors/cli-error';
import { megabytes } from '../output/format';
import { Progress } from '../output/progress';
import type { Terminal } from '../output/terminal';

/**
 * Imports the backup package on demand. The package includes the state machine, so importing it at startup would slow down other
 * subcommands.
 */
export const backupPackage = (): Promise<typeof Backup> => import('@grove/backup');

export interface LoadedBackup {
  readonly backup: Backup.OpenedBackup;
  readonly state: Backup.SavedState;
}

/** Loads a backup and verifies all of its content. Ctrl-C aborts the loading. */
export async function loadBackup(terminal: Pick<Terminal, 'progress' | 'interrupted'>, file: string): Promise<LoadedBackup> {
  if (file === '-') throw usageError('a backup cannot be read from standard input; save it to a file first');
  const { SavedState, openBackup } = await backupPackage();
  const backup = await openBackup(file);
  const progress = new Progress(terminal, `reading ${file}:`, { total: backup.bytes, amount: megabytes });
  const state = await unlessInterrupted(
    terminal,
    SavedState.load(backup, (bytes) => progress.reach(bytes)),
  );
  progress.end();
  return { backup, state };
}
