import { parentOf } from '@grove/wire';
import { utf8Bytes } from '../memory/utf8';

const SLASH = 0x2f;
/** Word layout of a trie node. `pathIndex` is the index of the rule path that ends at the node, or 0. */
const Node = { byte: 0, firstChild: 1, nextSibling: 2, pathIndex: 3, words: 4 } as const;

/** A path named by a rule, or an ancestor of such a path. */
export interface RulePath {
  readonly path: string;
  /** Index of the parent, always lower than this path's index. The root, 0, is its own parent. */
  readonly parent: number;
  readonly children: number[];
}

/**
 * A byte-wise trie of the paths named by access rules, and of their ancestors. A lookup creates no string and computes no hash, regardless
 * of the number of rules.
 */
export class RulePaths {
  readonly entries: RulePath[] = [{ path: '/', parent: 0, children: [] }];
  /** True if the path passed to the last `find` is itself a rule path, and false if only one of its ancestors is. */
  isExact = false;
  private readonly numbers = new Map([['/', 0]]);
  private nodes = new Int32Array(1024);
  private used: number = Node.words;

  /** Adds a valid path and its ancestors, and returns the path's index. */
  add(path: string): number {
    const known = this.numbers.get(path);
    if (known !== undefined) return known;
    const parent = this.add(parentOf(path));
    const number = this.entries.push({ path, parent, children: [] }) - 1;
    this.entries[parent]?.children.push(number);
    this.numbers.set(path, number);
    let node = 0;
    for (const byte of utf8Bytes(path.slice(1))) node = this.childOf(node, byte) || this.addChild(node, byte);
    this.nodes[node + Node.pathIndex] = number;
    return number;
  }

  /** Returns the index of the deepest rule path that equals the path bytes[start, end) or is an ancestor of that path. */
  find(bytes: Uint8Array, start: number, end: number): number {
    const { nodes } = this;
    let pathIndex = 0;
    let node = 0;
    this.isExact = false;
    for (let at = start + 1; at < end; at += 1) {
      const byte = bytes[at] ?? 0;
      if (byte === SLASH) pathIndex = nodes[node + Node.pathIndex] || pathIndex;
      node = this.childOf(node, byte);
      if (node === 0) return pathIndex;
    }
    const own = nodes[node + Node.pathIndex] ?? 0;
    this.isExact = own !== 0 || node === 0;
    return own || pathIndex;
  }

  private childOf(node: number, byte: number): number {
    const { nodes } = this;
    let child = nodes[node + Node.firstChild] ?? 0;
    while (child !== 0 && nodes[child + Node.byte] !== byte) child = nodes[child + Node.nextSibling] ?? 0;
    return child;
  }

  private addChild(node: number, byte: number): number {
    const child = this.used;
    this.used += Node.words;
    if (this.used > this.nodes.length) {
      const larger = new Int32Array(2 * this.nodes.length);
      larger.set(this.nodes);
      this.nodes = larger;
    }
    this.nodes[child + Node.byte] = byte;
    this.nodes[child + Node.nextSibling] = this.nodes[node + Node.firstChild] ?? 0;
    this.nodes[node + Node.firstChild] = child;
    return child;
  }
}
