import type { Acl, Change, Difference, HistoryPoint, HistoryRange, PastZnode, RestoreAction, RestoreStep, Stat } from '@grove/wire';
import type { DataAccessors } from '../session';
import { detachView } from '../session/buffer-views';
import { withAccessors } from '../session/data-accessors';

/** A znode as it was at some moment. */
export interface HistoricalZnode extends DataAccessors {
  /** The absolute path. */
  readonly path: string;
  /** The znode's data. Empty if the data was null, was not requested, or is unreadable. */
  readonly data: Uint8Array;
  /** True if the data was null rather than empty. */
  readonly noData: boolean;
  /** The znode's Stat, or null if the caller may not read the znode. */
  readonly stat: Stat | null;
  /** The znode's ACL. The hashes in `digest` IDs are masked. */
  readonly acl: readonly Acl[];
}

/** The result of {@link GroveHistory.getData}. */
export interface PastData extends HistoricalZnode {
  /** The znode's Stat. */
  readonly stat: Stat;
  /** The state that was read. */
  readonly at: HistoryPoint;
}

/** The result of {@link GroveHistory.getChildren}. */
export interface PastChildren {
  /** The names (not paths) of the children, in creation order. */
  readonly children: readonly string[];
  /** The children's znodes, in the same order. */
  readonly nodes: readonly HistoricalZnode[];
  /** The Stat of the parent. */
  readonly stat: Stat;
  /** The state that was read. */
  readonly at: HistoryPoint;
}

/** The result of {@link GroveHistory.subtree}. */
export interface PastSubtree {
  /** The znodes, starting with the root. A parent precedes its children. The descendants of an unreadable znode are omitted. */
  readonly nodes: readonly HistoricalZnode[];
  /** The state that was read. */
  readonly at: HistoryPoint;
}

/** One change to one znode. The changes of one write share its zxid. */
export interface ZnodeChange extends Change {
  /** The znode before the change, or null for a creation. */
  readonly before: HistoricalZnode | null;
  /** The znode after the change, or null for a deletion. */
  readonly after: HistoricalZnode | null;
}

/** The result of {@link GroveHistory.changes}. A second iteration throws a TypeError. */
export interface ChangeList extends AsyncIterable<ZnodeChange> {
  /** The period that has been searched. It is final after the iteration, and null before the first response. */
  readonly range: HistoryRange | null;
  /** True after the iteration if `limit` ended the list and there are older changes. */
  readonly hasMore: boolean;
}

/** A znode that was created, deleted or recreated between two moments, or whose data or ACL differs. */
export interface ZnodeDifference extends Difference {
  /** The znode at the earlier moment, or null if it did not exist. */
  readonly before: HistoricalZnode | null;
  /** The znode at the later moment, or null if it did not exist. */
  readonly after: HistoricalZnode | null;
}

/** The result of {@link GroveHistory.diff}. */
export interface DiffResult {
  /** The differences. A parent precedes its children. */
  readonly differences: readonly ZnodeDifference[];
  /** The two states that were compared. */
  readonly range: HistoryRange;
}

/** The result of {@link GroveHistory.restore}. */
export interface RestoreResult {
  /** What was done with each znode that differed, or would be done after a dry run. */
  readonly steps: readonly RestoreStep[];
  /** The number of steps with each action. */
  readonly counts: Readonly<Record<RestoreAction, number>>;
  /** `first` is the state to restore, and `last` is the state with which it was compared. */
  readonly range: HistoryRange;
}

export function historicalZnode(znode: PastZnode, withData: boolean): HistoricalZnode {
  return withAccessors({ ...znode, data: detachView(znode.data) }, znode.path, withData && znode.stat !== null);
}

/** Adds the data accessors to both sides of a change or a difference. */
export function withHistoricalZnodes<T extends Change | Difference>(item: T, withData: boolean): T & Pick<ZnodeChange, 'before' | 'after'> {
  const { before, after } = item;
  return { ...item, before: before && historicalZnode(before, withData), after: after && historicalZnode(after, withData) };
}
