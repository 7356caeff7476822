import { CauseMessage } from '@grove/wire';
import { PathScan } from '../memory/path-scan';
import { utf8Bytes } from '../memory/utf8';
import { Field, NumberField } from '../memory/znode-columns';
import type { QuotaOverrun } from '../types';
import { QuotaPaths } from './quota-paths';
import {
  limitsOf,
  QUOTA_ZNODE_PATH_BYTES_MIN,
  quotaZnodeOf,
  statsText,
  statsZnodePath,
  type QuotaLimits,
  type QuotaZnode,
} from './quota-znodes';
import type { UndoLog } from './undo-log';
import type { ZnodeStore } from './znode-store';

/** Maximum number of quotas. */
export const QUOTAS_MAX = 10_000;

/** The objects of an entry, and the size of its paths as a multiple of the quota's path. */
const ENTRY_BYTES = 1_000;
const PATH_COPIES = 7;

const { imul } = Math;
const SLASH = 0x2f;
const HASH_BASIS = 0x811c9dc5 | 0;
const HASH_FACTOR = 0x01000193;
/** Row number of the root znode. The constant is duplicated from tree-state.ts to avoid a circular import. */
const ROOT_ROW = 1;
const SYSTEM_ROW = 2;
const SYSTEM_PATH = utf8Bytes('/zookeeper');

/** A path with its PathIndex hash. */
interface IndexedPath {
  readonly bytes: Uint8Array;
  readonly hash: number;
}

export interface QuotaEntry {
  readonly path: string;
  readonly root: IndexedPath;
  readonly stats: IndexedPath;
  limits: QuotaLimits;
}

/**
 * Quota limits, with exactly one entry per `zookeeper_limits` znode. The table is derived from those znodes, so it is not part of the state
 * checksum or of snapshots, and it is rolled back with the znodes if a multi fails. Quotas do not nest, so a znode counts towards at most
 * one quota. As in ZooKeeper, a quota remains when the znode at its path is deleted.
 *
 * Usage comes from the descendant counts that every znode keeps, so setting a quota does not scan its subtree. Usage is written to the
 * `zookeeper_stats` znodes after each log entry.
 */
export class QuotaTable {
  private readonly byPath = new Map<string, QuotaEntry>();
  /** Quotas indexed by the hash of their path. The quota on `/` is kept in `root` instead. */
  private readonly byHash = new Map<number, QuotaEntry[]>();
  private root: QuotaEntry | null = null;
  private readonly paths = new QuotaPaths();
  private readonly scan = new PathScan();
  /** Quotas whose stats znodes may be stale. */
  private readonly staleStats = new Set<QuotaEntry>();
  /** If true, the log entry being applied is not rejected for exceeding a hard limit. */
  warnsOnly = false;

  constructor(private readonly store: ZnodeStore) {}

  get size(): number {
    return this.byPath.size;
  }

  /** Estimates the memory of the entries. Iterates over all of them. */
  get heldBytes(): number {
    return this.byPath.values().reduce((bytes, { root }) => bytes + ENTRY_BYTES + PATH_COPIES * root.bytes.length, 0);
  }

  get(path: string): QuotaEntry | undefined {
    return this.byPath.get(path);
  }

  /** Returns all quotas, sorted by path in UTF-16 code unit order. */
  sorted(): readonly QuotaEntry[] {
    return [...this.byPath.values()].sort((a, b) => (a.path < b.path ? -1 : 1));
  }

  /** Returns the reason why a quota cannot be added on this path, or '' if it can be added or already exists. */
  validateNewQuota(path: string): string {
    if (this.byPath.has(path)) {
      return '';
    }
    if (this.paths.hasAboveOrBelow(path)) {
      return CauseMessage.NESTED_QUOTA;
    }
    return this.byPath.size >= QUOTAS_MAX ? CauseMessage.TOO_MANY_QUOTAS : '';
  }

