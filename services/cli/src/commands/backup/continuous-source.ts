import { statSync } from 'node:fs';
import type * as ContinuousBackup from '@grove/backup/continuous';
import type { BackupReader, Catalog, PastState, S3Options } from '@grove/backup/continuous';
import { cleanSetting } from '@grove/platform/setting-text';
import type { Context } from '../../client/context';
import { usageError } from '../../errors/cli-error';
import { Interrupted, unlessInterrupted } from '../../output/interrupt';
import { isoTime } from '../../output/times';

/** Reads a continuous backup, which needs no cluster. */

export interface SourceOptions {
  readonly s3Endpoint?: string;
  readonly s3Region?: string;
  readonly identity?: readonly string[];
  readonly at?: string;
}

const PROGRESS_MS = 200;
const SLOW_STORAGE_MS = 5_000;

/** Imports the package on demand, so that other subcommands start faster. */
export const continuousPackage = (): Promise<typeof ContinuousBackup> => import('@grove/backup/continuous');

/** Returns true for a directory or a URL, and false for a backup file. */
export function isContinuous(source: string): boolean {
  return statSync(source, { throwIfNoEntry: false })?.isDirectory() ?? /^$|^s3[:/]|^[a-z][a-z0-9+.-]+:\//i.test(cleanSetting(source));
}

export async function withReader<T>(
  { terminal, environment }: Context,
  url: string,
  options: SourceOptions,
  work: (reader: BackupReader, s3: S3Options) => Promise<T>,
): Promise<T> {
  const backups = await continuousPackage();
  const read = async (): Promise<T> => {
    const location = backups.parseLocation(url, 'the URL');
    const s3Options = {
      endpoint: options.s3Endpoint ?? environment['GROVE_BACKUP_S3_ENDPOINT'],
      region: options.s3Region ?? environment['GROVE_BACKUP_S3_REGION'],
    };
    const s3 = location.type === 's3' ? backups.s3Options(s3Options, environment, '--s3') : { endpoint: null, region: '' };
    const notice = `${url} has not responded yet; waiting for up to a minute`;
    const timer = setTimeout(() => terminal.note(notice), SLOW_STORAGE_MS).unref();
    const address = { location, s3, identityFiles: options.identity ?? [] };
    const reader = await backups.BackupReader.open(address).finally(() => clearTimeout(timer));
    try {
      return await work(reader, s3);
    } finally {
      reader.close();
    }
  };
  return unlessInterrupted(terminal, withUsageErrors(read));
}

/** Returns the state at `--at`, or the latest state. */
export async function readMoment(context: Context, url: string, options: SourceOptions): Promise<SavedMoment> {
  const { parseMoment } = await continuousPackage();
  const { at } = options;
  const moment = at === undefined ? ({ type: 'latest' } as const) : await withUsageErrors(() => parseMoment(at, Date.now()));
  if (moment.type === 'time') context.terminal.note(`--at is ${isoTime(moment.timeMs)}`);
  return withReader(context, url, options, async (reader) => readTimeline(context, await reader.onlyCatalog(), moment));
}

/** A state with the header of a backup file. `savedMs` is the latest time at which this state is known to have been current. */
export interface SavedMoment extends PastState {
  readonly header: PastState['header'] & { readonly savedMs: number };
}

export async function readTimeline(context: Context, catalog: Catalog, moment: ContinuousBackup.Moment): Promise<SavedMoment> {
  const { readState } = await continuousPackage();
  const state = await readState(catalog, moment, { onProgress: progressLine(context) });
  context.terminal.progress('');
  for (const warning of state.warnings) context.terminal.note(`warning: ${warning}; other objects were used instead`);
  const { header } = state;
  const end = catalog.periods.find(({ to }) => to.zxid === header.zxid)?.to ?? header;
  return { ...state, header: { ...header, savedMs: end.timeMs } };
}

/** Returns a function that shows progress, and that cancels its caller after Ctrl-C. */
export function progressLine({ terminal }: Context): (line: string) => void {
  let isInterrupted = false;
  let shownMs = performance.now();
  void terminal.interrupted.then(() => (isInterrupted = true));
  return (line) => {
    if (isInterrupted) throw new Interrupted();
    if (performance.now() - shownMs < PROGRESS_MS) return;
    shownMs = performance.now();
    terminal.progress(line);
  };
}

async function withUsageErrors<T>(work: () => T | Promise<T>): Promise<T> {
  const { SettingError } = await continuousPackage();
  try {
    return await work();
  } catch (error) {
    throw error instanceof SettingError ? usageError(error.message) : error;
  }
}
