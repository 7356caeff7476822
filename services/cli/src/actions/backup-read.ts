import { existsSync } from 'node:fs';
import type * as ContinuousBackup from '@grove/continuous-backup';
import type { BackupReader, Catalog, Period, Point } from '@grove/continuous-backup';
import { Interrupted, unlessInterrupted } from '../client/context';
import type { Context } from '../client/context';
import { CliError, usageError } from '../errors/cli-error';
import { json, table } from '../output/format';
import { plural } from '../output/plural';

/** Implements `grove backup list`, `verify` and `export`, which need no cluster. */

type Environment = Readonly<Record<string, string | undefined>>;

interface BackupOptions {
  readonly s3Endpoint?: string;
  readonly s3Region?: string;
  readonly identity?: readonly string[];
  readonly at?: string;
  readonly force?: boolean;
}

interface TimelineReport {
  readonly catalog: Catalog;
  readonly periods: readonly Period[];
  readonly faults: readonly string[];
}

const PROGRESS_MS = 200;
const SLOW_STORAGE_MS = 5_000;

/** Imports the package on demand, so that other subcommands start faster. */
const backupPackage = (): Promise<typeof ContinuousBackup> => import('@grove/continuous-backup');

export function listPeriods(environment: Environment) {
  return async (context: Context, url: string, options: BackupOptions): Promise<number> => {
    const catalogs = await withReader(context, environment, url, options, (reader) => reader.catalogs());
    const reports = catalogs.map((catalog) => {
      const faults = [...catalog.headFaults, ...catalog.missing.map(({ message }) => message)];
      return { catalog, periods: catalog.periods, faults };
    });
    return printReports(context, reports);
  };
}

export function verifyObjects(environment: Environment) {
  return async (context: Context, url: string, options: BackupOptions): Promise<number> => {
    const { verifyTimeline } = await backupPackage();
    const onProgress = progressLine(context);
    const reports = await withReader(context, environment, url, options, async (reader) => {
      const verified = [];
      for (const catalog of await reader.catalogs()) verified.push({ catalog, ...(await verifyTimeline(catalog, { onProgress })) });
      return verified;
    });
    context.terminal.progress('');
    const code = printReports(context, reports);
    const objects = reports.reduce((sum, report) => sum + report.objects, 0);
    if (code === 0 && context.output !== 'json') context.terminal.out(`\nAll ${objects} objects are intact.\n`);
    return code;
  };
}

export function exportMoment(environment: Environment) {
  return async (context: Context, url: string, file: string, options: BackupOptions): Promise<void> => {
    const { terminal } = context;
    const { parseMoment, pointText, readState, writeState } = await backupPackage();
    if (file === '-') throw usageError('the export cannot be written to standard output; name a file');
    if (options.force !== true && existsSync(file)) throw new CliError(`${file} already exists; use --force to overwrite it`);
    const { at } = options;
    const moment = at === undefined ? ({ type: 'latest' } as const) : await withUsageErrors(() => parseMoment(at, Date.now()));
    const onProgress = progressLine(context);
    const state = await withReader(context, environment, url, options, async (reader) =>
      readState(await reader.onlyCatalog(), moment, { onProgress }),
    );
    await writeState(file, state, options.force === true, onProgress);
    terminal.progress('');
    for (const warning of state.warnings) terminal.note(`warning: ${warning}; other objects were used instead`);
    const { header } = state;
    if (context.output === 'json') terminal.out(json({ file, ...pointJson(header), znodes: header.znodes, digest: header.digest }));
    else terminal.out(`Wrote ${file}: ${header.znodes} znodes at ${pointText(header)}\n`);
  };
}

async function withUsageErrors<T>(work: () => T | Promise<T>): Promise<T> {
  const { SettingError } = await backupPackage();
  try {
    return await work();
  } catch (error) {
    throw error instanceof SettingError ? usageError(error.message) : error;
  }
}

async function withReader<T>(
  { terminal }: Context,
  environment: Environment,
  url: string,
  options: BackupOptions,
  work: (reader: BackupReader) => Promise<T>,
): Promise<T> {
  const backups = await backupPackage();
  const read = async (): Promise<T> => {
    const location = backups.parseLocation(url, 'the URL');
    const given = {
      endpoint: options.s3Endpoint ?? environment['GROVE_BACKUP_S3_ENDPOINT'],
      region: options.s3Region ?? environment['GROVE_BACKUP_S3_REGION'],
    };
    const s3 = location.type === 's3' ? backups.s3Options(given, environment, '--s3') : { endpoint: null, region: '' };
    const notice = `${url} has not responded yet; waiting for up to a minute`;
    const timer = setTimeout(() => terminal.note(notice), SLOW_STORAGE_MS).unref();
    const address = { location, s3, identityFiles: options.identity ?? [] };
    const reader = await backups.BackupReader.open(address).finally(() => clearTimeout(timer));
    try {
      return await work(reader);
    } finally {
      reader.close();
    }
  };
  return unlessInterrupted(terminal, withUsageErrors(read));
}

/** Returns a function that shows progress, and that cancels its caller after Ctrl-C. */
function progressLine({ terminal }: Context): (line: string) => void {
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

function pointJson({ zxid, timeMs }: Point): { readonly zxid: number; readonly time: string } {
  return { zxid, time: new Date(timeMs).toISOString() };
}

/** Prints the periods and the faults of each timeline, and returns the exit code. */
function printReports({ terminal, output }: Context, reports: readonly TimelineReport[]): number {
  const timelines = reports.map(({ catalog: { timeline, head, snapshots, logs }, periods, faults }) => ({
    url: timeline.url,
    cluster: head?.cluster ?? null,
    encrypted: snapshots.at(-1)?.key.endsWith('.age') ?? false,
    snapshots: snapshots.length,
    logObjects: logs.length,
    periods: periods.map(({ from, to }) => ({ from: pointJson(from), to: pointJson(to) })),
    faults,
  }));
  if (output === 'json') terminal.out(json({ timelines }));
  else {
    for (const [n, { url, cluster, encrypted, snapshots, logObjects, periods, faults }] of timelines.entries()) {
      const facts = [
        ['timeline', url],
        ['cluster', cluster ?? 'unknown'],
        ['objects', `${plural(snapshots, 'snapshot')}, ${plural(logObjects, 'log object')}, ${encrypted ? 'encrypted' : 'not encrypted'}`],
        ...periods.flatMap(({ from, to }, index) => [
          ...(index === 0 ? [] : [['gap', 'no moment between these periods can be recovered']]),
          ['recoverable', `${from.time} to ${to.time}, zxid ${from.zxid} to ${to.zxid}`],
        ]),
        ...faults.map((fault) => ['error', fault]),
      ];
      terminal.out(n === 0 ? '' : '\n', table(facts));
    }
  }
  return reports.some(({ faults }) => faults.length > 0) ? 1 : 0;
}
