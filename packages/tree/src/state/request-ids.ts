import { ByteReader, ErrorCode } from '@grove/wire';
import { finalMix } from '../memory/final-mix';
import { invalidReference } from '../memory/invalid-reference';
import { ItemSeed, type DigestSum, type ItemHasher } from './digest';
import { authenticatedNames } from './identity';
import { REQUEST_IDS_MAX, REQUEST_ID_KEPT_MS, REQUEST_ID_KEPT_MS_MIN } from './request-id-limits';

/**
 * Stores the responses to unary writes that carry a request ID, which makes retries idempotent. The table is replicated and is part of the
 * state checksum and of snapshots. The oldest records are evicted when a limit on age, count or size is reached, but never before a
 * minimum age. Age is measured with log timestamps, so every replica evicts a record at the same log entry.
 *
 * Records are immutable and are appended to segments, so a snapshot can read the segments without copying them.
 */

export const REQUEST_ID_BYTES = 16;
export const REQUEST_ID_BYTES_MAX = 64 * 1024 * 1024;
/** A larger response is stored in a table of its own, which has no minimum age. The record of its ID then has the code `STORED_APART`. */
export const SMALL_RESPONSE_BYTES_MAX = 256;
/** No write returns this code. */
export const STORED_APART = ErrorCode.COMPACTED;

const SEGMENT_RECORDS = 1024;
const SEGMENT_WORDS = 16 * 1024;
/** Bytes that each record counts towards the size limit, in addition to its response. */
const RECORD_BYTES = 64;
const FNV_PRIME = 0x01000193;
const { imul } = Math;
const ID_WORDS = REQUEST_ID_BYTES / 4;

/** Hash of the operation sent with a request ID. Detects reuse of the ID for a different operation. */
export interface OperationHash {
  low: number;
  high: number;
}

export class RequestIdSegment {
  readonly ids = new Uint8Array(SEGMENT_RECORDS * REQUEST_ID_BYTES);
  readonly idWords = new Int32Array(this.ids.buffer);
  readonly timesMs = new Float64Array(SEGMENT_RECORDS);
  readonly codes = new Int32Array(SEGMENT_RECORDS);
  readonly operationLow = new Int32Array(SEGMENT_RECORDS);
  readonly operationHigh = new Int32Array(SEGMENT_RECORDS);
  readonly itemLow = new Int32Array(SEGMENT_RECORDS);
  readonly itemHigh = new Int32Array(SEGMENT_RECORDS);
  readonly lengths = new Int32Array(SEGMENT_RECORDS);
  /** Word offset of each response. */
  readonly starts = new Int32Array(SEGMENT_RECORDS);
  /** The position of the previous record in the same bucket of the index, or -1. */
  readonly previous = new Float64Array(SEGMENT_RECORDS);
  words = new Int32Array(SEGMENT_WORDS);
  usedWords = 0;
  count = 0;

  constructor(readonly firstPosition: number) {}

  id(index: number): Uint8Array {
    return this.ids.subarray(index * REQUEST_ID_BYTES, (index + 1) * REQUEST_ID_BYTES);
  }

  answer(index: number): Uint8Array {
    return new Uint8Array(this.words.buffer, (this.starts[index] ?? 0) * 4, this.lengths[index] ?? 0);
  }

  /** Returns the zxid of the write, which is the first field of its response. */
  zxid(index: number): number {
    const reader = new ByteReader(this.answer(index));
    return reader.next() ? reader.unsigned() : 0;
  }
}

export class RequestIds {
  /** Position of the oldest retained record. The retained records are at positions [oldestPosition, nextPosition). */
  oldestPosition = 0;
  nextPosition = 0;
  heldBytes = 0;
  /** No ID that was recorded after this zxid has been evicted. */
  forgottenZxid = 0;
  /**
   * True from the first eviction at feature level 5. The tree then refuses a write whose ID may have been evicted. Until then,
   * `forgottenZxid` is a local upper bound, which the replica checks before it forwards a write.
   */
  isForgottenZxidReplicated = false;
  /** True if `forgottenZxid` only reflects that a snapshot does not show whether any ID was evicted before it. */
  isForgottenZxidAssumed = false;
  /** Error code stored in the record that the last successful `find` located. */
  foundCode = 0;
  private foundSegment: RequestIdSegment | null = null;
  private foundIndex = 0;
  private segments: RequestIdSegment[] = [];
  /**
   * The index: the position of the newest record in each bucket, or -1. A bucket is a chain of ever older records, so it ends at the first
   * evicted position, and an eviction need not change it.
   */
  private buckets = new Float64Array(64).fill(-1);

