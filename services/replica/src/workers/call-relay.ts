import type { Call, Method } from '../grpc/grpc-call';
import { reportFault } from '../connections/fault-scope';
import { decodeFailure, encodeOpening } from './relay-codec';
import { RecordKind, RelayReader, RelayWriter } from './relay-records';

/**
 * A worker delays bookkeeping records, such as acknowledgments, so that it can send them to the replica together with the next request. If
 * no request arrives, the worker sends the records after LAZY_MS, or as soon as the acknowledged data reaches LAZY_BYTES.
 */
const LAZY_MS = 2;
const LAZY_BYTES = 256 * 1024;

/** The interval of `checkStall`. A gap of over twice as much is a stall. */
export const STALL_CHECK_MS = 250;

interface OpenCall {
  readonly call: Call;
  unwritten: number;
}

/** Runs in a worker process and forwards all client calls to the replica process, in arrival order. */
export class CallRelay {
  private readonly calls = new Map<number, OpenCall>();
  private readonly reader = new RelayReader((kind, number, payload) => this.handleRecord(kind, number, payload));
  private readonly writer: RelayWriter;
  private lastNumber = 0;
  private isFlushDue = false;
  private lazyTimer: NodeJS.Timeout | null = null;
  private unreportedBytes = 0;
  private checkedMs = performance.now();

  constructor(write: (bytes: Uint8Array) => boolean) {
    this.writer = new RelayWriter(write);
  }

  method(path: string): Method {
    return (call) => {
      do this.lastNumber = (this.lastNumber + 1) | 0;
      while (this.calls.has(this.lastNumber));
      const number = this.lastNumber;
      this.calls.set(number, { call, unwritten: 0 });
      this.send(RecordKind.open, number, encodeOpening(path, call.caller));
      return {
        onMessage: (message) => this.send(RecordKind.message, number, message),
        onEnd: () => this.send(RecordKind.end, number),
        onInputClosed: () => this.send(RecordKind.inputClosed, number),
        onClose: () => {
          this.calls.delete(number);
          this.sendLazily(RecordKind.gone, number, 0);
        },
      };
    };
  }

  /** Must be called periodically. The replica cannot notice a stall of this process by itself. */
  checkStall(): void {
    const nowMs = performance.now();
    const isStalled = nowMs - this.checkedMs > 2 * STALL_CHECK_MS;
    this.checkedMs = nowMs;
    if (isStalled) this.send(RecordKind.stalled, 0);
  }

  /** Processes bytes received from the replica. */
  take(chunk: Buffer): void {
    this.reader.push(chunk);
    while (this.reader.next());
  }

  private handleRecord(kind: number, number: number, payload: Buffer): void {
    const open = this.calls.get(number);
    if (open === undefined) return;
    try {
      this.deliver(kind, number, open, payload);
    } catch (error) {
      reportFault(error);
      open.call.abort();
    }
  }

  private deliver(kind: number, number: number, open: OpenCall, payload: Buffer): void {
    if (kind === RecordKind.countedMessage) this.writeCounted(number, open, payload);
    else if (kind === RecordKind.message) open.call.write(Buffer.from(payload));
    else if (kind === RecordKind.end) open.call.end();
    else if (kind === RecordKind.fail) open.call.fail(decodeFailure(payload));
    else if (kind === RecordKind.drainConnection) open.call.drainConnection();
    else open.call.abort();
  }

  private writeCounted(number: number, open: OpenCall, message: Buffer): void {
    const { length } = message;
    open.unwritten += 1;
    // Copy the message if it will be queued behind other messages for a slow client. Otherwise the queued message would keep the entire
    // input chunk in memory.
    open.call.write(open.unwritten > 1 ? new Uint8Array(message) : message, () => {
      open.unwritten -= 1;
      this.sendLazily(RecordKind.written, number, length);
    });
  }

  private send(kind: number, number: number, payload?: Uint8Array): void {
    // The sockets may be read before the overdue timer fires.
    if (!this.isFlushDue) this.checkStall();
    this.writer.add(kind, number, payload);
    if (this.isFlushDue) return;
    this.isFlushDue = true;
    setImmediate(() => {
      this.isFlushDue = false;
      this.unreportedBytes = 0;
      this.writer.flush();
    });
  }

  private sendLazily(kind: number, number: number, bytes: number): void {
    this.unreportedBytes += bytes;
    if (this.unreportedBytes >= LAZY_BYTES) return this.send(kind, number);
    this.writer.add(kind, number);
    this.lazyTimer ??= setTimeout(() => {
      this.lazyTimer = null;
      this.writer.flush();
    }, LAZY_MS);
  }
}
