import type { Caller, Presence } from '@grove/engine';
import {
  constantHeaders,
  errorCode,
  type ByteCall,
  type CallEvents,
  type HeaderField,
  type Headers,
  type MessageFault,
} from '@grove/http2';
import { ErrorCode, GrpcStatus } from '@grove/wire';
import { encodeStatusMessage } from '../connections/status-message';
import { callCountsOf, type CallCounts } from './call-counts';
import { callFailure, errorTrailers } from './call-failure';
import { bidirectionalMethods } from './client-protocol';
import { parseGrpcTimeout, type Deadlines, type Expiring } from './deadlines';
import { encodings, queueDecompression, type Decompressed } from './decompression';
import { unknownMethod } from './unknown-method';

/** Receives the events of one call. */
export interface CallHandler {
  /** Called for each request message. The handler may retain the buffer. */
  onMessage(message: Buffer): void;
  /** Called when the client half-closes the call. */
  onEnd(): void;
  /** Called if an HTTP/1 client has closed its side of the connection. TCP does not show whether it still reads. */
  onInputClosed?(): void;
  /** Called exactly once, when the call has finished, was cancelled or lost its connection. */
  onClose(): void;
}

/** The interface through which a method implementation handles a call. It is independent of the transport protocol. */
export interface Call {
  /** The caller's identities and credentials. */
  readonly caller: Caller;
  /**
   * Sends a message. The call owns `message` until `written` is called, which happens after the message has left the process or has been
   * discarded. The `written` callbacks run in the order of the writes.
   */
  write(message: Uint8Array, written?: () => void): void;
  /** Sends pending messages now instead of at the end of this event loop iteration. */
  flush?(): void;
  /** Ends the call with OK after all pending messages. */
  end(): void;
  /** Ends the call with an error after all pending messages. */
  fail(failure: CallFailure): void;
  /** Ends the call immediately and discards pending messages. */
  abort(): void;
  /** Makes the client use a new connection for later calls: GOAWAY, or `Connection: close` in HTTP/1.1. Open calls continue. */
  drainConnection(): void;
}

/** Handles a new call and returns the handler for its events. The call may already have finished by the time the function returns. */
export type Method = (call: Call) => CallHandler;

/** The status of a failed call. */
export interface CallFailure {
  /** The gRPC status code. */
  readonly code: number;
  readonly details: string;
  /** An encoded google.rpc.Status. */
  readonly status?: Uint8Array;
  /** If absent, the gRPC status decides. */
  readonly verdict?: ErrorVerdict;
}

/** What a program needs to know about an error. */
export interface ErrorVerdict {
  /** The name of an ErrorCode. */
  readonly name: string;
  readonly cause?: string;
  /** Present exactly if repeating the request can help. */
  readonly retryAfterMs?: number;
}

const responseHeaders = constantHeaders([
  { name: ':status', value: '200' },
  { name: 'content-type', value: 'application/grpc' },
]);
const okFields = constantHeaders([{ name: 'grpc-status', value: String(GrpcStatus.OK) }]);

const acceptedEncodings: HeaderField = { name: 'grpc-accept-encoding', value: [...encodings.keys()].join(',') };

/** The gRPC status for each reason why a request message can be rejected, following gRPC's table of status codes. */
export const messageFaults: { readonly [Fault in Exclude<MessageFault, 'too long'>]: CallFailure } = {
  malformed: { code: GrpcStatus.INTERNAL, details: 'malformed gRPC message' },
  'cut off': { code: GrpcStatus.INTERNAL, details: 'the request ended in the middle of a message' },
  'no room': callFailure({
    code: ErrorCode.THROTTLEDOP,
    message: 'this replica has no buffer space for the message; retry later',
    retryAfterMs: 500,
  }),
};

export function messageTooLarge(bytes: number, bytesMax: number): CallFailure {
  return {
    code: GrpcStatus.RESOURCE_EXHAUSTED,
    details: `the message is too large: at least ${bytes} bytes, but the limit is ${bytesMax}`,
  };
}

/** Maximum length of client input quoted in an error message. */
const PATH_LETTERS_MAX = 256;

/** The interval at which a Session stream reports that a message is still arriving. */
const PROGRESS_INTERVAL_MS = 250;
const EMPTY_MESSAGE = Buffer.alloc(0);

/** The handler of a call that has ended or was rejected. */
export const noopHandler: CallHandler = { onMessage: () => undefined, onEnd: () => undefined, onClose: () => undefined };

const unknownCalls = callCountsOf('grpc', '');

