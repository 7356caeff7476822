import { ByteArena } from '../memory/byte-arena';
import { PathIndex } from '../memory/path-index';
import { PathScan } from '../memory/path-scan';
import type { RowCache } from '../memory/row-cache';
import { Field, HASHED_START, NO_DATA_LOW, NumberField, RowKind, STRIDE, ZnodeColumns, isImplicit } from '../memory/znode-columns';
import { AclTable } from './acl-table';
import { ItemSeed, type DigestSum, type ItemHasher } from './digest';
import type { QuotaTable } from './quota-table';
import { ReapableZnodes } from './reapable-znodes';
import type { Session, SessionTable } from './session-table';

const { min } = Math;

/** Copy-on-write hooks that let a snapshot in progress save a znode before the znode changes. */
export interface RowSaver {
  beforeRowChange(row: number): void;
  rowCreated(row: number): void;
}

/**
 * Stores each znode as a fixed-size row, and keeps the path index, child lists, ephemeral lists and state checksum consistent. This class
 * maintains only the data structure; it does not validate or authorize operations.
 *
 * Every change to a replicated field of an existing row must be enclosed in `beginChange` and `endChange`.
 */
export class ZnodeStore {
  readonly columns = new ZnodeColumns();
  readonly arena = new ByteArena();
  readonly acls = new AclTable(this.arena);
  readonly index = new PathIndex(this.columns, this.arena);
  readonly reapable = new ReapableZnodes(this.columns);
  private readonly scan = new PathScan();
  /** See sequence-floor.ts. */
  sequenceFloor = 0;
  /**
   * The zxid that enabled `Feature.stripedHash`, or 0. A znode's mzxid selects the hash function of its data, so raising the feature level
   * rehashes nothing.
   */
  stripedHashZxid = 0;
  /** The zxid that enabled `Feature.recipeZnodes`, or 0. */
  recipeZnodesZxid = 0;
  /** Caches, for each znode, which rule path of the access policy matches the znode's path. Null if there is no policy. */
  ruleMatchCache: RowCache | null = null;
  znodeCount = 0;
  saver: RowSaver | null = null;
  /** Observes creations, data changes and deletions of znodes, including those caused by a rollback. */
  observer: Pick<QuotaTable, 'rowChanged' | 'dataOverwritten'> | null = null;

  constructor(
    private readonly sessions: SessionTable,
    private readonly sum: DigestSum,
    private readonly hasher: ItemHasher,
  ) {}

  /** Returns the row number of the znode at `path`, or 0 if the znode does not exist or the path is invalid. */
  rowOf(path: Uint8Array): number {
    return this.scan.scan(path, 0, path.length, false) ? this.index.find(path, 0, path.length, this.scan.hash) : 0;
  }

  /** Returns the znode's path as a view that is valid until the next change to the tree. */
  pathOf(row: number): Uint8Array {
    const pathRef = this.columns.get(row, Field.pathRef) >>> 0;
    const start = this.arena.offsetOf(pathRef);
    return this.arena.bytesOf(pathRef).subarray(start, start + this.columns.get(row, Field.pathLength));
  }

  /** Like `pathOf`, for the znode's data. */
  dataOf(row: number): Uint8Array {
    const length = this.columns.get(row, Field.dataLength);
    const dataRef = this.columns.get(row, Field.dataRef) >>> 0;
    const start = length === 0 ? 0 : this.arena.offsetOf(dataRef);
    return length === 0 ? new Uint8Array(0) : this.arena.bytesOf(dataRef).subarray(start, start + length);
  }

  beginChange(row: number): void {
    this.columns.revision += 1;
    if (this.saver !== null) {
      this.saver.beforeRowChange(row);
    }
  }

  /** Ends a change to a znode: rehashes the znode and adds the new hash to the state checksum. */
  endChange(row: number): void {
    this.columns.revision += 1;
    const words = this.columns.words(row);
    const base = this.columns.base(row);
    this.sum.subtract(words[base + Field.itemLow] ?? 0, words[base + Field.itemHigh] ?? 0);
    const hasher = this.hasher;
    hasher.begin(ItemSeed.znode);
    hasher.words(words, base + HASHED_START, base + STRIDE);
    const acl = words[base + Field.acl] ?? 0;
    if (acl !== 0) {
      hasher.word(this.acls.hash(acl));
    }
    hasher.finish();
    words[base + Field.itemLow] = hasher.low;
    words[base + Field.itemHigh] = hasher.high;
    this.sum.add(hasher.low, hasher.high);
  }

