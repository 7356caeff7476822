import { invalidReference } from './invalid-reference';

/**
 * Stores the fixed-size part of each znode as a row of 40 words. Rows are grouped in chunks of 4,096, and each chunk has an Int32Array view
 * and a Float64Array view. A znode keeps its row number until it is deleted, and freed rows are reused. The table grows by adding a chunk,
 * so existing rows never move.
 *
 * The words from `HASHED_START` on are replicated content. Earlier words are links, references and caches that are local to this process.
 */

/** Word offsets of the 32-bit fields in a znode's row. In a field that holds a row number or a reference, 0 means none. */
export const Field = {
  pathRef: 0,
  dataRef: 1,
  parent: 2,
  firstChild: 3,
  /** Row of the next sibling. In a free row, this field points to the next row on the free list. */
  nextSibling: 4,
  previousSibling: 5,
  nextEphemeral: 6,
  previousEphemeral: 7,
  nextInBucket: 8,
  /**
   * ID of the latest snapshot that can skip this row, either because that snapshot has already written the row or because it began before
   * the row was created.
   */
  snapshotMark: 9,
  /** `itemLow` and `itemHigh` are the two 32-bit halves of this znode's contribution to the state checksum (digest). */
  itemLow: 10,
  itemHigh: 11,
  /** Number of descendants of the znode. It is derived from the parent and child links, so it is not part of the state checksum. */
  descendants: 12,
  /** ID of the znode's ACL (see acl-table.ts), or 0 for the open ACL. The state checksum uses the ACL's hash instead of this ID. */
  acl: 13,
  kind: 16,
  pathLength: 17,
  pathHash: 18,
  pathHashSecond: 19,
  dataLength: 20,
  dataLow: 21,
  dataHigh: 22,
  version: 23,
  /**
   * Number of children ever created, wrapping at 2^31. This is the value that ZooKeeper stores as cversion. It is also the sequence number
   * of the next sequential child.
   */
  creations: 24,
  aversion: 25,
  childCount: 26,
  /**
   * Position of this znode's creation among all the changes made at the same zxid. Together with czxid, it orders siblings and a session's
   * ephemeral znodes.
   */
  createOrdinal: 27,
} as const;

/**
 * Offsets of the Float64 fields in a znode's row. The fields hold safe integers. `owner` is the session ID of an ephemeral znode, the
 * TTL in ms of a TTL znode, or `IMPLICIT_CONTAINER`. `dataBelow` is the total data size of all descendants. Because `dataBelow` is derived,
 * it is stored in words 14 and 15, which are not hashed.
 */
export const NumberField = { dataBelow: -7, czxid: 0, mzxid: 1, pzxid: 2, ctimeMs: 3, mtimeMs: 4, owner: 5 } as const;

/** The owner of a container that a recipe has created, as opposed to one that a client has asked for. */
export const IMPLICIT_CONTAINER = 1;

/**
 * Returns true if a container is kept once it is written to. Nothing shows who created a container before `recipeZnodesZxid`, so all of
 * those count, which errs on the side of keeping data.
 */
export function isImplicit(owner: number, czxid: number, recipeZnodesZxid: number): boolean {
  return owner === IMPLICIT_CONTAINER || czxid < recipeZnodesZxid;
}

/** Values of `Field.kind`. Values 1 to 4 match grove.v1.NodeKind. */
export const RowKind = { free: 0, persistent: 1, ephemeral: 2, container: 3, ttl: 4, placeholder: 255 } as const;

/**
 * The value of `Field.dataLow` (the low half of the data hash) that marks null data; empty data has 0. Storing this distinction in the data
 * hash saves a field and includes it in the state checksum.
 */
export const NO_DATA_LOW = 1;

export const HASHED_START = 16;
export const STRIDE = 40;
export const ROW_BYTES = STRIDE * 4;
const NUMBERS_START = 14;
const NUMBER_STRIDE = STRIDE / 2;
const CHUNK_BITS = 12;
const CHUNK_ROWS = 1 << CHUNK_BITS;
const ROW_MASK = CHUNK_ROWS - 1;

export class ZnodeColumns {
  private readonly wordChunks: Int32Array[] = [];
  private readonly numberChunks: Float64Array[] = [];
  private freeRow = 0;
  /**
   * Incremented whenever a row is allocated, changed or released. Values cached from a row stay valid as long as this counter is unchanged.
   */
  revision = 0;
  /** One more than the highest row number ever allocated. Row 0 is never used. */
  rowLimit = 1;

  /** Total size of all chunks, including unused rows. */
  get reservedBytes(): number {
    return this.wordChunks.length * CHUNK_ROWS * ROW_BYTES;
  }

  /** Returns the chunk that contains the row. The row starts at `base(row)`. */
  words(row: number): Int32Array {
    const chunk = this.wordChunks[row >>> CHUNK_BITS];
    if (chunk === undefined) {
      throw invalidReference('row', row);
    }
    return chunk;
  }

  numbers(row: number): Float64Array {
    const chunk = this.numberChunks[row >>> CHUNK_BITS];
    if (chunk === undefined) {
      throw invalidReference('row', row);
    }
    return chunk;
  }

  base(row: number): number {
    return (row & ROW_MASK) * STRIDE;
  }

  numberBase(row: number): number {
    return (row & ROW_MASK) * NUMBER_STRIDE + NUMBERS_START;
  }

  get(row: number, field: number): number {
    return this.words(row)[(row & ROW_MASK) * STRIDE + field] ?? 0;
  }

  set(row: number, field: number, value: number): void {
    this.words(row)[(row & ROW_MASK) * STRIDE + field] = value;
  }

  getNumber(row: number, field: number): number {
    return this.numbers(row)[(row & ROW_MASK) * NUMBER_STRIDE + NUMBERS_START + field] ?? 0;
  }

  setNumber(row: number, field: number, value: number): void {
    this.numbers(row)[(row & ROW_MASK) * NUMBER_STRIDE + NUMBERS_START + field] = value;
  }

  /** Returns true if the znode in `row` has null data, as opposed to empty data. */
  hasNoData(row: number): boolean {
    const words = this.words(row);
    const base = this.base(row);
    return words[base + Field.dataLength] === 0 && words[base + Field.dataLow] === NO_DATA_LOW;
  }

  /** Allocates a zeroed row for a new znode and returns the row number. */
  allocate(): number {
    this.revision += 1;
    const reused = this.freeRow;
    if (reused !== 0) {
      this.freeRow = this.get(reused, Field.nextSibling);
      this.set(reused, Field.nextSibling, 0);
      return reused;
    }
    const row = this.rowLimit;
    if (row >>> CHUNK_BITS === this.wordChunks.length) {
      const memory = new ArrayBuffer(CHUNK_ROWS * ROW_BYTES);
      this.wordChunks.push(new Int32Array(memory));
      this.numberChunks.push(new Float64Array(memory));
    }
    this.rowLimit = row + 1;
    return row;
  }

  release(row: number): void {
    this.revision += 1;
    const base = this.base(row);
    this.words(row).fill(0, base, base + STRIDE);
    this.set(row, Field.nextSibling, this.freeRow);
    this.freeRow = row;
  }
}
