import type { Json } from '@grove/wire';
import { compareNames } from '../tree/natural-order';
import { ancestorsOf } from '../tree/paths';

/** A topmost path among the changes of an entry. */
export interface TouchedRoot {
  readonly path: string;
  /** The type of the newest change of this znode. */
  readonly type: Json.ChangeType;
  /** True if the znode was created or deleted, so that the root also stands for its descendants. */
  readonly isSubtree: boolean;
}

/** Reduces changes, which are added newest first, to their topmost paths. */
export class TouchedRoots {
  private readonly touched = new Map<string, TouchedRoot>();
  private listed: readonly TouchedRoot[] | null = null;

  add({ path, type }: Pick<Json.Change, 'path' | 'type'>): void {
    const isSubtree = type === 'CHANGE_TYPE_CREATED' || type === 'CHANGE_TYPE_DELETED';
    const known = this.touched.get(path);
    if (this.isCovered(path) || (known !== undefined && (known.isSubtree || !isSubtree))) return;
    this.touched.set(path, { path, type, isSubtree });
    this.listed = null;
  }

  /** Returns the roots in natural order, in which ancestors precede their descendants. */
  list(): readonly TouchedRoot[] {
    // A created subtree arrives children first, so a path can become covered after it was added.
    this.listed ??= [...this.touched.values()]
      .filter(({ path }) => !this.isCovered(path))
      .sort((one, other) => compareNames(one.path, other.path));
    return this.listed;
  }

  private isCovered(path: string): boolean {
    return ancestorsOf(path).some((ancestor) => this.touched.get(ancestor)?.isSubtree === true);
  }
}
