import { isWithin } from '@grove/wire/client/znode-path';
import { commonRootOf } from '../tree-relations';
import { ancestorsOf, isReserved } from '../tree/paths';
import type { HistoryEntry } from './history-entry';
import type { TouchedRoot } from './touched-roots';

/** Each root needs its own history query. An entry with more roots is restored at their common ancestor. */
export const ROOTS_MAX = 20;

export interface RestoreRoot {
  readonly path: string;
  /** False if only the znode's own data, ACL or sequence counter changed. */
  readonly isSubtree: boolean;
}

/** The znodes or subtrees to restore, and the zxid of the state to return to. */
export interface RestoreTarget {
  /** In the order in which they are restored. */
  readonly roots: readonly RestoreRoot[];
  readonly zxid: number;
  /** If `roots` is only the common ancestor of the changed paths, those paths. Otherwise null. */
  readonly widenedFrom: readonly RestoreRoot[] | null;
  /** True if the entry both created and deleted znodes, as a move does. */
  readonly mayBeMove: boolean;
}

export type RestoreMoment = 'before' | 'after';

/** Returns a test for the paths that a restore at the common ancestor must not write, because the entry did not change them. */
export function unrelatedPathsOf({ widenedFrom }: RestoreTarget): (path: string, isCreation: boolean) => boolean {
  if (widenedFrom === null) return () => false;
  const roots = new Map(widenedFrom.map(({ path, isSubtree }) => [path, isSubtree]));
  const parents = new Set(widenedFrom.flatMap(({ path }) => ancestorsOf(path)));
  return (path, isCreation) => !(roots.has(path) || (isCreation && parents.has(path)) || ancestorsOf(path).some((each) => roots.get(each)));
}

/** Returns the target that restores the paths of an entry, or the given ones, to their state before or after the entry. */
export function restoreTargetOf(entry: HistoryEntry, moment: RestoreMoment, touched = entry.roots): RestoreTarget {
  const zxid = moment === 'before' ? Number(entry.oldest.zxid) - 1 : Number(entry.newest.zxid);
  const roots = touched.filter(({ path }) => !isReserved(path));
  const mayBeMove = ['CHANGE_TYPE_CREATED', 'CHANGE_TYPE_DELETED'].every((requiredType) => roots.some(({ type }) => type === requiredType));
  if (roots.length > ROOTS_MAX) {
    const path = roots.map((root) => root.path).reduce(commonRootOf);
    return { roots: [{ path, isSubtree: true }], zxid, widenedFrom: roots, mayBeMove };
  }
  // The subtrees to recreate come first, after their changed ancestors, because a replica undoes the destination of a move only after
  // its source is back.
  const removed = moment === 'before' ? 'CHANGE_TYPE_CREATED' : 'CHANGE_TYPE_DELETED';
  const recreated = roots.filter(({ type, isSubtree }) => isSubtree && type !== removed);
  const rankOf = ({ path, isSubtree }: TouchedRoot): number =>
    Number(isSubtree) + (recreated.some((root) => isWithin(root.path, path)) ? 0 : 2);
  return { roots: roots.sort((one, other) => rankOf(one) - rankOf(other)), zxid, widenedFrom: null, mayBeMove };
}
