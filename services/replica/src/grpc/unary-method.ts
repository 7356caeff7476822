import type { Caller, Clock, DiagnosisCaller, EngineApi, PartSink, Refusal, SessionResult, Tenant } from '@grove/engine';
import type { Metrics } from '../telemetry';
import {
  ErrorCode,
  OperationField,
  decodeMessage,
  encodeMessage,
  operationSpecs,
  rpcNameOf,
  type Encodable,
  type MethodName,
  type RequestOf,
  type ResponseOf,
} from '@grove/wire';
import { callFailure, type FailureDetails } from './call-failure';
import { singleRequest, type Method } from './grpc-call';
import { PartStream } from './part-stream';

const readMethods: ReadonlySet<string> = new Set(
  operationSpecs.filter(({ field }) => field >= OperationField.exists).map(({ type }) => rpcNameOf(type)),
);

/** Responds to a unary call. The handler must call exactly one of these methods, exactly once. */
export interface UnaryReply {
  ok(response: Uint8Array): void;
  failed(facts: FailureDetails): void;
  /** Fails the call because the request could not be decoded. */
  malformed(): void;
  /** Responds with a stream of messages instead of a single message. The `open` callback starts the stream. Errors name `path`. */
  parts(open: (sink: PartSink) => { cancel(): void }, path?: string): void;
}

/** Handles one unary call. The handler may keep the `request` buffer after it returns. */
export type UnaryHandler = (request: Buffer, reply: UnaryReply, caller: Caller) => void;

/** One row of the route table. */
export interface UnaryRoute {
  readonly handle: UnaryHandler;
  /** Maximum size of the request. The default is `--frame-max-bytes`. */
  readonly bytesMax?: number | undefined;
}

/** The routes of one service, by method name. */
export type UnaryRoutes = Readonly<Record<string, UnaryRoute>>;

/** A reply that encodes the response of one method. */
export interface Reply<M extends MethodName> extends UnaryReply {
  readonly send: (response: Encodable<ResponseOf<M>>) => void;
  /** A callback for the engine, which responds with its result or its refusal. */
  readonly respond: (result: SessionResult<Encodable<ResponseOf<M>>>) => void;
}

export type Handler<M extends MethodName> = (request: RequestOf<M>, reply: Reply<M>, caller: Caller) => void;

/** Creates routes that decode the request of each method, or fail the call as malformed. */
export function routes(handlers: { readonly [M in MethodName]?: Handler<M> }, bytesMax?: number): UnaryRoutes {
  const route = (method: MethodName, handler: Handler<MethodName>): UnaryRoute => ({
    bytesMax,
    handle: (bytes, reply, caller) => {
      const request = decodeMessage(`${method}Request`, bytes);
      const send = (response: object): void => reply.ok(encodeMessage(`${method}Response`, response));
      if (request === null) reply.malformed();
      else handler(request, { ...reply, send, respond: (result) => (result.ok ? send(result.value) : refuse(reply, result)) }, caller);
    },
  });
  return Object.fromEntries(Object.entries(handlers).map(([method, handler]) => [method, route(method as MethodName, handler as never)]));
}

export function refuse(reply: UnaryReply, { code, message, retryAfterMs }: Refusal): void {
  reply.failed({ code, message, retryAfterMs });
}

/** Authorizes the caller for an administrative operation. Runs `callback` if it is permitted, and fails the call otherwise. */
export function whenPermitted(
  engine: EngineApi,
  call: DiagnosisCaller,
  operation: string,
  reply: UnaryReply,
  callback: (tenant?: Tenant) => void,
  targetSessionId?: number,
): void {
  engine.diagnosis.authorize(
    call,
    operation,
    (refusal, tenant) => (refusal === null ? callback(tenant) : reply.failed({ code: refusal.code, message: refusal.message })),
    targetSessionId,
  );
}

/** Creates a method that takes one request. It enforces the size limit, records metrics, and converts failures to gRPC statuses. */
export function unaryMethod(name: string, handler: UnaryHandler, messageBytesMax: number, clock: Clock, metrics: Metrics): Method {
  const isRead = readMethods.has(name);
  return singleRequest((request, call, caller) => {
    const startMs = clock.nowMs();
    let stream: PartStream | null = null;
    const countCall = (code: number): void => metrics.unaryCallsTotal.add(name, code);
    const count = (code: number): void => {
      countCall(code);
      const seconds = (clock.nowMs() - startMs) / 1_000;
      metrics.unaryCallSeconds.observeMany(seconds, 1);
      if (isRead) metrics.readLatencySeconds.observeMany(seconds, 1);
    };
    const reply: UnaryReply = {
      ok: (response) => {
        count(ErrorCode.OK);
        call.write(response);
        call.end();
      },
      failed: (facts) => {
        count(facts.code);
        call.fail(callFailure(facts));
      },
      malformed: () => reply.failed({ code: ErrorCode.MARSHALLINGERROR, message: `malformed ${name} request` }),
      parts: (open, path = '') => {
        // Do not record latency, because a stream's duration depends on the client.
        stream = new PartStream(call, countCall, open, path);
      },
    };
    if (request.length > messageBytesMax) {
      reply.failed({
        code: ErrorCode.DATATOOLARGE,
        message: `the request is too large: ${request.length} bytes, but the limit is ${messageBytesMax}; send less at a time, or raise --data-max-bytes or --frame-max-bytes`,
      });
    } else {
      handler(request, reply, caller);
    }
    return stream;
  });
}
