import { existsSync } from 'node:fs';
import type { Catalog, Period, Point } from '@grove/backup/continuous';
import { interruptSignal, unlessInterrupted } from '../../output/interrupt';
import { incompleteBackup, openBackupStream, printSummary } from './backup-stream';
import {
  continuousPackage,
  isContinuous,
  progressLine,
  readMoment,
  withReader,
  type SavedMoment,
  type SourceOptions,
} from './continuous-source';
import { loadIntact } from './load-backup';
import type { Context } from '../../client/context';
import { CliError } from '../../errors/cli-error';
import { json, table } from '../../output/format';
import { plural } from '../../output/plural';
import { version } from '../../version';

/** Implements `grove backup list`, `verify` and `export`, which need no cluster. */

interface ExportOptions extends SourceOptions {
  readonly force?: boolean;
}

interface VerifyOptions extends SourceOptions {
  readonly allowOutdated?: boolean;
}

interface TimelineReport {
  readonly catalog: Catalog;
  readonly periods: readonly Period[];
  readonly faults: readonly string[];
}

export async function listPeriods(context: Context, url: string, options: SourceOptions): Promise<number> {
  const catalogs = await withReader(context, url, options, (reader) => reader.catalogs());
  const reports = catalogs.map((catalog) => {
    const faults = [...catalog.headFaults, ...catalog.missing.map(({ message }) => message)];
    return { catalog, periods: catalog.periods, faults };
  });
  return printReports(context, reports);
}

export function verifyBackup(context: Context, source: string, options: VerifyOptions): Promise<number> {
  return isContinuous(source) ? verifyObjects(context, source, options) : verifyFile(context, source, options);
}

async function verifyFile(context: Context, file: string, options: VerifyOptions): Promise<number> {
  const { backup, state } = await loadIntact(context, file, options);
  requireCurrent(`when ${file} was saved`, state.whyOutdated, options);
  const { znodes, digest, zxid } = state.header;
  const counts = { znodes, digest, zxid, bytes: backup?.bytes, fileBytes: backup?.fileBytes };
  if (context.output === 'json') context.terminal.out(json({ file, whole: true, ...counts }));
  else context.terminal.out(`${file} is intact: all checksums match, and its ${znodes} znodes have the expected digest ${digest}\n`);
  return 0;
}

async function verifyObjects(context: Context, url: string, options: VerifyOptions): Promise<number> {
  const { verifyTimeline } = await continuousPackage();
  const onProgress = progressLine(context);
  const reports = await withReader(context, url, options, async (reader) => {
    const verified = [];
    for (const catalog of await reader.catalogs()) verified.push({ catalog, ...(await verifyTimeline(catalog, { onProgress })) });
    return verified;
  });
  context.terminal.progress('');
  const code = printReports(context, reports);
  for (const { catalog, whyOutdated } of reports) requireCurrent(`at the end of ${catalog.timeline.url}`, whyOutdated, options);
  const objects = reports.reduce((sum, report) => sum + report.objects, 0);
  if (code === 0 && context.output !== 'json') context.terminal.out(`\nAll ${objects} objects are intact.\n`);
  return code;
}

function requireCurrent(moment: string, whyOutdated: string | null, { allowOutdated }: VerifyOptions): void {
  if (whyOutdated !== null && allowOutdated !== true)
    throw new CliError(`${moment}, ${whyOutdated}; back up ZooKeeper instead, or pass --allow-outdated`);
}

export async function exportMoment(context: Context, url: string, file: string, options: ExportOptions): Promise<void> {
  const { terminal } = context;
  const { pointText, writeState } = await continuousPackage();
  const replaces = options.force === true;
  const signal = interruptSignal(terminal);
  const stream = await openBackupStream(terminal, file, signal);
  if (stream === null && !replaces && existsSync(file)) throw new CliError(`${file} already exists; use --force to overwrite it`);
  const write = async (): Promise<SavedMoment> => {
    const state = await readMoment(context, url, options);
    // The header names the version that wrote the base snapshot, which may be too old to read this file.
    const exported = { ...state, header: { ...state.header, version: version() } };
    const writing = writeState(stream ?? file, exported, replaces, progressLine(context));
    if (stream === null) await writing;
    else
      await unlessInterrupted(terminal, writing).catch((error: unknown) => {
        signal.throwIfAborted();
        throw incompleteBackup(file, error);
      });
    return state;
  };
  const { header } = await write().finally(() => stream?.close());
  terminal.progress('');
  const summary =
    context.output === 'json'
      ? json({ file, ...pointJson(header), znodes: header.znodes, digest: header.digest })
      : `Wrote ${file}: ${header.znodes} znodes at ${pointText(header)}\n`;
  printSummary(terminal, stream, summary);
}

function pointJson({ zxid, timeMs }: Point): { readonly zxid: number; readonly time: string } {
  return { zxid, time: new Date(timeMs).toISOString() };
}

/** A timeline keeps its plaintext objects after encryption is enabled, until they expire. */
function encryptionOf(objects: readonly { readonly key: string }[]): { readonly encrypted: boolean; readonly unencryptedObjects: number } {
  const unencryptedObjects = objects.filter(({ key }) => !key.endsWith('.age')).length;
  return { encrypted: objects.length > 0 && unencryptedObjects === 0, unencryptedObjects };
}

function encryptionText(unencrypted: number, all: number): string {
  if (unencrypted === all) return 'not encrypted';
  return unencrypted === 0 ? 'encrypted' : `${unencrypted} of ${all} not encrypted`;
}

/** Prints the periods and the faults of each timeline, and returns the exit code. */
function printReports({ terminal, output }: Context, reports: readonly TimelineReport[]): number {
  const timelines = reports.map(({ catalog: { timeline, head, snapshots, logs }, periods, faults }) => ({
    url: timeline.url,
    cluster: head?.cluster ?? null,
    ...encryptionOf([...snapshots, ...logs]),
    snapshots: snapshots.length,
    logObjects: logs.length,
    periods: periods.map(({ from, to }) => ({ from: pointJson(from), to: pointJson(to) })),
    faults,
  }));
  if (output === 'json') terminal.out(json({ timelines }));
  else {
    for (const [n, { url, cluster, unencryptedObjects, snapshots, logObjects, periods, faults }] of timelines.entries()) {
      const facts = [
        ['timeline', url],
        ['cluster', cluster ?? 'unknown'],
        [
          'objects',
          `${plural(snapshots, 'snapshot')}, ${plural(logObjects, 'log object')}, ${encryptionText(unencryptedObjects, snapshots + logObjects)}`,
        ],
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
