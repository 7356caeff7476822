import type { SavedState } from './saved-state';

/** The size of a znode and all its descendants. */
export interface SubtreeSize {
  readonly path: string;
  readonly znodes: number;
  /** Total data size, in bytes. */
  readonly bytes: number;
}

/** Size statistics of a saved state, collected in one traversal. */
export interface StateSizes {
  /** Number of znodes of each kind. */
  readonly kinds: Readonly<Record<string, number>>;
  /** Total data size of all znodes, in bytes. */
  readonly bytes: number;
  /** The size of the subtree under each znode that has children. */
  readonly subtrees: readonly SubtreeSize[];
}

export function sizesOf(state: SavedState, root = '/'): StateSizes {
  const kinds: Record<string, number> = {};
  const subtrees: SubtreeSize[] = [];
  let bytes = 0;
  /**
   * Ancestors of the current znode, root first. Each entry records the znode and byte totals at the moment the traversal reached that
   * ancestor.
   */
  const ancestors: { readonly path: string; readonly prefix: string; readonly znodesBefore: number; readonly bytesBefore: number }[] = [];
  let znodes = 0;
  const leave = (): void => {
    const left = ancestors.pop();
    if (left !== undefined) subtrees.push({ path: left.path, znodes: znodes - left.znodesBefore, bytes: bytes - left.bytesBefore });
  };
  for (const { path, stat } of state.walk(root)) {
    while (ancestors.length > 0 && !path.startsWith(ancestors[ancestors.length - 1]?.prefix ?? '')) leave();
    if (stat.numChildren > 0) ancestors.push({ path, prefix: path === '/' ? '/' : `${path}/`, znodesBefore: znodes, bytesBefore: bytes });
    kinds[stat.kind] = (kinds[stat.kind] ?? 0) + 1;
    znodes += 1;
    bytes += stat.dataLength;
  }
  while (ancestors.length > 0) leave();
  return { kinds, bytes, subtrees };
}
