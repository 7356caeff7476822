import { decodeLogin, isLogin } from './login';

/**
 * Prefixes of the markers that record who opened a session with a unary call: `opened-by:USER_ID\nNAME` for a password, and
 * `opened-as:IDENTITY` for a token. Such a session stores no login, because each later call except Hold has its own credentials. A marker
 * names the session's owner, and prevents the session from being renewed after the user's logins are revoked. No ACL or rule can name these
 * schemes, so the markers grant no permissions. Older versions that do not recognize them therefore apply log entries with the same results.
 */
const USER_PREFIX = 'opened-by:';
const TOKEN_PREFIX = 'opened-as:';

export interface SessionOpener {
  /** The opener's own name, as `scheme:id`. */
  readonly identity: string;
  /** The user of the access policy, or null for a token. */
  readonly user: { readonly id: string; readonly name: string } | null;
}

/** Returns a marker for each login in `identities`. */
export function openerMarkers(identities: readonly string[]): string[] {
  return identities.filter(isLogin).map((text) => {
    const {
      userId,
      identities: [name = ''],
    } = decodeLogin(text);
    return userId === '' ? TOKEN_PREFIX + name : `${USER_PREFIX}${userId}\n${name.slice(name.indexOf(':') + 1)}`;
  });
}

/** Parses a marker into the session's opener. Returns null for any other identity. */
export function parseOpenerMarker(identity: string): SessionOpener | null {
  if (identity.startsWith(TOKEN_PREFIX)) return { identity: identity.slice(TOKEN_PREFIX.length), user: null };
  if (!identity.startsWith(USER_PREFIX)) return null;
  const [id = '', name = ''] = identity.slice(USER_PREFIX.length).split('\n');
  return { identity: `user:${name}`, user: { id, name } };
}
