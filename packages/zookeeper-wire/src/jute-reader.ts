import { decodeUtf8 } from '@grove/wire';

const TWO_POW_32 = 0x100000000;
/** An int64 fits in a JavaScript safe integer only if its high 32 bits are within this bound, which is 2^53 / 2^32. */
const HIGH_LIMIT = 0x200000;

/**
 * Decodes Jute, ZooKeeper's serialization format: big-endian, untagged, with a 4-byte length before variable-length values (−1 for null).
 * Malformed input sets `failed`, and every later read returns zero or an empty value.
 * Strings and buffers can be read as byte ranges (`start`, `stop`), so that data that is only forwarded is never decoded.
 */
export class JuteReader {
  buffer: Uint8Array;
  position: number;
  end: number;
  failed = false;
  /** Bounds of the value last read by `range`. */
  start = 0;
  stop = 0;
  /** Whether the value last read by `range` was null. */
  isNull = false;
  /** The signed 32-bit halves of the value last read by `int64`. */
  high = 0;
  low = 0;

  constructor(buffer: Uint8Array = new Uint8Array(0), start = 0, end: number = buffer.length) {
    this.buffer = buffer;
    this.position = start;
    this.end = end;
  }

  reset(buffer: Uint8Array, start = 0, end: number = buffer.length): this {
    this.buffer = buffer;
    this.position = start;
    this.end = end;
    this.failed = false;
    return this;
  }

  get isAtEnd(): boolean {
    return this.position >= this.end;
  }

  fail(): void {
    this.failed = true;
    this.position = this.end;
  }

  boolean(): boolean {
    if (this.position >= this.end) {
      this.fail();
      return false;
    }
    return this.buffer[this.position++] !== 0;
  }

  int32(): number {
    const { buffer, position } = this;
    if (this.end - position < 4) {
      this.fail();
      return 0;
    }
    this.position = position + 4;
    return (
      ((buffer[position] ?? 0) << 24) |
      ((buffer[position + 1] ?? 0) << 16) |
      ((buffer[position + 2] ?? 0) << 8) |
      (buffer[position + 3] ?? 0)
    );
  }

  /** Reads an int64 into `high` and `low`. */
  int64(): void {
    this.high = this.int32();
    this.low = this.int32();
  }

  /** Reads an int64 as a number. Fails if it is outside ±(2^53 − 1). */
  integer(): number {
    this.int64();
    const { high } = this;
    if (high >= -HIGH_LIMIT && high < HIGH_LIMIT) {
      const value = high * TWO_POW_32 + (this.low >>> 0);
      if (Number.isSafeInteger(value)) return value;
    }
    this.fail();
    return 0;
  }

  /** Reads any int64. Slower than `integer`, so avoid it on hot paths. */
  bigint(): bigint {
    this.int64();
    return (BigInt(this.high) << 32n) | BigInt(this.low >>> 0);
  }

  /** Reads a buffer or string as the byte range [start, stop). A null value yields an empty range and sets `isNull`. */
  range(): void {
    const length = this.int32();
    this.isNull = length === -1;
    if (length < -1 || length > this.end - this.position) this.fail();
    this.start = this.position;
    if (!this.failed && length > 0) this.position += length;
    this.stop = this.position;
  }

  /** Reads a buffer as a view, without copying. */
  bytes(): Uint8Array {
    this.range();
    return this.buffer.subarray(this.start, this.stop);
  }

  /** Reads a string. Fails if it is not valid UTF-8. */
  string(): string {
    this.range();
    const text = decodeUtf8(this.buffer, this.start, this.stop);
    if (text !== null) return text;
    this.fail();
    return '';
  }

  /**
   * Reads the number of elements in a vector; a null vector has 0. Fails if the remaining input is too short for that many elements, given
   * that each element takes at least `elementBytesMin` bytes.
   */
  count(elementBytesMin: number): number {
    const count = this.int32();
    if (count < -1 || count * elementBytesMin > this.end - this.position) {
      this.fail();
      return 0;
    }
    return Math.max(0, count);
  }

  strings(): string[] {
    const strings: string[] = [];
    for (let left = this.count(4); left > 0 && !this.failed; left -= 1) strings.push(this.string());
    return strings;
  }
}
