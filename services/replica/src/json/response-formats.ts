import type { ByteCall, HeaderField } from '@grove/http2';
import { errorTrailers } from '../grpc/call-failure';
import { failureFields } from '../grpc/grpc-call';
import type { ConnectError } from './connect-error';

/** Writes a call's messages and final status to an HTTP response. */
export interface ResponseWriter {
  /**
   * Writes a message that is already in the client's encoding. `written` is not called before the message has left the process, and might
   * not be called at all.
   */
  message(bytes: Buffer, written?: () => void): void;
  /** Ends the response. `error` is null on success. `sent` is called after everything has been sent. */
  end(error: ConnectError | null, sent: () => void): void;
}

/** Creates a response writer for one protocol. `fields` are additional response headers. */
export type ResponseFormat = (call: ByteCall, fields: readonly HeaderField[]) => ResponseWriter;

const newline = Buffer.from('\n');
/** Flags that mark the last message of a stream, in Connect and in gRPC-Web. */
const END_OF_STREAM = 0x02;
const TRAILERS = 0x80;

function field(name: string, value: string): HeaderField {
  return { name, value };
}

/** Sends a complete HTTP response. */
export function sendResponse(
  call: ByteCall,
  status: number,
  type: string,
  body: Buffer,
  fields: readonly HeaderField[],
  sent?: () => void,
  written?: () => void,
): void {
  call.sendHeaders([
    field(':status', String(status)),
    ...(type === '' ? [] : [field('content-type', type), field('content-length', String(body.length))]),
    field('x-content-type-options', 'nosniff'),
    ...(status === 401 ? [field('www-authenticate', 'Bearer realm="grove"')] : []),
    ...fields,
  ]);
  if (body.length > 0) call.sendBytes(body, written);
  call.end([], sent);
}

/** Unary format: the body is one message, and a failure sets the HTTP status (Connect protocol, "Unary-Response"). */
export function unaryFormat(type: string): ResponseFormat {
  const end = type === 'application/json' ? newline : Buffer.alloc(0);
  return (call, fields) => {
    let body = Buffer.alloc(0);
    let whenWritten: (() => void) | undefined;
    return {
      message: (bytes, written) => {
        body = Buffer.concat([bytes, end]);
        whenWritten = written;
      },
      end: (error, sent) => {
        if (error === null) sendResponse(call, 200, type, body, fields, sent, whenWritten);
        else
          sendResponse(
            call,
            error.httpStatus,
            'application/json',
            Buffer.from(`${error.json}\n`),
            [...fields, ...errorHeaders(error)],
            sent,
          );
      },
    };
  };
}

/** Returns the error's trailers as response headers, with the standard Retry-After for the statuses that define it. */
function errorHeaders({ failure, httpStatus }: ConnectError): HeaderField[] {
  const delayMs = httpStatus === 429 || httpStatus === 503 ? failure.verdict?.retryAfterMs : undefined;
  return [...errorTrailers(failure), ...(delayMs === undefined ? [] : [field('retry-after', String(Math.ceil(delayMs / 1_000)))])];
}

/** Returns the last message of a failed stream (Connect protocol, "Error and EndStreamResponse"). */
function endOfStream({ failure, json }: ConnectError): string {
  const metadata = Object.fromEntries(errorTrailers(failure).map(({ name, value }) => [name, [value]]));
  return `{"error":${json},"metadata":${JSON.stringify(metadata)}}`;
}

/** Streaming format. The HTTP status is always 200, because it is sent before the outcome is known. */
function streamFormat(type: string, send: (call: ByteCall, bytes: Buffer, written?: () => void) => void, last: LastPart): ResponseFormat {
  return (call, fields) => {
    let hasBegun = false;
    const begin = (): void => {
      if (hasBegun) return;
      hasBegun = true;
      call.sendHeaders([
        field(':status', '200'),
        field('content-type', type),
        field('x-content-type-options', 'nosniff'),
        // Without this header, nginx holds messages back until its buffer is full.
        field('x-accel-buffering', 'no'),
        ...fields,
      ]);
    };
    return {
      message: (bytes, written) => {
        begin();
        send(call, bytes, written);
      },
      end: (error, sent) => {
        begin();
        const part = last(error);
        if (part.length > 0) call.sendBytes(part);
        call.end([], sent);
      },
    };
  };
}

type LastPart = (error: ConnectError | null) => Buffer;

/**
 * Connect streaming format: each message has a five-byte prefix, and the last message holds the status as JSON (Connect protocol,
 * "Streaming-Response").
 */
export function connectStreamFormat(type: string): ResponseFormat {
  return streamFormat(
    type,
    (call, bytes, written) => call.sendMessage(bytes, written),
    (error) => enveloped(END_OF_STREAM, error === null ? '{}' : endOfStream(error)),
  );
}

/** Newline-delimited JSON format. An error is sent as the last line. */
export const ndjsonFormat: ResponseFormat = streamFormat(
  'application/x-ndjson',
  (call, bytes, written) => call.sendBytes(Buffer.concat([bytes, newline]), written),
  (error) => Buffer.from(error === null ? '' : `${endOfStream(error)}\n`),
);

/** gRPC-Web format: the trailers are sent as the last message. */
export const grpcWeb: ResponseFormat = streamFormat(
  'application/grpc-web+proto',
  (call, bytes, written) => call.sendMessage(bytes, written),
  (error) => {
    if (error === null) return enveloped(TRAILERS, 'grpc-status: 0\r\n');
    const lines = failureFields(error.failure).map(({ name, value }) => `${name}: ${value}\r\n`);
    return enveloped(TRAILERS, lines.join(''));
  },
);

function enveloped(flags: number, text: string): Buffer {
  const body = Buffer.from(text);
  const prefix = Buffer.alloc(5);
  prefix[0] = flags;
  prefix.writeUInt32BE(body.length, 1);
  return Buffer.concat([prefix, body]);
}
