import { GrpcStatus } from '@grove/wire';
import { clientDescriptors } from '../proto-files';
import { methodPath } from './client-protocol';
import type { Call, CallHandler } from './grpc-call';
import type { GrpcServer } from './grpc-server';
import { ReflectionIndex } from './reflection-index';
import { StreamLimit } from './stream-limit';

const METHOD = 'ServerReflectionInfo';
const services = ['grpc.reflection.v1.ServerReflection', 'grpc.reflection.v1alpha.ServerReflection'] as const;

/**
 * Limits for reflection streams. They can be low, because tools send one request at a time, and a request contains only a symbol or file
 * name.
 */
const STREAMS_MAX = 64;
const REQUEST_BYTES_MAX = 64 * 1024;
/** Estimated memory overhead of a queued request. */
const REQUEST_COST_BYTES = 128;
/** Maximum total size of the queued requests of one stream, in bytes. */
const WAITING_BYTES_MAX = 256 * 1024;

/** Implements gRPC server reflection. The descriptors are read on the first request. */
export class ReflectionService {
  private readonly limit = new StreamLimit(STREAMS_MAX);
  private readonly streams = new Set<ReflectionStream>();
  private index: ReflectionIndex | null = null;
  private closed = false;

  constructor(server: Pick<GrpcServer, 'add'>) {
    for (const service of services) server.add(methodPath(service, METHOD), (call) => this.open(call));
  }

  /** Ends all streams immediately, so that they do not delay shutdown. */
  close(): void {
    this.closed = true;
    for (const stream of this.streams) stream.shutDown();
  }

  private open(call: Call): CallHandler {
    const release = this.limit.tryAcquire(call.caller);
    const stream = new ReflectionStream(
      call,
      (request) => (this.index ??= new ReflectionIndex(clientDescriptors())).respond(request),
      () => {
        release?.();
        this.streams.delete(stream);
      },
    );
    this.streams.add(stream);
    if (release === null) stream.fail(GrpcStatus.RESOURCE_EXHAUSTED, 'too many reflection streams on this replica');
    else if (this.closed) stream.shutDown();
    return stream;
  }
}

/** One reflection stream. A request waits until the previous response has been sent, because responses are much larger than requests. */
class ReflectionStream implements CallHandler {
  private isOver = false;
  private isWriting = false;
  private hasEnded = false;
  private waiting: Buffer[] = [];
  private waitingBytes = 0;

  /** `respond` returns null for a malformed request. `left` is called once, when the stream is over. */
  constructor(
    private readonly call: Call,
    private readonly respond: (request: Buffer) => Uint8Array | null,
    private readonly left: () => void,
  ) {}

  onMessage(request: Buffer): void {
    if (this.isOver) return;
    if (request.length > REQUEST_BYTES_MAX) {
      const details = `the reflection request is too large: the limit is ${REQUEST_BYTES_MAX} bytes, but it has ${request.length}`;
      this.fail(GrpcStatus.RESOURCE_EXHAUSTED, details);
    } else if (this.waitingBytes + request.length > WAITING_BYTES_MAX) {
      this.fail(GrpcStatus.RESOURCE_EXHAUSTED, 'too many reflection requests are queued on this stream');
    } else {
      this.waiting.push(request);
      this.waitingBytes += request.length + REQUEST_COST_BYTES;
      this.next();
    }
  }

  onEnd(): void {
    this.hasEnded = true;
    this.next();
  }

  onClose(): void {
    this.over();
  }

  shutDown(): void {
    this.fail(GrpcStatus.UNAVAILABLE, 'this replica is shutting down');
  }

  fail(code: number, details: string): void {
    if (!this.isOver) this.call.fail({ code, details });
    this.over();
  }

  private next(): void {
    if (this.isOver || this.isWriting) return;
    const request = this.waiting.shift();
    if (request === undefined) {
      if (this.hasEnded) this.finish();
      return;
    }
    this.waitingBytes -= request.length + REQUEST_COST_BYTES;
    let response: Uint8Array | null;
    try {
      response = this.respond(request);
    } catch (error) {
      this.fail(GrpcStatus.UNAVAILABLE, `reflection failed: ${error instanceof Error ? error.message : String(error)}`);
      return;
    }
    if (response === null) {
      this.fail(GrpcStatus.INVALID_ARGUMENT, 'malformed ServerReflectionRequest');
      return;
    }
    this.isWriting = true;
    this.call.write(response, () => {
      this.isWriting = false;
      this.next();
    });
  }

  private finish(): void {
    this.call.end();
    this.over();
  }

  private over(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.waiting = [];
    this.left();
  }
}
