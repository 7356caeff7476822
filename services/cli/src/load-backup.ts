import type * as Backup from '@grove/backup';
import { unlessInterrupted } from './context';
import { usage } from './failure';
import { megabytes } from './format';
import { Progress } from './screen/progress';
import type { Terminal } from './terminal';

/** Loaded by those who ask for it: the other verbs need no state machine, and begin sooner without it. */
export const backupPackage = (): Promise<typeof Backup> => import('@grove/backup');

export interface LoadedBackup {
  readonly backup: Backup.OpenedBackup;
  readonly state: Backup.SavedState;
}

/** Loads a backup, every byte proved. Ctrl-C ends it. */
export async function loadBackup(terminal: Pick<Terminal, 'progress' | 'interrupted'>, file: string): Promise<LoadedBackup> {
  if (file === '-') throw usage('a backup cannot be read from standard input: save it to a file first');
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
