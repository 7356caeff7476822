import type { Head } from '../format/head-codec';
import { HEADS, LOGS, SNAPSHOTS, padded, type LogObject, type SnapshotObject } from '../format/object-names';
import type { Timeline } from '../format/timeline';
import type { Point } from './moment';

/** Every moment from `from` to `to` can be recovered. */
export interface Period {
  readonly from: Point;
  readonly to: Point;
}

/** What a timeline contains according to its listing and its heads. No other object has been read. */
export interface Catalog {
  readonly timeline: Timeline;
  readonly head: Head | null;
  readonly snapshots: readonly SnapshotObject[];
  /** Ordered by first zxid. */
  readonly logs: readonly LogObject[];
  readonly periods: readonly Period[];
  /** Describes missing or corrupted heads. If there are any, the end of the timeline is unknown. */
  readonly headFaults: readonly string[];
  /** Describes objects that were stored and are missing now. `zxid` is the first zxid that is affected. */
  readonly missing: readonly { readonly zxid: number; readonly message: string }[];
}

interface Range {
  readonly firstIndex: number;
  readonly index: number;
  readonly timeMs: number;
}

/** Reads in the reverse of the order in which a leader writes, so that an object that is being added never looks like a hole. */
export async function readCatalog(timeline: Timeline): Promise<Catalog> {
  const { head, faults } = await timeline.head();
  const listed = await timeline.snapshots();
  const logs = await timeline.logsAfter(0, listed[0]?.index);
  // Retention deletes a snapshot before its log, so list the snapshots again. Leave out new ones whose log was not listed.
  const listedIndex = logs.reduce((max, { index }) => Math.max(max, index), listed.at(-1)?.index ?? 0);
  const snapshots = (await timeline.snapshots()).filter(({ index }) => index <= listedIndex);
  const headFaults = faults.map(({ message }) => message);
  if (head === null && faults.length === 0)
    headFaults.push(`${timeline.urlOf(`${HEADS}*.json`)} is missing, so the newest objects may be missing too`);
  return { timeline, head, snapshots, logs, headFaults, ...periodsOf(timeline, snapshots, logs, head) };
}

export function periodsOf(
  timeline: Pick<Timeline, 'urlOf'>,
  snapshots: readonly SnapshotObject[],
  logs: readonly LogObject[],
  head: Head | null,
): Pick<Catalog, 'periods' | 'missing'> {
  const ranges = merged(logs);
  const periods: Period[] = [];
  const missing: Catalog['missing'][number][] = [];
  const expectLogUpTo = (index: number): void => {
    for (const [first, last] of holes(ranges, periods.at(-1)?.to.zxid ?? Infinity, index)) {
      const url = timeline.urlOf(`${LOGS}${padded(last)}-${padded(first)}-*`);
      missing.push({ zxid: first, message: `${url} is missing (the log from zxid ${first} to ${last}, in one or more objects)` });
    }
  };
  for (const snapshot of snapshots) {
    const { index, timeMs } = snapshot;
    const open = periods.at(-1);
    if (open?.to.zxid === index && timeMs > open.to.timeMs) periods[periods.length - 1] = { from: open.from, to: { zxid: index, timeMs } };
    if (index <= (open?.to.zxid ?? -1)) continue;
    expectLogUpTo(snapshot.loggedIndex);
    const end = ranges.find((range) => range.firstIndex <= index + 1 && range.index > index) ?? snapshot;
    periods.push({ from: { zxid: index, timeMs }, to: { zxid: end.index, timeMs: Math.max(end.timeMs, timeMs) } });
  }
  if (head !== null) expectLogUpTo(head.index);
  // The snapshot of an old head may have expired.
  if (!snapshots.some(({ key }) => key >= (head?.snapshot ?? '')))
    missing.push({ zxid: 0, message: `${timeline.urlOf(head?.snapshot ?? `${SNAPSHOTS}*`)} is missing` });
  const last = periods.at(-1);
  if (last !== undefined && head?.index === last.to.zxid && head.completeMs > last.to.timeMs)
    periods[periods.length - 1] = { from: last.from, to: { zxid: last.to.zxid, timeMs: head.completeMs } };
  return { periods, missing };
}

/** Merges adjacent and overlapping log objects. */
function merged(logs: readonly LogObject[]): Range[] {
  const ranges: Range[] = [];
  for (const log of logs) {
    const last = ranges.at(-1);
    if (last === undefined || log.firstIndex > last.index + 1) ranges.push(log);
    else if (log.index > last.index) ranges[ranges.length - 1] = { firstIndex: last.firstIndex, index: log.index, timeMs: log.timeMs };
  }
  return ranges;
}

/** Yields the first and last zxid of each part of the interval (`after`, `upTo`] that no range covers. */
function* holes(ranges: readonly Range[], after: number, upTo: number): Generator<readonly [number, number]> {
  let covered = after;
  for (const { firstIndex, index } of ranges) {
    if (covered >= upTo) return;
    if (firstIndex > covered + 1) yield [covered + 1, Math.min(upTo, firstIndex - 1)];
    covered = Math.max(covered, index);
  }
  if (covered < upTo) yield [covered + 1, upTo];
}
