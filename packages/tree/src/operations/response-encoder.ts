import { Feature } from '../feature-level';
import { copyBytes, type ByteArena } from '../memory/byte-arena';
import { writeUtf8 } from '../memory/utf8';
import { numberBytes, varintBytes, writeInt32, writeVarint } from '../memory/varint';
import { Field, NumberField, RowKind, type ZnodeColumns } from '../memory/znode-columns';
import type { RuleCheck, StatMask } from '../policy/rule-check';
import { releasedWording } from './released-messages';

/**
 * Encodes a response (grove.v1.Answer, without its `id`) into a shared buffer. Every response starts at offset 0, so views of the buffer
 * can be cached by length, and the response can be hashed and stored as 32-bit words.
 */

const INITIAL_BYTES = 64 * 1024;
/** A Stat has 13 fields and takes at most 109 bytes including tags: up to 8 bytes per 64-bit number and up to 10 per negative int32. */
const STAT_BYTES_MAX = 120;
const CACHED_VIEW_BYTES_MAX = 2048;
const TAG_ZXID = 0x10;
const TAG_CODE = 0x18;
const TAG_MESSAGE = 0x22;
const TAG_NO_DATA = 0x18;

/**
 * If the response buffer grows beyond this size, it is released instead of being reused. Any response that fits in a gRPC message is
 * smaller.
 */
const KEPT_BYTES_MAX = 8 * 1024 * 1024;

/** Up to this many bytes, copying words in a loop is faster than using `subarray` and `set`. */
const WORDWISE_BYTES_MAX = 240;

export class ResponseEncoder {
  length = 0;
  /** Size of the response's error message field, or 0 if it has none. */
  messageBytes = 0;

  private messageStart = 0;
  private bytes = new Uint8Array(INITIAL_BYTES);
  private views: (Uint8Array | undefined)[] = [];
  private readonly statWords = new Int32Array(STAT_BYTES_MAX / 4);
  private readonly stat = new Uint8Array(this.statWords.buffer);
  private statLength = 0;
  /**
   * The znode row and the znode table revision for which the cached `stat` is valid. The Stat is cached because a write needs it twice: for
   * the response and for watchers.
   */
  private statRow = 0;
  private statRevision = -1;
  words = new Int32Array(this.bytes.buffer);
  private memory = new DataView(this.bytes.buffer);

  constructor(
    private readonly columns: ZnodeColumns,
    private readonly arena: ByteArena,
    private readonly rules: RuleCheck,
    private readonly state: { readonly featureLevel: number },
  ) {}

  /** Returns the encoded response as a view that is valid until the next `begin`. */
  view(): Uint8Array {
    const length = this.length;
    // Zero the bytes after the end of the response, because the last 32-bit word is hashed in full.
    this.bytes[length] = 0;
    this.bytes[length + 1] = 0;
    this.bytes[length + 2] = 0;
    if (length > CACHED_VIEW_BYTES_MAX) {
      return this.bytes.subarray(0, length);
    }
    const cached = this.views[length];
    if (cached !== undefined) {
      return cached;
    }
    while (this.views.length < length) {
      this.views.push(undefined);
    }
    const view = this.bytes.subarray(0, length);
    this.views[length] = view;
    return view;
  }

  begin(zxid: number, code: number, message: string): void {
    this.length = 0;
    this.messageBytes = 0;
    if (this.bytes.length > KEPT_BYTES_MAX) {
      this.useBytes(new Uint8Array(INITIAL_BYTES));
    }
    this.bytes[this.length++] = TAG_ZXID;
    this.length = writeVarint(this.bytes, this.length, zxid);
    if (code !== 0) {
      this.bytes[this.length++] = TAG_CODE;
      this.length = writeInt32(this.bytes, this.length, code);
      if (message !== '') this.putMessage(this.state.featureLevel >= Feature.revisedMessages ? message : releasedWording(message));
    }
  }

  private putMessage(message: string): void {
    this.messageStart = this.length;
    this.bytes[this.length++] = TAG_MESSAGE;
    // Error messages are ASCII and short, so the length always fits in one byte.
    this.bytes[this.length++] = message.length;
    this.length = writeUtf8(message, this.bytes, this.length);
    this.messageBytes = this.length - this.messageStart;
  }

  /** Removes the error message from the response. The results of a failed multi, which follow the message, remain. */
  removeMessage(): void {
    this.bytes.copyWithin(this.messageStart, this.messageStart + this.messageBytes, this.length);
    this.length -= this.messageBytes;
    this.messageBytes = 0;
  }

  /**
   * Encodes a znode's Stat, omitting what the access policy hides from the caller. The first `encodedStatLength` bytes of the result are
   * valid until the next call on this encoder.
   */
  encodedStat(row: number): Uint8Array {
    this.encodeStat(row);
    return this.stat;
  }

  /** Encodes a znode's full Stat, ignoring the access policy, as 32-bit words. The padding in the last word is undefined. */
  encodedStatWords(row: number): Int32Array {
    this.encodeStatAs(row, null);
    return this.statWords;
  }

  get encodedStatLength(): number {
    return this.statLength;
  }

