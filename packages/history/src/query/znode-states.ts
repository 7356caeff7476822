import { ByteArena, isImplicit, nextVersion, type ScannedZnode } from '@grove/tree';
import { NodeKindNumber, type Stat, NodeKindNames } from '@grove/wire';
import type { QueryBudget } from './query-budget';
import { RowTable } from './row-table';

/** The int32 fields of a state. */
export const Word = {
  /** The ID of the path in the PathTable. */
  path: 0,
  flags: 1,
  /** A `NodeKindNumber`, or 0 while the kind and the owner have not been read from the log. */
  kind: 2,
  version: 3,
  creations: 4,
  aversion: 5,
  /** An ID of the query's PastAccess. */
  acl: 6,
  childCount: 7,
  /** The number of children that the access policy hides from the caller. They are included in `childCount`. */
  hiddenChildren: 8,
  createOrdinal: 9,
  /** With `czxid` and `mzxid`, these identify the operations that created the znode and wrote its data. */
  createPart: 10,
  dataPart: 11,
  /** UNKNOWN_LENGTH until the write has been read from the log. */
  dataLength: 12,
  /** The data in the arena, or 0 if it is empty or not held. */
  dataReference: 13,
} as const;
/** The float64 fields of a state. `owner` is the session of an ephemeral znode, or the TTL of a TTL znode. */
export const Numeric = { czxid: 0, mzxid: 1, pzxid: 2, ctimeMs: 3, mtimeMs: 4, owner: 5 } as const;
export const Flag = {
  /** The state is part of a result, so a later change must modify a copy. */
  pinned: 1,
  noData: 2,
  /** The data is in the base snapshot rather than in the log. */
  dataInBase: 4,
  /** The data or the ACL was written at a feature level at which that makes an implicit container persistent. */
  kept: 8,
} as const;
export const UNKNOWN_LENGTH = -1;

/** The share of a query's memory that holds data. Data beyond it is read again when it is returned. */
const HELD_DATA_SHARE = 1 / 4;
const DATA_OVERHEAD_BYTES = 16;

/** The position and time of a change. */
export interface ChangeStamp {
  readonly zxid: number;
  readonly ordinal: number;
  readonly part: number;
  readonly timeMs: number;
}

/** States of znodes, each a row. A znode has several states if earlier ones are pinned. The state 0 means that it does not exist. */
export class ZnodeStates extends RowTable {
  private readonly arena = new ByteArena();
  private dataBytesLeft: number;

  constructor(
    private readonly memory: QueryBudget,
    holdsData: boolean,
    private readonly recipeZnodesZxid: number,
  ) {
    super(memory, Object.keys(Word).length, Object.keys(Numeric).length);
    this.dataBytesLeft = holdsData ? memory.maxBytes * HELD_DATA_SHARE : 0;
  }

  /** Adds a znode of a base snapshot. Its ACL ID is still the snapshot's. */
  addScanned(path: number, znode: ScannedZnode): number {
    const state = this.allocate();
    this.setWord(state, Word.path, path);
    this.setWord(state, Word.flags, Flag.dataInBase);
    this.setWord(state, Word.kind, znode.kind);
    this.setWord(state, Word.version, znode.version);
    this.setWord(state, Word.creations, znode.creations);
    this.setWord(state, Word.aversion, znode.aversion);
    this.setWord(state, Word.acl, znode.acl);
    this.setWord(state, Word.childCount, znode.childCount);
    this.setWord(state, Word.createOrdinal, znode.createOrdinal);
    this.setNumber(state, Numeric.czxid, znode.czxid);
    this.setNumber(state, Numeric.mzxid, znode.mzxid);
    this.setNumber(state, Numeric.pzxid, znode.pzxid);
    this.setNumber(state, Numeric.ctimeMs, znode.ctimeMs);
    this.setNumber(state, Numeric.mtimeMs, znode.mtimeMs);
    this.setNumber(state, Numeric.owner, znode.owner);
    this.offerData(state, znode.bytes, znode.dataStart, znode.dataEnd, znode.noData);
    return state;
  }

  addCreated(path: number, change: ChangeStamp, acl: number): number {
    const state = this.allocate();
    this.setWord(state, Word.path, path);
    this.setWord(state, Word.acl, acl);
    this.setWord(state, Word.createOrdinal, change.ordinal);
    this.setWord(state, Word.createPart, change.part);
    this.setNumber(state, Numeric.czxid, change.zxid);
    this.setNumber(state, Numeric.pzxid, change.zxid);
    this.setNumber(state, Numeric.ctimeMs, change.timeMs);
    this.referToWrite(state, change);
    return state;
  }

  /** Returns true if `Feature.recipeZnodes` was enabled when the entry at `zxid` was applied. */
  hasRecipeZnodesAt(zxid: number): boolean {
    return this.recipeZnodesZxid !== 0 && zxid > this.recipeZnodesZxid;
  }

  changeData(state: number, change: ChangeStamp): void {
    this.setWord(state, Word.version, nextVersion(this.word(state, Word.version)));
    this.referToWrite(state, change);
    if (this.hasRecipeZnodesAt(change.zxid)) this.setFlag(state, Flag.kept);
  }

