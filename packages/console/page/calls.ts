import type { Examination, Json, Membership, ReplicaStatus, SessionsPage, Traffic } from '@grove/wire';
import { isOtherCluster, recordConsoleResponse, recordResponse, recordFailure } from './connection';
import { isAuthenticated, token } from './token';

/** The writes that the cluster applies at most once per request ID. */
const writes = new Set(['Create', 'Delete', 'SetData', 'SetAcl', 'Put', 'Multi', 'AdvanceSequence']);
/** The console server gives up on a write much sooner, so this timeout expires only if that server hangs. */
const writeTimeoutMs = 30_000;
const probeTimeoutMs = 4_000;

/** The error of a failed RPC. */
export class CallError extends Error {
  constructor(
    /** gRPC status code, such as `not_found` or `unavailable`. */
    readonly code: string,
    /** Grove error name, such as NONODE or BADVERSION. NOCONSOLE if the console server did not respond. Empty if the error has none. */
    readonly reason: string,
    message: string,
  ) {
    super(message);
  }
}

/** The responses that the console's server decodes with the CLI's stubs, so that the page can evaluate them with the CLI's code. */
interface DecodedResponses {
  Status: ReplicaStatus;
  ListMembers: Membership;
  Examine: Examination;
  ListSessions: SessionsPage;
  ListTraffic: Traffic;
}

export type Method = keyof Json.Methods;
export type ServiceOf<M extends Method> = Json.Methods[M]['service'];
export type RequestOf<M extends Method> = Json.Methods[M]['request'];
export type ResponseOf<M extends Method> = M extends keyof DecodedResponses ? DecodedResponses[M] : Json.Methods[M]['response'];

export interface CallOptions<M extends Method = Method> {
  /** The gRPC service that the method belongs to. Defaults to CoordinationService. */
  readonly service?: ServiceOf<M>;
  /** ID of the replica that must serve the request. By default, any available replica serves it. */
  readonly replica?: number;
  readonly signal?: AbortSignal;
  /** For a write: the ID of an earlier attempt whose outcome is unknown. By default, the write gets a new ID. */
  readonly requestId?: string;
}

/**
 * Calls a unary RPC: `await call('GetData', { path })`. Messages use the proto3 JSON mapping: 64-bit integers are strings, bytes are
 * base64, and responses include default values. Requests to MaintenanceService and DiagnosticsService take integers only as numbers.
 * Throws a CallError, which is OUTCOMEUNKNOWN if a write's response was lost.
 */
export async function call<M extends Method>(method: M, request: RequestOf<M>, options: CallOptions<M> = {}): Promise<ResponseOf<M>> {
  const isWrite = writes.has(method);
  if (!isWrite && method !== 'TerminateSession') return callOnce(method, request, options);
  // The page chooses the ID, because a browser also repeats a request by itself if its connection is reset.
  const body = isWrite
    ? { ...request, call: { ...(request as { readonly call?: object }).call, requestId: options.requestId ?? newRequestId() } }
    : request;
  const signal = AbortSignal.timeout(writeTimeoutMs);
  try {
    return await callOnce(method, body, { ...options, signal });
  } catch (error) {
    if (!signal.aborted && !(error instanceof CallError && error.reason === 'NOCONSOLE')) throw error;
    throw new CallError('unknown', 'OUTCOMEUNKNOWN', 'OUTCOMEUNKNOWN: the response of the console server was lost');
  }
}

export function newRequestId(): string {
  return btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(16))));
}

let probe: Promise<void> | null = null;

/** Resolves after the console server has answered a request that needs no replica. Otherwise rejects with NOCONSOLE. */
export function probeConsole(): Promise<void> {
  probe ??= fetch('/', { method: 'HEAD', signal: AbortSignal.timeout(probeTimeoutMs) })
    .then(recordConsoleResponse, (error: unknown) => {
      throw consoleFailure(error);
    })
    .finally(() => (probe = null));
  return probe;
}

async function callOnce<M extends Method>(method: M, request: object, options: CallOptions): Promise<ResponseOf<M>> {
  const response = await post(method, request, options);
  isOtherCluster.set(false);
  return (await response.json().catch((error: unknown) => {
    throw unanswered(error, options.signal);
  })) as ResponseOf<M>;
}

/**
 * Calls a server-streaming RPC. Invokes `onMessage` for each message, then `onEnd` once with the error or null. Returns a function that
 * cancels the stream; no callback runs after cancellation.
 */
export function stream<M extends Method>(
  method: M,
  request: RequestOf<M>,
  onMessage: (message: ResponseOf<M>) => void,
  options: CallOptions<M> & { readonly onEnd?: (error: CallError | null) => void } = {},
): () => void {
  const stopped = new AbortController();
  const follow = async (): Promise<void> => {
    const { body } = await post(method, request, { ...options, signal: stopped.signal });
    if (body === null) return;
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    let partialLine = '';
    for (;;) {
      const { value, done } = await reader.read().catch((error: unknown) => {
        throw new CallError('unavailable', 'CONNECTIONLOSS', `the response was interrupted (${String(error)})`);
      });
      if (done || stopped.signal.aborted) return;
      const lines = (partialLine + value).split('\n');
      partialLine = lines.pop() ?? '';
      for (const line of lines) {
        if (line === '' || stopped.signal.aborted) continue;
        const message = JSON.parse(line) as ResponseOf<M> & { readonly error?: ErrorBody };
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
  const sentToken = token.get();
  const response = await fetch(`${prefix}/grove.v1.${service}/${method}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: `Bearer ${sentToken}` },
    body: JSON.stringify(request),
    ...(signal !== undefined && { signal }),
  }).catch((error: unknown) => {
    throw unanswered(error, signal);
  });
  recordConsoleResponse();
  const endpoint = response.headers.get('grove-replica');
  // Record which replica responded, so that the page can show it as the connected replica. Skip this if the caller addressed a specific
  // replica.
  if (endpoint !== null && replica === undefined) recordResponse(endpoint);
  if (response.ok) return response;
  const error = errorOf(
    (await response.json().catch((failure: unknown) => {
      throw unanswered(failure, signal);
    })) as ErrorBody,
  );
  // The refusal of an earlier token can arrive after the page has received the new one.
  if (error.reason === 'NOTOKEN' && sentToken === token.get()) isAuthenticated.set(false);
  if (error.reason === 'WRONGCLUSTER' && replica === undefined) isOtherCluster.set(true);
  if (error.reason === 'CONNECTIONLOSS' && replica === undefined) recordFailure(error.message);
  throw error;
}

function errorOf({ code = 'unknown', message = 'could not parse the response' }: ErrorBody): CallError {
  return new CallError(code, /^[A-Z]{4,}(?=$|:)/.exec(message)?.[0] ?? '', message);
}

function unanswered(error: unknown, signal: AbortSignal | undefined): CallError {
  return signal?.aborted === true ? new CallError('canceled', '', 'the request was canceled') : consoleFailure(error);
}

function consoleFailure(error: unknown): CallError {
  const reason = 'the console server does not respond; check that `grove console` or `npm start` is still running';
  recordFailure(reason, true);
  return new CallError('unavailable', 'NOCONSOLE', `${reason} (${String(error)})`);
}
