import { encodeUtf8Into } from './utf8';

const TWO_POW_7 = 128;
const TWO_POW_28 = 0x10000000;
const TWO_POW_31 = 0x80000000;
/** Up to this length in bytes, copying with a loop is faster than creating a subarray and calling `set`. */
const COPY_LOOP_MAX = 32;
/**
 * The buffer shrinks to its initial size after SHRINK_AFTER consecutive `take` calls at which less than 1/SHRINK_BELOW of the buffer was in
 * use.
 */
const SHRINK_BELOW = 8;
const SHRINK_AFTER = 64;
/** `take` gives up a buffer that holds more than this many bytes, which saves a long copy and frees the memory of an idle writer. */
const COPIED_BYTES_MAX = 2 * 1024 * 1024;
const TAIL_BYTES = 64 * 1024;

/** Returns the encoded length of an unsigned varint, for 0 ≤ value < 2^53. */
export function varintLength(value: number): number {
  if (value < 0x80) return 1;
  if (value < 0x4000) return 2;
  if (value < 0x200000) return 3;
  if (value < 0x10000000) return 4;
  let length = 4;
  for (let remaining = Math.floor(value / TWO_POW_28); remaining > 0; remaining = Math.floor(remaining / TWO_POW_7)) length++;
  return length;
}

/** Returns the number of bytes that `integerField` writes for `value`. Valid only for field numbers up to 15 and non-negative values. */
export function integerFieldLength(value: number): number {
  return value === 0 ? 0 : 1 + varintLength(value);
}

/**
 * A protobuf writer with one buffer, which grows by doubling and is reused after `take`.
 *
 * The `…Field` methods write a tag and value, and omit a zero value as proto3 specifies, unless `evenIfZero` is set for an `optional`
 * field, a member of a oneof or an element of a list. Writing an integer outside JavaScript's safe range
 * throws a RangeError, because rounding could silently change a value such as a zxid.
 */
export class ByteWriter {
  private buffer: Uint8Array;
  private position = 0;
  /** The number of consecutive `take` calls that found the buffer mostly unused. */
  private underusedCount = 0;

  constructor(private readonly capacity = 1024) {
    this.buffer = new Uint8Array(capacity);
  }

  get byteLength(): number {
    return this.position;
  }

  /** The current size of the buffer, in bytes. */
  get bufferSize(): number {
    return this.buffer.length;
  }

  reset(): void {
    this.position = 0;
  }

  /** Discards everything after the first `byteLength` bytes. */
  truncate(byteLength: number): void {
    this.position = Math.min(this.position, byteLength);
  }

  /** Returns the written bytes and resets the writer. The caller owns the result. */
  take(): Uint8Array {
    if (this.position > COPIED_BYTES_MAX) {
      const large = this.view();
      this.renew();
      return large;
    }
    const bytes = this.buffer.slice(0, this.position);
    // Shrink a buffer that is mostly unused, because a server can have one writer per client. Wait for several consecutive underused
    // batches first, because large and small batches often alternate.
    this.underusedCount =
      this.buffer.length > this.capacity && this.position * SHRINK_BELOW < this.buffer.length ? this.underusedCount + 1 : 0;
    if (this.underusedCount === SHRINK_AFTER) {
      this.buffer = new Uint8Array(this.capacity);
      this.underusedCount = 0;
    }
    this.position = 0;
    return bytes;
  }

  /**
   * The underlying buffer. When the buffer is full, the writer replaces it with a larger one. A caller that keeps a reference to the buffer
   * must call `renew` instead of `take` or `reset`, because after those two methods, later writes overwrite the buffer.
   */
  get bytes(): Uint8Array {
    return this.buffer;
  }

  /** Switches to a new buffer. The old buffer is never written again. */
  renew(capacity = this.capacity): void {
    this.buffer = new Uint8Array(capacity);
    this.position = 0;
  }