  changeAcl(state: number, acl: number, zxid: number): void {
    if (this.hasRecipeZnodesAt(zxid)) this.setFlag(state, Flag.kept);
    this.setWord(state, Word.acl, acl);
    this.setWord(state, Word.aversion, nextVersion(this.word(state, Word.aversion)));
  }

  changeChildren(state: number, zxid: number, isCreation: boolean, isHidden: boolean): void {
    this.setNumber(state, Numeric.pzxid, zxid);
    this.addToWord(state, Word.childCount, isCreation ? 1 : -1);
    if (isHidden) this.addToWord(state, Word.hiddenChildren, isCreation ? 1 : -1);
  }

  /** Records the length of the data, and holds the data if its share of the memory allows. */
  offerData(state: number, bytes: Uint8Array, start: number, end: number, noData: boolean): void {
    this.setWord(state, Word.dataLength, end - start);
    if (noData) this.setFlag(state, Flag.noData);
    if (end > start && end - start <= this.dataBytesLeft) this.holdData(state, bytes, start, end);
  }

  /** Holds data that cannot be read again. Data is never freed, because copies of a state share it. */
  holdData(state: number, bytes: Uint8Array, start: number, end: number): void {
    this.memory.charge(end - start + DATA_OVERHEAD_BYTES);
    this.dataBytesLeft -= end - start + DATA_OVERHEAD_BYTES;
    this.setWord(state, Word.dataLength, end - start);
    this.setWord(state, Word.dataReference, this.arena.store(bytes, start, end));
  }

  /** Returns the number of bytes that must be read to obtain the data. */
  missingBytes(state: number): number {
    return this.word(state, Word.dataReference) === 0 ? this.word(state, Word.dataLength) : 0;
  }

  /** Returns a copy of the data, or an empty array if it is not held. */
  heldData(state: number): Uint8Array {
    const reference = this.word(state, Word.dataReference) >>> 0;
    if (reference === 0) return new Uint8Array(0);
    const start = this.arena.offsetOf(reference);
    return this.arena.bytesOf(reference).slice(start, start + this.word(state, Word.dataLength));
  }

  hasFlag(state: number, flag: number): boolean {
    return (this.word(state, Word.flags) & flag) !== 0;
  }

  /** Keeps a state from being changed or released, and returns it. */
  pin(state: number): number {
    if (state !== 0) this.setFlag(state, Flag.pinned);
    return state;
  }

  /** Returns the state, or an unpinned copy if it is pinned. */
  writable(state: number): number {
    if (!this.hasFlag(state, Flag.pinned)) return state;
    const copy = this.copyOf(state);
    this.addToWord(copy, Word.flags, -Flag.pinned);
    return copy;
  }

  /** Returns a negative number if the first znode was created before the second, and 0 if both states belong to the same creation. */
  compareCreation(one: number, other: number): number {
    return (
      this.number(one, Numeric.czxid) - this.number(other, Numeric.czxid) ||
      this.word(one, Word.createOrdinal) - this.word(other, Word.createOrdinal)
    );
  }

  /** Returns the Stat, without regard to the access policy. The kind and the data length must be known. */
  statOf(state: number): Stat {
    const kind = this.word(state, Word.kind);
    const owner = this.number(state, Numeric.owner);
    const numChildren = this.word(state, Word.childCount);
    const czxid = this.number(state, Numeric.czxid);
    const isKept = kind === NodeKindNumber.container && this.hasFlag(state, Flag.kept) && isImplicit(owner, czxid, this.recipeZnodesZxid);
    return {
      czxid,
      mzxid: this.number(state, Numeric.mzxid),
      pzxid: this.number(state, Numeric.pzxid),
      ctimeMs: this.number(state, Numeric.ctimeMs),
      mtimeMs: this.number(state, Numeric.mtimeMs),
      version: this.word(state, Word.version),
      cversion: (2 * this.word(state, Word.creations) - numChildren) | 0,
      aversion: this.word(state, Word.aversion),
      kind: isKept ? 'persistent' : (NodeKindNames[kind] ?? 'unknown'),
      ownerSessionId: kind === NodeKindNumber.ephemeral ? owner : 0,
      ttlMs: kind === NodeKindNumber.ttl ? owner : 0,
      dataLength: this.word(state, Word.dataLength),
      numChildren,
    };
  }

  private setFlag(state: number, flag: number): void {
    this.setWord(state, Word.flags, this.word(state, Word.flags) | flag);
  }

  private referToWrite(state: number, change: ChangeStamp): void {
    this.setNumber(state, Numeric.mzxid, change.zxid);
    this.setNumber(state, Numeric.mtimeMs, change.timeMs);
    this.setWord(state, Word.dataPart, change.part);
    this.setWord(state, Word.flags, 0);
    this.setWord(state, Word.dataLength, UNKNOWN_LENGTH);
    this.setWord(state, Word.dataReference, 0);
  }
}
