/** Remedies that depend on the command that failed or on the credentials that it sent. */
import { X509Certificate } from 'node:crypto';
import { ErrorCode, GroveError, currentPems } from '@grove/typescript';
import { subjectOfLines } from '@grove/access-policy/certificate-subject';
import { passwordsOf, type Context } from './context';
import { CliError, hasWildcard } from '../errors/cli-error';

/** For errors that arrive with only a code. Each pattern is matched against the command's name. */
const COMMAND_REMEDIES: readonly (readonly [command: RegExp, code: number, remedy: string])[] = [
  [/^create$/, ErrorCode.NONODE, 'the parent does not exist; use -p to create missing parents'],
  [/^set$/, ErrorCode.NONODE, 'the znode does not exist; use `grove put` to create it'],
  [/^(acl set|setAcl|quota set)$/, ErrorCode.NONODE, 'the znode does not exist; create it first with `grove create -p`'],
  [/^(acl set|setAcl)$/, ErrorCode.BADVERSION, 'the ACL version does not match; `grove stat` shows it as aversion'],
  [
    /^(acl set|setAcl)$/,
    ErrorCode.NOAUTH,
    'changing an ACL requires the admin permission (a); authenticate with --auth as an identity that has it, or as the superuser',
  ],
];

/** Matches an error of the file system at the end of a message, that is, without a remedy. */
const FILE_ERROR = /\b(ENOENT|EACCES|EPERM|EISDIR|ENOTDIR|EROFS|ENOSPC): [^;()]*$/;
const PERMISSION_REMEDY = 'check the owner and the permissions of the file and its directories';
const FILE_REMEDIES: Readonly<Record<string, string>> = {
  ENOENT: 'correct the path, or create its directory if the file is to be written',
  EACCES: PERMISSION_REMEDY,
  EPERM: PERMISSION_REMEDY,
  EISDIR: 'a directory was given; specify a file',
  ENOTDIR: 'a part of the path is a file, not a directory; correct the path',
  EROFS: 'choose a writable directory',
  ENOSPC: 'free up disk space, or choose another directory',
};

/** Appends a remedy to a message that ends with an error of the file system. */
export function withFileRemedy(message: string): string {
  const remedy = FILE_REMEDIES[FILE_ERROR.exec(message)?.[1] ?? ''];
  return remedy === undefined ? message : `${message} (${remedy})`;
}

/** Returns the error of the command `name` with a more specific remedy, or unchanged if there is none. */
export function explainForCommand(name: string, context: Pick<Context, 'auth' | 'connection'>, error: unknown): unknown {
  const refusal = error instanceof CliError ? error.cause : error;
  // The replica's message names only its own settings.
  if (refusal instanceof GroveError && refusal.causeName === 'SUPERUSER_REQUIRED')
    return new CliError(`NOAUTH: this command requires a superuser; ${superuserRemedy(context)}`);
  if (!(error instanceof GroveError) || error.detail !== '' || hasWildcard(error.path)) return error;
  const remedy =
    (error.code === ErrorCode.NOAUTH ? permissionRemedy(context) : undefined) ??
    COMMAND_REMEDIES.find(([command, code]) => code === error.code && command.test(name))?.[2];
  return remedy === undefined ? error : new CliError(`${error.message} (${remedy})`);
}

/** Returns a remedy if the caller has sent a credential that a replica ignores, instead of rejecting it, if it is wrong. */
function permissionRemedy({ auth, connection }: Pick<Context, 'auth' | 'connection'>): string | undefined {
  const [users, subject] = [digestUsersOf(auth), subjectOf(connection)];
  const denied = 'permission denied; see `grove access show`, or ask an administrator to check `grove acl get`';
  if (users !== '')
    return `${denied}, and check the digest password of ${users}. A user of the access policy needs --auth password:USER:PASSWORD`;
  if (subject !== '')
    return `${denied}. If \`grove whoami\` lacks x509:${subject}, the replicas do not ask for certificates (--client-tls-ca)`;
  return undefined;
}

function superuserRemedy({ auth, connection }: Pick<Context, 'auth' | 'connection'>): string {
  const [users, subject] = [digestUsersOf(auth), subjectOf(connection)];
  if (users !== '')
    return `the digest credential of ${users} does not match the replicas' --superuser-digest: check the user name and the password (not its hash)`;
  const login = "pass --auth digest:USER:PASSWORD (GROVE_AUTH) for the user in the replicas' --superuser-digest";
  if (auth.length > 0) return `add your identity to the admin role, or ${login}`;
  return subject === ''
    ? `${login}, or a superuser's --tls-cert or --token-file`
    : `add x509:${subject} to the admin role or --superuser-x509, or ${login}`;
}

function digestUsersOf(auth: Context['auth']): string {
  return passwordsOf(auth, 'digest')
    .map((credential) => `"${credential.slice(0, credential.indexOf(':'))}"`)
    .join(', ');
}

function subjectOf({ tls }: Context['connection']): string {
  // Node.js returns undefined for an empty subject, although the declared type is string.
  return tls?.certFile === undefined ? '' : subjectOfLines(new X509Certificate(currentPems(tls).cert ?? '').subject || '');
}
