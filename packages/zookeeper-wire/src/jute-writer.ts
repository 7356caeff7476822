import { decodeUtf8, encodeUtf8 } from '@grove/wire';

const TWO_POW_32 = 0x100000000;
/** Up to this length, copying byte by byte is faster than creating a subarray and calling `Uint8Array.set`. */
const COPY_LOOP_MAX = 32;
const NULL_LENGTH = -1;
const EMPTY = new Uint8Array(0);

/**
 * Encodes Jute, ZooKeeper's serialization format, into a buffer that grows by doubling. `take` normally returns that buffer without copying
 * it.
 */
export class JuteWriter {
  private buffer: Uint8Array;
  position = 0;

  constructor(private readonly capacity = 256) {
    this.buffer = EMPTY;
  }

  /** Preallocates space for the expected number of bytes. */
  expect(byteLength: number): void {
    this.reserve(byteLength);
  }

  /** Returns the bytes written and resets the writer. */
  take(): Uint8Array {
    // If the buffer is mostly empty, return a copy, so that the unused space can be freed. Memory accounting counts only the length of
    // queued output, so it would not include the unused space.
    const isMostlyEmpty = this.position * 2 < this.buffer.length && this.buffer.length > this.capacity;
    const bytes = isMostlyEmpty ? this.buffer.slice(0, this.position) : this.buffer.subarray(0, this.position);
    this.buffer = EMPTY;
    this.position = 0;
    return bytes;
  }

  private reserve(byteLength: number): void {
    const needed = this.position + byteLength;
    if (needed <= this.buffer.length) return;
    const grown = new Uint8Array(Math.max(needed, this.capacity, this.buffer.length * 2));
    grown.set(this.buffer.subarray(0, this.position));
    this.buffer = grown;
  }

  boolean(value: boolean): void {
    this.reserve(1);
    this.buffer[this.position++] = value ? 1 : 0;
  }

  int32(value: number): void {
    this.reserve(4);
    this.put(this.position, value);
    this.position += 4;
  }

  int64(high: number, low: number): void {
    this.reserve(8);
    this.put(this.position, high);
    this.put(this.position + 4, low);
    this.position += 8;
  }

  /** Writes an int64. Throws a RangeError unless `value` is a safe integer, because rounding would change a zxid. */
  integer(value: number): void {
    if (!Number.isSafeInteger(value)) throw new RangeError(`${value} is not a safe integer`);
    // `| 0` yields the low 32 bits of any safe integer.
    this.int64(Math.floor(value / TWO_POW_32), value | 0);
  }

  /** Writes any int64. Slower than `integer`, so avoid it on hot paths. */
  bigint(value: bigint): void {
    this.int64(Number(BigInt.asIntN(32, value >> 32n)), Number(BigInt.asIntN(32, value)));
  }

  /** Writes source[start, end) with a length prefix, as a buffer or UTF-8 string. */
  range(source: Uint8Array, start = 0, end: number = source.length): void {
    const length = end - start;
    this.reserve(4 + length);
    this.put(this.position, length);
    let position = this.position + 4;
    this.position = position + length;
    if (length <= COPY_LOOP_MAX) {
      const { buffer } = this;
      for (let from = start; from < end; from += 1) buffer[position++] = source[from] ?? 0;
    } else {
      this.buffer.set(start === 0 && end === source.length ? source : source.subarray(start, end), position);
    }
  }

  /** Writes a null buffer, string or vector. */
  null(): void {
    this.int32(NULL_LENGTH);
  }

  string(text: string): void {
    this.range(encodeUtf8(text));
  }

  strings(texts: readonly string[]): void {
    this.int32(texts.length);
    for (const text of texts) this.string(text);
  }

  /** Reserves space for an int32, such as a length or count, and returns its offset. Call `putInt32` later to fill in the value. */
  reserveInt32(): number {
    this.int32(0);
    return this.position - 4;
  }

  putInt32(at: number, value: number): void {
    this.put(at, value);
  }

  /** Returns the string that was written at `at`. */
  stringAt(at: number): string {
    const { buffer } = this;
    const length = ((buffer[at] ?? 0) << 24) | ((buffer[at + 1] ?? 0) << 16) | ((buffer[at + 2] ?? 0) << 8) | (buffer[at + 3] ?? 0);
    return decodeUtf8(buffer, at + 4, at + 4 + length) ?? '';
  }

  /** Removes the written bytes [start, end). */
  remove(start: number, end: number): void {
    this.buffer.copyWithin(start, end, this.position);
    this.position -= end - start;
  }

  /** Starts a length-prefixed packet. Pass the result to `endPacket`. */
  beginPacket(): number {
    return this.reserveInt32();
  }

  endPacket(at: number): void {
    this.put(at, this.position - at - 4);
  }

  private put(at: number, value: number): void {
    const { buffer } = this;
    buffer[at] = value >> 24;
    buffer[at + 1] = value >> 16;
    buffer[at + 2] = value >> 8;
    buffer[at + 3] = value;
  }
}
