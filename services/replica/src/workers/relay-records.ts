/** Record types of the relay between a replica and a worker. A record is a kind (1 byte), a call number (4), a length (4) and a payload. */
export const RecordKind = {
  /** Sent by the worker to start a call. The payload has the method path, the caller and the authorization, on separate lines. */
  open: 1,
  /** Sent in both directions. Carries one request or response message. */
  message: 2,
  /** Sent by the replica. Carries a response message that the worker must acknowledge with a `written` record. */
  countedMessage: 3,
  written: 4,
  /** Sent in both directions. The sender will send no more messages on this call. */
  end: 5,
  /** Sent by the replica to fail a call. The payload has the failure's fields, as JSON. */
  fail: 6,
  /** Sent in both directions when the call is closed. */
  gone: 7,
  /** Sent by the replica to drain the call's connection. */
  drainConnection: 8,
  /** Sent by the worker if an HTTP/1 client has closed its side of the connection. */
  inputClosed: 9,
  /** Sent by the worker after it has stalled, ahead of the requests that waited meanwhile. It belongs to no call. */
  stalled: 10,
} as const;

const HEAD_BYTES = 9;
const BUFFER_BYTES = 256 * 1024;
const NO_BYTES: Buffer = Buffer.alloc(0);

/** Batches the records of one event loop iteration into a single write. */
export class RelayWriter {
  private buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);
  private start = 0;
  private end = 0;

  /**
   * @param write Sends a batch of records. It returns true if it no longer references this batch or any earlier batch. The writer then
   * reuses its buffer.
   */
  constructor(private readonly write: (bytes: Uint8Array) => boolean) {}

  add(kind: number, call: number, payload: Uint8Array = NO_BYTES): void {
    const isCopied = HEAD_BYTES + payload.length <= BUFFER_BYTES;
    this.ensureCapacity(HEAD_BYTES + (isCopied ? payload.length : 0));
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

  private ensureCapacity(bytes: number): void {
    if (this.end + bytes > BUFFER_BYTES) this.flush();
    if (this.end + bytes <= BUFFER_BYTES) return;
    this.buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);
    this.start = 0;
    this.end = 0;
  }
}

/** Splits a byte stream into records. It copies only records that span several chunks. */
export class RelayReader {
  private readonly chunks: Buffer[] = [];
  /** Read offset in the first chunk. */
  private at = 0;
  private unreadBytes = 0;

  constructor(private readonly onRecord: (kind: number, call: number, payload: Buffer) => void) {}

  push(chunk: Buffer): void {
    this.chunks.push(chunk);
    this.unreadBytes += chunk.length;
  }

  /** Delivers one record. Returns false if no complete record is available. */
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

  /** Returns the first chunk, after merging chunks so that it has at least `bytes` unread bytes. */
  private joined(bytes: number): Buffer {
    const first = this.chunks[0] ?? NO_BYTES;
    if (first.length - this.at >= bytes) return first;
    const merged = Buffer.allocUnsafe(bytes);
    for (let filled = 0; filled < bytes; this.at = 0) {
      const chunk = this.chunks.shift() ?? NO_BYTES;
      const copied = chunk.copy(merged, filled, this.at);
      filled += copied;
      if (this.at + copied < chunk.length) this.chunks.unshift(chunk.subarray(this.at + copied));
    }
    this.chunks.unshift(merged);
    return merged;
  }
}