  /**
   * Allocates the row of a new znode and fills in its path, data, hashes and Stat, without linking it into the tree. `scan` must hold the
   * result of scanning the path. czxid, mzxid and pzxid are set to `zxid`, and ctime and mtime to `timeMs`.
   */
  prepare(
    kind: number,
    path: Uint8Array,
    pathStart: number,
    pathEnd: number,
    scan: PathScan,
    data: Uint8Array,
    dataStart: number,
    dataEnd: number,
    zxid: number,
    timeMs: number,
    createOrdinal: number,
    owner: number,
  ): number {
    const columns = this.columns;
    const row = columns.allocate();
    if (this.saver !== null) {
      this.saver.rowCreated(row);
    }
    const words = columns.words(row);
    const base = columns.base(row);
    words[base + Field.kind] = kind;
    words[base + Field.pathRef] = this.arena.store(path, pathStart, pathEnd);
    words[base + Field.pathLength] = pathEnd - pathStart;
    words[base + Field.pathHash] = scan.hash;
    words[base + Field.pathHashSecond] = scan.hashSecond;
    words[base + Field.createOrdinal] = createOrdinal;
    words[base + Field.dataRef] = this.arena.store(data, dataStart, dataEnd);
    words[base + Field.dataLength] = dataEnd - dataStart;
    const numbers = columns.numbers(row);
    const numberBase = columns.numberBase(row);
    numbers[numberBase + NumberField.czxid] = zxid;
    numbers[numberBase + NumberField.mzxid] = zxid;
    numbers[numberBase + NumberField.pzxid] = zxid;
    numbers[numberBase + NumberField.ctimeMs] = timeMs;
    numbers[numberBase + NumberField.mtimeMs] = timeMs;
    numbers[numberBase + NumberField.owner] = owner;
    this.hashData(row);
    return row;
  }

  /** Stores the hash of the znode's data. The mzxid must already be set. If the data is empty and `noData` is set, marks it as null. */
  hashData(row: number, noData = false): void {
    const { columns, hasher } = this;
    this.computeDataHash(row, hasher, noData);
    columns.set(row, Field.dataLow, hasher.low);
    columns.set(row, Field.dataHigh, hasher.high);
  }

  /** Hashes the stored bytes of the znode's data, and leaves the result in `hasher`. */
  computeDataHash(row: number, hasher: ItemHasher, noData = this.columns.hasNoData(row)): void {
    const { columns, arena, stripedHashZxid } = this;
    const reference = columns.get(row, Field.dataRef) >>> 0;
    if (reference === 0) {
      hasher.low = noData ? NO_DATA_LOW : 0;
      hasher.high = 0;
      return;
    }
    const words = arena.wordsOf(reference);
    const start = arena.offsetOf(reference) >>> 2;
    // A corrupted length must not stall the verification.
    const length = min(columns.get(row, Field.dataLength) >>> 0, words.length * 4);
    hasher.begin(ItemSeed.data);
    if (stripedHashZxid !== 0 && columns.getNumber(row, NumberField.mzxid) > stripedHashZxid) hasher.stripedBytes(words, start, length);
    else hasher.bytes(words, start, length);
    hasher.finish();
  }

  /** Returns true if the znode's data still matches the hash that `hashData` stored. */
  isDataIntact(row: number): boolean {
    const { columns, hasher } = this;
    this.computeDataHash(row, hasher);
    return hasher.low === columns.get(row, Field.dataLow) && hasher.high === columns.get(row, Field.dataHigh);
  }

  /** Like `attach`, for the root, which has no parent. */
  attachRoot(row: number): void {
    this.index.insert(row);
    this.endChange(row);
    this.znodeCount += 1;
  }

  /**
   * Links a znode created by `prepare` under its parent. If the znode is ephemeral, or is a container or TTL znode, also adds it to the
   * corresponding list. The caller must call `beginChange` and `endChange` for the parent.
   */
  attach(row: number, parent: number): void {
    const columns = this.columns;
    columns.set(row, Field.parent, parent);
    this.index.insert(row);
    this.linkChild(row, parent);
    this.countBelow(parent, 1, columns.get(row, Field.dataLength));
    this.observer?.rowChanged(row, true);
    const kind = columns.get(row, Field.kind);
    if (kind === RowKind.ephemeral) {
      const session = this.ownerOf(row);
      if (session !== undefined) {
        this.appendEphemeral(row, session);
      }
    } else if (ReapableZnodes.isKind(kind)) {
      this.reapable.link(row);
    }
    this.endChange(row);
    this.znodeCount += 1;
  }

