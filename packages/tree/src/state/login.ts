/**
 * What a password or a token has proved. It is logged and stored as one text among the identities of a session or a call, so that its
 * identities lapse together: `login:EXPIRY`, the user's id and each identity, on lines of their own.
 */
export interface Login {
  /** `scheme:id`, without line ends. The first is the caller's own name. */
  readonly identities: readonly string[];
  /** Of a token, in milliseconds since 1970; 0 for a password. Judged before an entry is logged, never by the tree. */
  readonly expiresAtMs: number;
  /** Of a password: the login counts while the policy has this user. Empty for a token. */
  readonly userId: string;
}

const PREFIX = 'login:';
/** Characters of one login: a token with some hundred groups. */
export const LOGIN_LENGTH_MAX = 16_384;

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

/** A session has one token: that among `newer` takes the place of the one it had. */
export function withoutReplaced(identities: readonly string[], newer: readonly string[]): readonly string[] {
  return newer.some(isToken) ? identities.filter((identity) => !isToken(identity)) : identities;
}
