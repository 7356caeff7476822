import { Right } from '@grove/wire';
import { utf8Bytes } from '../memory/utf8';
import { Field, NumberField } from '../memory/znode-columns';
import type { ZnodeStore } from '../state/znode-store';
import { SubtreeFlag, VISIBLE, type Grants } from './grants';

/**
 * Maximum number of steps spent filtering out znodes that the access policy hides. Once the limit is exceeded, the remaining operations of
 * a multi are rejected. This limit is needed because hidden znodes add no bytes to the response, so the response size limits do not bound
 * the filtering work.
 */
export const FILTER_STEPS_MAX = 500_000;
const STEPS_PER_LOOKUP = 16;

/** Stat fields that are returned instead of a znode's real values, computed only from the children that the caller may see. */
export interface StatMask {
  /** Whether the caller may read the znode. If false, none of the znode's own Stat fields are revealed. */
  readonly isReadable: boolean;
  readonly childCount: number;
  readonly pzxid: number;
}

/**
 * Evaluates the access policy for the current caller. Paths are checked even if their znode does not exist, so that an error code never
 * reveals whether a hidden znode exists.
 */
export class RuleCheck {
  /**
   * True if a path checked since `begin` is unreadable or has hidden descendants. While this flag is false, Stats and child lists need no
   * filtering.
   */
  mayHide = false;
  /** Work spent on filtering out hidden znodes since `begin`, counted in znodes. The value is the same on every replica. */
  steps = 0;
  private grants: Grants | null = null;
  /** For each unreadable parent, the visible children that the current iteration has not reached yet, oldest first. */
  private remainingVisible: Map<number, number[]> | null = null;

  constructor(private readonly store: ZnodeStore) {}

  begin(grants: Grants | null): void {
    this.grants = grants;
    this.mayHide = false;
    this.steps = 0;
    this.remainingVisible = null;
  }

  /** Returns the `Permission` and `SubtreeFlag` bits for the path bytes[start, end). */
  at(bytes: Uint8Array, start: number, end: number): number {
    return this.grants === null ? Right.all : this.trackHidden(this.grants.at(bytes, start, end));
  }

  private trackHidden(bits: number): number {
    if ((bits & (Right.read | SubtreeFlag.hiddenBelow)) !== Right.read) this.mayHide = true;
    return bits;
  }

  /** Returns true if the policy grants any of the bits in `right`. */
  allows(bytes: Uint8Array, start: number, end: number, right: number): boolean {
    return this.grants === null || (this.at(bytes, start, end) & right) !== 0;
  }

  allowsRow(row: number, right: number): boolean {
    const { grants } = this;
    if (grants === null) return true;
    const matchKey = this.store.ruleMatchCache?.get(row) ?? -1;
    return (this.trackHidden(grants.atMatchKey(matchKey < 0 ? this.matchKeyOf(row, grants) : matchKey)) & right) !== 0;
  }

  private matchKeyOf(row: number, grants: Grants): number {
    const { columns, arena } = this.store;
    const pathRef = columns.get(row, Field.pathRef) >>> 0;
    const start = arena.offsetOf(pathRef);
    const matchKey = grants.matchKeyOf(arena.bytesOf(pathRef), start, start + columns.get(row, Field.pathLength));
    this.store.ruleMatchCache?.set(row, matchKey);
    return matchKey;
  }

  /**
   * Starts iterating over the siblings that the caller may see. Returns `child` if it is visible, otherwise the next visible sibling, or 0
   * if there is none. The parent must have been checked against the policy first.
   */
  firstVisible(child: number): number {
    this.remainingVisible = null;
    return this.visibleFrom(child);
  }

  /** Like `firstVisible` for the first child of `parent`, but the iterations over the children of its ancestors can continue afterwards. */
  firstVisibleChild(parent: number): number {
    return this.visibleFrom(this.store.columns.get(parent, Field.firstChild));
  }

  nextVisible(child: number): number {
    return this.visibleFrom(this.store.columns.get(child, Field.nextSibling));
  }

  private visibleFrom(child: number): number {
    const { columns } = this.store;
    let row = child;
    for (; this.mayHide && row !== 0 && !this.allowsRow(row, VISIBLE); row = columns.get(row, Field.nextSibling)) {
      // Under a readable parent, scan the siblings: few can be hidden, because each hidden child needs its own rule. Under an unreadable
      // parent, millions of children may be hidden, so look up the visible children in the rules instead.
      const parent = columns.get(row, Field.parent);
      if (!this.allowsRow(parent, Right.read)) return this.nextVisibleByRules(parent, row);
      this.steps += 1;
    }
    return row;
  }

  /** Returns the next visible sibling after `hidden`. Finds that sibling through the access rules instead of scanning the sibling list. */
  private nextVisibleByRules(parent: number, hidden: number): number {
    const { columns } = this.store;
    const byAge = (one: number, other: number): number =>
      columns.getNumber(one, NumberField.czxid) - columns.getNumber(other, NumberField.czxid) ||
      columns.get(one, Field.createOrdinal) - columns.get(other, Field.createOrdinal);
    this.remainingVisible ??= new Map();
    const remaining = this.remainingVisible.getOrInsertComputed(parent, () => this.rowsOf(this.exceptionsBelow(parent, false)).sort(byAge));
    let next = remaining.at(-1);
    for (; next !== undefined && byAge(next, hidden) > 0; next = remaining.at(-1)) remaining.pop();
    return next ?? 0;
  }

  /** Counts the visible descendants of a readable znode. */
  visibleDescendants(row: number): number {
    const { columns } = this.store;
    const hidden = this.mayHide ? this.rowsOf(this.exceptionsBelow(row, true)) : [];
    return hidden.reduce((count, each) => count - 1 - columns.get(each, Field.descendants), columns.get(row, Field.descendants));
  }

  /**
   * Returns Stat fields for the znode that exclude what the caller may not see, or null if the real Stat can be returned. Whether the Stat
   * is masked depends only on the rules, not on which hidden children exist.
   */
  statMask(row: number): StatMask | null {
    const { columns } = this.store;
    const isReadable = this.allowsRow(row, Right.read);
    const exceptions = this.exceptionsBelow(row, false);
    if (isReadable && exceptions.length === 0) return null;
    const rows = this.rowsOf(exceptions);
    if (!isReadable) return { isReadable, childCount: rows.length, pzxid: 0 };
    const newest = this.visibleFrom(columns.get(row, Field.firstChild));
    return {
      isReadable,
      childCount: columns.get(row, Field.childCount) - rows.length,
      pzxid: columns.getNumber(newest || row, NumberField.czxid),
    };
  }

  private exceptionsBelow(row: number, deep: boolean): string[] {
    const path = this.store.pathOf(row);
    const paths = this.grants?.exceptionsBelow(path, 0, path.length, deep) ?? [];
    this.steps += (this.grants?.visited ?? 0) + STEPS_PER_LOOKUP * paths.length;
    return paths;
  }

  private rowsOf(paths: readonly string[]): number[] {
    return paths.map((path) => this.store.rowOf(utf8Bytes(path))).filter((row) => row !== 0);
  }
}