  /**
   * Unlinks a znode from the tree but leaves the znode's own link fields intact, so that `reattach` can restore its position once all later
   * changes have been undone.
   */
  detach(row: number): void {
    const columns = this.columns;
    const words = columns.words(row);
    const base = columns.base(row);
    this.index.remove(row);
    const parent = words[base + Field.parent] ?? 0;
    const next = words[base + Field.nextSibling] ?? 0;
    const previous = words[base + Field.previousSibling] ?? 0;
    if (previous === 0) {
      columns.set(parent, Field.firstChild, next);
    } else {
      columns.set(previous, Field.nextSibling, next);
    }
    if (next !== 0) {
      columns.set(next, Field.previousSibling, previous);
    }
    columns.set(parent, Field.childCount, columns.get(parent, Field.childCount) - 1);
    this.reapable.noteExpiry(parent);
    this.countBelow(parent, -1, -(words[base + Field.dataLength] ?? 0));
    this.observer?.rowChanged(row, false);
    const kind = words[base + Field.kind] ?? 0;
    if (kind === RowKind.ephemeral) {
      this.unlinkEphemeral(row);
    } else if (ReapableZnodes.isKind(kind)) {
      this.reapable.unlink(row);
    }
    this.sum.subtract(words[base + Field.itemLow] ?? 0, words[base + Field.itemHigh] ?? 0);
    words[base + Field.itemLow] = 0;
    words[base + Field.itemHigh] = 0;
    this.znodeCount -= 1;
  }

  reattach(row: number): void {
    const columns = this.columns;
    this.index.insert(row);
    const parent = columns.get(row, Field.parent);
    const next = columns.get(row, Field.nextSibling);
    const previous = columns.get(row, Field.previousSibling);
    if (previous === 0) {
      columns.set(parent, Field.firstChild, row);
    } else {
      columns.set(previous, Field.nextSibling, row);
    }
    if (next !== 0) {
      columns.set(next, Field.previousSibling, row);
    }
    columns.set(parent, Field.childCount, columns.get(parent, Field.childCount) + 1);
    this.countBelow(parent, 1, columns.get(row, Field.dataLength));
    this.observer?.rowChanged(row, true);
    const kind = columns.get(row, Field.kind);
    if (kind === RowKind.ephemeral) {
      this.relinkEphemeral(row);
    } else if (ReapableZnodes.isKind(kind)) {
      this.reapable.link(row);
    }
    this.endChange(row);
    this.znodeCount += 1;
  }

  isImplicitContainer(row: number): boolean {
    const { columns } = this;
    return (
      columns.get(row, Field.kind) === RowKind.container &&
      isImplicit(columns.getNumber(row, NumberField.owner), columns.getNumber(row, NumberField.czxid), this.recipeZnodesZxid)
    );
  }

  /** Makes an implicit container persistent. Call it for every write to a znode's data, ACL or quota, before `endChange`. */
  keepImplicitContainer(row: number): void {
    if (!this.isImplicitContainer(row)) return;
    this.reapable.unlink(row);
    this.columns.set(row, Field.kind, RowKind.persistent);
    this.columns.setNumber(row, NumberField.owner, 0);
  }

  /** Reverses `keepImplicitContainer`. */
  restoreImplicitContainer(row: number, owner: number): void {
    this.columns.set(row, Field.kind, RowKind.container);
    this.columns.setNumber(row, NumberField.owner, owner);
    this.reapable.link(row);
  }

  /** Returns the ID of the parent's ACL, or 0 for the root. */
  parentAcl(row: number): number {
    const parent = this.columns.get(row, Field.parent);
    return parent === 0 ? 0 : this.columns.get(parent, Field.acl);
  }

  /** Frees a detached znode's row, path, data and ACL reference. */
  release(row: number): void {
    const columns = this.columns;
    this.arena.free(columns.get(row, Field.pathRef) >>> 0, columns.get(row, Field.pathLength));
    this.arena.free(columns.get(row, Field.dataRef) >>> 0, columns.get(row, Field.dataLength));
    this.acls.release(columns.get(row, Field.acl));
    this.ruleMatchCache?.forget(row);
    columns.release(row);
  }

