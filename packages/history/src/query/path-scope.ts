import { PathScan, utf8Bytes } from '@grove/tree';
import type { ChangeBatch } from '../history-source';
import { badArguments } from './query-errors';

const SLASH = 0x2f;

/** Returns the end of the parent's path in bytes[start, end). The parent of the root is the root. */
export function parentEndOf(bytes: Uint8Array, start: number, end: number): number {
  let at = end - 1;
  while (at > start && bytes[at] !== SLASH) at -= 1;
  return at === start ? start + 1 : at;
}

/** A znode and its descendants down to a depth. The methods take a valid path as bytes[start, end). */
export class PathScope {
  /** `depth` is the number of levels below the root. */
  constructor(
    readonly root: Uint8Array,
    readonly depth: number,
  ) {}

  /** Throws BADARGUMENTS if the path is invalid. */
  static of(path: string, depth: number): PathScope {
    const root = utf8Bytes(path);
    if (!new PathScan().scan(root, 0, root.length, false)) {
      throw badArguments('invalid path; use an absolute path without a trailing slash, such as /app/config');
    }
    return new PathScope(root, depth);
  }

  /** Returns true for the root and for its descendants at any depth. */
  isInSubtree(bytes: Uint8Array, start: number, end: number): boolean {
    const { root } = this;
    const { length } = root;
    if (length === 1) return true;
    if (end - start !== length && (end - start < length || bytes[start + length] !== SLASH)) return false;
    // Paths usually differ near their end.
    for (let at = length - 1; at > 0; at -= 1) if (bytes[start + at] !== root[at]) return false;
    return true;
  }

  /** Returns the index of the first change in the subtree, searching from `from` towards `end` in either direction, or `end`. */
  nextInSubtree({ paths, pathEnds }: ChangeBatch, from: number, end: number): number {
    const step = from < end ? 1 : -1;
    let index = from;
    while (index !== end && !this.isInSubtree(paths, index === 0 ? 0 : (pathEnds[index - 1] ?? 0), pathEnds[index] ?? 0)) index += step;
    return index;
  }

  includes(bytes: Uint8Array, start: number, end: number): boolean {
    if (!this.isInSubtree(bytes, start, end)) return false;
    if (this.depth === Infinity || end - start === this.root.length) return true;
    let levels = 1;
    for (let at = start + this.root.length + 1; at < end && levels <= this.depth; at += 1) if (bytes[at] === SLASH) levels += 1;
    return levels <= this.depth;
  }

  /** Returns a scope that includes this one and another. */
  union({ root }: PathScope): PathScope {
    const endsComponent = (path: Uint8Array, at: number): boolean => at === path.length || path[at] === SLASH;
    let shared = 1;
    while (shared < root.length && root[shared] === this.root[shared]) shared += 1;
    const isAncestor = endsComponent(root, shared) && endsComponent(this.root, shared);
    return new PathScope(root.subarray(0, isAncestor ? shared : parentEndOf(root, 0, shared)), Infinity);
  }

  /** Returns the smallest scope that includes this one and all ancestors of its root, except `/`. */
  withAncestors(): PathScope {
    const slash = this.root.indexOf(SLASH, 1);
    return new PathScope(slash < 0 ? this.root : this.root.subarray(0, slash), Infinity);
  }
}