/** Dependencies shared by all calls of a server. */
export interface CallDeps {
  readonly messageBytesMax: number;
  readonly deadlines: Deadlines;
}

/** The server side of a gRPC call, as defined by the gRPC over HTTP/2 specification. Messages are not decoded here. */
export class GrpcCall implements Call, CallEvents, Expiring {
  isOver = false;
  deadlineMs = Infinity;
  private deadlineSlot = 0;
  private handler = noopHandler;
  /** Null once the call's result has been counted. */
  private counts: CallCounts | null = unknownCalls;
  private hasSentHeaders = false;
  private encoding = 'identity';
  private isSession = false;
  /** When the incomplete message of a Session stream began to arrive or was last reported; 0 between messages; null before the first. */
  private progressAtMs: number | null = null;
  /** Events queued behind a message that is being decompressed, or null if no decompression is in progress. */
  private behind: (() => void)[] | null = null;

  constructor(
    private readonly call: ByteCall,
    readonly caller: Caller,
    private readonly deps: CallDeps,
  ) {}

  /** Dispatches the call to its method. `methodOf` returns undefined for an unknown path. */
  begin(methodOf: (path: string) => Method | undefined, path: string, headers: Headers): void {
    const method = methodOf(path);
    if (method !== undefined) this.counts = callCountsOf('grpc', path);
    const encoding = headers.get('grpc-encoding') ?? 'identity';
    const timeout = headers.get('grpc-timeout');
    if (timeout !== undefined && !this.applyDeadline(timeout)) return;
    if (method === undefined) {
      this.fail(unknownMethod(path, methodOf));
    } else if (!encodings.has(encoding)) {
      const details = `unsupported message encoding ${encoding.slice(0, PATH_LETTERS_MAX)}`;
      this.fail({ code: GrpcStatus.UNIMPLEMENTED, details }, [acceptedEncodings]);
    } else {
      this.encoding = encoding;
      this.isSession = bidirectionalMethods.has(path);
      const handler = method(this);
      if (this.isOver) handler.onClose();
      else this.handler = handler;
    }
  }

  /** Sets the call's deadline from the `grpc-timeout` header. Returns false, after failing the call, if the timeout is invalid or zero. */
  private applyDeadline(timeout: string): boolean {
    const timeoutMs = parseGrpcTimeout(timeout);
    if (timeoutMs === null) {
      this.fail({ code: GrpcStatus.INTERNAL, details: `invalid grpc-timeout '${timeout.slice(0, PATH_LETTERS_MAX)}'` });
      return false;
    }
    this.deadlineMs = performance.now() + timeoutMs;
    if (timeoutMs === 0) this.expire();
    else this.deadlineSlot = this.deps.deadlines.add(this);
    return timeoutMs > 0;
  }

  /** Fails the call with DEADLINE_EXCEEDED. If the client is not reading, discards all pending output, including the status. */
  expire(): void {
    this.fail({ code: GrpcStatus.DEADLINE_EXCEEDED, details: 'deadline exceeded' });
    if (this.isOver) return;
    this.call.cancel();
    this.over();
  }

  write(message: Uint8Array, written?: () => void): void {
    if (this.isOver) return;
    if (!this.hasSentHeaders) {
      this.hasSentHeaders = true;
      this.call.sendHeaders(responseHeaders);
    }
    this.call.sendMessage(message, written);
  }

  flush(): void {
    this.call.flushIfAlone?.();
  }

  end(): void {
    this.counts?.succeeded();
    this.finish(okFields);
  }

  fail(failure: CallFailure, fields: readonly HeaderField[] = []): void {
    this.counts?.failed(failure);
    this.finish(failureFields(failure).concat(fields));
  }

  abort(): void {
    if (this.isOver) return;
    // gRPC reports ENHANCE_YOUR_CALM as RESOURCE_EXHAUSTED, which would look like a definite rejection.
    this.call.cancel(errorCode.internalError);
    this.over();
  }

  drainConnection(): void {
    this.call.drainConnection();
  }

  /** While a large Session message arrives slowly, passes empty messages to the handler. They renew the session and get a response. */
  onProgress(_bytes: number, isContinuation: boolean): void {
    if (!isContinuation || this.progressAtMs === null || this.behind !== null) return;
    const nowMs = performance.now();
    if (this.progressAtMs === 0) this.progressAtMs = nowMs;
    if (nowMs - this.progressAtMs < PROGRESS_INTERVAL_MS) return;
    this.progressAtMs = nowMs;
    this.handler.onMessage(EMPTY_MESSAGE);
  }

