import { RecordWriter } from '../memory/record-codec';
import { writeVarint } from '../memory/varint';
import { Field, NumberField } from '../memory/znode-columns';
import type { ZnodeStore } from '../state/znode-store';
import { NO_DATA_FLAG, RecordType } from './snapshot-format';

/**
 * Maximum size of a znode record without its path and data. Includes 15 spare bytes, because copying may write that far past the end of a
 * value.
 */
const FIXED_BYTES_MAX = 160;
/** Above this many bytes, copying with `subarray` and `set` is faster than copying words in a loop. */
const WORD_COPY_BYTES_MAX = 512;

/**
 * A RecordWriter with a fast path for znode records. A snapshot may contain millions of znodes, so each record is written with only one
 * capacity check and is copied in whole words.
 */
export class RowWriter extends RecordWriter {
  /** A DataView over `bytes`. */
  private view = new DataView(this.bytes.buffer);
  private viewed = this.bytes;

  row(store: ZnodeStore, row: number): void {
    const { columns, arena } = store;
    const words = columns.words(row);
    const base = columns.base(row);
    const pathLength = words[base + Field.pathLength] ?? 0;
    const dataLength = words[base + Field.dataLength] ?? 0;
    this.ensureCapacity(FIXED_BYTES_MAX + pathLength + dataLength);
    const { bytes, view } = this;
    let at = this.length;
    bytes[at] = RecordType.znode;
    // Older snapshot formats have no null data flag. The flag is never set in those formats, because null data cannot exist at the feature
    // levels that use them.
    bytes[at + 1] = (words[base + Field.kind] ?? 0) | (columns.hasNoData(row) ? NO_DATA_FLAG : 0);
    at = writeVarint(bytes, at + 2, pathLength);
    this.copy(arena, (words[base + Field.pathRef] ?? 0) >>> 0, pathLength, at);
    at = writeVarint(bytes, at + pathLength, dataLength);
    if (dataLength > 0) this.copy(arena, (words[base + Field.dataRef] ?? 0) >>> 0, dataLength, at);
    at += dataLength;
    view.setInt32(at, words[base + Field.version] ?? 0, true);
    view.setInt32(at + 4, words[base + Field.creations] ?? 0, true);
    view.setInt32(at + 8, words[base + Field.aversion] ?? 0, true);
    at = writeVarint(bytes, at + 12, words[base + Field.acl] ?? 0);
    at = writeVarint(bytes, at, words[base + Field.childCount] ?? 0);
    at = writeVarint(bytes, at, words[base + Field.createOrdinal] ?? 0);
    const numbers = columns.numbers(row);
    const numberBase = columns.numberBase(row);
    for (let field = NumberField.czxid; field <= NumberField.owner; field += 1) {
      at = writeVarint(bytes, at, numbers[numberBase + field] ?? 0);
    }
    this.length = at;
  }

  private copy(arena: ZnodeStore['arena'], reference: number, length: number, at: number): void {
    const start = arena.offsetOf(reference);
    if (length > WORD_COPY_BYTES_MAX) {
      this.bytes.set(arena.bytesOf(reference).subarray(start, start + length), at);
      return;
    }
    const { view } = this;
    const words = arena.wordsOf(reference);
    for (let from = start >>> 2, to = at; to < at + length; from += 4, to += 16) {
      const a = words[from] ?? 0;
      const b = words[from + 1] ?? 0;
      const c = words[from + 2] ?? 0;
      const d = words[from + 3] ?? 0;
      view.setInt32(to, a, true);
      view.setInt32(to + 4, b, true);
      view.setInt32(to + 8, c, true);
      view.setInt32(to + 12, d, true);
    }
  }

  private ensureCapacity(more: number): void {
    if (this.length + more > this.bytes.length) {
      const larger = new Uint8Array(Math.max(this.bytes.length * 2, this.length + more));
      larger.set(this.bytes.subarray(0, this.length));
      this.bytes = larger;
    }
    if (this.viewed !== this.bytes) {
      this.viewed = this.bytes;
      this.view = new DataView(this.bytes.buffer);
    }
  }
}
