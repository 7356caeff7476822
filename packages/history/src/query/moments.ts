import { SnapshotScanner } from '@grove/tree';
import { type ErrorCause, ErrorCode, type HistoryPoint, type HistoryRange, type Moment } from '@grove/wire';
import { HistoryError } from '../history-error';
import type { QueryContext } from '../history-queries';
import type { ChangeSource } from '../history-source';
import { badArguments, inconsistentHistory } from './query-errors';

/** A time this far ahead still means the current state, because the caller's clock may be ahead of the replica's. */
const CLOCK_SKEW_MS = 5_000;
/** The maximum number of retained ranges that an error message lists. */
const LISTED_RANGES_MAX = 3;
const ABANDONED =
  'this cluster was recovered, and the moments before the recovery belong to an abandoned timeline, which only a backup contains';
const BEFORE_IMPORT = 'ZooKeeper was authoritative then, and Grove has no record of its data before the import finished';
const AFTER_RETURN = 'ZooKeeper is authoritative, and Grove has no record of its data since the return or the start of the import';
const IN_BETWEEN = 'ZooKeeper was authoritative in between';
const CAUSE_NAMES: Readonly<Record<string, ErrorCause>> = {
  [BEFORE_IMPORT]: 'ZOOKEEPER_AUTHORITATIVE',
  [AFTER_RETURN]: 'ZOOKEEPER_AUTHORITATIVE',
  [IN_BETWEEN]: 'ZOOKEEPER_IN_PERIOD',
};

type MomentContext = Pick<QueryContext, 'nowZxid' | 'isRecovered' | 'importPhase'>;

function timeText(timeMs: number): string {
  const date = new Date(timeMs);
  return Number.isNaN(date.getTime()) ? `${timeMs} ms` : date.toISOString();
}

export function pointText({ zxid, timeMs }: HistoryPoint): string {
  return `${timeText(timeMs)} (zxid ${zxid})`;
}

function momentText(moment: Moment): string {
  return 'zxid' in moment ? `zxid ${moment.zxid}` : timeText(moment.timeMs);
}

function precedes(moment: Moment, point: HistoryPoint): boolean {
  return 'zxid' in moment ? moment.zxid < point.zxid : moment.timeMs < point.timeMs;
}

/** Resolves the moments of a request to retained states. */
export class Moments {
  private constructor(
    private readonly changes: ChangeSource,
    private readonly context: MomentContext,
    /** The ranges in which Grove was authoritative. */
    private readonly ranges: readonly HistoryRange[],
  ) {}

  /** Leaves out the ranges before the first import, in which the cluster was only waiting for ZooKeeper's data. */
  static async of(changes: ChangeSource, context: MomentContext): Promise<Moments> {
    let { ranges } = changes;
    if ((context.importPhase ?? 'none') !== 'none')
      while (ranges[0] !== undefined && (await importsAtStart(changes, ranges[0])).phase === 'none') ranges = ranges.slice(1);
    return new Moments(changes, context, ranges);
  }

  /** Throws BADARGUMENTS for a moment in the future, and COMPACTED for one that is not retained. Null means the current state. */
  async pointOf(moment: Moment | null): Promise<HistoryPoint> {
    const target = moment ?? { zxid: this.context.nowZxid };
    const zxid = await this.zxidOf(target);
    if (zxid === null || this.find(zxid) === undefined) throw this.notRetained(momentText(target), await this.causeOfGap(target));
    return { zxid, timeMs: await this.changes.timeAt(zxid) };
  }