  onMessage(message: Buffer): void {
    if (this.isSession) this.progressAtMs = 0;
    if (this.behind === null) this.handler.onMessage(message);
    else this.behind.push(() => this.onMessage(message));
  }

  /** Decompresses a message. Until decompression finishes, later events are queued and reading from the connection is paused. */
  onCompressed(message: Buffer): void {
    if (this.isSession) this.progressAtMs = 0;
    if (this.behind !== null) {
      this.behind.push(() => this.onCompressed(message));
      return;
    }
    const decompress = encodings.get(this.encoding) ?? null;
    if (decompress === null) {
      this.fail({ code: GrpcStatus.INTERNAL, details: 'received a compressed message, but the call has no grpc-encoding' });
      return;
    }
    this.behind = [];
    const goOn = this.call.hold();
    const { messageBytesMax } = this.deps;
    queueDecompression({
      decompress,
      message,
      bytesMax: messageBytesMax,
      isNeeded: () => !this.isOver,
      done: (plain) => {
        this.onDecompressed(plain);
        goOn();
      },
    });
  }

  private onDecompressed(plain: Decompressed): void {
    const behind = this.behind ?? [];
    this.behind = null;
    if (this.isOver) return;
    if (plain === 'too long') this.onFault('too long', this.deps.messageBytesMax + 1);
    else if (plain === 'malformed')
      this.fail({ code: GrpcStatus.INTERNAL, details: "failed to decompress the message with the call's grpc-encoding" });
    else this.handler.onMessage(plain);
    for (const each of behind) each();
  }

  onFault(fault: MessageFault, bytes: number): void {
    this.fail(fault === 'too long' ? messageTooLarge(bytes, this.deps.messageBytesMax) : messageFaults[fault]);
  }

  onEnd(): void {
    if (this.behind === null) this.handler.onEnd();
    else this.behind.push(() => this.onEnd());
  }

  onLost(): void {
    this.over();
  }

  private finish(trailers: readonly HeaderField[]): void {
    if (this.isOver) return;
    this.counts = null;
    const fields = this.hasSentHeaders ? trailers : responseHeaders.concat(trailers);
    this.hasSentHeaders = true;
    this.call.end(fields, () => this.over());
  }

  private over(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.counts?.cancelled();
    this.counts = null;
    this.deps.deadlines.release(this, this.deadlineSlot);
    const { handler } = this;
    this.handler = noopHandler;
    handler.onClose();
  }
}

export function failureFields(failure: CallFailure): HeaderField[] {
  const { code, details, status } = failure;
  const fields = [
    { name: 'grpc-status', value: String(code) },
    { name: 'grpc-message', value: encodeStatusMessage(details) },
    ...errorTrailers(failure),
  ];
  if (status !== undefined) fields.push({ name: 'grpc-status-details-bin', value: status.toBase64() });
  return fields;
}

type OpenRequest = (request: Buffer, call: Call, caller: Caller) => Pick<CallHandler, 'onClose'> | null;

/**
 * Creates a method that takes exactly one request. `open` runs after the client half-closes the call. The handler that `open` returns is
 * notified when the call ends. `caller` is the call's caller with its `presence`.
 */
export function singleRequest(open: OpenRequest): Method {
  return (call) => new SingleRequest(call, open);
}

class SingleRequest implements CallHandler {
  private request: Buffer | null = null;
  private opened: Pick<CallHandler, 'onClose'> | null = null;
  private isGone = false;
  private readonly presence: Presence = { sinceMs: performance.now(), hasLeft: false };

  constructor(
    private readonly call: Call,
    private readonly open: OpenRequest,
  ) {}

  onMessage(message: Buffer): void {
    if (this.request === null) this.request = message;
    else this.call.fail({ code: GrpcStatus.UNIMPLEMENTED, details: 'this method takes one request, but the client sent more than one' });
  }

  onEnd(): void {
    if (this.request === null) {
      this.call.fail({ code: GrpcStatus.UNIMPLEMENTED, details: 'this method takes one request, but the client sent none' });
      return;
    }
    const opened = this.open(this.request, this.call, { ...this.call.caller, presence: this.presence });
    // A stream must not keep its request in memory.
    this.request = EMPTY_MESSAGE;
    if (this.isGone) opened?.onClose();
    else this.opened = opened;
  }

  onInputClosed(): void {
    this.presence.hasLeft = true;
  }

  onClose(): void {
    this.isGone = true;
    this.presence.hasLeft = true;
    this.opened?.onClose();
  }
}