  /** Returns a view of the written bytes, valid until the next write. */
  view(): Uint8Array {
    return this.buffer.subarray(0, this.position);
  }

  /** Ensures capacity for `byteLength` more bytes. */
  reserve(byteLength: number): void {
    const needed = this.position + byteLength;
    if (needed <= this.buffer.length) return;
    // Leave space after a large value, so that the next small field does not cause another long copy.
    const grown = new Uint8Array(Math.max(byteLength > COPIED_BYTES_MAX ? needed + TAIL_BYTES : needed, this.buffer.length * 2));
    grown.set(this.buffer.subarray(0, this.position));
    this.buffer = grown;
  }

  /** Skips `byteLength` bytes, whose content is unspecified. */
  skip(byteLength: number): void {
    this.reserve(byteLength);
    this.position += byteLength;
  }

  byte(value: number): void {
    this.reserve(1);
    this.buffer[this.position++] = value;
  }

  /** Writes an unsigned varint. Requires 0 ≤ value < 2^53. */
  varint(value: number): void {
    this.reserve(8);
    const buffer = this.buffer;
    let position = this.position;
    let remaining = value;
    if (!(remaining >= 0 && remaining <= Number.MAX_SAFE_INTEGER))
      throw new RangeError(`cannot encode ${value} as a varint: it is not an unsigned safe integer`);
    while (remaining >= TWO_POW_31) {
      buffer[position++] = (remaining & 0x7f) | 0x80;
      remaining = Math.floor(remaining / TWO_POW_7);
    }
    while (remaining >= 0x80) {
      buffer[position++] = (remaining & 0x7f) | 0x80;
      remaining >>>= 7;
    }
    buffer[position++] = remaining;
    this.position = position;
  }

  /** Writes an int64, int32 or enum. A negative value takes ten bytes. */
  signed(value: number): void {
    if (value >= 0) {
      this.varint(value);
      return;
    }
    if (!Number.isSafeInteger(value)) throw new RangeError(`cannot encode ${value} as a varint: it is not a safe integer`);
    // The 64-bit two's complement is the bitwise complement of |value| − 1, computed 7 bits at a time.
    this.reserve(10);
    let remaining = -value - 1;
    for (let count = 0; count < 9; count++) {
      this.buffer[this.position++] = (~(remaining % TWO_POW_7) & 0x7f) | 0x80;
      remaining = Math.floor(remaining / TWO_POW_7);
    }
    this.buffer[this.position++] = 1;
  }

  fixed32(value: number): void {
    this.reserve(4);
    const buffer = this.buffer;
    buffer[this.position++] = value & 0xff;
    buffer[this.position++] = (value >>> 8) & 0xff;
    buffer[this.position++] = (value >>> 16) & 0xff;
    buffer[this.position++] = value >>> 24;
  }

  /** Appends source[start, end) without a tag or length. */
  append(source: Uint8Array, start = 0, end = source.length): void {
    const length = end - start;
    this.reserve(length);
    if (length <= COPY_LOOP_MAX) {
      const buffer = this.buffer;
      let position = this.position;
      for (let from = start; from < end; from++) buffer[position++] = source[from] ?? 0;
      this.position = position;
      return;
    }
    this.buffer.set(start === 0 && end === source.length ? source : source.subarray(start, end), this.position);
    this.position += length;
  }

  /** Writes a one-byte key and an unsigned integer. Faster than `tag` and `varint` for a value below 2^14. */
  keyAndVarint(key: number, value: number): void {
    this.reserve(3);
    const { buffer, position } = this;
    buffer[position] = key;
    if (value < 0x80) {
      buffer[position + 1] = value;
      this.position = position + 2;
    } else if (value < 0x4000) {
      buffer[position + 1] = value | 0x80;
      buffer[position + 2] = value >>> 7;
      this.position = position + 3;
    } else {
      this.position = position + 1;
      this.varint(value);
    }
  }

  tag(field: number, wireType: number): void {
    this.varint(field * 8 + wireType);
  }

