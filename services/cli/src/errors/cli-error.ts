import { ErrorCode, GroveError } from '@grove/client';
import { PATH_CHARACTER_RULE, forbiddenPathCharacter } from '@grove/wire';

/** An expected error with a one-line message for the user. */
export class CliError extends Error {
  /** `exitCode` is 1 if the operation failed, and 2 for a usage error. */
  constructor(
    message: string,
    readonly exitCode: 1 | 2 = 1,
  ) {
    super(message);
  }
}

export function usageError(message: string): CliError {
  return new CliError(message, 2);
}

/** Returns true if the error is a GroveError with one of the codes. */
export function hasCode(error: unknown, ...codes: readonly number[]): boolean {
  return error instanceof GroveError && codes.includes(error.code);
}

/** Hints on how to fix an error, by error code. A hint is appended to the server's error message. */
const hints: ReadonlyMap<number, string> = new Map([
  [ErrorCode.NONODE, 'the znode or its parent does not exist; list znodes with `grove ls`'],
  [ErrorCode.NODEEXISTS, 'the znode already exists; use `grove put` to replace its data'],
  [
    ErrorCode.NOAUTH,
    'permission denied; check your identity with `grove whoami` and the permissions with `grove acl get` and `grove access show`, or authenticate with --auth',
  ],
  [ErrorCode.AUTHFAILED, 'authenticate with --auth password:USER:PASSWORD, --auth-file, --token-file or --auth digest:USER:PASSWORD'],
  [
    ErrorCode.INVALIDACL,
    'an ACL needs at least one SCHEME:ID:RIGHTS entry with a scheme that the server supports; to use the auth scheme, authenticate with --auth',
  ],
  [ErrorCode.QUOTAEXCEEDED, 'a quota on this subtree is exhausted; see `grove quota list`'],
  [ErrorCode.NOTREADONLY, 'the replica currently has no leader or is behind, and serves only reads'],
  [ErrorCode.NOTEMPTY, 'the znode has children; use `grove rm -r` to delete the subtree'],
  [ErrorCode.BADVERSION, 'the version does not match; `grove stat` shows the current version'],
  [ErrorCode.NOCHILDRENFOREPHEMERALS, 'the parent is ephemeral and cannot have children'],
  [
    ErrorCode.BADARGUMENTS,
    'a path must be absolute and must not contain control characters or empty, "." or ".." segments; /zookeeper cannot be deleted',
  ],
  [
    ErrorCode.CONNECTIONLOSS,
    'check that a replica is running at --endpoints (GROVE_ENDPOINTS), or start a local cluster with `grove start`',
  ],
  [ErrorCode.OUTCOMEUNKNOWN, 'the change may have been applied, or may be applied later, so a read that shows no change is not final'],
  [ErrorCode.SESSIONEXPIRED, 'the cluster received no heartbeat within the session timeout; try again'],
  [
    ErrorCode.DATATOOLARGE,
    "the data exceeds the server's size limit, which is 1 MiB minus 1 byte by default; raise it with the replicas' --data-max-bytes",
  ],
  [ErrorCode.LISTTOOLONG, 'the znode has too many children for one response'],
  [ErrorCode.THROTTLEDOP, 'try again when the server has capacity'],
  [ErrorCode.COMPACTED, 'the server no longer has the requested change history; read the current state again'],
]);

/** Hints for a failed TLS handshake. The gRPC library reports the cause only as text. */
const tlsHints: readonly (readonly [RegExp, string])[] = [
  [
    /unable to verify the first certificate|unable to get (?:local )?issuer certificate|self.signed certificate|certificate signature failure/,
    "the replica's certificate is not trusted; pass the CA that issued it with --tls-ca (GROVE_TLS_CA)",
  ],
  [/does not match certificate's altnames/, "use a name from the replica's certificate in --endpoints or --tls-server-name"],
];

export const WILDCARD_HINT = 'wildcards are not expanded; list znodes with `grove ls` and pass each path';

/** Returns true if a path looks like a shell pattern. */
export function hasWildcard(path: string): boolean {
  return /[*?[]/.test(path);
}

function hintOf(error: GroveError): string | undefined {
  // An unfinished migration has the same error code as a missing leader, and its message already names the remedy.
  if (hasCode(error, ErrorCode.NOTREADONLY) && error.message.includes('grove migrate')) return undefined;
  // A replica is running, and has named the limit that prevents a new session.
  if (hasCode(error, ErrorCode.CONNECTIONLOSS) && error.message.includes('THROTTLEDOP')) return undefined;
  if (hasCode(error, ErrorCode.CONNECTIONLOSS) && error.message.includes('connect to another replica'))
    return 'list all replicas in --endpoints (GROVE_ENDPOINTS); `grove check` shows what is wrong';
  const tlsHint = tlsHints.find(([cause]) => cause.test(error.message))?.[1];
  if (hasCode(error, ErrorCode.CONNECTIONLOSS) && tlsHint !== undefined) return tlsHint;
  if (hasCode(error, ErrorCode.NONODE) && hasWildcard(error.path)) return `the znode or its parent does not exist, and ${WILDCARD_HINT}`;
  // The path is valid, but another library's recipe uses it.
  if (hasCode(error, ErrorCode.BADARGUMENTS) && error.message.includes('the path is in use by')) return undefined;
  const character = hasCode(error, ErrorCode.BADARGUMENTS) ? forbiddenPathCharacter(error.path) : null;
  return character === null ? hints.get(error.code) : `the path contains ${character}; ${PATH_CHARACTER_RULE}`;
}

/** Formats an error as one line, for use within another message or a table. */
export function formatError(error: unknown): string {
  return error instanceof CliError ? error.message : formatErrorLines(error).replaceAll(/\s*\n\s*/g, ' ');
}

/** Formats an error for stderr, and keeps its line breaks. */
export function formatErrorLines(error: unknown): string {
  if (error instanceof CliError) return error.message;
  if (error instanceof GroveError) {
    const hint = hintOf(error);
    return hint === undefined ? error.message : `${error.message} (${hint})`;
  }
  const message = typeof error === 'object' && error !== null && 'message' in error ? error.message : error;
  return String(message).trimEnd();
}
