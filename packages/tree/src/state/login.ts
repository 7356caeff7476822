import { textBytes } from '../memory/text-bytes';

/**
 * The result of authenticating with a password, token or Kerberos ticket. A login is encoded as a single string, so that all of its identities expire
 * together. That string is written to the Raft log and stored among the identities of a session or call. The string consists of a
 * `login:EXPIRY` line, a line with the user ID, and one line per identity.
 */
export interface Login {
  /** The login's identities, as `scheme:id` strings without newlines. The first identity is the caller's own name. */
  readonly identities: readonly string[];
  /**
   * Token expiry in milliseconds since the Unix epoch, or 0 for other logins. The expiry is checked before an entry is appended to the
   * log; the state machine never checks it.
   */
  readonly expiresAtMs: number;
  /** For a password login, the ID of the user. The login is valid while the policy contains that user. Empty for other logins. */
  readonly userId: string;
}

const PREFIX = 'login:';
/** Maximum length of an encoded login, in characters. Enough for a token with a few hundred groups. */
export const LOGIN_LENGTH_MAX = 16_384;

/** The heap bytes for each name in a resolved principal, and the average number of copies of its text. */
const COSTS = { login: { nameBytes: 35, copies: 2 }, other: { nameBytes: 70, copies: 1.3 } };

/** Estimates the memory that a caller's identities keep, including the principal that is resolved from them. */
export function identityBytes(identities: readonly string[]): number {
  let bytes = 0;
  for (const identity of identities) {
    const { nameBytes, copies } = isLogin(identity) ? COSTS.login : COSTS.other;
    bytes += nameBytes + Math.ceil(copies * textBytes(identity));
    for (let at = identity.indexOf('\n'); at >= 0; at = identity.indexOf('\n', at + 1)) bytes += nameBytes;
  }
  return bytes;
}

export function isLogin(identity: string): boolean {
  return identity.startsWith(PREFIX);
}

export function encodeLogin({ identities, expiresAtMs, userId }: Login): string {
  return [`${PREFIX}${expiresAtMs}`, userId, ...identities].join('\n');
}

export function decodeLogin(text: string): Login {
  const [expiry = '', userId = '', ...identities] = text.slice(PREFIX.length).split('\n');
  return { identities, expiresAtMs: Number(expiry), userId };
}

function isToken(identity: string): boolean {
  return isLogin(identity) && !identity.startsWith(`${PREFIX}0\n`);
}

/**
 * If `newer` contains a token login, returns `identities` without its own token login, because a session has at most one token. Otherwise
 * returns `identities` unchanged.
 */
export function withoutReplacedToken(identities: readonly string[], newer: readonly string[]): readonly string[] {
  return newer.some(isToken) ? identities.filter((identity) => !isToken(identity)) : identities;
}
