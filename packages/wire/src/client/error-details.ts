import { decodeMessage, encodeMessage } from '../encoding/message';

/** The `google.rpc.Status` in the `grpc-status-details-bin` trailer has an ErrorInfo, and optionally a RetryInfo and a multi's results. */

const ERROR_INFO = 'type.googleapis.com/google.rpc.ErrorInfo';
const RETRY_INFO = 'type.googleapis.com/google.rpc.RetryInfo';
const MULTI_RESPONSE = 'type.googleapis.com/grove.v1.MultiResponse';

export interface StatusDetails {
  readonly grpcCode: number;
  readonly message: string;
  /** The name of the ErrorCode, e.g. NONODE. */
  readonly reason: string;
  readonly path: string;
  readonly zxid: number;
  readonly retryAfterMs: number;
  /** The zero-based index of the operation that failed in a multi; null for other calls. */
  readonly part: number | null;
  /** The encoded MultiResponse of a failed multi. Null for other calls, or if the MultiResponse was too large for a gRPC trailer. */
  readonly multiResponse: Uint8Array | null;
  /** For WRONGCLUSTER, the ID of the replica's cluster. */
  readonly clusterId?: string;
  /** False if the call must not be retried, whatever its reason. If absent, the reason decides. */
  readonly retryable?: false;
}

export function encodeStatusDetails(status: Pick<StatusDetails, 'grpcCode' | 'message' | 'reason'> & Partial<StatusDetails>): Uint8Array {
  const { grpcCode: code, message, reason, path, zxid = 0, retryAfterMs = 0, part, multiResponse, clusterId, retryable } = status;
  const facts = Object.entries({ path, zxid: zxid > 0 ? zxid : '', part, cluster_id: clusterId, retryable });
  const metadata = Object.fromEntries(facts.map(([key, value]) => [key, String(value ?? '')] as const).filter(([, value]) => value !== ''));
  const retryDelay = { seconds: Math.floor(retryAfterMs / 1000), nanos: (retryAfterMs % 1000) * 1_000_000 };
  const details = [{ type_url: ERROR_INFO, value: encodeMessage('rpc.ErrorInfo', { reason, domain: 'grove', metadata }) }];
  if (multiResponse) details.push({ type_url: MULTI_RESPONSE, value: multiResponse });
  if (retryAfterMs > 0) details.push({ type_url: RETRY_INFO, value: encodeMessage('rpc.RetryInfo', { retryDelay }) });
  return encodeMessage('rpc.Status', { code, message, details });
}

/** Returns null if the input is malformed or has no ErrorInfo. */
export function decodeStatusDetails(bytes: Uint8Array): StatusDetails | null {
  const status = decodeMessage('rpc.Status', bytes);
  const detail = (type: string): Uint8Array | undefined => status?.details.find(({ type_url }) => type_url === type)?.value;
  const info = decodeMessage('rpc.ErrorInfo', detail(ERROR_INFO) ?? new Uint8Array(0));
  if (status === null || info === null || info.reason === '') return null;
  const { seconds = 0, nanos = 0 } = decodeMessage('rpc.RetryInfo', detail(RETRY_INFO) ?? new Uint8Array(0))?.retryDelay ?? {};
  const { path = '', zxid, part = '', cluster_id: clusterId, retryable } = info.metadata;
  return {
    grpcCode: status.code,
    message: status.message,
    reason: info.reason,
    path,
    zxid: Number.isSafeInteger(Number(zxid)) ? Number(zxid) : 0,
    retryAfterMs: seconds * 1000 + Math.round(nanos / 1_000_000),
    part: /^[0-9]{1,9}$/.test(part) ? Number(part) : null,
    multiResponse: detail(MULTI_RESPONSE) ?? null,
    ...(clusterId !== undefined && { clusterId }),
    ...(retryable === 'false' && { retryable: false }),
  };
}