  constructor(
    private readonly sum: DigestSum,
    private readonly hasher: ItemHasher,
    /** Returns true if the feature level makes evictions part of the replicated state. */
    private readonly replicatesEvictions: () => boolean,
    /** Returns true if the feature level protects young records from eviction. */
    private readonly keepsMinimumAge: () => boolean,
  ) {}

  /** The part of `forgottenZxid` that is equal on all replicas, and may therefore decide the outcome of an entry. */
  get replicatedForgottenZxid(): number {
    return this.isForgottenZxidReplicated ? this.forgottenZxid : 0;
  }

  /** Called after the records of the snapshot at `snapshotZxid` are loaded, with the snapshot's `replicatedForgottenZxid`. */
  restoreForgotten(replicatedZxid: number, snapshotZxid: number): void {
    this.isForgottenZxidReplicated = replicatedZxid !== 0;
    this.isForgottenZxidAssumed = replicatedZxid === 0;
    if (replicatedZxid !== 0) this.forgottenZxid = replicatedZxid;
    else this.forgottenZxid = this.count === 0 ? snapshotZxid : this.zxidAt(this.oldestPosition) - 1;
  }

  /** Returns the zxid at which an ID was recorded, or null if the ID is not retained. */
  zxidOf(id: Uint8Array): number | null {
    const position = this.positionOf(id);
    return position === null ? null : this.zxidAt(position);
  }

  get count(): number {
    return this.nextPosition - this.oldestPosition;
  }

  /** The log time from which the oldest record may be evicted. */
  get evictableAtMs(): number {
    return this.count === 0 ? 0 : this.oldestTimeMs + REQUEST_ID_KEPT_MS_MIN;
  }

  /**
   * Hashes the operation in buffer[start, end), the session ID and the caller's authenticated names into `out`. The names are included
   * because a response may contain data that other callers must not see. The caller's IP address is excluded because it may differ when a
   * retry goes through another replica.
   */
  hashOperation(sessionId: number, caller: readonly string[], buffer: Uint8Array, start: number, end: number, out: OperationHash): void {
    const { hasher } = this;
    hasher.begin(ItemSeed.requestId);
    hasher.number(sessionId);
    for (const identity of authenticatedNames(caller)) {
      hasher.word(identity.length);
      for (let i = 0; i < identity.length; i += 1) {
        hasher.word(identity.charCodeAt(i));
      }
    }
    for (let i = start; i < end; i += 1) {
      hasher.word(buffer[i] ?? 0);
    }
    hasher.finish();
    out.low = hasher.low;
    out.high = hasher.high;
  }

  /** Looks up a request ID and returns true if it is found. In that case, the `found…` members describe its record. */
  find(id: Uint8Array): boolean {
    const position = this.positionOf(id);
    if (position === null) {
      return false;
    }
    const segment = this.segmentOf(position);
    this.foundSegment = segment;
    this.foundIndex = position - segment.firstPosition;
    this.foundCode = segment.codes[this.foundIndex] ?? 0;
    return true;
  }

  /** Returns true if the last record found has this operation hash. */
  foundIs(hash: OperationHash): boolean {
    return this.foundSegment?.operationLow[this.foundIndex] === hash.low && this.foundSegment.operationHigh[this.foundIndex] === hash.high;
  }

  /** The response of the last record found, as a view that is valid until the next change. */
  get foundBytes(): Uint8Array {
    return this.foundSegment?.answer(this.foundIndex) ?? new Uint8Array(0);
  }

