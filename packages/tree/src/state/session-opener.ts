import { decodeLogin, isLogin } from './login';

/**
 * Prefix of the marker identity `opened-by:USER_ID\nNAME`, which records the user who opened a session with a unary call. Such a session
 * stores no login, because each later call except Hold has its own credentials. The marker prevents the session from being renewed after that user is
 * removed. No ACL or rule can name this scheme, so the marker grants no permissions. Older versions that do not recognize the marker
 * therefore apply log entries with the same results as this version.
 */
const PREFIX = 'opened-by:';

export interface SessionOpener {
  readonly userId: string;
  readonly name: string;
}

/** Returns an `opened-by:` marker identity, which records who opened a session, for each password login in `identities`. */
export function openerMarkers(identities: readonly string[]): string[] {
  return identities.filter(isLogin).flatMap((text) => {
    const {
      userId,
      identities: [name = ''],
    } = decodeLogin(text);
    return userId === '' ? [] : `${PREFIX}${userId}\n${name.slice(name.indexOf(':') + 1)}`;
  });
}

/** Parses an `opened-by:` marker identity into the user who opened the session. Returns null for any other identity. */
export function parseOpenerMarker(identity: string): SessionOpener | null {
  if (!identity.startsWith(PREFIX)) return null;
  const [userId = '', name = ''] = identity.slice(PREFIX.length).split('\n');
  return { userId, name };
}