  /**
   * Checks the quota rules for creating the znode at path[start, end) together with its missing parents. The paths of the missing parents
   * end at offsets after `existingEnd`, up to and including `parentEnd`. Returns an error message, or '' if the creation is allowed. A
   * `zookeeper_limits` znode cannot be created implicitly as a parent, because that could nest quotas.
   */
  validateCreation(path: Uint8Array, start: number, end: number, parentEnd: number, existingEnd: number): string {
    for (let at = existingEnd + 1; at <= parentEnd; at += 1) {
      if ((at === parentEnd || path[at] === SLASH) && quotaZnodeOf(path, start, at)?.kind === 'limits') {
        return 'a zookeeper_limits znode cannot be created implicitly as a parent';
      }
    }
    const znode = quotaZnodeOf(path, start, end);
    return znode?.kind === 'limits' ? this.validateNewQuota(znode.path) : '';
  }

  /**
   * Called after a znode is created, changed or deleted. The znode's path and data are readable during the call, even if it was just
   * deleted.
   */
  rowChanged(row: number, exists: boolean): void {
    const { columns, arena } = this.store;
    const length = columns.get(row, Field.pathLength);
    if (this.byPath.size === 0 && length < QUOTA_ZNODE_PATH_BYTES_MIN) {
      return;
    }
    const pathRef = columns.get(row, Field.pathRef) >>> 0;
    const start = arena.offsetOf(pathRef);
    const bytes = arena.bytesOf(pathRef);
    const znode = quotaZnodeOf(bytes, start, start + length);
    if (znode !== null) {
      this.quotaZnodeChanged(znode, row, exists);
    } else if (this.byPath.size !== 0) {
      const entry = this.covering(bytes, start, start + length);
      if (entry !== null) {
        this.staleStats.add(entry);
      }
    }
  }

  /** Called after a znode's data is replaced by data of the same length. */
  dataOverwritten(row: number): void {
    const znode = this.byPath.size === 0 ? null : this.quotaZnodeIn(row);
    if (znode !== null) {
      this.quotaZnodeChanged(znode, row, true);
    }
  }

  /** Returns the number of znodes in the quota's subtree, including its root. */
  countOf(entry: QuotaEntry): number {
    const row = this.rowOf(entry.root);
    const { columns } = this.store;
    const count = row === 0 ? 0 : 1 + columns.get(row, Field.descendants);
    return row === ROOT_ROW ? count - 1 - columns.get(SYSTEM_ROW, Field.descendants) : count;
  }

  /** Returns the total data size of the quota's subtree. */
  bytesOf(entry: QuotaEntry): number {
    const row = this.rowOf(entry.root);
    const bytes = row === 0 ? 0 : this.bytesFrom(row);
    return row === ROOT_ROW ? bytes - this.bytesFrom(SYSTEM_ROW) : bytes;
  }

  /**
   * Returns false if creating the znode at path[start, end) would exceed a hard limit. `nodes` is the number of znodes to create, including
   * missing parents, and `dataBytes` is the data size of the final znode.
   */
  admitsCreation(path: Uint8Array, start: number, end: number, nodes: number, dataBytes: number): boolean {
    if (this.byPath.size === 0 || this.warnsOnly) {
      return true;
    }
    const entry = this.covering(path, start, end);
    if (entry === null) {
      return true;
    }
    let within = 1;
    for (let i = start + (entry === this.root ? 0 : entry.root.bytes.length); i < end; i += 1) {
      within += path[i] === SLASH ? 1 : 0;
    }
    const { countHard, bytesHard } = entry.limits;
    return (
      (countHard < 0 || this.countOf(entry) + Math.min(nodes, within) <= countHard) &&
      (bytesHard < 0 || dataBytes === 0 || this.bytesOf(entry) + dataBytes <= bytesHard)
    );
  }

  /** Returns false if growing the znode's data to `dataBytes` would exceed a hard limit. Shrinking is always allowed. */
  admitsData(row: number, dataBytes: number): boolean {
    if (this.byPath.size === 0 || this.warnsOnly) {
      return true;
    }
    const more = dataBytes - this.store.columns.get(row, Field.dataLength);
    const entry = more > 0 ? this.coveringRow(row) : null;
    return entry === null || entry.limits.bytesHard < 0 || this.bytesOf(entry) + more <= entry.limits.bytesHard;
  }

