// The index of @grove/typescript would load the whole library, even for --help.
import { GroveError } from '@grove/typescript/session/grove-error';
import { isFinalCause, ErrorCode, forbiddenPathCharacter } from '@grove/wire';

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

/** Runs `read`, and reports its failure as a usage error. */
export function asUsageError<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw usageError(formatError(error));
  }
}

/** Returns true if the error is a GroveError with one of the codes. */
export function hasCode(error: unknown, ...codes: readonly number[]): boolean {
  return error instanceof GroveError && codes.includes(error.code);
}

const IDENTITY_HINT = 'compare `grove whoami` with `grove access show`, or authenticate with --auth';
const UNKNOWN_OUTCOME_HINT = 'the change may have been applied, or may be applied later, so a read that shows no change is not final';
export const LOGIN_HINT =
  'authenticate with --tls-cert, --token-file, --auth-file, --auth password:USER:PASSWORD or --auth digest:USER:PASSWORD';
export const LOCAL_CLUSTER_HINT = ', or start a local cluster with `grove start`';
const NO_REPLICA_HINT = `check that a replica is running at --endpoints (GROVE_ENDPOINTS)${LOCAL_CLUSTER_HINT}`;

/** The meanings of the errors that arrive with only a code. An error that has its own message never gets one of these. */
const meanings: ReadonlyMap<number, string> = new Map([
  [ErrorCode.NONODE, 'the znode or its parent does not exist; list znodes with `grove ls`'],
  [ErrorCode.NODEEXISTS, 'the znode already exists; use `grove put` to replace its data'],
  [
    ErrorCode.NOAUTH,
    'permission denied; authenticate with --auth, see `grove access show`, or ask an administrator to compare `grove whoami` with `grove acl get` (of the parent, to create or delete)',
  ],
  [ErrorCode.AUTHFAILED, LOGIN_HINT],
  [ErrorCode.QUOTAEXCEEDED, 'a quota on this subtree is exhausted; see `grove quota list`'],
  [ErrorCode.NOTEMPTY, 'the znode has children; use `grove rm -r` to delete the subtree'],
  [ErrorCode.BADVERSION, 'the version does not match; `grove stat` shows the current version'],
  [ErrorCode.NOCHILDRENFOREPHEMERALS, 'the parent is ephemeral and cannot have children; choose another parent'],
  [ErrorCode.CONNECTIONLOSS, NO_REPLICA_HINT],
  [ErrorCode.SESSIONEXPIRED, 'the session has expired or was closed; try again'],
  [ErrorCode.LISTTOOLONG, 'the result is too large for one response; list a smaller subtree'],
  [ErrorCode.COMPACTED, 'the server no longer has the requested change history; read the current state again'],
]);

/** Remedies that only the command line can name, because they are its options and commands. */
const remedies: Readonly<Record<string, string>> = {
  UNREACHABLE: NO_REPLICA_HINT,
  CONNECT_TIMEOUT: '`grove check` shows what is wrong; --endpoints (GROVE_ENDPOINTS) should list all replicas',
  ANONYMOUS_DENIED: LOGIN_HINT,
  UNSUPPORTED_SCHEME:
    'start the credential in --auth, GROVE_AUTH or --auth-file with its scheme: digest:USER:PASSWORD for the superuser and digest ACLs, password:USER:PASSWORD for a user of `grove access`, or bearer:TOKEN',
  WRONG_PASSWORD: 'check --auth, --auth-file or GROVE_AUTH; the superuser of --superuser-digest needs digest:USER:PASSWORD',
  SUPERUSER_REQUIRED: LOGIN_HINT,
  CERTIFICATE_REJECTED: 'the certificate is that of --tls-cert or GROVE_TLS_CERT',
};

/** grpc-js reports the socket's and the TLS library's errors only as text. The first match wins. */
const connectionRemedies: readonly (readonly [cause: RegExp, remedy: string])[] = [
  [
    /unable to verify the first certificate|unable to get (?:local )?issuer certificate|self.signed certificate|certificate signature failure/,
    "the replica's certificate is not trusted; pass the CA that issued it with --tls-ca (GROVE_TLS_CA). If it is set, append the intermediate certificates to the replica's --client-tls-cert file",
  ],
  [/does not match certificate's altnames/, "use a name from the replica's certificate in --endpoints or --tls-server-name"],
  [/no application protocol/, 'a proxy in front of the replica must forward HTTP/2, or pass TCP through'],
  [/ECONNREFUSED|connection refused/i, NO_REPLICA_HINT],
  [/ETIMEDOUT|E(?:HOST|NET)UNREACH/, 'check --endpoints (GROVE_ENDPOINTS), the network and the replicas'],
];

const WILDCARD_HINT = 'wildcards are not expanded; list znodes with `grove ls` and pass each path';

/** Returns true if a path looks like a shell pattern. */
export function hasWildcard(path: string): boolean {
  return /[*?[]/.test(path);
}

function hintOf({ code, path, detail, causeName }: GroveError): string | undefined {
  const character = code === ErrorCode.BADARGUMENTS ? forbiddenPathCharacter(path) : null;
  if (character !== null) return `the path contains ${character}; choose another name`;
  if (code === ErrorCode.NONODE && hasWildcard(path))
    return detail === '' ? `the znode or its parent does not exist, and ${WILDCARD_HINT}` : WILDCARD_HINT;
  if (code === ErrorCode.OUTCOMEUNKNOWN) return isFinalCause(causeName) ? undefined : UNKNOWN_OUTCOME_HINT;
  if (detail === '') return meanings.get(code);
  const connectionRemedy = code === ErrorCode.CONNECTIONLOSS ? connectionRemedies.find(([cause]) => cause.test(detail))?.[1] : undefined;
  return connectionRemedy ?? remedies[causeName] ?? (code === ErrorCode.NOAUTH ? IDENTITY_HINT : undefined);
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