  /** Must be called after every change to the data of a znode that is linked into the tree. `bytes` is the change in data length. */
  dataChanged(row: number, bytes: number): void {
    if (bytes === 0) {
      this.observer?.dataOverwritten(row);
      return;
    }
    this.countBelow(this.columns.get(row, Field.parent), 0, bytes);
    this.observer?.rowChanged(row, true);
  }

  holdsData(row: number, data: Uint8Array): boolean {
    const dataRef = this.columns.get(row, Field.dataRef) >>> 0;
    return (
      this.columns.get(row, Field.dataLength) === data.length && (data.length === 0 || this.arena.equals(dataRef, data.length, data, 0))
    );
  }

  /**
   * Replaces a znode's data without triggering a watch event or changing any Stat field except the data length. If `keepsOld` is true, the
   * old data stays allocated so that the change can be rolled back.
   */
  rewriteData(row: number, data: Uint8Array, keepsOld: boolean): void {
    const { columns, arena } = this;
    this.beginChange(row);
    const length = columns.get(row, Field.dataLength);
    const old = columns.get(row, Field.dataRef) >>> 0;
    columns.set(row, Field.dataRef, keepsOld ? arena.store(data, 0, data.length) : arena.replace(old, length, data, 0, data.length));
    columns.set(row, Field.dataLength, data.length);
    this.countBelow(columns.get(row, Field.parent), 0, data.length - length);
    this.hashData(row);
    this.endChange(row);
  }

  /** Adds `znodes` and `bytes` to the descendant totals of this znode and all its ancestors. */
  countBelow(row: number, znodes: number, bytes: number): void {
    const columns = this.columns;
    for (let above = row; above !== 0; above = columns.get(above, Field.parent)) {
      columns.set(above, Field.descendants, columns.get(above, Field.descendants) + znodes);
      columns.setNumber(above, NumberField.dataBelow, columns.getNumber(above, NumberField.dataBelow) + bytes);
    }
  }

  /** Inserts the znode at the head of its parent's child list, which is ordered newest first by (czxid, creation ordinal). */
  linkChild(row: number, parent: number): void {
    const columns = this.columns;
    const next = columns.get(parent, Field.firstChild);
    columns.set(row, Field.nextSibling, next);
    columns.set(row, Field.previousSibling, 0);
    if (next !== 0) {
      columns.set(next, Field.previousSibling, row);
    }
    columns.set(parent, Field.firstChild, row);
    columns.set(parent, Field.childCount, columns.get(parent, Field.childCount) + 1);
  }

  /** Appends the znode to the session's list of ephemeral znodes, which is in creation order. */
  appendEphemeral(row: number, session: Session): void {
    const last = session.lastEphemeral;
    this.columns.set(row, Field.previousEphemeral, last);
    this.columns.set(row, Field.nextEphemeral, 0);
    if (last === 0) {
      session.firstEphemeral = row;
    } else {
      this.columns.set(last, Field.nextEphemeral, row);
    }
    session.lastEphemeral = row;
    session.ephemeralCount += 1;
  }

  ownerOf(row: number): Session | undefined {
    return this.sessions.get(this.columns.getNumber(row, NumberField.owner));
  }

  private unlinkEphemeral(row: number): void {
    const session = this.ownerOf(row);
    if (session === undefined) {
      return;
    }
    const next = this.columns.get(row, Field.nextEphemeral);
    const previous = this.columns.get(row, Field.previousEphemeral);
    if (previous === 0) {
      session.firstEphemeral = next;
    } else {
      this.columns.set(previous, Field.nextEphemeral, next);
    }
    if (next === 0) {
      session.lastEphemeral = previous;
    } else {
      this.columns.set(next, Field.previousEphemeral, previous);
    }
    session.ephemeralCount -= 1;
  }

  private relinkEphemeral(row: number): void {
    const session = this.ownerOf(row);
    if (session === undefined) {
      return;
    }
    const next = this.columns.get(row, Field.nextEphemeral);
    const previous = this.columns.get(row, Field.previousEphemeral);
    if (previous === 0) {
      session.firstEphemeral = row;
    } else {
      this.columns.set(previous, Field.nextEphemeral, row);
    }
    if (next === 0) {
      session.lastEphemeral = row;
    } else {
      this.columns.set(next, Field.previousEphemeral, row);
    }
    session.ephemeralCount += 1;
  }
}