  /** Adds a record for a new ID. The response is the first `byteLength` bytes of `source`. */
  append(timeMs: number, id: Uint8Array, hash: OperationHash, code: number, source: Int32Array, byteLength: number): void {
    const needed = (byteLength + 3) >>> 2;
    const segment = this.segmentWithSpace(needed);
    const index = segment.count;
    segment.ids.set(id, index * REQUEST_ID_BYTES);
    segment.timesMs[index] = timeMs;
    segment.codes[index] = code;
    segment.operationLow[index] = hash.low;
    segment.operationHigh[index] = hash.high;
    segment.lengths[index] = byteLength;
    segment.starts[index] = segment.usedWords;
    for (let from = 0, to = segment.usedWords; from < needed; from += 1, to += 1) {
      segment.words[to] = source[from] ?? 0;
    }
    segment.usedWords += needed;
    segment.count = index + 1;
    hashRecord(this.hasher, segment, index);
    segment.itemLow[index] = this.hasher.low;
    segment.itemHigh[index] = this.hasher.high;
    this.sum.add(this.hasher.low, this.hasher.high);
    this.link(segment, index);
    this.nextPosition += 1;
    this.heldBytes += RECORD_BYTES + needed * 4;
    this.evictExcess(timeMs);
    if (this.count > this.buckets.length) this.growIndex();
  }

  /** Evicts records older than REQUEST_ID_KEPT_MS, and those that only their minimum age has kept. */
  prune(timeMs: number): void {
    while (this.count > 0 && this.oldestTimeMs + REQUEST_ID_KEPT_MS <= timeMs) this.dropOldest();
    this.evictExcess(timeMs);
  }

  /** Evicts the oldest records until the rest fit in `bytesMax`. */
  shrink(bytesMax: number): void {
    while (this.heldBytes > bytesMax) this.dropOldest();
  }

  /** Returns the records that are retained now, oldest first. Later changes do not affect the result. */
  records(): IterableIterator<RequestIdRecord> {
    return recordsOf(this.heldSegments(), this.oldestPosition, this.nextPosition);
  }

  /** The memory of the segments' columns, which is significant if large responses leave most of their rows unused. */
  get columnBytes(): number {
    return this.segments.length * SEGMENT_RECORDS * RECORD_BYTES;
  }

  heldSegments(): readonly RequestIdSegment[] {
    return this.segments.slice();
  }

  /** Returns a test for the IDs that are retained now, which outlasts their eviction. It builds its index at the first call. */
  remember(): (id: Uint8Array) => boolean {
    const segments = this.heldSegments();
    let keys: Set<string> | null = null;
    return (id) => {
      keys ??= new Set(segments.flatMap((segment) => Array.from({ length: segment.count }, (_, index) => keyOf(segment.id(index)))));
      return keys.has(keyOf(id));
    };
  }

  /** Rehashes every record from its bytes and adds the hash to `sum`. Used by consistency checks. */
  auditInto(sum: DigestSum, hasher: ItemHasher): void {
    let bytes = 0;
    for (const { segment, index } of this.records()) {
      if (!this.isIndexed(segment, index)) {
        throw new Error(`the request ID at position ${segment.firstPosition + index} is missing from the index`);
      }
      hashRecord(hasher, segment, index);
      sum.add(hasher.low, hasher.high);
      bytes += RECORD_BYTES + (((segment.lengths[index] ?? 0) + 3) & ~3);
    }
    if (bytes !== this.heldBytes) {
      throw new Error(`found ${bytes} bytes of request IDs, but the stored count is ${this.heldBytes}`);
    }
  }

  /** Returns true if a lookup of the record's ID finds a record. An ID that was evicted from another table can be here twice. */
  isIndexed(segment: RequestIdSegment, index: number): boolean {
    return (this.positionOf(segment.id(index)) ?? -1) >= segment.firstPosition + index;
  }

  private positionOf(id: Uint8Array): number | null {
    let position = this.buckets[this.bucketOf(id, 0)] ?? -1;
    while (position >= this.oldestPosition) {
      const segment = this.segmentOf(position);
      const index = position - segment.firstPosition;
      let equalBytes = 0;
      while (equalBytes < REQUEST_ID_BYTES && segment.ids[index * REQUEST_ID_BYTES + equalBytes] === id[equalBytes]) equalBytes += 1;
      if (equalBytes === REQUEST_ID_BYTES) return position;
      position = segment.previous[index] ?? -1;
    }
    return null;
  }

  private bucketOf(bytes: Uint8Array, start: number): number {
    let hash = 0;
    for (let at = start; at < start + REQUEST_ID_BYTES; at += 1) hash = imul(hash ^ (bytes[at] ?? 0), FNV_PRIME);
    return finalMix(hash) & (this.buckets.length - 1);
  }

