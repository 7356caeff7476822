import { ErrorCode } from './error-code';

export const REQUEST_ID_REUSED = 'the request id was used for another operation';
export const REQUEST_ID_FORGOTTEN =
  'the write was delayed beyond the retention of request IDs; do not retry it, because another attempt may have been applied';
export const RESPONSE_WITHHELD = 'the write was applied, but its response contains data that the caller may no longer read';
export const RESPONSE_DROPPED =
  'an earlier attempt was executed, but its response is no longer stored; read the znodes to learn the result';

/** The causes that have a fixed message. A replica raises such a cause by its message, and names it when it encodes the response. */
const fixedMessages = { REQUEST_ID_REUSED, REQUEST_ID_FORGOTTEN, RESPONSE_WITHHELD, RESPONSE_DROPPED };

/** Tells apart the errors that share a code. The names are part of the protocol, and never change. */
export type ErrorCause = keyof typeof fixedMessages;

const causeByMessage = new Map(Object.entries(fixedMessages).map(([cause, message]) => [message, cause as ErrorCause]));

/** Returns the cause that this replica has raised with `message`. Clients read the cause from the response instead. */
export function causeOf(message: string): ErrorCause | undefined {
  return causeByMessage.get(message);
}

const transientCodes: readonly number[] = [
  ErrorCode.CONNECTIONLOSS,
  ErrorCode.OUTCOMEUNKNOWN,
  ErrorCode.OPERATIONTIMEOUT,
  ErrorCode.THROTTLEDOP,
  ErrorCode.RECONFIGINPROGRESS,
];

/** Returns true if repeating a request can help after this code, unless the cause is final. */
export function isTransient(code: number): boolean {
  return transientCodes.includes(code);
}

/** Returns true if every retry of the request would fail in the same way, whatever the code. */
export function isFinalCause(cause: ErrorCause | undefined): boolean {
  return cause === 'REQUEST_ID_FORGOTTEN' || cause === 'RESPONSE_WITHHELD' || cause === 'RESPONSE_DROPPED';
}

/** The trailers of a failed call. Over HTTP, they are response headers. */
export const ErrorTrailer = { name: 'grove-error', cause: 'grove-cause', retryAfterMs: 'grove-retry-after-ms' } as const;
