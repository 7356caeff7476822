/** What an ordering run records. Every write has a unique value. */

/** A change to one znode. The changes of a multi have the same zxid and value. */
export interface AppliedChange {
  readonly zxid: number;
  readonly path: string;
  readonly data: string;
}

/** The value with which the test creates each znode. */
export const INITIAL = 'initial';

export type Outcome =
  /** `zxid` is the `mzxid` in the result. */
  | { readonly type: 'written'; readonly zxid: number }
  | { readonly type: 'read'; readonly zxid: number; readonly data: string }
  | { readonly type: 'unknown' }
  | { readonly type: 'failed'; readonly error: string };

/** One call of a client. */
export interface CallRecord {
  /** The znodes that the call writes, or the one that it reads. */
  readonly paths: readonly [string, ...string[]];
  /** The value to write. Absent for a read. */
  readonly value?: string;
  readonly outcome: Outcome;
  /** The value of the first path in the cache when the outcome was delivered, or null if the path was missing. Absent if not read. */
  readonly cached?: string | null;
  /** True if the cache had not yet reloaded after the end of its session. */
  readonly cacheReloading?: boolean;
  /** The index of the client's watch, and how many events it had supplied when the outcome was delivered. Null if it had ended or was not polled. */
  readonly watch: { readonly index: number; readonly eventCount: number } | null;
}

export interface WatchRecord {
  /** The watch must report every change after this zxid. It may have started earlier. */
  readonly afterZxid: number;
  /** `data` is empty if the replica no longer had the value (P7). */
  readonly events: AppliedChange[];
}

export interface ClientHistory {
  readonly name: string;
  /** In call order. */
  readonly calls: CallRecord[];
  readonly watches: WatchRecord[];
}
