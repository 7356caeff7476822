/** What passes between a replica and a worker: records of a kind (1 byte), the call's number (4), a length (4) and so many bytes. */
export const RecordKind = {
  /** From the worker: path, caller and authorization, a line each. */
  open: 1,
  /** Both ways. */
  message: 2,
  /** From the replica: a message that is to be answered by `written`. */
  countedMessage: 3,
  written: 4,
  /** Both ways: this half of the call has ended. */
  end: 5,
  /** From the replica: code, details and status, as JSON. */
  fail: 6,
  /** Both ways: the call is over. */
  gone: 7,
} as const;

const HEAD_BYTES = 9;
const BUFFER_BYTES = 256 * 1024;
const NO_BYTES: Buffer = Buffer.alloc(0);

/** Gathers the records of a turn for one write. */
export class RelayWriter {
  private buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);
  private start = 0;
  private end = 0;

  /** `write` answers whether it is done with these bytes and all before. */
  constructor(private readonly write: (bytes: Uint8Array) => boolean) {}

  add(kind: number, call: number, payload: Uint8Array = NO_BYTES): void {
    const isCopied = HEAD_BYTES + payload.length <= BUFFER_BYTES;
    this.makeRoom(HEAD_BYTES + (isCopied ? payload.length : 0));
    const { buffer, end } = this;
    buffer[end] = kind;
    buffer.writeInt32LE(call, end + 1);
    this.end = buffer.writeInt32LE(payload.length, end + 5);
    if (isCopied) {
      buffer.set(payload, this.end);
      this.end += payload.length;
    } else {
      this.flush();
      this.write(payload);
    }
  }

  flush(): void {
    if (this.end === this.start) return;
    if (this.write(this.buffer.subarray(this.start, this.end))) this.end = 0;
    this.start = this.end;
  }

  private makeRoom(bytes: number): void {
    if (this.end + bytes > BUFFER_BYTES) this.flush();
    if (this.end + bytes <= BUFFER_BYTES) return;
    this.buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);
    this.start = 0;
    this.end = 0;
  }
}

/** Cuts a stream into records. Only a record that lies in several chunks is copied. */
export class RelayReader {
  private readonly chunks: Buffer[] = [];
  /** In the first chunk. */
  private at = 0;
  private unreadBytes = 0;

  constructor(private readonly onRecord: (kind: number, call: number, payload: Buffer) => void) {}

  push(chunk: Buffer): void {
    this.chunks.push(chunk);
    this.unreadBytes += chunk.length;
  }

  /** Hands on one record. False: none is whole. */
  next(): boolean {
    if (this.unreadBytes < HEAD_BYTES) return false;
    const bytes = HEAD_BYTES + this.joined(HEAD_BYTES).readInt32LE(this.at + 5);
    if (this.unreadBytes < bytes) return false;
    const chunk = this.joined(bytes);
    const { at } = this;
    this.at += bytes;
    this.unreadBytes -= bytes;
    if (this.at === chunk.length) {
      this.chunks.shift();
      this.at = 0;
    }
    this.onRecord(chunk[at] ?? 0, chunk.readInt32LE(at + 1), bytes === HEAD_BYTES ? NO_BYTES : chunk.subarray(at + HEAD_BYTES, at + bytes));
    return true;
  }

  /** The first chunk, with at least so many unread bytes. */
  private joined(bytes: number): Buffer {
    const first = this.chunks[0] ?? NO_BYTES;
    if (first.length - this.at >= bytes) return first;
    const whole = Buffer.allocUnsafe(bytes);
    for (let filled = 0; filled < bytes; this.at = 0) {
      const chunk = this.chunks.shift() ?? NO_BYTES;
      const copied = chunk.copy(whole, filled, this.at);
      filled += copied;
      if (this.at + copied < chunk.length) this.chunks.unshift(chunk.subarray(this.at + copied));
    }
    this.chunks.unshift(whole);
    return whole;
  }
}
