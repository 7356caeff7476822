import { FRAME_HEAD_BYTES, frameType, INITIAL_FRAME_BYTES_MAX, INITIAL_WINDOW_BYTES, WINDOW_BYTES_MAX, writeFrameHead } from './frame';
import { MESSAGE_PREFIX_BYTES } from './message-reader';
import type { Outbox } from './outbox';

/** Messages up to this size are copied into the same buffer as their frame header, because writing one buffer is cheaper than two. */
const COPIED_BYTES_MAX = 4_096;
const HEAD_BYTES = FRAME_HEAD_BYTES + MESSAGE_PREFIX_BYTES;

/** Send-side flow control state shared by all calls of a connection (RFC 9113, section 5.2). */
export class SendLimits {
  /** Remaining connection window, in bytes. */
  windowBytes = INITIAL_WINDOW_BYTES;
  /** Initial window of each stream, in bytes. */
  callWindowBytes = INITIAL_WINDOW_BYTES;
  frameBytesMax = INITIAL_FRAME_BYTES_MAX;
  /** Total bytes blocked by flow control, across all calls. */
  waitingBytes = 0;
  /** Send queues of the calls whose data is blocked by flow control, starting with the call that has waited longest. */
  readonly waiting = new Set<SendQueue>();

  /** Sends as much blocked data as the flow-control windows allow. */
  pump(): void {
    if (this.waiting.size === 0) return;
    for (const queue of [...this.waiting]) {
      if (this.windowBytes <= 0) return;
      queue.pump();
      if (!queue.isWaiting) continue;
      // Serve the calls round-robin, so that one call cannot monopolize the connection's flow-control window.
      this.waiting.delete(queue);
      this.waiting.add(queue);
    }
  }
}

/**
 * An item in the send queue: either a message or a non-DATA frame. For a message, `sent` is the number of bytes already sent, including the
 * gRPC length prefix.
 */
type QueuedItem =
  | { readonly bytes: Buffer; sent: number; readonly written: (() => void) | undefined }
  | { readonly frame: Buffer; readonly sent: (() => void) | undefined };

/** Sends the messages of one call as DATA frames, as fast as the flow-control windows allow. */
export class SendQueue {
  /**
   * The stream's flow-control window, stored as an offset from the initial window size. This way, a SETTINGS frame that changes the initial
   * size applies to all streams at once.
   */
  private windowBytes = 0;
  /** Queued items. The items before index `head` have already been sent. */
  private waiting: QueuedItem[] = [];
  private head = 0;

  constructor(
    private readonly stream: number,
    private readonly limits: SendLimits,
    private readonly outbox: Outbox,
  ) {}

  get isWaiting(): boolean {
    return this.waiting.length > 0;
  }

  private get availableBytes(): number {
    return this.limits.callWindowBytes + this.windowBytes;
  }

  message(bytes: Uint8Array, written?: () => void): void {
    const length = MESSAGE_PREFIX_BYTES + bytes.length;
    const { limits } = this;
    if (this.waiting.length > 0 || length > limits.frameBytesMax || length > limits.windowBytes || length > this.availableBytes) {
      this.waiting.push({ bytes: asBuffer(bytes), sent: 0, written });
      limits.waitingBytes += length;
      limits.waiting.add(this);
      if (this.waiting.length === 1) this.pump();
      return;
    }
    limits.windowBytes -= length;
    this.windowBytes -= length;
    const isCopied = bytes.length <= COPIED_BYTES_MAX;
    const head = Buffer.allocUnsafe(isCopied ? HEAD_BYTES + bytes.length : HEAD_BYTES);
    writeFrameHead(head, 0, length, frameType.data, 0, this.stream);
    head[FRAME_HEAD_BYTES] = 0;
    head.writeUInt32BE(bytes.length, FRAME_HEAD_BYTES + 1);
    if (isCopied) {
      head.set(bytes, HEAD_BYTES);
      this.outbox.push(head, written);
    } else {
      this.outbox.push(head);
      this.outbox.push(asBuffer(bytes), written);
    }
  }

