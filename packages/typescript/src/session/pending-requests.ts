import {
  OperationField,
  decodeResult,
  operationTypeOf,
  type AnswerView,
  type OperationResult,
  type OperationSlice,
  type OperationType,
} from '@grove/wire';
import type { Chroot } from './chroot';
import type { ResponseHandler } from './delivery-order';
import { RETAINED_BYTES_MIN } from './buffer-views';

const noBytes: Uint8Array = new Uint8Array(0);
/** The maximum size of a result that is decoded from a shared copy of the frame, in bytes. */
const COPIED_BYTES_MAX = RETAINED_BYTES_MIN / 4;

/**
 * The response to one request. The object is reused and is valid only during the callback that receives it.
 * @internal
 */
export class Answer {
  /** The response's ErrorCode; 0 on success. */
  code = 0;
  /** The zxid of the write, or of the state that was read. 0 for a client-side failure. */
  zxid = 0;
  message = '';
  cause = '';
  retryAfterMs = 0;
  private frame = noBytes;
  /** A copy of part of the frame, starting at `copyStart`. */
  private copy = noBytes;
  private copyStart = 0;
  /** True if the last value returned by `resultToKeep` was decoded from a copy, so it does not reference the frame. */
  isKept = false;
  private resultField = 0;
  private resultStart = 0;
  private resultEnd = 0;

  constructor(readonly chroot: Chroot | null = null) {}

  /** Decodes the result. Returns null if it is absent or malformed. Byte fields are views of the received frame. */
  result(): OperationResult | null {
    const type = operationTypeOf(this.resultField);
    const result = type === undefined ? null : decodeResult(type, this.frame, this.resultStart, this.resultEnd);
    return this.chroot === null || result === null ? result : this.chroot.resultToClient(result);
  }

  /**
   * Like `result`, but for callers that retain the result. A small getData result would otherwise keep the whole received frame alive, so
   * it is decoded from a copy of a few kilobytes of the frame. Neighboring results share that copy, which is cheaper than making one copy
   * per result.
   */
  resultToKeep(): OperationResult | null {
    const { frame, resultStart, resultEnd } = this;
    this.isKept =
      this.resultField === OperationField.getData && resultEnd - resultStart <= COPIED_BYTES_MAX && frame.length > RETAINED_BYTES_MIN;
    if (!this.isKept) return this.result();
    if (resultStart < this.copyStart || resultEnd > this.copyStart + this.copy.length) {
      // Copy with Uint8Array's `slice`, because Buffer's `slice` returns a view.
      this.copy = Uint8Array.prototype.slice.call(frame, resultStart, resultStart + RETAINED_BYTES_MIN);
      this.copyStart = resultStart;
    }
    return decodeResult('getData', this.copy, resultStart - this.copyStart, resultEnd - this.copyStart);
  }

  show(frame: Uint8Array, view: AnswerView): this {
    if (frame !== this.frame) this.copy = noBytes;
    this.code = view.code;
    this.zxid = view.zxid;
    this.message = view.message;
    this.cause = view.cause;
    this.retryAfterMs = view.retryAfterMs;
    this.frame = frame;
    this.resultField = view.resultField;
    this.resultStart = view.resultStart;
    this.resultEnd = view.resultEnd;
    return this;
  }

  showFailure(code: number, message: string, cause = ''): this {
    this.code = code;
    this.zxid = 0;
    this.message = message;
    this.cause = cause;
    this.retryAfterMs = 0;
    this.resultField = 0;
    return this;
  }
}

/**
 * Called once, with the response or a client-side failure. Must not retain `response`.
 * @internal
 */
export type RequestCallback = (response: Answer) => void;

/**
 * A request that is waiting for its response. Thousands of requests can be live at once, and they dominate the cost of garbage collection.
 * Each request is therefore a single object, and its encoded operation is a range in a shared buffer.
 * @internal
 */
export abstract class PendingRequest implements OperationSlice {
  /** True for setWatches requests, which the session rebuilds after a reconnect instead of resending. */
  readonly isInternal: boolean = false;
  /** The encoded operation (the oneof field of a Request, including its tag) is buffer[start, end). */
  buffer = noBytes;
  start = 0;
  end = 0;
  /** The request ID used in the most recent send. */
  id = 0;
  /**
   * The write's sequence number; 0 for reads. The number is assigned when the write is first sent to a replica that has a leader, and is
   * reused for retries. From that first send until the response arrives, the client does not know whether the write has been applied.
   */
  sequence = 0;
  /** False for a read that may return the effect of a later write after a reconnect. */
  isOrdered = true;
  /** For a read that is resent: the sequence number of the first write that was sent after it, or 0. */
  nextWriteSequence = 0;

  constructor(
    readonly type: OperationType,
    readonly isWrite: boolean,
    /** The read consistency: 0 or 1 for local, 2 for linearizable. */
    readonly consistency: number,
    readonly minZxid: number,
    readonly responseHandler: ResponseHandler,
  ) {}

