import { GrpcStatus } from '@grove/wire';
import type { CallFailure } from '../grpc/grpc-call';

/** Maps gRPC status codes to Connect error names and HTTP statuses (Connect protocol, "Error Codes"). */
const codes: Readonly<Record<number, readonly [name: string, httpStatus: number]>> = {
  1: ['canceled', 499],
  2: ['unknown', 500],
  3: ['invalid_argument', 400],
  4: ['deadline_exceeded', 504],
  5: ['not_found', 404],
  6: ['already_exists', 409],
  7: ['permission_denied', 403],
  8: ['resource_exhausted', 429],
  9: ['failed_precondition', 400],
  10: ['aborted', 409],
  11: ['out_of_range', 400],
  12: ['unimplemented', 501],
  13: ['internal', 500],
  14: ['unavailable', 503],
  15: ['data_loss', 500],
  16: ['unauthenticated', 401],
};

/** A call failure in its gRPC, HTTP and JSON forms. */
export interface ConnectError {
  readonly failure: CallFailure;
  readonly httpStatus: number;
  /** The error as JSON text: `{"code": …, "message": …, "details": […]}`. */
  readonly json: string;
}

/**
 * Converts a call failure to a Connect error. `details` is the `details` array of the failure's google.rpc.Status, already encoded as JSON.
 */
export function connectError(failure: CallFailure, details?: string): ConnectError {
  const [code, httpStatus] = codes[failure.code] ?? codes[GrpcStatus.UNKNOWN] ?? ['unknown', 500];
  const words = JSON.stringify({ code, message: failure.details });
  return { failure, httpStatus, json: details === undefined ? words : `${words.slice(0, -1)},"details":${details}}` };
}
