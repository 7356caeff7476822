import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';

/**
 * Buffers totaling up to this size are concatenated before they are written, because writing one buffer is faster than a vectored write.
 */
const JOINED_BYTES_MAX = 16_384;
/** Node.js allocates buffers up to this size from a pool. Larger ones need their own allocation. */
const POOLED_BYTES_MAX = 4_096;

/**
 * Scratch buffer for concatenating output, shared by all connections. The buffer can almost always be reused, because the kernel has
 * usually copied its contents by the time `socket.write` returns.
 */
let joined = Buffer.allocUnsafeSlow(JOINED_BYTES_MAX);

/**
 * Collects the output that is produced during the current event loop callback, and writes it to the socket in a single write after the
 * callback returns.
 */
export class Outbox {
  /** The total size of everything that has been pushed, in bytes. */
  pushedBytes = 0;
  private pieces: Buffer[] = [];
  private bytes = 0;
  private written: (() => void)[] = [];
  private isScheduled = false;
  private isClosed = false;

  constructor(private readonly socket: Duplex) {}

  push(piece: Buffer, written?: () => void): void {
    if (this.isClosed) return;
    this.pieces.push(piece);
    this.bytes += piece.length;
    this.pushedBytes += piece.length;
    if (written !== undefined) this.written.push(written);
    if (this.isScheduled) return;
    this.isScheduled = true;
    process.nextTick(this.flushScheduled);
  }

  /** Bytes that have not yet been handed to the kernel. */
  get waitingBytes(): number {
    return this.bytes + this.socket.writableLength;
  }

  /** Calls `written` once all data that has been pushed so far has been handed to the kernel. */
  whenWritten(written: () => void): void {
    this.written.push(written);
  }

  /** Stops writing to the socket. The `whenWritten` callbacks for data that has not been written are never called. */
  close(): void {
    this.isClosed = true;
  }

  private readonly flushScheduled = (): void => {
    this.isScheduled = false;
    this.flush();
  };

  /** Writes the output now, including what `produce` adds to it. */
  flushUrgently(produce?: () => void): void {
    const { isScheduled } = this;
    this.isScheduled = true;
    try {
      produce?.();
    } finally {
      this.isScheduled = isScheduled;
    }
    this.flush();
  }

  flush(): void {
    const { pieces, written, bytes, socket } = this;
    if (this.isClosed || pieces.length === 0) return;
    this.pieces = [];
    this.written = [];
    this.bytes = 0;
    const done = written.length === 0 ? undefined : () => written.forEach((callback) => callback());
    if (pieces.length > 1 && bytes > POOLED_BYTES_MAX && bytes <= JOINED_BYTES_MAX && socket instanceof Socket) {
      writeJoined(socket, pieces, done);
      return;
    }
    if (pieces.length === 1 || bytes <= JOINED_BYTES_MAX) {
      socket.write(pieces.length === 1 ? pieces[0] : Buffer.concat(pieces, bytes), done);
      return;
    }
    socket.cork();
    pieces.forEach((piece, i) => socket.write(piece, i === pieces.length - 1 ? done : undefined));
    socket.uncork();
  }
}

function writeJoined(socket: Socket, pieces: readonly Buffer[], done: (() => void) | undefined): void {
  let length = 0;
  for (const piece of pieces) {
    joined.set(piece, length);
    length += piece.length;
  }
  socket.write(joined.subarray(0, length), done);
  // The socket still references the scratch buffer, so allocate a new one.
  if (socket.writableLength > 0) joined = Buffer.allocUnsafeSlow(JOINED_BYTES_MAX);
}