  get byteLength(): number {
    return this.end - this.start;
  }

  /**
   * True if the caller has aborted and the request has no sequence number. Such a request is dropped instead of being sent or resent, which
   * leaves no gap in the sequence numbers.
   */
  isWithdrawn(): boolean {
    return false;
  }

  /** Called instead of `answered` if the request is dropped. */
  dropped(): void {
    // Only requests that can be withdrawn have something to release.
  }

  /** Called once, with the response or a client-side failure. Must not retain `response`. */
  abstract answered(response: Answer): void;
}

/** A request whose response is passed to a callback. */
export class CallbackRequest extends PendingRequest {
  constructor(
    type: OperationType,
    isWrite: boolean,
    consistency: number,
    minZxid: number,
    deliveryMode: ResponseHandler,
    operation: Uint8Array,
    private readonly callback: RequestCallback,
    override readonly isInternal = false,
  ) {
    super(type, isWrite, consistency, minZxid, deliveryMode);
    this.buffer = operation;
    this.end = operation.length;
  }

  answered(response: Answer): void {
    this.callback(response);
  }
}

/** The minimum number of completed requests before the array is compacted. */
const COMPACT_AT = 1024;

/**
 * A FIFO queue of outstanding requests: first the requests in flight, then the requests not yet sent. Responses arrive in request order, so
 * each response belongs to the request at the head of the queue.
 */
export class PendingRequests {
  /** The highest sequence number of a write whose response has arrived. */
  acknowledgedSequence = 0;
  /** The requests. Slots before `head` are cleared so that completed requests can be garbage collected before the array is compacted. */
  private list: (PendingRequest | undefined)[] = [];
  private head = 0;
  private nextToSend = 0;
  private sentBytes = 0;
  /** The number of requests withdrawn since the last purge. */
  private withdrawn = 0;

  get size(): number {
    return this.list.length - this.head;
  }

  get inFlight(): number {
    return this.nextToSend - this.head;
  }

  get inFlightBytes(): number {
    return this.sentBytes;
  }

  get hasWrites(): boolean {
    return this.list.findLast((request) => request?.isWrite === true) !== undefined;
  }

  push(request: PendingRequest): void {
    this.list.push(request);
  }

  /** Inserts requests at the head of the queue. Must be called only when no request is in flight. */
  pushFirst(requests: readonly PendingRequest[]): void {
    this.list = [...requests, ...this.unanswered()];
    this.head = 0;
    this.nextToSend = 0;
  }

  peekUnsent(): PendingRequest | undefined {
    while (this.list[this.nextToSend]?.isWithdrawn() === true) this.purge();
    return this.list[this.nextToSend];
  }

  /** Purges the queue once withdrawn requests may make up half of it, which keeps the amortized cost per request constant. */
  noteWithdrawn(): void {
    if (++this.withdrawn * 2 >= this.size) this.purge();
  }

  private purge(): void {
    this.withdrawn = 0;
    const dropped: PendingRequest[] = [];
    for (const request of this.list.splice(this.nextToSend)) {
      if (request?.isWithdrawn() === true) dropped.push(request);
      else this.list.push(request);
    }
    // Notify last, because the callbacks may add requests.
    for (const request of dropped) request.dropped();
  }

  markSent(request: PendingRequest): void {
    this.nextToSend++;
    this.sentBytes += request.byteLength;
  }

  /** Returns the oldest request in flight, if any. */
  peekInFlight(): PendingRequest | undefined {
    return this.head < this.nextToSend ? this.list[this.head] : undefined;
  }

  /** Removes the oldest request in flight, after its response has arrived. */
  pop(): void {
    this.sentBytes -= this.list[this.head]?.byteLength ?? 0;
    this.list[this.head] = undefined;
    this.head++;
    if (this.head === this.list.length) {
      this.list.length = 0;
      this.nextToSend = 0;
      this.head = 0;
    } else if (this.head >= COMPACT_AT && this.head * 2 >= this.list.length) {
      this.list = this.list.slice(this.head);
      this.nextToSend -= this.head;
      this.head = 0;
    }
  }

  /** Called after a connection is lost. Marks all outstanding requests as unsent, and drops internal (setWatches) requests. */
  rewind(): void {
    this.list = this.unanswered().filter((request) => !request.isInternal);
    this.head = 0;
    this.nextToSend = 0;
    this.sentBytes = 0;
  }

  /** Removes and returns all outstanding requests. */
  drain(): PendingRequest[] {
    const all = this.unanswered();
    this.list = [];
    this.head = 0;
    this.nextToSend = 0;
    this.sentBytes = 0;
    return all;
  }

  unanswered(): PendingRequest[] {
    return this.list.filter((request) => request !== undefined);
  }
}