  /**
   * Updates the quota table for a znode that was loaded from a snapshot. The stats znodes need no update, because they are already current
   * in a snapshot.
   */
  restore(row: number): void {
    const znode = this.quotaZnodeIn(row);
    if (znode?.kind === 'limits') {
      this.add(znode.path, this.limitsIn(row));
      this.staleStats.clear();
    }
  }

  /** Returns the limits that are currently exceeded. */
  overruns(): readonly QuotaOverrun[] {
    const found: QuotaOverrun[] = [];
    for (const entry of this.byPath.values()) {
      const { path, limits } = entry;
      const checkLimits = (of: 'count' | 'bytes', used: number, soft: number, hard: number): void => {
        if (soft >= 0 && used > soft) {
          found.push({ path, isHard: false, of, used, limit: soft });
        }
        if (hard >= 0 && used > hard) {
          found.push({ path, isHard: true, of, used, limit: hard });
        }
      };
      checkLimits('count', this.countOf(entry), limits.countSoft, limits.countHard);
      checkLimits('bytes', this.bytesOf(entry), limits.bytesSoft, limits.bytesHard);
    }
    return found;
  }

  /**
   * Writes the current usage to the existing stats znodes. As in ZooKeeper, this changes no version or timestamp and triggers no watch.
   * Pass `undo` during a multi.
   */
  flushStats(undo: UndoLog | null = null): void {
    if (this.staleStats.size === 0) {
      return;
    }
    for (const entry of this.staleStats) {
      const row = this.rowOf(entry.stats);
      const text = row === 0 ? NO_BYTES : utf8Bytes(this.statsTextOf(entry));
      if (row !== 0 && !this.store.holdsData(row, text)) {
        undo?.rewritten(row);
        this.store.rewriteData(row, text, undo !== null);
      }
    }
    this.staleStats.clear();
  }

  statsTextOf(entry: QuotaEntry): string {
    return statsText(this.countOf(entry), this.bytesOf(entry));
  }

  /**
   * Verifies that the quota table matches the limits znodes in `rows`, and that the stats znodes match the actual usage. Throws on a
   * mismatch. Used by consistency checks.
   */
  audit(rows: Iterable<number>): void {
    let found = 0;
    for (const row of rows) {
      const znode = this.quotaZnodeIn(row);
      const entry = znode === null ? undefined : this.byPath.get(znode.path);
      if (znode?.kind === 'limits') {
        found += 1;
        if (!this.hasLimitsOf(row)) {
          throw new Error(`the quota limits of ${znode.path} do not match its limits znode`);
        }
      } else if (entry !== undefined && !this.store.holdsData(row, utf8Bytes(this.statsTextOf(entry)))) {
        throw new Error(`the stats znode of ${entry.path} should contain ${this.statsTextOf(entry)}`);
      }
    }
    if (found !== this.byPath.size) {
      throw new Error(`found ${found} limits znodes, but ${this.byPath.size} quotas`);
    }
  }

  /** Returns false if the znode is a limits znode whose limits differ from those in this table. */
  hasLimitsOf(row: number): boolean {
    const znode = this.quotaZnodeIn(row);
    return znode?.kind !== 'limits' || JSON.stringify(this.byPath.get(znode.path)?.limits) === JSON.stringify(this.limitsIn(row));
  }

  private quotaZnodeChanged({ kind, path }: QuotaZnode, row: number, exists: boolean): void {
    const known = this.byPath.get(path);
    if (kind === 'stats') {
      if (known !== undefined && exists) {
        this.staleStats.add(known);
      }
    } else if (!exists) {
      this.remove(path);
    } else if (known !== undefined) {
      known.limits = this.limitsIn(row);
    } else {
      this.add(path, this.limitsIn(row));
    }
  }

