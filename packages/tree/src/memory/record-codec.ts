import { copyBytes } from './byte-arena';
import { writeVarint } from './varint';

/**
 * Untagged records with a fixed field order, used for snapshots, page tokens and results. Numbers are varints, int32 values are four bytes
 * little-endian, and strings and byte arrays have a varint length prefix.
 */

const SAFE_INTEGER_MAX = Number.MAX_SAFE_INTEGER;

export class RecordWriter {
  length = 0;
  bytes: Uint8Array;

  constructor(capacity: number) {
    this.bytes = new Uint8Array(capacity);
  }

  byte(value: number): void {
    this.reserve(1);
    this.bytes[this.length++] = value;
  }

  /** Writes a non-negative safe integer. */
  varint(value: number): void {
    this.reserve(10);
    this.length = writeVarint(this.bytes, this.length, value);
  }

  int32(value: number): void {
    this.reserve(4);
    for (let shift = 0; shift < 32; shift += 8) {
      this.bytes[this.length++] = (value >>> shift) & 0xff;
    }
  }

  /** Writes source[start, end) with a length prefix. */
  blob(source: Uint8Array, start: number, end: number): void {
    this.varint(end - start);
    this.reserve(end - start);
    copyBytes(source, start, end, this.bytes, this.length);
    this.length += end - start;
  }

  /** Writes source[0, length) without a length prefix. */
  raw(source: Uint8Array, length: number): void {
    this.reserve(length);
    copyBytes(source, 0, length, this.bytes, this.length);
    this.length += length;
  }

  /** Returns a copy of the written bytes and resets the writer. */
  take(): Uint8Array {
    const taken = this.bytes.slice(0, this.length);
    this.length = 0;
    return taken;
  }

  private reserve(more: number): void {
    if (this.length + more > this.bytes.length) {
      const larger = new Uint8Array(Math.max(this.bytes.length * 2, this.length + more));
      larger.set(this.bytes.subarray(0, this.length));
      this.bytes = larger;
    }
  }
}

/** Returns the length of the varint that starts in `word`, or 5 if it does not end within these four bytes. */
const bytesToLast = (word: number): number =>
  (word & 0x80) === 0 ? 1 : (word & 0x8000) === 0 ? 2 : (word & 0x800000) === 0 ? 3 : word >= 0 ? 4 : 5;

const sevenBitsOf = (word: number, bytes: number): number =>
  ((word & 0x7f) | ((word >> 1) & 0x3f80) | ((word >> 2) & 0x1fc000) | ((word >> 3) & 0xfe00000)) & ((1 << (7 * bytes)) - 1);

/** Reads the output of RecordWriter. Throws if the input is truncated. */
export class RecordReader {
  position = 0;
  /** Range in `bytes` of the last value read by `blob`. */
  blobStart = 0;
  blobEnd = 0;

  /** A DataView over `bytes`. */
  readonly view: DataView;
  private readonly end: number;

  constructor(readonly bytes: Uint8Array) {
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.end = bytes.length;
  }

  get atEnd(): boolean {
    return this.position >= this.end;
  }

  byte(): number {
    const value = this.bytes[this.position];
    if (value === undefined) {
      throw truncatedError(this.bytes, 'record', this.position, 1);
    }
    this.position += 1;
    return value;
  }

  varint(): number {
    const first = this.bytes[this.position] ?? 0xff;
    if (first >= 0x80) return this.longVarint();
    this.position += 1;
    return first;
  }

  /**
   * Reads varints into target[start, end) in bulk, with a fast path for values of up to 49 bits. Speed matters, because loading a million
   * znodes reads six million varints.
   */
  varints(target: Float64Array, start: number, end: number): void {
    const { view } = this;
    const last = this.end - 8;
    let { position } = this;
    let at = start;
    for (; at < end && position <= last; at += 1) {
      const low = view.getInt32(position, true);
      const lowBytes = bytesToLast(low);
      if (lowBytes <= 4) {
        target[at] = sevenBitsOf(low, lowBytes);
        position += lowBytes;
        continue;
      }
      const high = view.getInt32(position + 4, true);
      const highBytes = bytesToLast(high);
      if (highBytes > 3) break;
      target[at] = sevenBitsOf(low, 4) + sevenBitsOf(high, highBytes) * 0x10000000;
      position += 4 + highBytes;
    }
    this.position = position;
    for (; at < end; at += 1) target[at] = this.varint();
  }

  private longVarint(): number {
    let value = 0;
    let factor = 1;
    for (;;) {
      const byte = this.byte();
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) {
        break;
      }
      factor *= 0x80;
    }
    // The negated comparison also rejects NaN. The value becomes NaN if a long run of 0x80 bytes overflows `factor`.
    if (!(value <= SAFE_INTEGER_MAX)) {
      throw new Error(`the snapshot contains an integer (${value}) that exceeds 2^53`);
    }
    return value;
  }

  int32(): number {
    const { position } = this;
    if (position + 4 > this.end) {
      throw truncatedError(this.bytes, 'number', position, 4);
    }
    this.position = position + 4;
    return this.view.getInt32(position, true);
  }

  /** Returns a view of the next `length` bytes. */
  take(length: number): Uint8Array {
    const start = this.position;
    if (start + length > this.end) {
      throw truncatedError(this.bytes, 'field', start, length);
    }
    this.position = start + length;
    return this.bytes.subarray(start, this.position);
  }

  blob(): void {
    const length = this.varint();
    if (this.position + length > this.end) {
      throw truncatedError(this.bytes, 'field', this.position, length);
    }
    this.blobStart = this.position;
    this.blobEnd = this.position + length;
    this.position = this.blobEnd;
  }
}

/**
 * Builds the error for truncated input. This is a separate function to keep message formatting off the hot path (see
 * `invalid-reference.ts`).
 */
function truncatedError(chunk: Uint8Array, label: string, position: number, length: number): Error {
  return new Error(`snapshot chunk of ${chunk.length} bytes ends inside a ${label} of ${length} bytes at ${position}`);
}
