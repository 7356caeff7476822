import type { HistoryRange } from '@grove/wire';
import { BASE_HEADER_BYTES, decodeBaseHeader, type BaseHeader } from './base-file';
import { SUMMARY_BYTES, decodeBatches, decodeSummary, joinSpans, type Span } from './change-file';
import { readRange, withFile } from './file-access';
import type { HistoryDisk } from './history-disk';

/** The retained periods follow from the files in the directory. There is no manifest that could disagree with them. */

export interface BaseFile extends BaseHeader {
  readonly name: string;
  readonly bytes: number;
}

export interface ChangeFile {
  readonly name: string;
  span: Span;
  bytes: number;
}

/** Change files without a gap between them, and the bases within their span. A run is readable from its first base on. */
export interface Run {
  /** The zxid at which the recorded changes begin. */
  after: number;
  last: { readonly zxid: number; readonly chain: number; readonly timeMs: number };
  readonly bases: BaseFile[];
  readonly files: ChangeFile[];
}

export interface Catalog {
  /** Oldest first. */
  readonly runs: Run[];
  /** The names of incomplete and corrupted files. */
  readonly unusable: readonly string[];
}

export const TEMPORARY_SUFFIX = '.tmp';
const ZXID_DIGITS = 16;
const NAME = /^(base|changes)-(\d{16})(\.tmp)?$/;

/** A base is named after its zxid, and a change file after the zxid before its first block. */
export function fileName(kind: 'base' | 'changes', zxid: number): string {
  return `${kind}-${String(zxid).padStart(ZXID_DIGITS, '0')}`;
}

/** Returns the sorted names of the base and change files. */
export async function listFiles(disk: HistoryDisk): Promise<string[]> {
  return (await disk.list()).filter((name) => NAME.test(name)).sort();
}

export function endOf({ last, chain, timeMs }: Span): Run['last'] {
  return { zxid: last, chain, timeMs };
}

function readBase(disk: HistoryDisk, name: string, zxid: number): Promise<BaseFile | null> {
  return withFile(disk, name, async (file, bytes) => {
    const header = decodeBaseHeader(await readRange(file, 0, BASE_HEADER_BYTES));
    return header?.zxid === zxid ? { ...header, name, bytes } : null;
  });
}

function readChangeFile(disk: HistoryDisk, name: string, after: number): Promise<ChangeFile | null> {
  return withFile(disk, name, async (file, bytes) => {
    const summary = decodeSummary(await readRange(file, Math.max(0, bytes - SUMMARY_BYTES), SUMMARY_BYTES));
    if (summary?.after === after) return { name, bytes, span: summary };
    const spans = decodeBatches(await readRange(file, 0, bytes), after).map(({ span }) => span);
    return spans.length === 0 ? null : { name, bytes, span: spans.reduce(joinSpans) };
  });
}

/** Reads the catalog. The writer may append and delete meanwhile. */
export async function readCatalog(disk: HistoryDisk): Promise<Catalog> {
  const runs: Run[] = [];
  const bases: BaseFile[] = [];
  const unusable: string[] = [];
  for (const name of await listFiles(disk)) {
    const [, kind, digits, suffix] = NAME.exec(name) ?? [];
    const found = suffix === undefined ? await (kind === 'base' ? readBase : readChangeFile)(disk, name, Number(digits)) : null;
    const run = runs.at(-1);
    if (found === null) {
      unusable.push(name);
    } else if (!('span' in found)) {
      bases.push(found);
    } else if (run === undefined || found.span.after > run.last.zxid) {
      runs.push({ after: found.span.after, last: endOf(found.span), bases: [], files: [found] });
    } else if (found.span.after === run.last.zxid) {
      run.files.push(found);
      run.last = endOf(found.span);
    } else {
      unusable.push(name);
    }
  }
  for (const base of bases) {
    const run = runs.find(({ after, last }) => after <= base.zxid && base.zxid <= last.zxid);
    if (run === undefined) runs.push({ after: base.zxid, last: base, bases: [base], files: [] });
    else run.bases.push(base);
  }
  return { runs: runs.sort((a, b) => a.after - b.after), unusable };
}

/** Returns the period in which a run is readable, or null if it has no base. */
export function rangeOf({ bases: [base], files, last }: Run): HistoryRange | null {
  if (base === undefined) return null;
  // A new cluster's state has no time. The time of the recording stands in, unless the replica replayed the log after later writes.
  const timeMs = base.timeMs !== 0 ? base.timeMs : files.reduce((min, { span }) => Math.min(min, span.minTimeMs), base.wallMs);
  return { first: { zxid: base.zxid, timeMs }, last: { zxid: last.zxid, timeMs: last.timeMs !== 0 ? last.timeMs : timeMs } };
}
