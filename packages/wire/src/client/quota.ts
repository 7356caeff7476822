/**
 * The limits on a subtree. The subtree's root counts towards the limits, and a limit of −1 means unlimited. Exceeding a hard limit causes
 * the write to be rejected, while exceeding a soft limit only produces a warning.
 */
export interface Quota {
  /** Hard limit on the number of znodes. */
  readonly countHard: number;
  /** Soft limit on the number of znodes. */
  readonly countSoft: number;
  /** Hard limit on the total data size, in bytes. */
  readonly bytesHard: number;
  /** Soft limit on the total data size, in bytes. */
  readonly bytesSoft: number;
}

/** In place of a limit in a setQuota request, keeps the limit that the quota has. Requires feature level 9. */
export const KEEP_LIMIT = -2;

/** A quota and its current usage. */
export interface QuotaUse {
  /** The root of the subtree. */
  readonly path: string;
  /** The limits that are set on the subtree. */
  readonly quota: Quota;
  /** The current number of znodes. */
  readonly count: number;
  /** The current data size, in bytes. */
  readonly bytes: number;
}
