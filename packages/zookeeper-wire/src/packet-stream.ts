import { JuteReader } from './jute-reader';

const LENGTH_BYTES = 4;
const NOTHING = new Uint8Array(0);
/**
 * Initial buffer size for a partial packet. The declared length is not trusted, because a client could otherwise force a large allocation
 * with four bytes.
 */
const FIRST_ROOM_BYTES = 16 * 1024;

/**
 * Splits a byte stream into length-prefixed packets. A packet that lies entirely within one input chunk is not copied.
 * Call `push` with a chunk, then call `next` until it returns false; after each true result, the packet is `buffer[start, end)`. A negative
 * or oversized length sets `failed`, because the framing cannot be recovered.
 */
export class PacketStream {
  buffer: Uint8Array = NOTHING;
  start = 0;
  end = 0;
  failed = false;
  private piece: Uint8Array = NOTHING;
  private position = 0;
  /** A partially received packet, including its length prefix. */
  private begun: Uint8Array | null = null;
  private begunBytes = 0;

  constructor(private readonly packetBytesMax: number) {}

  /** Adds input. The previous chunk must have been fully consumed. */
  push(piece: Uint8Array): void {
    this.piece = piece;
    this.position = 0;
  }

  /** Number of unread bytes in the current chunk. */
  get leftBytes(): number {
    return this.piece.length - this.position;
  }

  /** The invalid length that set `failed`. At the start of a connection, it may be a four-letter-word command. */
  refusedLength = 0;

  /** Number of bytes buffered for a partial packet. */
  get heldBytes(): number {
    return this.begunBytes;
  }

  /** Stops parsing and releases all buffers. */
  giveUp(): void {
    this.failed = true;
    this.buffer = NOTHING;
    this.piece = NOTHING;
    this.position = 0;
    this.begun = null;
    this.begunBytes = 0;
  }

  next(): boolean {
    // Drop the reference, so that an idle connection does not retain its last input.
    this.buffer = NOTHING;
    if (this.failed) return false;
    const found = this.begun === null ? this.look() : this.goOn(this.begun);
    if (!found) this.piece = NOTHING;
    if (!found) this.position = 0;
    return found;
  }

  private look(): boolean {
    const { piece, position } = this;
    const left = piece.length - position;
    const length = left < LENGTH_BYTES ? -1 : this.lengthAt(piece, position);
    if (this.failed) return false;
    if (left >= LENGTH_BYTES && left - LENGTH_BYTES >= length) {
      this.buffer = piece;
      this.start = position + LENGTH_BYTES;
      this.end = this.start + length;
      this.position = this.end;
      return true;
    }
    if (left > 0) {
      this.begun = new Uint8Array(left < LENGTH_BYTES ? LENGTH_BYTES : Math.max(left, Math.min(LENGTH_BYTES + length, FIRST_ROOM_BYTES)));
      this.fill(left);
    }
    return false;
  }

  private goOn(begun: Uint8Array): boolean {
    if (this.begunBytes < LENGTH_BYTES) {
      this.fill(LENGTH_BYTES - this.begunBytes);
      if (this.begunBytes < LENGTH_BYTES) return false;
    }
    const length = this.lengthAt(this.begun ?? begun, 0);
    if (this.failed) return false;
    const whole = LENGTH_BYTES + length;
    this.fill(whole - this.begunBytes, whole);
    if (this.begunBytes < whole) return false;
    this.buffer = this.begun ?? begun;
    this.start = LENGTH_BYTES;
    this.end = whole;
    this.begun = null;
    this.begunBytes = 0;
    return true;
  }

  /** Copies up to `wanted` bytes from the current chunk into the partial packet. `totalBytes` caps the buffer's growth. */
  private fill(wanted: number, whole = LENGTH_BYTES): void {
    const { piece, position } = this;
    const count = Math.min(wanted, piece.length - position);
    let room = this.begun ?? new Uint8Array(0);
    if (this.begunBytes + count > room.length) {
      const grown = new Uint8Array(Math.max(this.begunBytes + count, Math.min(whole, room.length * 2)));
      grown.set(room.subarray(0, this.begunBytes));
      this.begun = grown;
      room = grown;
    }
    room.set(piece.subarray(position, position + count), this.begunBytes);
    this.begunBytes += count;
    this.position = position + count;
  }

  private lengthAt(bytes: Uint8Array, at: number): number {
    const length = lengthReader.reset(bytes, at).int32();
    if (length < 0 || length > this.packetBytesMax) {
      this.failed = true;
      this.refusedLength = length;
    }
    return length;
  }
}

const lengthReader = new JuteReader();
