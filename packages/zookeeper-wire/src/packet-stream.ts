import { JuteReader } from './jute-reader';

const LENGTH_BYTES = 4;
const NOTHING = new Uint8Array(0);
/**
 * Initial buffer size for a partially received packet. The buffer is not sized from the packet's length prefix, because a client could then
 * force a large allocation by sending only four bytes.
 */
const INITIAL_BUFFER_BYTES = 16 * 1024;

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
  private partial: Uint8Array | null = null;
  private partialBytes = 0;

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

  /**
   * The invalid length prefix that caused `failed` to be set. At the start of a connection, these four bytes may be a ZooKeeper
   * four-letter-word command instead of a length.
   */
  refusedLength = 0;

  /** Number of bytes buffered for a partial packet. */
  get heldBytes(): number {
    return this.partialBytes;
  }

  /** Stops parsing and releases all buffers. */
  abort(): void {
    this.failed = true;
    this.buffer = NOTHING;
    this.piece = NOTHING;
    this.position = 0;
    this.partial = null;
    this.partialBytes = 0;
  }

  next(): boolean {
    // Drop the reference, so that an idle connection does not retain its last input.
    this.buffer = NOTHING;
    if (this.failed) return false;
    const found = this.partial === null ? this.startPacket() : this.continuePacket(this.partial);
    if (!found) this.piece = NOTHING;
    if (!found) this.position = 0;
    return found;
  }

  private startPacket(): boolean {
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
      this.partial = new Uint8Array(
        left < LENGTH_BYTES ? LENGTH_BYTES : Math.max(left, Math.min(LENGTH_BYTES + length, INITIAL_BUFFER_BYTES)),
      );
      this.fill(left);
    }
    return false;
  }

  private continuePacket(partial: Uint8Array): boolean {
    if (this.partialBytes < LENGTH_BYTES) {
      this.fill(LENGTH_BYTES - this.partialBytes);
      if (this.partialBytes < LENGTH_BYTES) return false;
    }
    const length = this.lengthAt(this.partial ?? partial, 0);
    if (this.failed) return false;
    const totalBytes = LENGTH_BYTES + length;
    this.fill(totalBytes - this.partialBytes, totalBytes);
    if (this.partialBytes < totalBytes) return false;
    this.buffer = this.partial ?? partial;
    this.start = LENGTH_BYTES;
    this.end = totalBytes;
    this.partial = null;
    this.partialBytes = 0;
    return true;
  }

  /** Copies up to `maxBytes` bytes from the current chunk into the partial packet. `totalBytes` caps the buffer's growth. */
  private fill(maxBytes: number, totalBytes = LENGTH_BYTES): void {
    const { piece, position } = this;
    const count = Math.min(maxBytes, piece.length - position);
    let target = this.partial ?? new Uint8Array(0);
    if (this.partialBytes + count > target.length) {
      const grown = new Uint8Array(Math.max(this.partialBytes + count, Math.min(totalBytes, target.length * 2)));
      grown.set(target.subarray(0, this.partialBytes));
      this.partial = grown;
      target = grown;
    }
    target.set(piece.subarray(position, position + count), this.partialBytes);
    this.partialBytes += count;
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
