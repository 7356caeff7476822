import { encodeStatusDetails, errorName, forbidsRetry, grpcStatusOf } from '@grove/wire';
import type { CallFailure } from './grpc-call';

/**
 * Maximum UTF-8 size of the path and of the message in an error. HTTP/2 implementations often limit headers to 8 KiB, and percent-encoding
 * triples each non-ASCII byte.
 */
const textBytesMax = 512;

/** Maximum size of a failed multi's results in an error. Larger results are omitted, and only the failing operation is reported. */
const multiResponseBytesMax = 2_048;

/** Default retry delay suggested to a throttled client. */
export const retryAfterMs = 1_000;

export interface FailureDetails {
  /** An ErrorCode value. */
  readonly code: number;
  /** Human-readable description. May be empty. */
  readonly message: string;
  /** Path of the affected znode, if there is one. */
  readonly path?: string;
  /** The zxid of the write or of the state that was read, if there is one. */
  readonly zxid?: number;
  /** How long the caller should wait before retrying. Absent or 0 if no delay is suggested. */
  readonly retryAfterMs?: number | undefined;
  /** For WRONGCLUSTER: the ID of this replica's cluster. */
  readonly clusterId?: string;
  /** For a failed multi: the zero-based index of the failing operation, and the encoded MultiResponse. */
  readonly multi?: { readonly part: number; readonly response: Uint8Array };
}

/**
 * Builds the gRPC status of a failed unary call or Watch. `grpc-status-details-bin` contains a google.rpc.ErrorInfo (reason: the error
 * name; domain: grove; metadata: path, zxid, part, cluster_id, retryable). It also contains a RetryInfo if the call was throttled, and a
 * failed multi's MultiResponse if that is small enough.
 */
export function callFailure(facts: FailureDetails): CallFailure {
  const { zxid = 0, retryAfterMs = 0 } = facts;
  const code = grpcStatusOf(facts.code);
  const name = errorName(facts.code);
  const path = truncate(facts.path ?? '');
  const words = truncate(facts.message);
  const details = [name, path, words].filter((part) => part !== '').join(': ');
  const status = encodeStatusDetails({
    grpcCode: code,
    message: details,
    reason: name,
    path,
    zxid,
    retryAfterMs,
    clusterId: facts.clusterId ?? '',
    part: facts.multi?.part ?? null,
    multiResponse: facts.multi !== undefined && facts.multi.response.length <= multiResponseBytesMax ? facts.multi.response : null,
    ...(forbidsRetry(facts.code, facts.message) && { retryable: false }),
  });
  return { code, details, status, ...(retryAfterMs > 0 && { retryAfterMs }) };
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
