import type * as Backup from '@grove/backup';
import type { Context } from '../../client/context';
import { CliError, formatError, usageError } from '../../errors/cli-error';
import { megabytes } from '../../output/format';
import { unlessInterrupted } from '../../output/interrupt';
import { Progress } from '../../output/progress';
import { isContinuous, readMoment, type SourceOptions } from './continuous-source';

/**
 * Imports the backup package on demand. The package includes the state machine, so importing it at startup would slow down other
 * subcommands.
 */
export const backupPackage = (): Promise<typeof Backup> => import('@grove/backup');

export interface LoadedBackup {
  /** Null for a moment of a continuous backup. */
  readonly backup: Backup.OpenedBackup | null;
  readonly state: Backup.SavedState;
}

/** Like `loadIntact`, but also refuses a file that was saved while ZooKeeper was authoritative. */
export async function loadBackup(context: Context, source: string, options: SourceOptions): Promise<LoadedBackup> {
  const loaded = await loadIntact(context, source, options);
  const { whyOutdated } = loaded.state;
  if (whyOutdated === null) return loaded;
  throw new CliError(`when ${source} was saved, ${whyOutdated}. Use ZooKeeper's own data, or a backup from when Grove was authoritative`);
}

/** Loads a backup file, or a moment of a continuous backup, and verifies all of its content. Ctrl-C aborts the loading. */
export async function loadIntact(context: Context, source: string, options: SourceOptions): Promise<LoadedBackup> {
  const { terminal } = context;
  if (source === '-') throw usageError('a backup cannot be read from standard input; save it to a file first');
  const { SavedState, openBackup } = await backupPackage();
  if (isContinuous(source)) {
    const { header, tree } = await readMoment(context, source, options);
    return { backup: null, state: new SavedState(header, tree) };
  }
  const backup = await openBackup(source).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    throw new CliError(`${formatError(error)}; name a backup file, or the directory or s3://BUCKET/PREFIX of a continuous backup`);
  });
  if (options.at !== undefined || options.identity !== undefined)
    throw usageError(`--at and --identity require a continuous backup, but ${source} is a backup file`);
  const progress = new Progress(terminal, `reading ${source}:`, { total: backup.bytes, amount: megabytes });
  const state = await unlessInterrupted(
    terminal,
    SavedState.load(backup, (bytes) => progress.reach(bytes)),
  );
  progress.end();
  return { backup, state };
}
