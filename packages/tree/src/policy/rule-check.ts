import { Right } from '@grove/wire';
import { utf8Bytes } from '../memory/utf8';
import { Field, NumberField } from '../memory/znode-columns';
import type { ZnodeStore } from '../state/znode-store';
import { Mark, VISIBLE, type Grants } from './grants';

/** What a Stat may tell in the place of the truth: it is computed from visible children alone. */
export interface StatMask {
  /** False: nothing of the znode itself is shown. */
  readonly isRead: boolean;
  readonly childCount: number;
  readonly pzxid: number;
}

/**
 * What the rules let the caller at hand do and see. They are asked by path, before the znode is looked up, so that no error tells whether
 * something hidden exists.
 */
export class RuleCheck {
  /** One of the paths asked about since `begin` has something to hide. While it is false, Stats and lists are given as they are. */
  mayHide = false;
  private grants: Grants | null = null;

  constructor(private readonly store: ZnodeStore) {}

  begin(grants: Grants | null): void {
    this.grants = grants;
    this.mayHide = false;
  }

  /** Bits of `Right` and `Mark` for the path bytes[start, end). */
  at(bytes: Uint8Array, start: number, end: number): number {
    if (this.grants === null) return Right.all;
    const bits = this.grants.at(bytes, start, end);
    if ((bits & (Right.read | Mark.hidesBelow)) !== Right.read) this.mayHide = true;
    return bits;
  }

  /** One of the bits in `right` is enough. */
  allows(bytes: Uint8Array, start: number, end: number, right: number): boolean {
    return this.grants === null || (this.at(bytes, start, end) & right) !== 0;
  }

  allowsRow(row: number, right: number): boolean {
    if (this.grants === null) return true;
    const { columns, arena } = this.store;
    const pathRef = columns.get(row, Field.pathRef) >>> 0;
    const start = arena.offsetOf(pathRef);
    return this.allows(arena.bytesOf(pathRef), start, start + columns.get(row, Field.pathLength), right);
  }

  /** This child or the next sibling that the caller may see; 0 for none. Their parent was asked about. */
  visibleFrom(child: number): number {
    let row = child;
    while (this.mayHide && row !== 0 && !this.allowsRow(row, VISIBLE)) row = this.store.columns.get(row, Field.nextSibling);
    return row;
  }

  /** Of a znode that may be read. */
  visibleDescendants(row: number): number {
    const { columns } = this.store;
    const hidden = this.mayHide ? this.rowsOf(this.exceptionsBelow(row, true)) : [];
    return hidden.reduce((count, each) => count - 1 - columns.get(each, Field.descendants), columns.get(row, Field.descendants));
  }

  /** Null: the Stat is shown as it is. That depends on the rules alone, not on which hidden children exist. */
  statMask(row: number): StatMask | null {
    const { columns } = this.store;
    const isRead = this.allowsRow(row, Right.read);
    const exceptions = this.exceptionsBelow(row, false);
    if (isRead && exceptions.length === 0) return null;
    const rows = this.rowsOf(exceptions);
    if (!isRead) return { isRead, childCount: rows.length, pzxid: 0 };
    const newest = this.visibleFrom(columns.get(row, Field.firstChild));
    return {
      isRead,
      childCount: columns.get(row, Field.childCount) - rows.length,
      pzxid: columns.getNumber(newest || row, NumberField.czxid),
    };
  }

  private exceptionsBelow(row: number, deep: boolean): string[] {
    const path = this.store.pathOf(row);
    return this.grants?.exceptionsBelow(path, 0, path.length, deep) ?? [];
  }

  private rowsOf(paths: readonly string[]): number[] {
    return paths.map((path) => this.store.rowOf(utf8Bytes(path))).filter((row) => row !== 0);
  }
}
