import { ErrorCode } from './error-code';

export const REQUEST_ID_REUSED = 'the request id was used for another operation';
export const REQUEST_ID_FORGOTTEN =
  'the write was delayed beyond the retention of request IDs; do not retry it, because another attempt may have been applied';
export const RESPONSE_WITHHELD = 'the write was applied, but its response contains data that the caller may no longer read';
export const RESPONSE_DROPPED =
  'an earlier attempt was executed, but its response is no longer stored; read the znodes to learn the result';

/**
 * The message of each named cause. A replica raises a cause by this constant, and adds the name when it encodes the response. Below
 * feature level 6, the message of a write that fails when it is applied is part of the state digest, so those must not be reworded.
 */
export const CauseMessage = {
  REQUEST_ID_REUSED,
  REQUEST_ID_FORGOTTEN,
  RESPONSE_WITHHELD,
  RESPONSE_DROPPED,
  INVALID_PATH: 'invalid path',
  RESERVED_ZNODE: 'a reserved znode cannot be deleted',
  LIVE_LOCK: 'the subtree contains a live lock node of another session',
  SESSION_REQUIRED: 'an ephemeral znode needs a session',
  SESSION_CLOSING: 'an operator has closed the session, which ends within its timeout',
  EPHEMERAL_ANCESTOR: 'cannot create the znode: one of its ancestors is ephemeral',
  TOO_MANY_ACLS: 'too many different access control lists for one operation',
  NESTED_QUOTA: 'quotas cannot be nested: an ancestor or descendant already has a quota',
  TOO_MANY_QUOTAS: 'too many quotas',
  RESERVED_QUOTA_PATH: 'a quota cannot be set on /zookeeper or its descendants',
  QUOTA_HAS_CHILDREN: 'cannot remove the quota: its zookeeper_limits znode has children',
  POLICY_IN_MULTI: 'the access policy cannot be changed in a multi',
  EMPTY_ACL: 'the access control list is empty',
  ACL_TOO_LONG: 'the access control list is too long',
  IDENTITY_TOO_LONG: 'an identity is too long',
  INVALID_IDENTITY: 'the identity has an unknown scheme, or an ID that is invalid for its scheme',
  ACL_NEEDS_LOGIN: 'an ACL with the auth scheme requires an authenticated caller',
  IMPORT_TAKEN_OVER: 'another run has taken over the import, or an earlier batch of this run failed',
  IMPORT_HANDED_OVER: 'another run has taken over, and has handed the state over to ZooKeeper',
  IMPORT_FINISHED: 'this cluster has already finished an import; to import again, start a new cluster',
  IMPORT_RETURNING: 'this cluster has already finished an import, and is returning its state to ZooKeeper',
  ANONYMOUS_DENIED: 'anonymous access is disabled; provide a password, a token or a client certificate',
  CERTIFICATE_REJECTED: 'the client certificate was rejected',
  WRONG_PASSWORD: 'invalid user name or password',
  UNSUPPORTED_SCHEME: 'unsupported authentication scheme; use digest, password or bearer',
  SUPERUSER_REQUIRED:
    'this operation requires a superuser; authenticate as one (see --superuser-digest, --superuser-x509 and the admin role)',
} as const;

/**
 * Tells apart the errors that share a code. The names are part of the protocol, and never change. The causes that have no fixed message
 * are named where they are raised.
 */
export type ErrorCause = keyof typeof CauseMessage | 'MOMENT_IN_FUTURE' | 'ZOOKEEPER_AUTHORITATIVE' | 'ZOOKEEPER_IN_PERIOD' | 'PEER_PORT';

const causes = Object.entries(CauseMessage) as [ErrorCause, string][];

/** Returns the cause that this replica has raised with a `CauseMessage`, which a remedy may follow. Clients read it from the response. */
export function causeOf(message: string): ErrorCause | undefined {
  return causes.find(([, bare]) => message.startsWith(bare) && (message === bare || message.startsWith('; ', bare.length)))?.[0];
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
export function isFinalCause(cause: string | undefined): boolean {
  return cause === 'REQUEST_ID_FORGOTTEN' || cause === 'RESPONSE_WITHHELD' || cause === 'RESPONSE_DROPPED';
}

/** The trailers of a failed call. Over HTTP, they are response headers. */
export const ErrorTrailer = { name: 'grove-error', cause: 'grove-cause', retryAfterMs: 'grove-retry-after-ms' } as const;