  private link(segment: RequestIdSegment, index: number): void {
    const bucket = this.bucketOf(segment.ids, index * REQUEST_ID_BYTES);
    segment.previous[index] = this.buckets[bucket] ?? -1;
    this.buckets[bucket] = segment.firstPosition + index;
  }

  private growIndex(): void {
    this.buckets = new Float64Array(2 * this.buckets.length).fill(-1);
    for (const segment of this.segments) for (let index = 0; index < segment.count; index += 1) this.link(segment, index);
  }

  private get oldestTimeMs(): number {
    const segment = this.segmentOf(this.oldestPosition);
    return segment.timesMs[this.oldestPosition - segment.firstPosition] ?? 0;
  }

  private evictExcess(timeMs: number): void {
    while (this.count > REQUEST_IDS_MAX || this.heldBytes > REQUEST_ID_BYTES_MAX) {
      if (this.keepsMinimumAge() && this.evictableAtMs > timeMs) return;
      this.dropOldest();
    }
  }

  private dropOldest(): void {
    const segment = this.segmentOf(this.oldestPosition);
    const index = this.oldestPosition - segment.firstPosition;
    this.forgottenZxid = segment.zxid(index);
    this.isForgottenZxidReplicated = this.replicatesEvictions();
    this.isForgottenZxidAssumed = false;
    this.sum.subtract(segment.itemLow[index] ?? 0, segment.itemHigh[index] ?? 0);
    this.heldBytes -= RECORD_BYTES + (((segment.lengths[index] ?? 0) + 3) & ~3);
    this.oldestPosition += 1;
    if (index + 1 === segment.count) {
      this.segments.shift();
    }
    this.foundSegment = null;
  }

  private zxidAt(position: number): number {
    const segment = this.segmentOf(position);
    return segment.zxid(position - segment.firstPosition);
  }

  private segmentWithSpace(words: number): RequestIdSegment {
    const last = this.segments[this.segments.length - 1];
    if (last !== undefined && last.count < SEGMENT_RECORDS && last.usedWords + words <= last.words.length) {
      return last;
    }
    const segment = new RequestIdSegment(this.nextPosition);
    if (words > SEGMENT_WORDS) {
      segment.words = new Int32Array(words);
    }
    this.segments.push(segment);
    return segment;
  }

  private segmentOf(position: number): RequestIdSegment {
    let low = 0;
    let high = this.segments.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if ((this.segments[middle]?.firstPosition ?? Infinity) <= position) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    const found = this.segments[low];
    if (found === undefined) {
      throw invalidReference('request ID at position', position);
    }
    return found;
  }
}

export interface RequestIdRecord {
  readonly segment: RequestIdSegment;
  readonly index: number;
}

function* recordsOf(segments: readonly RequestIdSegment[], start: number, end: number): IterableIterator<RequestIdRecord> {
  for (const segment of segments) {
    const { firstPosition } = segment;
    for (let index = Math.max(0, start - firstPosition); index < segment.count && firstPosition + index < end; index += 1)
      yield { segment, index };
  }
}

export function hashRecord(hasher: ItemHasher, segment: RequestIdSegment, index: number): void {
  hasher.begin(ItemSeed.requestId);
  hasher.words(segment.idWords, index * ID_WORDS, (index + 1) * ID_WORDS);
  hasher.number(segment.timesMs[index] ?? 0);
  hasher.word(segment.codes[index] ?? 0);
  hasher.word(segment.operationLow[index] ?? 0);
  hasher.word(segment.operationHigh[index] ?? 0);
  hasher.bytes(segment.words, segment.starts[index] ?? 0, segment.lengths[index] ?? 0);
  hasher.finish();
}

function keyOf(id: Uint8Array): string {
  return String.fromCharCode(...id);
}

/** The retained request IDs, read-only. IDs are evicted in the order in which they were recorded. */
export type RequestIdView = Readonly<
  Pick<
    RequestIds,
    'heldBytes' | 'evictableAtMs' | 'forgottenZxid' | 'isForgottenZxidReplicated' | 'isForgottenZxidAssumed' | 'zxidOf' | 'remember'
  >
>;
