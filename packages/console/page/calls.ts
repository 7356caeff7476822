import { recordResponse, recordFailure } from './connection';
import { isAuthenticated, token } from './token';

/** The error of a failed RPC. */
export class CallError extends Error {
  constructor(
    /** gRPC status code, such as `not_found` or `unavailable`. */
    readonly code: string,
    /** Grove error name, such as NONODE or BADVERSION. Empty if the error has none. */
    readonly reason: string,
    message: string,
  ) {
    super(message);
  }
}

export interface CallOptions {
  /** The gRPC service that the method belongs to. Defaults to CoordinationService. */
  readonly service?: string;
  /** ID of the replica that must serve the request. By default, any available replica serves it. */
  readonly replica?: number;
  readonly signal?: AbortSignal;
}

/**
 * Calls a unary RPC: `await call<GetDataResponse>('GetData', { path })`. Messages use the proto3 JSON mapping: lowerCamelCase names, 64-bit
 * integers as strings, bytes as base64, and default values present or omitted. The responses of MaintenanceService and
 * DiagnosticsService have the types of `@grove/wire` instead. Throws a CallError.
 */
export async function call<T>(method: string, request: object = {}, options: CallOptions = {}): Promise<T> {
  const response = await post(method, request, options);
  return (await response.json().catch((error: unknown) => {
    throw interruptedError(error);
  })) as T;
}

/**
 * Calls a server-streaming RPC. Invokes `onMessage` for each message, then `onEnd` once with the error or null. Returns a function that
 * cancels the stream; no callback runs after cancellation.
 */
// eslint-disable-next-line @typescript-eslint/no-unnecessary-type-parameters -- the caller knows the message type
export function stream<T>(
  method: string,
  request: object,
  onMessage: (message: T) => void,
  options: CallOptions & { readonly onEnd?: (error: CallError | null) => void } = {},
): () => void {
  const stopped = new AbortController();
  const follow = async (): Promise<void> => {
    const { body } = await post(method, request, { ...options, signal: stopped.signal });
    if (body === null) return;
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    let partialLine = '';
    for (;;) {
      const { value, done } = await reader.read().catch((error: unknown) => {
        throw interruptedError(error);
      });
      if (done || stopped.signal.aborted) return;
      const lines = (partialLine + value).split('\n');
      partialLine = lines.pop() ?? '';
      for (const line of lines) {
        if (line === '' || stopped.signal.aborted) continue;
        const message = JSON.parse(line) as T & { readonly error?: ErrorBody };
        if (message.error !== undefined) throw errorOf(message.error);
        onMessage(message);
      }
    }
  };
  const end = (error: CallError | null): void => {
    if (!stopped.signal.aborted) options.onEnd?.(error);
  };
  follow().then(
    () => end(null),
    (error: unknown) => end(error instanceof CallError ? error : new CallError('internal', '', String(error))),
  );
  return () => stopped.abort();
}

/** JSON body of an error response. */
interface ErrorBody {
  readonly code?: string;
  readonly message?: string;
}

async function post(method: string, request: object, { service = 'CoordinationService', replica, signal }: CallOptions): Promise<Response> {
  const prefix = replica === undefined ? '' : `/replica/${replica}`;
  const response = await fetch(`${prefix}/grove.v1.${service}/${method}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: `Bearer ${token.get()}` },
    body: JSON.stringify(request),
    ...(signal !== undefined && { signal }),
  }).catch((error: unknown) => {
    if (signal?.aborted === true) throw new CallError('canceled', '', 'the request was canceled');
    const reason = 'cannot reach the console server; check that `grove console` or `npm start` is still running';
    recordFailure(reason, true);
    throw new CallError('unavailable', 'CONNECTIONLOSS', `${reason} (${String(error)})`);
  });
  const endpoint = response.headers.get('grove-replica');
  // Record which replica responded, so that the page can show it as the connected replica. Skip this if the caller addressed a specific
  // replica.
  if (endpoint !== null && replica === undefined) recordResponse(endpoint);
  if (response.ok) return response;
  const error = errorOf((await response.json().catch(() => ({}))) as ErrorBody);
  if (error.reason === 'NOTOKEN') isAuthenticated.set(false);
  if (error.reason === 'CONNECTIONLOSS' && replica === undefined) recordFailure(error.message);
  throw error;
}

function errorOf({ code = 'unknown', message = 'could not parse the response' }: ErrorBody): CallError {
  return new CallError(code, /^[A-Z]{4,}(?=$|:)/.exec(message)?.[0] ?? '', message);
}

function interruptedError(error: unknown): CallError {
  return new CallError('unavailable', 'CONNECTIONLOSS', `the response was interrupted (${String(error)})`);
}
