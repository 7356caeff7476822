import type { Caller } from '@grove/engine';
import { errorCode, type ByteCall, type CallEvents, type MessageFault } from '@grove/http2';
import { GrpcStatus } from '@grove/wire';
import type { CallCounts } from '../grpc/call-counts';
import { clientServices } from '../grpc/client-protocol';
import type { Deadlines, Expiring } from '../grpc/deadlines';
import { encodings, queueDecompression } from '../grpc/decompression';
import { messageFaults, messageTooLarge, noopHandler, type Call, type CallFailure, type Method } from '../grpc/grpc-call';
import { unknownMethod } from '../grpc/unknown-method';
import type { JsonThread } from '../json-thread';
import { FaultScope } from '../connections/fault-scope';
import type { ResponseWriter } from './response-formats';
import { connectError } from './connect-error';

/** Dependencies shared by all calls. */
export interface ConnectDeps {
  readonly deadlines: Deadlines;
  readonly thread: JsonThread;
  /** Total size of the requests that are waiting for decompression or conversion, and the limit on that total, in bytes. */
  readonly requests: { bytes: number; readonly bytesMax: number };
}

/** A call's method and encoding. */
export interface ConnectRequest {
  readonly path: string;
  readonly isJson: boolean;
  /** True if the body is a single message, false if it contains length-prefixed messages. */
  readonly isSingleMessage: boolean;
  /** True if errors and their details are sent as JSON. */
  readonly hasJsonErrors: boolean;
  readonly compression: string;
  /** The timeout that the client requested, or null if the call has no deadline. */
  readonly timeoutMs: number | null;
  /** Maximum accepted message size, in bytes. */
  readonly messageBytesMax: number;
}

/** Time allowed to deliver the final status after the deadline has passed. */
const LATE_MS_MAX = 1_000;

/**
 * The methods that must not outlive their client, and how long each may continue after an HTTP/1 client has closed its side of the
 * connection, in milliseconds. The time for Hold lets a call that does not wait for a lock complete.
 */
const inputClosedGraceMs: ReadonlyMap<string, number> = new Map([
  ['/grove.v1.CoordinationService/Session', 0],
  ['/grove.v1.CoordinationService/Watch', 0],
  ['/grove.v1.HistoryService/Restore', 0],
  ['/grove.v1.RecipeService/FollowHolders', 0],
  ...['Hold', 'TakeItem', 'EnterBarrier'].map((method) => [`/grove.v1.RecipeService/${method}`, 1_000] as const),
]);

/** A Connect, gRPC-Web or plain JSON call. Methods see the same interface as for a gRPC call. */
export class ConnectCall implements Call, CallEvents, Expiring {
  isOver = false;
  deadlineMs = Infinity;
  private handler = noopHandler;
  /** True once the call has been ended, even if the final status is still queued. */
  private isEnding = false;
  private hasEnded = false;
  /**
   * These two promise chains keep received and sent messages in order across asynchronous conversions. An exception in either chain aborts
   * the call.
   */
  private received = Promise.resolve();
  private sent = Promise.resolve();
  private readonly scope = new FaultScope(() => this.abort());

  constructor(
    private readonly call: ByteCall,
    readonly caller: Caller,
    private readonly request: ConnectRequest,
    private readonly responseWriter: ResponseWriter,
    private readonly deps: ConnectDeps,
    private readonly counts: CallCounts,
  ) {}

  /** Dispatches the call to its method. `methodOf` returns undefined for an unknown path. */
  begin(methodOf: (path: string) => Method | undefined): void {
    const { path, isJson, isSingleMessage, compression, timeoutMs } = this.request;
    const method = methodOf(path);
    if (isSingleMessage) this.call.takeBody();
    if (method === undefined) {
      this.fail(unknownMethod(path, methodOf));
    } else if (isJson && !clientServices.some((service) => path.startsWith(`/${service}/`))) {
      this.fail({ code: GrpcStatus.UNIMPLEMENTED, details: `${path} is available only over gRPC, not as JSON` });
    } else if (!encodings.has(compression)) {
      const details = `unsupported encoding ${compression}; supported encodings: ${[...encodings.keys()].join(', ')}`;
      this.fail({ code: GrpcStatus.UNIMPLEMENTED, details });
    } else {
      if (timeoutMs !== null) {
        this.deadlineMs = performance.now() + timeoutMs;
        this.deps.deadlines.add(this);
      }
      const handler = method(this);
      if (this.isOver) handler.onClose();
      else this.handler = handler;
    }
  }

  expire(): void {
    this.fail({ code: GrpcStatus.DEADLINE_EXCEEDED, details: 'deadline exceeded' });
    setTimeout(() => this.abort(), LATE_MS_MAX).unref();
  }

  write(message: Uint8Array, written?: () => void): void {
    if (this.isOver || this.isEnding) return;
    const { isJson, path } = this.request;
    if (!isJson) {
      this.enqueueSend(() => this.responseWriter.message(Buffer.from(message.buffer, message.byteOffset, message.byteLength), written));
      return;
    }
    const converted = this.deps.thread.convert('response', path, message, this.isActive);
    this.enqueueSend(async () => {
      const json = await converted;
      if (this.isOver) return;
      if ('bytes' in json) this.responseWriter.message(json.bytes, written);
      else await this.finish(json);
    });
  }

  end(): void {
    if (this.isOver || this.isEnding) return;
    this.isEnding = true;
    this.enqueueSend(() => this.endResponse(null));
  }

