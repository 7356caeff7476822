import { decodeStatusDetails, ErrorCode, type ErrorName } from '@grove/wire';
import { callFailure, errorTrailers } from '../grpc/call-failure';
import type { CallFailure } from '../grpc/grpc-call';
import { connectError } from '../json/connect-error';

/** The errors for which HTTP has a more specific status than the one that Connect derives from the gRPC status. */
const statuses: ReadonlyMap<string, number> = new Map<ErrorName, number>([
  ['NOTEMPTY', 409],
  ['NOCHILDRENFOREPHEMERALS', 409],
  ['BADVERSION', 412],
  ['DATATOOLARGE', 413],
  ['WRONGCLUSTER', 421],
  ['OUTCOMEUNKNOWN', 504],
  ['QUOTAEXCEEDED', 507],
]);

/** The cause and the remedy of the errors that arrive with only a name and a path. */
const meanings: ReadonlyMap<string, string> = new Map<ErrorName, string>([
  ['NOAUTH', 'permission denied; authenticate as a user who has access, or ask an administrator to check `grove acl get`'],
  ['NOTEMPTY', 'the znode has children; add ?recursive to delete them too'],
  ['NOCHILDRENFOREPHEMERALS', 'the parent is ephemeral and cannot have children; choose another parent'],
  ['QUOTAEXCEEDED', 'a quota on this subtree is exhausted; delete data, or raise the quota that `grove quota list` shows'],
]);

/** How to authenticate or retry over HTTP. Each entry holds for every cause of its error. */
const httpAdvice: ReadonlyMap<string, string> = new Map<ErrorName, string>([
  ['AUTHFAILED', "credentials go in the Authorization header: a password (curl's -u USER:PASSWORD) or a Bearer token"],
  ['WRONGCLUSTER', 'check the URL and the Grove-Cluster-Id header'],
  ['CONNECTIONLOSS', 'retry, on another replica if possible; keep the Idempotency-Key of a write'],
  ['THROTTLEDOP', 'do not retry before the time in the Retry-After header'],
  [
    'OUTCOMEUNKNOWN',
    'a write may have been applied, or may be applied even after a later read; retry with the same Idempotency-Key or If-Match',
  ],
]);

/** Maximum length of client input quoted in an error message. */
const QUOTED_CHARS_MAX = 128;

/** A failed request. The message starts with the error name. */
export class HttpError extends Error {
  constructor(
    readonly status: number,
    /** The error name, such as NONODE. */
    readonly reason: string,
    message: string,
    /** The zxid of the state that was read, or 0 if there is none. */
    readonly zxid = 0,
    /** The headers that name the cause, and say whether to retry. */
    readonly headers: Readonly<Record<string, string>> = {},
  ) {
    super(message);
  }
}

function headersOf(failure: CallFailure): Record<string, string> {
  return Object.fromEntries(errorTrailers(failure).map(({ name, value }) => [name, value]));
}

/** Creates an error that the front end detects itself. */
export function refusal(status: number, reason: ErrorName, message: string): HttpError {
  return new HttpError(status, reason, `${reason}: ${message}`, 0, headersOf(callFailure({ code: ErrorCode[reason], message })));
}

export function badRequest(message: string): HttpError {
  return refusal(400, 'BADARGUMENTS', message);
}

export function dataTooLarge(bytes: number, bytesMax: number): HttpError {
  return refusal(
    413,
    'DATATOOLARGE',
    `the body has at least ${bytes} bytes, but the limit is ${bytesMax} (--data-max-bytes); store less data per znode`,
  );
}

/** Converts the failure of a method call. */
export function httpErrorOf(failure: CallFailure): HttpError {
  const { httpStatus } = connectError(failure);
  const headers = headersOf(failure);
  const { 'grove-error': reason = '', 'grove-cause': cause } = headers;
  const details = failure.status === undefined ? null : decodeStatusDetails(failure.status);
  if (details === null) return new HttpError(httpStatus, reason, `${reason}: ${failure.details}`, 0, headers);
  if (cause === 'REQUEST_ID_REUSED')
    return new HttpError(422, reason, `${reason}: the Idempotency-Key was already used for a different request; use a new key`, 0, headers);
  const meaning = failure.details === reason || failure.details === `${reason}: ${details.path}` ? meanings.get(reason) : undefined;
  if (details.retryable === false) headers['grove-retryable'] = 'false';
  const hint = meaning ?? (details.retryable === false ? undefined : httpAdvice.get(reason));
  const message = hint === undefined ? failure.details : `${failure.details} (${hint})`;
  return new HttpError(statuses.get(reason) ?? httpStatus, reason, message, details.zxid, headers);
}

export function hasReason(error: unknown, reason: ErrorName): error is HttpError {
  return error instanceof HttpError && error.reason === reason;
}

/** Quotes client input for an error message. */
export function quoted(input: string): string {
  return `'${input.length > QUOTED_CHARS_MAX ? `${input.slice(0, QUOTED_CHARS_MAX)}...` : input}'`;
}