  private add(path: string, limits: QuotaLimits): void {
    const root = this.indexed(path);
    const entry: QuotaEntry = { path, root, stats: this.indexed(statsZnodePath(path)), limits };
    this.staleStats.add(entry);
    this.byPath.set(path, entry);
    this.paths.add(path);
    if (path === '/') {
      this.root = entry;
      return;
    }
    this.byHash.getOrInsert(hashOf(root.bytes), []).push(entry);
  }

  private remove(path: string): void {
    const entry = this.byPath.get(path);
    if (entry === undefined) {
      return;
    }
    this.byPath.delete(path);
    this.paths.remove(path);
    this.staleStats.delete(entry);
    if (entry === this.root) {
      this.root = null;
      return;
    }
    const hash = hashOf(entry.root.bytes);
    const left = (this.byHash.get(hash) ?? []).filter((other) => other !== entry);
    if (left.length === 0) {
      this.byHash.delete(hash);
    } else {
      this.byHash.set(hash, left);
    }
  }

  private limitsIn(row: number): QuotaLimits {
    const { columns, arena } = this.store;
    const length = columns.get(row, Field.dataLength);
    const dataRef = columns.get(row, Field.dataRef) >>> 0;
    const start = length === 0 ? 0 : arena.offsetOf(dataRef);
    return limitsOf(length === 0 ? NO_BYTES : arena.bytesOf(dataRef), start, start + length);
  }

  private quotaZnodeIn(row: number): QuotaZnode | null {
    const { columns, arena } = this.store;
    const pathRef = columns.get(row, Field.pathRef) >>> 0;
    const start = arena.offsetOf(pathRef);
    return quotaZnodeOf(arena.bytesOf(pathRef), start, start + columns.get(row, Field.pathLength));
  }

  private coveringRow(row: number): QuotaEntry | null {
    const { columns, arena } = this.store;
    const pathRef = columns.get(row, Field.pathRef) >>> 0;
    const start = arena.offsetOf(pathRef);
    return this.covering(arena.bytesOf(pathRef), start, start + columns.get(row, Field.pathLength));
  }

  /** Returns the quota on the path or on one of its ancestors. */
  covering(path: Uint8Array, start: number, end: number): QuotaEntry | null {
    if (this.root !== null) {
      return isSystemPath(path, start, end) ? null : this.root;
    }
    let hash = HASH_BASIS;
    for (let i = start; i <= end; i += 1) {
      const byte = i === end ? SLASH : (path[i] ?? 0);
      if (byte === SLASH && i > start) {
        for (const entry of this.byHash.get(hash) ?? []) {
          if (entry.root.bytes.length === i - start && matchesAt(entry.root.bytes, path, start)) {
            return entry;
          }
        }
      }
      hash = imul(hash ^ byte, HASH_FACTOR);
    }
    return null;
  }

  private indexed(path: string): IndexedPath {
    const bytes = utf8Bytes(path);
    this.scan.scan(bytes, 0, bytes.length, false);
    return { bytes, hash: this.scan.hash };
  }

  private rowOf({ bytes, hash }: IndexedPath): number {
    return this.store.index.find(bytes, 0, bytes.length, hash);
  }

  /** Returns the total data size of a znode and its descendants, in bytes. */
  private bytesFrom(row: number): number {
    const { columns } = this.store;
    return columns.get(row, Field.dataLength) + columns.getNumber(row, NumberField.dataBelow);
  }
}

const NO_BYTES = new Uint8Array(0);

/** Returns true for /zookeeper and its descendants. */
function isSystemPath(path: Uint8Array, start: number, end: number): boolean {
  const length = SYSTEM_PATH.length;
  return end - start >= length && matchesAt(SYSTEM_PATH, path, start) && (end - start === length || path[start + length] === SLASH);
}

function matchesAt(part: Uint8Array, path: Uint8Array, start: number): boolean {
  for (let at = 0; at < part.length; at += 1) {
    if (part[at] !== path[start + at]) return false;
  }
  return true;
}

function hashOf(bytes: Uint8Array): number {
  let hash = HASH_BASIS;
  for (const byte of bytes) {
    hash = imul(hash ^ byte, HASH_FACTOR);
  }
  return hash;
}