  /** Returns the zxid of a moment, or null for a time that is not retained. Throws BADARGUMENTS for a moment in the future. */
  async zxidOf(moment: Moment): Promise<number | null> {
    const { changes } = this;
    const { nowZxid } = this.context;
    if ('zxid' in moment) {
      if (moment.zxid < 0) throw badArguments('a zxid must not be negative');
      if (moment.zxid > nowZxid)
        throw badArguments(`zxid ${moment.zxid} is in the future; the current zxid is ${nowZxid}`, 'MOMENT_IN_FUTURE');
      return moment.zxid;
    }
    const nowMs = Math.max(Date.now(), changes.ranges.at(-1)?.last.timeMs ?? 0);
    if (moment.timeMs > nowMs + CLOCK_SKEW_MS) {
      throw badArguments(`${timeText(moment.timeMs)} is in the future; the current time is ${timeText(nowMs)}`, 'MOMENT_IN_FUTURE');
    }
    const zxid = await changes.zxidAt(moment.timeMs);
    if (zxid === null) return null;
    // Writes in the gap after a range may precede the time. The last range has such a gap while the recording is interrupted.
    return zxid < nowZxid && (this.find(zxid)?.last.zxid ?? zxid) === zxid ? null : Math.min(zxid, nowZxid);
  }

  /** Returns the retained range that contains a zxid, or throws COMPACTED. */
  rangeOf(zxid: number): HistoryRange {
    const range = this.find(zxid);
    if (range === undefined) throw this.notRetained(`zxid ${zxid}`);
    return range;
  }

  /** Throws COMPACTED unless every state from one zxid to another is retained. */
  async requireContinuous(from: number, to: number): Promise<void> {
    const { first } = this.rangeOf(to);
    if (from >= first.zxid) return;
    const cause = (await this.causeOfGap({ zxid: this.rangeOf(from).last.zxid + 1 })) && IN_BETWEEN;
    throw this.notRetained(`the whole period from zxid ${from} to zxid ${to}`, cause);
  }

  private find(zxid: number): HistoryRange | undefined {
    return this.ranges.find(({ first, last }) => first.zxid <= zxid && zxid <= last.zxid);
  }

  /** Returns why no replica has a moment that is outside the ranges, or an empty string if another replica may have it. */
  private async causeOfGap(moment: Moment): Promise<string> {
    const { changes, ranges } = this;
    const { importPhase = 'none', isRecovered = false } = this.context;
    const next = ranges.find(({ first }) => precedes(moment, first));
    if (next === undefined && importPhase === 'importing') return AFTER_RETURN;
    if (next !== undefined && importPhase !== 'none') {
      const { finishedZxid } = await importsAtStart(changes, next);
      // If the earlier history has expired, a time is known to precede the import only if the next range begins with the import.
      const previous = changes.ranges[changes.ranges.indexOf(next) - 1];
      const earliest = 'zxid' in moment ? moment.zxid : (previous?.last.zxid ?? next.first.zxid - 1);
      if (earliest < finishedZxid) return BEFORE_IMPORT;
    }
    return isRecovered && next === ranges[0] ? ABANDONED : '';
  }

  private notRetained(label: string, cause = ''): HistoryError {
    const { ranges } = this;
    const listed = ranges.slice(-LISTED_RANGES_MAX).map(({ first, last }) => `from ${pointText(first)} to ${pointText(last)}`);
    const more = ranges.length > LISTED_RANGES_MAX ? `, and ${ranges.length - LISTED_RANGES_MAX} earlier periods` : '';
    const retained = ranges.length === 0 ? 'it has no history yet' : `it retains the history ${listed.join(' and ')}${more}`;
    return new HistoryError(
      ErrorCode.COMPACTED,
      `this replica does not retain ${label}${cause && `: ${cause}`}; ${retained}`,
      CAUSE_NAMES[cause],
    );
  }
}

async function importsAtStart(changes: ChangeSource, { first }: HistoryRange): Promise<SnapshotScanner['imports']> {
  const scanner = new SnapshotScanner({ selects: () => false });
  for await (const chunk of changes.baseAt(first.zxid).chunks()) {
    scanner.add(chunk);
    return scanner.imports;
  }
  throw inconsistentHistory(`the base snapshot at zxid ${first.zxid} is empty`);
}
