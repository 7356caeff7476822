import type { ByteCall, CallEvents, HeaderField, Headers, MessageFault } from '@grove/http2';
import { GrpcStatus } from '@grove/wire';
import { errorTrailers } from '../grpc/call-failure';
import { callCountsOf, type CallCounts } from '../grpc/call-counts';
import { streamingMethods, bidirectionalMethods } from '../grpc/client-protocol';
import { Deadlines, parseGrpcTimeout } from '../grpc/deadlines';
import type { NonGrpcRequest } from '../grpc/grpc-server';
import { JsonThread } from '../json-thread';
import { sendResponse, connectStreamFormat, grpcWeb, ndjsonFormat, unaryFormat, type ResponseFormat } from './response-formats';
import { ConnectCall, type ConnectDeps } from './connect-call';
import { connectError } from './connect-error';
import { corsHeaders, originRefusal, preflightHeaders, type CorsRules } from './cors';

/** Describes how requests of one content type are decoded and how their responses are encoded. */
interface ContentFormat {
  readonly isJson: boolean;
  /** True if the body is a single message without a length prefix. */
  readonly isSingleMessage: boolean;
  readonly hasJsonErrors: boolean;
  readonly answer: ResponseFormat;
  /** Names of the headers that carry the compression and the timeout. */
  readonly compression: string;
  readonly timeout: string;
}

const connect = { hasJsonErrors: true, timeout: 'connect-timeout-ms' };
const single = { ...connect, isSingleMessage: true, compression: 'content-encoding' };
const stream = { ...connect, isSingleMessage: false, compression: 'connect-content-encoding' };
const web: ContentFormat = {
  isJson: false,
  isSingleMessage: false,
  hasJsonErrors: false,
  answer: grpcWeb,
  compression: 'grpc-encoding',
  timeout: 'grpc-timeout',
};
const forms: ReadonlyMap<string, ContentFormat> = new Map([
  ['application/json', { ...single, isJson: true, answer: unaryFormat('application/json') }],
  ['application/proto', { ...single, isJson: false, answer: unaryFormat('application/proto') }],
  ['application/connect+json', { ...stream, isJson: true, answer: connectStreamFormat('application/connect+json') }],
  ['application/connect+proto', { ...stream, isJson: false, answer: connectStreamFormat('application/connect+proto') }],
  ['application/grpc-web', web],
  ['application/grpc-web+proto', web],
]);
/** The format for streaming newline-delimited JSON, for clients without a Connect library. */
const lineForm: ContentFormat = { ...single, isJson: true, answer: ndjsonFormat };

const corsRules: CorsRules = {
  methods: 'POST',
  requestHeaders: 'connect-protocol-version, connect-timeout-ms, grpc-timeout, x-grpc-web, x-user-agent',
  responseHeaders: 'grpc-status, grpc-message, grpc-status-details-bin, retry-after, grove-error, grove-cause, grove-retry-after-ms',
};

/** Limit on queued request bytes across all clients. Further requests are rejected. */
const WAITING_BYTES_MAX = 64 * 1024 * 1024;
/** Maximum length of client input quoted in an error message. */
const LETTERS_MAX = 256;
/** Host values that are safe to echo in a response. */
const hostText = /^[\w.:[\]-]{1,255}$/;
const connectTimeout = /^\d{1,10}$/;

/** Returns the limit on queued request bytes, which has space for several znodes of the maximum size in base64. */
export function queueBytesMax(dataBytesMax: number): number {
  return Math.max(WAITING_BYTES_MAX, 4 * dataBytesMax);
}

/** Serves the gRPC methods over JSON, Connect and gRPC-Web. */
export class ConnectFrontEnd {
  private readonly deps: ConnectDeps;

  /** `origins` lists the allowed browser origins. `threadLost` is called with the reason if the conversion worker exits unexpectedly. */
  constructor(
    private readonly origins: ReadonlySet<string>,
    threadLost: (reason: string) => void,
    waitingBytesMax = WAITING_BYTES_MAX,
  ) {
    this.deps = {
      deadlines: new Deadlines(),
      thread: new JsonThread({ lost: threadLost }),
      requests: { bytes: 0, bytesMax: waitingBytesMax },
    };
  }

  /** Handles a non-gRPC request. */
  readonly take = (request: NonGrpcRequest): CallEvents => {
    const { call, headers, isCut, methodOf } = request;
    const path = (headers.get(':path') ?? '').split('?', 1)[0] ?? '';
    const counts = callCountsOf('connect', methodOf(path) === undefined ? '' : path);
    if (isCut) {
      const details = 'the request headers are too large';
      counts.failed({ code: GrpcStatus.RESOURCE_EXHAUSTED, details });
      return new StaticResponse(call, 431, 'text/plain', details);
    }
    const origin = headers.get('origin');
    const refusal = originRefusal(origin, this.origins);
    const method = headers.get(':method');
    if (refusal !== null && method === 'HEAD') return new StaticResponse(call, 403, '', '');
    if (refusal !== null) return errorResponse(call, counts, GrpcStatus.PERMISSION_DENIED, refusal);
    const fields = origin === undefined ? [] : corsHeaders(origin, corsRules);
    if (method === 'OPTIONS' && origin !== undefined)
      return new StaticResponse(call, 204, '', '', [...fields, ...preflightHeaders(headers, corsRules)]);
    if (method !== 'POST') {
      const withAllow = [...fields, { name: 'allow', value: 'POST' }];
      if (method === 'OPTIONS') return new StaticResponse(call, 204, '', '', withAllow);
      counts.failed({ code: GrpcStatus.UNIMPLEMENTED, details: '' });
      if (method === 'HEAD') return new StaticResponse(call, 405, '', '', withAllow);
      return new StaticResponse(call, 405, 'text/plain', usageText(headers), withAllow);
    }
    return this.open(request, path, counts, fields);
  };