  /** Writes an empty result in `field`. */
  emptyResult(field: number): void {
    this.fieldHeader(field, 0);
  }

  /** Writes ExistsResponse{stat}, or SetDataResponse{stat}, which has the same encoding. */
  statResult(field: number, row: number): void {
    this.encodeStat(row);
    this.fieldHeader(field, this.statLength + 2);
    this.putStat(1);
  }

  /** Writes PutResponse{stat, created}. */
  putResult(field: number, row: number, created: boolean): void {
    this.encodeStat(row);
    this.fieldHeader(field, this.statLength + (created ? 4 : 2));
    this.putStat(1);
    this.length = numberField(this.bytes, this.length, 0x10, created ? 1 : 0);
  }

  /** Writes DeleteResponse{deleted}, or GetAllChildrenNumberResponse{count}, which has the same encoding. */
  numberResult(field: number, value: number): void {
    this.fieldHeader(field, value === 0 ? 0 : 1 + numberBytes(value));
    this.length = numberField(this.bytes, this.length, 0x08, value);
  }

  /** Writes CreateResponse{path, stat}. */
  createResult(field: number, row: number): void {
    this.encodeStat(row);
    const pathLength = this.columns.get(row, Field.pathLength);
    const pathRef = this.columns.get(row, Field.pathRef);
    this.fieldHeader(field, 1 + varintBytes(pathLength) + pathLength + this.statLength + 2);
    this.putBytes(1, pathRef, 0, pathLength);
    this.putStat(2);
  }

  dataLengthOf(row: number): number {
    return this.columns.get(row, Field.dataLength);
  }

  /** Writes GetEphemeralsResponse{paths}. Returns false and writes nothing if the paths exceed `maxBytes`. */
  pathsResult(field: number, rows: readonly number[], maxBytes: number): boolean {
    let pathsLength = 0;
    for (const row of rows) {
      const length = this.columns.get(row, Field.pathLength);
      pathsLength += 1 + varintBytes(length) + length;
    }
    if (pathsLength > maxBytes) {
      return false;
    }
    this.fieldHeader(field, pathsLength);
    for (const row of rows) {
      this.putBytes(1, this.columns.get(row, Field.pathRef), 0, this.columns.get(row, Field.pathLength));
    }
    return true;
  }

  /** Writes GetDataResponse{data, stat, no_data}. */
  dataResult(field: number, row: number): void {
    this.encodeStat(row);
    const dataLength = this.columns.get(row, Field.dataLength);
    const dataRef = this.columns.get(row, Field.dataRef);
    const dataField = dataLength === 0 ? 0 : 1 + varintBytes(dataLength) + dataLength;
    const noData = dataLength === 0 && this.columns.hasNoData(row);
    this.fieldHeader(field, dataField + this.statLength + (noData ? 4 : 2));
    if (dataLength > 0) {
      this.putBytes(1, dataRef, 0, dataLength);
    }
    this.putStat(2);
    if (noData) {
      this.bytes[this.length++] = TAG_NO_DATA;
      this.bytes[this.length++] = 1;
    }
  }

  /** Writes GetChildrenResponse{children, stat}. Returns false and writes nothing if the names exceed `maxBytes`. */
  childrenResult(field: number, row: number, maxBytes: number): boolean {
    const { columns, rules } = this;
    const first = columns.get(row, Field.firstChild);
    const parentLength = columns.get(row, Field.pathLength);
    // The root path already ends with a slash, so there is no additional slash to skip before a child's name.
    const nameStart = parentLength === 1 ? 1 : parentLength + 1;
    let namesLength = 0;
    for (let child = rules.firstVisible(first); child !== 0; child = rules.nextVisible(child)) {
      const length = columns.get(child, Field.pathLength) - nameStart;
      namesLength += 1 + varintBytes(length) + length;
      if (namesLength > maxBytes) {
        return false;
      }
    }
    this.encodeStat(row);
    this.fieldHeader(field, namesLength + this.statLength + 2);
    for (let child = rules.firstVisible(first); child !== 0; child = rules.nextVisible(child)) {
      const length = columns.get(child, Field.pathLength) - nameStart;
      this.putBytes(1, columns.get(child, Field.pathRef), nameStart, length);
    }
    this.putStat(2);
    return true;
  }

  /** Writes GetAclResponse{acl, stat} from already encoded `acl` fields. */
  aclResult(field: number, acl: Uint8Array, length: number, row: number): void {
    this.encodeStat(row);
    this.fieldHeader(field, length + this.statLength + 2);
    copyBytes(acl, 0, length, this.bytes, this.length);
    this.length += length;
    this.putStat(2);
  }

  /** Writes a result whose encoded message is content[0, length). */
  rawResult(field: number, content: Uint8Array, length: number): void {
    this.fieldHeader(field, length);
    copyBytes(content, 0, length, this.bytes, this.length);
    this.length += length;
  }

  /** The underlying buffer. multi-results.ts copies the result of each operation in a multi from this buffer. */
  get buffer(): Uint8Array {
    return this.bytes;
  }

