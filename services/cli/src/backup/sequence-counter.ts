import type { SavedState } from '@grove/backup';
import { sequenceCounterOf } from '../mirror/side';

/** Returns true if the path ends like that of a sequential znode. */
export function isSequentialName(path: string): boolean {
  return /\d{10}$/.test(path);
}

/**
 * The largest increase that a restore or a copy applies to the sequence counter of a parent that has no sequential children,
 * if it cannot use AdvanceSequence. If a larger increase is needed, the counter is not restored. Raising a counter by a million takes about a minute, and such values are common in a recovered
 * cluster: disaster recovery adds a million to the counter of every znode that ever had a child.
 */
export const RAISE_WITHOUT_SEQUENTIAL_CHILD_MAX = 10_000;

/** The sequence counter of a znode in a backup. */
export interface SequenceCounter {
  /** Number of children ever created, which is the next sequence number. */
  readonly count: number;
  /** Number of children that the restore creates. Creating each child advances the counter by one. */
  readonly restored: number;
  /** True if the backup has a child with a sequential name. */
  readonly hasSequentialChild: boolean;
  /** True if temporary children would take too long to raise the counter, so that only AdvanceSequence can restore it. */
  readonly isSkipped: boolean;
}

export function counterOf(state: SavedState, path: string): SequenceCounter {
  const stat = state.stat(path);
  const count = stat === null ? 0 : sequenceCounterOf(stat);
  if (count === 0) return { count, restored: 0, hasSequentialChild: false, isSkipped: false };
  const children = state.children(path);
  const restored = children.filter((child) => child.stat.kind !== 'ephemeral').length;
  const hasSequentialChild = children.some((child) => isSequentialName(child.path));
  return { count, restored, hasSequentialChild, isSkipped: !hasSequentialChild && count - restored > RAISE_WITHOUT_SEQUENTIAL_CHILD_MAX };
}
