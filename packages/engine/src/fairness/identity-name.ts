import { decodeLogin, isLogin, parseOpenerMarker, type ReadCaller, type Tree } from '@grove/tree';
import { SUPER_IDENTITY } from '../authentication/caller';

/**
 * Returns the identity to which a caller's requests and sessions are charged: the superuser, else its user or token subject, else its
 * certificate, else its IP address. Returns an empty string for calls from within the replica. `digest` identities are ignored, because a
 * client can make up any number of them.
 */
export function identityName(identities: readonly string[]): string {
  let name = '';
  let rank = 0;
  for (const identity of identities) {
    if (identity === SUPER_IDENTITY) return identity;
    const own = rankOf(identity);
    if (own <= rank) continue;
    rank = own;
    name = identity;
  }
  if (rank < USER_RANK) return name;
  return parseOpenerMarker(name)?.identity ?? decodeLogin(name).identities[0] ?? '';
}

/** Returns a caller's own identities, followed by those of its session. The session's secret must have been verified. */
export function withSessionIdentities(tree: Pick<Tree, 'session'>, { sessionId, identities }: ReadCaller): readonly string[] {
  const session = sessionId === 0 ? undefined : tree.session(sessionId);
  return session === undefined ? identities : [...identities, ...session.identities];
}

const USER_RANK = 4;

function rankOf(identity: string): number {
  if (identity.startsWith('ip:')) return 1;
  if (identity.startsWith('x509:')) return 2;
  if (identity.startsWith('spiffe:')) return 3;
  return isLogin(identity) || parseOpenerMarker(identity) !== null ? USER_RANK : 0;
}