  private fieldHeader(field: number, length: number): void {
    this.ensure(length + 16);
    const tag = (field << 3) | 2;
    let at = this.length;
    if (tag >= 0x80) {
      this.bytes[at++] = (tag & 0x7f) | 0x80;
      this.bytes[at++] = tag >>> 7;
    } else {
      this.bytes[at++] = tag;
    }
    this.length = writeVarint(this.bytes, at, length);
  }

  private putBytes(field: number, reference: number, skip: number, length: number): void {
    this.bytes[this.length++] = (field << 3) | 2;
    this.length = writeVarint(this.bytes, this.length, length);
    if (skip === 0 && length <= WORDWISE_BYTES_MAX) {
      this.putWords(this.arena.wordsOf(reference), this.arena.offsetOf(reference) >>> 2, length);
      return;
    }
    const start = this.arena.offsetOf(reference) + skip;
    copyBytes(this.arena.bytesOf(reference), start, start + length, this.bytes, this.length);
    this.length += length;
  }

  private putStat(field: number): void {
    this.bytes[this.length++] = (field << 3) | 2;
    this.bytes[this.length++] = this.statLength;
    this.putWords(this.statWords, 0, this.statLength);
  }

  /**
   * Appends `length` bytes, copying 32-bit words, which is three times as fast as a byte loop. May write up to three extra bytes. This is
   * safe, because the buffer has space for them and later fields overwrite them.
   */
  private putWords(words: Int32Array, from: number, length: number): void {
    const { memory } = this;
    const end = this.length + length;
    for (let at = this.length, word = from; at < end; at += 4, word += 1) memory.setInt32(at, words[word] ?? 0, true);
    this.length = end;
  }

  private encodeStat(row: number): void {
    this.encodeStatAs(row, this.rules.mayHide ? this.rules.statMask(row) : null);
  }

  private encodeStatAs(row: number, mask: StatMask | null): void {
    const { revision } = this.columns;
    if (mask === null && row === this.statRow && revision === this.statRevision) return;
    this.statRow = mask === null ? row : 0;
    if (mask?.isReadable === false) {
      this.statLength = int32Field(this.stat, int32Field(this.stat, 0, 0x48, RowKind.persistent), 0x68, mask.childCount);
      return;
    }
    this.statRevision = revision;
    const words = this.columns.words(row);
    const base = this.columns.base(row);
    const numbers = this.columns.numbers(row);
    const numberBase = this.columns.numberBase(row);
    const childCount = mask === null ? (words[base + Field.childCount] ?? 0) : mask.childCount;
    // As in ZooKeeper, cversion counts every creation and every deletion of a child.
    const cversion = mask === null ? (2 * (words[base + Field.creations] ?? 0) - childCount) | 0 : childCount;
    const stat = this.stat;
    let at = 0;
    at = numberField(stat, at, 0x08, numbers[numberBase + NumberField.czxid] ?? 0);
    at = numberField(stat, at, 0x10, numbers[numberBase + NumberField.mzxid] ?? 0);
    at = numberField(stat, at, 0x18, mask === null ? (numbers[numberBase + NumberField.pzxid] ?? 0) : mask.pzxid);
    at = numberField(stat, at, 0x20, numbers[numberBase + NumberField.ctimeMs] ?? 0);
    at = numberField(stat, at, 0x28, numbers[numberBase + NumberField.mtimeMs] ?? 0);
    at = int32Field(stat, at, 0x30, words[base + Field.version] ?? 0);
    at = int32Field(stat, at, 0x38, cversion);
    at = int32Field(stat, at, 0x40, words[base + Field.aversion] ?? 0);
    const kind = words[base + Field.kind] ?? 0;
    at = int32Field(stat, at, 0x48, kind);
    if (kind !== RowKind.container)
      at = numberField(stat, at, kind === RowKind.ttl ? 0x58 : 0x50, numbers[numberBase + NumberField.owner] ?? 0);
    at = int32Field(stat, at, 0x60, words[base + Field.dataLength] ?? 0);
    at = int32Field(stat, at, 0x68, childCount);
    this.statLength = at;
  }

  private ensure(more: number): void {
    const needed = this.length + more + 16;
    if (needed <= this.bytes.length) {
      return;
    }
    let capacity = this.bytes.length;
    while (capacity < needed) {
      capacity *= 2;
    }
    const larger = new Uint8Array(capacity);
    larger.set(this.bytes.subarray(0, this.length));
    this.useBytes(larger);
  }

  private useBytes(bytes: Uint8Array<ArrayBuffer>): void {
    this.bytes = bytes;
    this.words = new Int32Array(bytes.buffer);
    this.memory = new DataView(bytes.buffer);
    this.views = [];
  }
}

function numberField(bytes: Uint8Array, position: number, tag: number, value: number): number {
  if (value === 0) {
    return position;
  }
  bytes[position] = tag;
  return writeVarint(bytes, position + 1, value);
}

function int32Field(bytes: Uint8Array, position: number, tag: number, value: number): number {
  if (value === 0) {
    return position;
  }
  bytes[position] = tag;
  return writeInt32(bytes, position + 1, value);
}
