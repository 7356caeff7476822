import { parentOf } from '@grove/wire/client/znode-path';
import { childOf, nameOf } from './paths';
import { has, insert, merged, lowerBound, remove } from './sorted-names';

/** A row of the tree view. */
export interface Row {
  readonly path: string;
  readonly name: string;
  /** Depth of the znode in the tree, starting at 1 for the root. */
  readonly level: number;
  readonly isOpen: boolean;
  /** 1-based position of the znode among its siblings. */
  readonly position: number;
  readonly siblings: number;
}

/** An expanded znode. */
class OpenNode {
  names: string[] = [];
  readonly opened = new Map<string, OpenNode>();
  /**
   * Names of the children that were deleted while the child list was loading, each with the zxid of its deletion. A page of children that
   * was read before the deletion may still contain the name.
   */
  readonly deleted = new Map<string, number>();
  isReading = true;
  isComplete = false;

  /** Returns the expanded children with their indexes, in order. */
  openChildren(): { readonly position: number; readonly node: OpenNode }[] {
    return [...this.opened]
      .map(([name, node]) => ({ name, position: lowerBound(this.names, name), node }))
      .filter(({ name, position }) => this.names[position] === name)
      .sort((one, other) => one.position - other.position);
  }

  /** Returns the number of rows that this znode's descendants occupy. */
  lines(): number {
    return this.openChildren().reduce((sum, { node }) => sum + node.lines(), this.names.length);
  }
}

/**
 * The rows of a partially expanded tree. Rows are computed on demand and never stored as a flat list, because a parent can have 100,000
 * children while the screen shows about 40.
 */
export class TreeRows {
  private root: OpenNode | null = null;

  /** Number of rows, including the root. */
  get count(): number {
    return 1 + (this.root?.lines() ?? 0);
  }

  /** Paths of all expanded znodes, parents first. */
  get openPaths(): readonly string[] {
    const paths: string[] = [];
    const visit = (path: string, node: OpenNode): void => {
      paths.push(path);
      for (const [name, child] of node.opened) visit(childOf(path, name), child);
    };
    if (this.root !== null) visit('/', this.root);
    return paths;
  }

  isOpen(path: string): boolean {
    return this.find(path) !== null;
  }

  /** Returns true if all children have been loaded. */
  isComplete(path: string): boolean {
    return this.find(path)?.isComplete === true;
  }

  childrenKnown(path: string): number {
    return this.find(path)?.names.length ?? 0;
  }

  /** Expands a znode. Its parent must be expanded. */
  open(path: string): void {
    if (path === '/') this.root ??= new OpenNode();
    else if (!this.isOpen(path)) this.find(parentOf(path))?.opened.set(nameOf(path), new OpenNode());
  }

  close(path: string): void {
    if (path === '/') this.root = null;
    else this.find(parentOf(path))?.opened.delete(nameOf(path));
  }

  /** Prepares to reload a znode's children. Expanded children stay expanded if they still exist after the reload. */
  clear(path: string): void {
    const node = this.find(path);
    if (node === null) return;
    node.names = [];
    node.deleted.clear();
    node.isReading = true;
    node.isComplete = false;
  }

  /** Adds a page of children that was read at `zxid`. */
  addPage(path: string, names: readonly string[], zxid: number): void {
    const node = this.find(path);
    if (node === null) return;
    node.names = merged(
      node.names,
      names.filter((name) => (node.deleted.get(name) ?? 0) <= zxid),
    );
  }

  /** Records that loading a znode's children has finished. `isComplete` is false if some pages of children were not read. */
  finish(path: string, isComplete = true): void {
    const node = this.find(path);
    if (node === null) return;
    node.isReading = false;
    node.isComplete = isComplete;
    node.deleted.clear();
    for (const name of node.opened.keys()) if (!has(node.names, name)) node.opened.delete(name);
  }

  created(path: string): void {
    const parent = path === '/' ? null : this.find(parentOf(path));
    if (parent === null) return;
    parent.deleted.delete(nameOf(path));
    insert(parent.names, nameOf(path));
  }

  deleted(path: string, zxid: number): void {
    const parent = path === '/' ? null : this.find(parentOf(path));
    if (parent === null) return;
    const name = nameOf(path);
    if (parent.isReading) parent.deleted.set(name, zxid);
    remove(parent.names, name);
    parent.opened.delete(name);
  }

  /** Returns up to `count` rows, starting at index `first`. */
  slice(first: number, count: number): readonly Row[] {
    const rows: Row[] = [];
    if (first <= 0 && count > 0) {
      rows.push({ path: '/', name: '/', level: 1, isOpen: this.root !== null, position: 1, siblings: 1 });
    }
    if (this.root !== null) this.collect(this.root, '/', 2, Math.max(0, first - 1), count, rows);
    return rows;
  }

  /** Returns the row index of a znode, or -1 if it has no row. */
  indexOf(path: string): number {
    if (path === '/') return 0;
    let index = 0;
    let node = this.root;
    for (const name of path.slice(1).split('/')) {
      if (node === null || !has(node.names, name)) return -1;
      const position = lowerBound(node.names, name);
      const before = node.openChildren().filter((child) => child.position < position);
      index += 1 + position + before.reduce((sum, child) => sum + child.node.lines(), 0);
      node = node.opened.get(name) ?? null;
    }
    return index;
  }

  /**
   * Appends the rows of `node`'s descendants to `rows`, skipping the first `skip` rows. Returns the number of rows that remain to be
   * skipped.
   */
  private collect(node: OpenNode, path: string, level: number, skip: number, count: number, rows: Row[]): number {
    let left = skip;
    let from = 0;
    /** Appends the rows of the children in the range [from, to). */
    const add = (to: number, isLastOpen: boolean): void => {
      const passed = Math.min(left, to - from);
      for (let position = from + passed; position < to && rows.length < count; position += 1) {
        const name = node.names[position] ?? '';
        const isOpen = isLastOpen && position === to - 1;
        rows.push({ path: childOf(path, name), name, level, isOpen, position: position + 1, siblings: node.names.length });
      }
      left -= passed;
      from = to;
    };
    for (const child of node.openChildren()) {
      add(child.position + 1, true);
      if (rows.length >= count) return 0;
      const lines = left > 0 ? child.node.lines() : 0;
      if (left > 0 && left >= lines) left -= lines;
      else left = this.collect(child.node, childOf(path, node.names[child.position] ?? ''), level + 1, left, count, rows);
    }
    add(node.names.length, false);
    return left;
  }

  private find(path: string): OpenNode | null {
    if (path === '/') return this.root;
    let node = this.root;
    for (const name of path.slice(1).split('/')) node = node?.opened.get(name) ?? null;
    return node;
  }
}
