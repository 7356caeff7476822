import type { HeaderField } from '@grove/http2';
import {
  CauseMessage,
  ErrorCode,
  ErrorTrailer,
  GrpcStatus,
  causeOf,
  encodeStatusDetails,
  errorName,
  grpcStatusOf,
  isFinalCause,
  isTransient,
  type ErrorCause,
} from '@grove/wire';
import type { CallFailure, ErrorVerdict } from './grpc-call';

/**
 * Maximum UTF-8 size of the path and of the message in an error. HTTP/2 implementations often limit headers to 8 KiB, and percent-encoding
 * triples each non-ASCII byte.
 */
const textBytesMax = 512;

/** Maximum size of a failed multi's results in an error. Larger results are omitted, and only the failing operation is reported. */
const multiResponseBytesMax = 2_048;

/** The retry delay of a throttled call, unless the engine suggests one. */
const THROTTLED_DELAY_MS = 1_000;
/** The retry delay after other errors. It is short, because another replica can usually serve the call, and a lock must be renewed in time. */
const FAILOVER_DELAY_MS = 100;

/** The failures that a missing identity can cause. */
const denials = new WeakMap<CallFailure, FailureDetails>();

export interface FailureDetails {
  /** An ErrorCode value. */
  readonly code: number;
  /** Human-readable description. May be empty. */
  readonly message: string;
  /** Needed only if the cause has no fixed message. */
  readonly cause?: ErrorCause | undefined;
  /** Path of the affected znode, if there is one. */
  readonly path?: string;
  /** The zxid of the write or of the state that was read, if there is one. */
  readonly zxid?: number;
  /** For THROTTLEDOP: how long the caller should wait before retrying. Absent or 0 for the default. */
  readonly retryAfterMs?: number | undefined;
  /** True if the call is a stream that has sent a response. Its credential was then valid, and may only need to be renewed. */
  readonly hasBegun?: boolean;
  /** For WRONGCLUSTER: the ID of this replica's cluster. */
  readonly clusterId?: string;
  /** For a failed multi: the zero-based index of the failing operation, and the encoded MultiResponse. */
  readonly multi?: { readonly part: number; readonly response: Uint8Array };
}

/** The only place that decides whether the caller of an RPC should retry. */
export function verdictOf(code: number, cause?: ErrorCause, suggestedMs = 0, hasBegun = false): ErrorVerdict {
  const delayMs = code === ErrorCode.THROTTLEDOP ? Math.ceil(suggestedMs) || THROTTLED_DELAY_MS : FAILOVER_DELAY_MS;
  const isRetryable = (isTransient(code) && !isFinalCause(cause)) || (code === ErrorCode.AUTHFAILED && hasBegun);
  return { name: errorName(code), ...(cause && { cause }), ...(isRetryable && { retryAfterMs: delayMs }) };
}

/** The error codes of the failures that the gRPC or Connect layer detects. */
const codeByStatus: Readonly<Record<number, number>> = {
  [GrpcStatus.UNAVAILABLE]: ErrorCode.CONNECTIONLOSS,
  [GrpcStatus.DEADLINE_EXCEEDED]: ErrorCode.OPERATIONTIMEOUT,
  [GrpcStatus.UNIMPLEMENTED]: ErrorCode.UNIMPLEMENTED,
  [GrpcStatus.RESOURCE_EXHAUSTED]: ErrorCode.DATATOOLARGE,
  [GrpcStatus.NOT_FOUND]: ErrorCode.BADARGUMENTS,
  [GrpcStatus.FAILED_PRECONDITION]: ErrorCode.BADARGUMENTS,
  [GrpcStatus.PERMISSION_DENIED]: ErrorCode.NOAUTH,
};

/** Every failure has these trailers, so a caller knows that an error without them comes from its gRPC library or from a proxy. */
export function errorTrailers({ code, verdict = verdictOf(codeByStatus[code] ?? ErrorCode.MARSHALLINGERROR) }: CallFailure): HeaderField[] {
  return (['name', 'cause', 'retryAfterMs'] as const).flatMap((key) =>
    verdict[key] === undefined ? [] : { name: ErrorTrailer[key], value: String(verdict[key]) },
  );
}

/**
 * Builds the gRPC status of a failed unary call or Watch. `grpc-status-details-bin` contains a google.rpc.ErrorInfo (reason: the error
 * name; domain: grove; metadata: path, zxid, part, cluster_id, retryable). It also contains a RetryInfo if the call was throttled,
 * and a failed multi's MultiResponse if that is small enough.
 */
export function callFailure(facts: FailureDetails): CallFailure {
  const { zxid = 0, cause = causeOf(facts.message) } = facts;
  const verdict = verdictOf(facts.code, cause, facts.retryAfterMs, facts.hasBegun);
  const code = grpcStatusOf(facts.code);
  const { name, retryAfterMs = 0 } = verdict;
  const path = truncate(facts.path ?? '');
  const words = truncate(facts.message);
  const details = [name, path, words].filter((part) => part !== '').join(': ');
  const status = encodeStatusDetails({
    grpcCode: code,
    message: details,
    reason: name,
    path,
    zxid,
    retryAfterMs: facts.code === ErrorCode.THROTTLEDOP ? retryAfterMs : 0,
    clusterId: facts.clusterId ?? '',
    part: facts.multi?.part ?? null,
    multiResponse: facts.multi !== undefined && facts.multi.response.length <= multiResponseBytesMax ? facts.multi.response : null,
    ...(isFinalCause(cause) && { retryable: false }),
  });
  const failure = { code, details, status, verdict };
  if (cause === 'ANONYMOUS_DENIED' || facts.code === ErrorCode.NOAUTH) denials.set(failure, facts);
  return failure;
}

/** Adds the reason why the caller's certificate was rejected to a failure that may be due to that. */
export function withRejection(failure: CallFailure, rejection: string | undefined): CallFailure {
  const facts = denials.get(failure);
  if (facts === undefined || rejection === undefined) return failure;
  const isOnlyCause = facts.code !== ErrorCode.NOAUTH || ['', CauseMessage.SUPERUSER_REQUIRED].includes(facts.message);
  return callFailure({ ...facts, cause: 'CERTIFICATE_REJECTED', message: isOnlyCause ? rejection : `${facts.message}; ${rejection}` });
}

function truncate(text: string): string {
  if (text.length * 3 <= textBytesMax) return text;
  const bytes = Buffer.from(text);
  if (bytes.length <= textBytesMax) return text;
  let end = textBytesMax;
  // Truncate at a character boundary. UTF-8 continuation bytes start with the bits 10.
  while (((bytes[end] ?? 0) & 0xc0) === 0x80) end -= 1;
  return `${bytes.toString('utf8', 0, end)}…`;
}
