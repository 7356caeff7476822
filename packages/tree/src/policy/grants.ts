import { Right } from '@grove/wire';
import type { RulePaths } from './rule-paths';

/** Flags that describe a path's descendants. They are stored in the same bit mask as the `Permission` bits. */
export const SubtreeFlag = {
  /** A descendant is readable, so the caller may see this path's name even if the path itself is not readable. */
  readableBelow: 32,
  /** A descendant is not readable. */
  hiddenBelow: 64,
  /** A rule denies reading or deleting a descendant. */
  protectedBelow: 128,
} as const;

/** A caller may see that a znode exists if any of these bits is set. */
export const VISIBLE = Right.read | SubtreeFlag.readableBelow;

/** An access rule in compiled form: its path is an index into RulePaths, and its permissions are bit masks. */
export interface CompiledRule {
  readonly pathIndex: number;
  readonly allow: number;
  readonly deny: number;
}

/** One caller's effective permissions, precomputed for every rule path (a path named by an access rule, or an ancestor of such a path). */
export class Grants {
  /** Number of rule paths visited by the last `exceptionsBelow`. */
  visited = 0;
  private readonly bits: Uint8Array;
  private boundaries: readonly string[] | undefined;

  constructor(
    private readonly paths: RulePaths,
    rules: readonly CompiledRule[],
  ) {
    const { entries: pathEntries } = paths;
    const bits = new Uint8Array(pathEntries.length);
    const denied = new Uint8Array(pathEntries.length);
    for (const { pathIndex, allow, deny } of rules) {
      bits[pathIndex] = (bits[pathIndex] ?? 0) | allow;
      denied[pathIndex] = (denied[pathIndex] ?? 0) | deny;
    }
    pathEntries.forEach(({ parent }, pathIndex) => {
      const deny = (denied[pathIndex] ?? 0) | (denied[parent] ?? 0);
      denied[pathIndex] = deny;
      bits[pathIndex] = ((bits[pathIndex] ?? 0) | (bits[parent] ?? 0)) & ~deny;
    });
    for (let pathIndex = pathEntries.length - 1; pathIndex > 0; pathIndex -= 1) {
      const own = bits[pathIndex] ?? 0;
      const parent = pathEntries[pathIndex]?.parent ?? 0;
      const marks =
        (own & Right.read ? SubtreeFlag.readableBelow : SubtreeFlag.hiddenBelow) |
        ((denied[pathIndex] ?? 0) & (Right.read | Right.delete) ? SubtreeFlag.protectedBelow : 0);
      bits[parent] = (bits[parent] ?? 0) | marks | (own & ~Right.all);
    }
    this.bits = bits;
  }

  /** The paths that are readable although their parent is not, or the reverse. They are sorted. */
  get readBoundaries(): readonly string[] {
    const differs = (index: number, parent: number): boolean => (((this.bits[index] ?? 0) ^ (this.bits[parent] ?? 0)) & Right.read) !== 0;
    return (this.boundaries ??= this.paths.entries.flatMap(({ path, parent }, index) => (differs(index, parent) ? path : [])).sort());
  }

  /** Returns the `Permission` and `SubtreeFlag` bits for the path bytes[start, end). */
  at(bytes: Uint8Array, start: number, end: number): number {
    return this.atMatchKey(this.matchKeyOf(bytes, start, end));
  }

  /**
   * Returns a key that identifies which rule path matches the given path. The key is the same for all callers: twice the index of the
   * deepest matching rule path, plus 1 for an exact match.
   */
  matchKeyOf(bytes: Uint8Array, start: number, end: number): number {
    return 2 * this.paths.find(bytes, start, end) + (this.paths.isExact ? 1 : 0);
  }

  atMatchKey(matchKey: number): number {
    const bits = this.bits[matchKey >> 1] ?? 0;
    return (matchKey & 1) === 1 ? bits : bits & Right.all;
  }

  /**
   * Returns the children whose visibility differs from that of the given path: the hidden children of a readable path, or the visible
   * children of an unreadable path. If `deep` is true, also returns the roots of hidden subtrees at deeper levels.
   */
  exceptionsBelow(bytes: Uint8Array, start: number, end: number, deep: boolean): string[] {
    const top = this.paths.find(bytes, start, end);
    const isRead = ((this.bits[top] ?? 0) & Right.read) !== 0;
    const found: string[] = [];
    const open = this.paths.isExact ? [top] : [];
    this.visited = 0;
    for (const parent of open) {
      for (const child of this.paths.entries[parent]?.children ?? []) {
        this.visited += 1;
        const bits = this.bits[child] ?? 0;
        if (isRead !== ((bits & VISIBLE) !== 0)) found.push(this.paths.entries[child]?.path ?? '');
        else if (deep && (bits & SubtreeFlag.hiddenBelow) !== 0) open.push(child);
      }
    }
    return found;
  }
}