  fail(failure: CallFailure): void {
    if (this.isOver || this.isEnding) return;
    this.isEnding = true;
    this.enqueueSend(() => this.finish(failure));
  }

  abort(): void {
    if (this.isOver) return;
    this.call.cancel(errorCode.internalError);
    this.over();
  }

  drainConnection(): void {
    this.call.drainConnection();
  }

  onMessage(message: Buffer): void {
    this.receive(message, this.request.isSingleMessage && this.request.compression !== 'identity' && message.length > 0);
  }

  onCompressed(message: Buffer): void {
    this.receive(message, true);
  }

  onFault(fault: MessageFault, bytes: number): void {
    this.fail(this.faultOf(fault, bytes));
  }

  onEnd(): void {
    this.received = this.after(this.received, () => {
      if (!this.isEnding) this.handler.onEnd();
    });
  }

  onInputClosed(): void {
    this.handler.onInputClosed?.();
    const graceMs = inputClosedGraceMs.get(this.request.path);
    if (graceMs === undefined) return;
    const details = 'the client closed its side of the connection; keep the connection open during this call';
    setTimeout(() => this.fail({ code: GrpcStatus.FAILED_PRECONDITION, details }), graceMs).unref();
  }

  onLost(): void {
    this.over();
  }

  private receive(message: Buffer, isCompressed: boolean): void {
    // Backpressure: stop reading the connection during decompression or while the conversion queue is full.
    const goOn = isCompressed || this.deps.thread.isFull ? this.call.hold() : null;
    const binary = this.binaryOf(message, isCompressed);
    this.received = this.after(this.received, async () => {
      const taken = await binary;
      goOn?.();
      if (this.isEnding) return;
      if ('code' in taken) this.fail(taken);
      else this.handler.onMessage(taken);
    });
  }

  /** Decompresses a request and converts it to protobuf. Never rejects. */
  private async binaryOf(message: Buffer, isCompressed: boolean): Promise<Buffer | CallFailure> {
    const plain = isCompressed ? await this.counted(message, () => this.decompressed(message)) : message;
    if ('code' in plain || !this.request.isJson) return plain;
    return this.counted(plain, async () => {
      const converted = await this.deps.thread.convert('request', this.request.path, plain, () => this.isActive() && !this.isEnding);
      return 'bytes' in converted ? converted.bytes : converted;
    });
  }

  /**
   * Runs `work`. While it runs, the size of `message` counts against the limit on queued request bytes, which is shared by all calls.
   * Returns a failure if the limit would be exceeded.
   */
  private async counted(message: Buffer, work: () => Promise<Buffer | CallFailure>): Promise<Buffer | CallFailure> {
    const { requests } = this.deps;
    if (requests.bytes + message.length > requests.bytesMax) return this.faultOf('no room', message.length);
    requests.bytes += message.length;
    try {
      return await work();
    } finally {
      requests.bytes -= message.length;
    }
  }

  private decompressed(message: Buffer): Promise<Buffer | CallFailure> {
    const { compression, messageBytesMax: bytesMax } = this.request;
    const decompress = encodings.get(compression) ?? null;
    const notSo = {
      code: GrpcStatus.INVALID_ARGUMENT,
      details: `failed to decompress the message with the declared encoding ${compression}`,
    };
    if (decompress === null) return Promise.resolve(notSo);
    return new Promise((resolve) => {
      queueDecompression({
        decompress,
        message,
        bytesMax,
        isNeeded: () => !this.isOver,
        done: (plain) => resolve(plain === 'malformed' ? notSo : plain === 'too long' ? this.faultOf('too long', bytesMax + 1) : plain),
      });
    });
  }

  private faultOf(fault: MessageFault, bytes: number): CallFailure {
    if (fault === 'too long') return messageTooLarge(bytes, this.request.messageBytesMax);
    if (fault === 'no room') return messageFaults[fault];
    return { code: GrpcStatus.INVALID_ARGUMENT, details: 'malformed stream: each message must have a five-byte length prefix' };
  }

  private async finish(failure: CallFailure): Promise<void> {
    this.isEnding = true;
    const { status } = failure;
    const needsDetails = status !== undefined && this.request.hasJsonErrors;
    const details = needsDetails ? await this.deps.thread.convert('details', '', status, this.isActive) : null;
    this.endResponse(failure, details !== null && 'bytes' in details ? details.bytes.toString() : undefined);
  }

  private endResponse(failure: CallFailure | null, details?: string): void {
    if (this.isOver || this.hasEnded) return;
    this.hasEnded = true;
    if (failure === null) this.counts.succeeded();
    else this.counts.failed(failure);
    this.responseWriter.end(failure === null ? null : connectError(failure, details), this.over);
  }

  /** Queues `send` after all earlier output. */
  private enqueueSend(send: () => void | Promise<void>): void {
    this.sent = this.after(this.sent, () => (this.isOver ? undefined : send()));
  }

  private after(previous: Promise<void>, step: () => void | Promise<void>): Promise<void> {
    return previous.then(step).catch((error: unknown) => this.scope.fail(error));
  }

  private readonly isActive = (): boolean => !this.isOver;

  private readonly over = (): void => {
    if (this.isOver) return;
    this.isOver = true;
    if (!this.hasEnded) this.counts.cancelled();
    const { handler } = this;
    this.handler = noopHandler;
    handler.onClose();
  };
}
