import type { Child, MultiPartResult, MultiReadPartResult, Stat, WatchEvent } from '@grove/wire';
import type { DataAccessors, EventAccessors } from './session';

/** The result types of the client's methods. */

/** The result of {@link GroveClient.getData}. */
export interface DataResult extends DataAccessors {
  /** The znode's data. Empty if the data is null. */
  readonly data: Uint8Array;
  /** The znode's Stat. */
  readonly stat: Stat;
  /** The zxid of the state that was read. */
  readonly zxid: number;
  /** True if the data is null rather than empty. */
  readonly noData?: true;
}

/** The result of {@link GroveClient.put}. */
export interface PutResult {
  /** The znode's Stat after the write. */
  readonly stat: Stat;
  /** True if the znode was created, false if it was updated. */
  readonly created: boolean;
  /** The zxid of the write. */
  readonly zxid: number;
}

/** The result of {@link GroveClient.update}. */
export interface UpdateResult extends PutResult, DataAccessors {
  /** The data that was written. */
  readonly data: Uint8Array;
}

/** A child in a listing. The accessors require the `withData` option. */
export interface ListedChild extends Child, DataAccessors {}

/** One page of a znode's children. */
export interface ChildrenPage {
  /** The children in this page. */
  readonly children: readonly ListedChild[];
  /** The Stat of the parent. */
  readonly stat: Stat;
  /** The zxid of the state that this page was read from. */
  readonly zxid: number;
}

/** A znode of a {@link Subtree}. */
export interface SubtreeZnode extends DataAccessors {
  /** The absolute path. */
  readonly path: string;
  /** The znode's data. Empty if the data is null or was not requested. */
  readonly data: Uint8Array;
  /** The znode's Stat. */
  readonly stat: Stat;
  /** True if the data is null rather than empty. */
  readonly noData?: true;
}

/** A subtree, or one page of it. */
export interface Subtree {
  /** The readable znodes. A parent precedes its children; siblings are unsorted. Empty if the root does not exist. */
  readonly nodes: readonly SubtreeZnode[];
  /** The paths of the znodes that the caller may not read. If a znode's ACL denies the read, its descendants are not listed. */
  readonly unreadable: readonly string[];
  /**
   * The position of the first page. A recursive `watchStream` with this `startCursor` reports every change that `nodes` may lack. It may
   * also report changes that later pages already show: ignore an event whose `zxid` is not greater than the `stat.mzxid` that `nodes`
   * has for its path.
   */
  readonly cursor: Uint8Array;
  /** The zxid of the state that the most recent page was read from. */
  readonly zxid: number;
}

/** The outcome of one operation of a `multi` or `multiRead`. The result of a `getData` operation has {@link DataAccessors}. */
export interface PartOutcome<Part extends MultiPartResult | MultiReadPartResult> {
  /** An {@link ErrorCode}; 0 on success. */
  readonly code: number;
  /** The operation's result. Null if the operation is a check or has failed. */
  readonly result:
    | Exclude<Part['result'], { readonly type: 'getData' }>
    | (Extract<Part['result'], { readonly type: 'getData' }> & DataAccessors);
}

/** A change reported by a {@link WatchStream}. */
export interface StreamEvent extends WatchEvent, EventAccessors {}