  /** Writes an integer or enum field, which may be negative. */
  integerField(field: number, value: number, evenIfZero = false): void {
    if (value === 0 && !evenIfZero) return;
    this.tag(field, 0);
    this.signed(value);
  }

  /** Writes a list of integers. */
  packedField(field: number, values: readonly number[]): void {
    if (values.length === 0) return;
    const begin = this.beginMessage(field);
    for (const value of values) this.signed(value);
    this.endMessage(begin);
  }

  booleanField(field: number, value: boolean, evenIfZero = false): void {
    this.integerField(field, value ? 1 : 0, evenIfZero);
  }

  /** Writes an sfixed64 field. */
  bigintField(field: number, value: bigint, evenIfZero = false): void {
    if (value === 0n && !evenIfZero) return;
    this.tag(field, 1);
    this.fixed32(Number(BigInt.asUintN(32, value)));
    this.fixed32(Number(BigInt.asUintN(32, value >> 32n)));
  }

  /** Writes a sint32 (zigzag) field. */
  zigzagField(field: number, value: number, evenIfZero = false): void {
    if (value === 0 && !evenIfZero) return;
    this.tag(field, 0);
    this.varint(((value << 1) ^ (value >> 31)) >>> 0);
  }

  fixed32Field(field: number, value: number, evenIfZero = false): void {
    if (value === 0 && !evenIfZero) return;
    this.tag(field, 5);
    this.fixed32(value);
  }

  bytesField(field: number, value: Uint8Array, evenIfZero = false): void {
    if (value.length > 0 || evenIfZero) this.presentBytesField(field, value);
  }

  /** Writes value[start, end) as a field, even if it is empty. */
  presentBytesField(field: number, value: Uint8Array, start = 0, end = value.length): void {
    this.tag(field, 2);
    this.varint(end - start);
    this.append(value, start, end);
  }

  stringField(field: number, text: string, evenIfZero = false): void {
    if (!(text.length > 0 || evenIfZero)) return;
    this.tag(field, 2);
    this.string(text);
  }

  /** Writes a nested message, which may already be encoded. */
  messageField<Message>(field: number, message: Message | Uint8Array, write: (writer: ByteWriter, message: Message) => void): void {
    if (ArrayBuffer.isView(message)) return this.presentBytesField(field, message);
    const begin = this.beginMessage(field);
    write(this, message);
    this.endMessage(begin);
  }

  /** Writes a length-prefixed UTF-8 string. */
  string(text: string): void {
    const length = text.length;
    this.reserve(length * 3 + 8);
    const start = this.position;
    const buffer = this.buffer;
    const lengthBytes = varintLength(length);
    let position = start + lengthBytes;
    let index = 0;
    for (; index < length; index++) {
      const unit = text.charCodeAt(index);
      if (unit >= 0x80) break;
      buffer[position++] = unit;
    }
    if (index === length) {
      this.varint(length);
      this.position = position;
      return;
    }
    // The text is not ASCII, so its encoded length is not known in advance. Leave room for the longest possible length prefix, encode the
    // text, then move the bytes back so that they follow the actual prefix.
    const widest = varintLength(length * 3);
    const written = encodeUtf8Into(text, buffer, start + widest);
    this.varint(written);
    buffer.copyWithin(this.position, start + widest, start + widest + written);
    this.position += written;
  }

  /** Starts a nested message. Pass the return value to `endMessage`. */
  beginMessage(field: number): number {
    this.tag(field, 2);
    // Reserve one byte for the length prefix, which is usually enough. If the prefix needs more bytes, `endMessage` shifts the content.
    this.byte(0);
    return this.position;
  }

  endMessage(start: number): void {
    const length = this.position - start;
    const extra = varintLength(length) - 1;
    if (extra > 0) {
      this.reserve(extra);
      this.buffer.copyWithin(start + extra, start, this.position);
    }
    this.position = start - 1;
    this.varint(length);
    this.position += length;
  }
}
