import { decodeUtf8 } from './utf8';

const TWO_POW_28 = 0x10000000;
const TWO_POW_32 = 0x100000000;

/** From this length in bytes, a Buffer decodes a string faster than `decodeUtf8` does. */
const NATIVE_STRING_BYTES_MIN = 32;

/** Node's Buffer, which this package must not import. */
interface NodeBuffer {
  toString(encoding: 'utf8', start: number, end: number): string;
}

/**
 * A protobuf reader for untrusted input. It never throws: malformed data or an integer outside JavaScript's safe range sets `failed`. After
 * that, reads return zero or an empty value, and `next` returns false.
 *
 * Read a message with
 * `while (reader.next()) switch (reader.key) { case (1 << 3) | 0: …; break; default: reader.skip(); }`
 * The key is field number × 8 + wire type, so a known field with the wrong wire type is skipped like an unknown field.
 */
export class ByteReader {
  buffer: Uint8Array;
  position: number;
  end: number;
  failed = false;
  /** The key (field number × 8 + wire type) of the field that `next` last found. */
  key = 0;
  /** The offset in the buffer at which the current field's key starts. */
  keyStart = 0;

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

  fail(): void {
    this.failed = true;
    this.position = this.end;
  }

  /** Reads the next field's key. Returns false at the end of the message or after a failure. */
  next(): boolean {
    if (this.failed || this.position >= this.end) return false;
    this.keyStart = this.position;
    const first = this.buffer[this.position] ?? 0;
    if (first < 0x80) {
      this.position++;
      this.key = first;
    } else {
      const key = this.integer();
      if (key < 0 || key >= TWO_POW_32) this.fail();
      this.key = key;
    }
    if (this.key < 8) this.fail();
    return !this.failed;
  }

  /** Advances to the next field that has this key. Returns false if there is none. */
  seek(key: number): boolean {
    while (this.next()) {
      if (this.key === key) return true;
      this.skip();
    }
    return false;
  }

  /** Skips the value of the field that `next` found. */
  skip(): void {
    switch (this.key & 7) {
      case 0:
        this.varintSkip();
        return;
      case 1:
        this.advance(8);
        return;
      case 2:
        this.span();
        return;
      case 5:
        this.advance(4);
        return;
      default:
        // The remaining wire types are invalid or denote groups, which do not exist in proto3.
        this.fail();
    }
  }

  /** Reads an int64 or uint64. Fails if the value is outside ±(2^53 − 1). */
  integer(): number {
    const { buffer } = this;
    let { position } = this;
    // Decode up to 49 bits in two halves that each fit in an int32. Reading past the end is harmless, because it is checked afterwards.
    let byte = buffer[position++] ?? 0;
    let value = byte & 0x7f;
    for (let bits = 7; byte >= 0x80 && bits < 28; bits += 7) value |= ((byte = buffer[position++] ?? 0) & 0x7f) << bits;
    if (byte >= 0x80) {
      let high = 0;
      for (let bits = 0; byte >= 0x80 && bits < 21; bits += 7) high |= ((byte = buffer[position++] ?? 0) & 0x7f) << bits;
      value += high * TWO_POW_28;
    }
    if (byte < 0x80 && position <= this.end) {
      this.position = position;
      return value;
    }
    const wide = this.roundedInteger();
    if (Number.isSafeInteger(wide)) return wide;
    this.fail();
    return 0;
  }

  /** Reads an integer and fails if it is negative. */
  unsigned(): number {
    const value = this.integer();
    if (value >= 0) return value;
    this.fail();
    return 0;
  }

  /** Reads any int64. A value outside ±2^53 is rounded. */
  roundedInteger(): number {
    const start = this.position;
    const low = this.int32() >>> 0;
    let high = 0;
    for (let index = 4; start + index < this.position; index++) {
      const bits = (this.buffer[start + index] ?? 0) & 0x7f;
      high |= index === 4 ? bits >>> 4 : bits << (7 * index - 32);
    }
    return this.failed ? 0 : high * TWO_POW_32 + low;
  }

  /** Reads an int32 or enum. Like other protobuf readers, it truncates the value to 32 bits. */
  int32(): number {
    const start = this.position;
    const first = start < this.end ? (this.buffer[start] ?? 0) : 0x100;
    if (first < 0x80) {
      this.position = start + 1;
      return first;
    }
    this.varintSkip();
    if (this.failed) return 0;
    let value = 0;
    for (let index = 0; index < 5 && start + index < this.position; index++)
      value |= ((this.buffer[start + index] ?? 0) & 0x7f) << (7 * index);
    return value | 0;
  }

  /** Reads a zigzag-encoded sint32. */
  zigzag(): number {
    const value = this.int32();
    return (value >>> 1) ^ -(value & 1);
  }

  boolean(): boolean {
    return this.roundedInteger() !== 0;
  }

  /** Reads an sfixed64. */
  bigint(): bigint {
    return BigInt(this.fixed32()) + (BigInt(this.fixed32() | 0) << 32n);
  }

  fixed32(): number {
    const start = this.position;
    this.advance(4);
    if (this.failed) return 0;
    const buffer = this.buffer;
    return (
      ((buffer[start] ?? 0) | ((buffer[start + 1] ?? 0) << 8) | ((buffer[start + 2] ?? 0) << 16) | ((buffer[start + 3] ?? 0) << 24)) >>> 0
    );
  }

  /** Reads a length prefix and leaves the position at the start of the payload. Fails if the length exceeds the enclosing message. */
  length(): number {
    const length = this.integer();
    if (length < 0 || length > this.end - this.position) {
      this.fail();
      return 0;
    }
    return length;
  }

  /** Skips a length-delimited value, and returns the offset of its payload, which ends at the new position. */
  span(): number {
    const length = this.length();
    const start = this.position;
    this.position = start + length;
    return start;
  }

  /** Reads a bytes field as a view, without copying. */
  bytes(): Uint8Array {
    return this.buffer.subarray(this.span(), this.position);
  }

  /** Reads a string. Fails on invalid UTF-8. */
  string(): string {
    const start = this.span();
    const { buffer, position: end } = this;
    if (end - start >= NATIVE_STRING_BYTES_MIN && 'readUInt8' in buffer) {
      const native: NodeBuffer = buffer;
      const text = native.toString('utf8', start, end);
      // A Buffer replaces invalid UTF-8, which must be an error.
      if (!text.includes('\ufffd')) return text;
    }
    const text = decodeUtf8(buffer, start, end);
    if (text !== null) return text;
    this.fail();
    return '';
  }

  /** Reads a nested message. */
  message<Message>(read: (reader: ByteReader) => Message): Message {
    const outerEnd = this.enter();
    const message = read(this);
    this.leave(outerEnd);
    return message;
  }

  /** Enters a nested message. Pass the return value to `leave`. */
  enter(): number {
    const outerEnd = this.end;
    const length = this.length();
    if (!this.failed) this.end = this.position + length;
    return outerEnd;
  }

  leave(outerEnd: number): void {
    this.position = this.end;
    this.end = outerEnd;
    if (this.failed) this.position = outerEnd;
  }

  private advance(byteLength: number): void {
    if (byteLength > this.end - this.position) this.fail();
    else this.position += byteLength;
  }

  private varintSkip(): void {
    const limit = Math.min(this.end, this.position + 10);
    while (this.position < limit) {
      if ((this.buffer[this.position++] ?? 0) < 0x80) return;
    }
    this.fail();
  }
}