  /** Terminates the conversion worker. */
  close(): void {
    this.deps.thread.close();
  }

  private open(
    { call, headers, isHttp1, caller, messageBytesMax, methodOf }: NonGrpcRequest,
    path: string,
    counts: CallCounts,
    fields: readonly HeaderField[],
  ): CallEvents {
    const type = (headers.get('content-type') ?? '').split(';', 1)[0]?.trim().toLowerCase() ?? '';
    const isStream = streamingMethods.has(path);
    const form = isStream && type === 'application/json' ? lineForm : forms.get(type);
    if (form === undefined || (isStream && type === 'application/proto')) {
      const others = isStream ? 'application/connect+json and application/connect+proto are' : 'application/proto is';
      const description = type === '' ? 'a request without a content type' : `the content type ${type.slice(0, LETTERS_MAX)}`;
      const details = `${description} is not supported; use "Content-Type: application/json" (${others} also supported)`;
      return errorResponse(call, counts, GrpcStatus.INVALID_ARGUMENT, details, 415, fields);
    }
    if (isHttp1 && !form.isSingleMessage && bidirectionalMethods.has(path)) {
      return errorResponse(call, counts, GrpcStatus.UNIMPLEMENTED, `${path} is a bidirectional stream, which requires HTTP/2`, 505, fields);
    }
    const timeout = headers.get(form.timeout);
    const timeoutMs = timeout === undefined ? null : form.answer === grpcWeb ? parseGrpcTimeout(timeout) : connectTimeoutMsOf(timeout);
    if (timeout !== undefined && timeoutMs === null) {
      return errorResponse(
        call,
        counts,
        GrpcStatus.INVALID_ARGUMENT,
        `${form.timeout}: '${timeout.slice(0, LETTERS_MAX)}' is not a valid timeout`,
        400,
        fields,
      );
    }
    const compression = (headers.get(form.compression) ?? 'identity').slice(0, LETTERS_MAX);
    const { isJson, isSingleMessage, hasJsonErrors, answer } = form;
    const request = { path: path.slice(0, LETTERS_MAX), isJson, isSingleMessage, hasJsonErrors, compression, timeoutMs, messageBytesMax };
    const connectCall = new ConnectCall(call, caller, request, answer(call, fields), this.deps, counts);
    connectCall.begin(methodOf);
    return connectCall;
  }
}

function connectTimeoutMsOf(text: string): number | null {
  return connectTimeout.test(text) ? Number(text) : null;
}

function usageText(headers: Headers): string {
  const authority = headers.get(':authority') ?? '';
  const host = `${headers.get(':scheme') ?? 'http'}://${hostText.test(authority) ? authority : 'HOST:PORT'}`;
  return `This is Grove's client port; /metrics and /readyz are on --http-port. To read a znode, use GET ${host}/v1/nodes/PATH. To call a method, use POST, for example: curl -H 'Content-Type: application/json' --data '{"path":"/"}' ${host}/grove.v1.CoordinationService/GetChildren`;
}

function errorResponse(
  call: ByteCall,
  counts: CallCounts,
  code: number,
  details: string,
  status?: number,
  fields: readonly HeaderField[] = [],
): StaticResponse {
  counts.failed({ code, details });
  const { httpStatus, json } = connectError({ code, details });
  return new StaticResponse(call, status ?? httpStatus, 'application/json', json, [...fields, ...errorTrailers({ code, details })]);
}

/**
 * Sends a fixed HTTP response without calling a method. The response is sent as soon as the first part of the request body arrives or the
 * request ends.
 */
class StaticResponse implements CallEvents {
  private isOver = false;

  constructor(
    private readonly call: ByteCall,
    private readonly status: number,
    private readonly type: string,
    private readonly text: string,
    private readonly fields: readonly HeaderField[] = [],
  ) {}

  onMessage(): void {
    this.onEnd();
  }

  onCompressed(): void {
    this.onEnd();
  }

  onFault(_fault: MessageFault): void {
    this.onEnd();
  }

  onEnd(): void {
    if (this.isOver) return;
    this.isOver = true;
    sendResponse(this.call, this.status, this.type, Buffer.from(this.text === '' ? '' : `${this.text}\n`), this.fields);
  }

  onLost(): void {
    // There is nothing to clean up.
  }
}