  /** Sends bytes without a gRPC length prefix. */
  bytes(bytes: Buffer, written?: () => void): void {
    // To omit the gRPC length prefix, queue the bytes as a message whose prefix has already been sent.
    this.waiting.push({ bytes, sent: MESSAGE_PREFIX_BYTES, written });
    this.limits.waitingBytes += bytes.length;
    this.limits.waiting.add(this);
    if (this.waiting.length === 1) this.pump();
  }

  /** Sends a frame after all queued messages. The `sent` callback runs once the frame is in the connection's output buffer. */
  frame(frame: Buffer, sent?: () => void): void {
    if (this.waiting.length > 0) {
      this.waiting.push({ frame, sent });
      return;
    }
    this.outbox.push(frame);
    sent?.();
  }

  /** Grows the window; the next `pump` sends the unblocked data. Returns false if the window overflows. */
  addWindow(bytes: number): boolean {
    this.windowBytes += bytes;
    return this.availableBytes <= WINDOW_BYTES_MAX;
  }

  /** Discards all queued items. */
  drop(): void {
    for (const each of this.waiting.slice(this.head))
      if (!('frame' in each)) this.limits.waitingBytes -= MESSAGE_PREFIX_BYTES + each.bytes.length - each.sent;
    this.waiting = [];
    this.head = 0;
    this.limits.waiting.delete(this);
  }

  /** Sends as much queued data as the flow-control windows allow. */
  pump(): void {
    let sent: (() => void)[] | null = null;
    for (let next = this.waiting[this.head]; next !== undefined; next = this.waiting[this.head]) {
      if (!('frame' in next)) {
        if (!this.sendSome(next)) break;
      } else {
        this.outbox.push(next.frame);
        if (next.sent !== undefined) (sent ??= []).push(next.sent);
      }
      this.head += 1;
    }
    this.forgetSent();
    if (sent !== null) for (const callback of sent) callback();
  }

  /**
   * Removes already sent items from the queue, but only once they make up half of the array, because each removal copies the remaining
   * items.
   */
  private forgetSent(): void {
    if (this.head === this.waiting.length) {
      this.waiting = [];
      this.head = 0;
      this.limits.waiting.delete(this);
    } else if (this.head * 2 > this.waiting.length) {
      this.waiting = this.waiting.slice(this.head);
      this.head = 0;
    }
  }

  /** Sends as much of a message as the flow-control windows allow. Returns false if part of the message is still blocked. */
  private sendSome(item: Exclude<QueuedItem, { frame: Buffer }>): boolean {
    const total = MESSAGE_PREFIX_BYTES + item.bytes.length;
    while (item.sent < total) {
      const length = Math.min(total - item.sent, this.limits.frameBytesMax, this.limits.windowBytes, this.availableBytes);
      if (length <= 0) return false;
      this.limits.windowBytes -= length;
      this.limits.waitingBytes -= length;
      this.windowBytes -= length;
      const head = Buffer.allocUnsafe(FRAME_HEAD_BYTES);
      writeFrameHead(head, 0, length, frameType.data, 0, this.stream);
      this.outbox.push(head);
      const end = item.sent + length;
      if (item.sent < MESSAGE_PREFIX_BYTES) this.outbox.push(prefixOf(item.bytes).subarray(item.sent, end));
      const from = Math.max(0, item.sent - MESSAGE_PREFIX_BYTES);
      const to = end - MESSAGE_PREFIX_BYTES;
      item.sent = end;
      if (to > from) this.outbox.push(item.bytes.subarray(from, to));
    }
    if (item.written !== undefined) this.outbox.whenWritten(item.written);
    return true;
  }
}

function prefixOf(bytes: Buffer): Buffer {
  const prefix = Buffer.alloc(MESSAGE_PREFIX_BYTES);
  prefix.writeUInt32BE(bytes.length, 1);
  return prefix;
}

/**
 * Returns a Buffer view of `bytes`. Use it only for data that is sent without copying, because reading the `buffer` property of a small
 * typed array makes V8 move the array off the heap.
 */
function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
