import type { KnownSession } from '@grove/diagnosis';
import { usageError } from '../errors/cli-error';

/** Returns the name of the policy's user that `--user` can mean, or null if it names another kind of identity. */
export function policyUserOf(user: string): string | null {
  return /^(?:user:|sasl:)?([^:]+)$/.exec(user)?.[1] ?? null;
}

/** Returns the sessions of `user`, which is the name of a user with a password, or an identity such as `oidc:alice`. */
export function sessionsOfUser(sessions: readonly KnownSession[], user: string): readonly KnownSession[] {
  if (user.trim() === '') throw usageError('--user is empty; check the variable that should name the user');
  if (/^(?:group|role|world|auth):/.test(user))
    throw usageError(`--user cannot select ${user}; pass one user, or one of the identities that \`grove sessions --json\` shows`);
  const name = policyUserOf(user);
  // The hash of a digest is masked. Anybody can choose a digest's name, so `user:NAME` does not select it.
  const digests = name === user ? [`digest:${name}:x`] : [];
  const wanted = name === null ? [user.replace(/^(digest:[^:]*).*/s, '$1:x')] : [`user:${name}`, `sasl:${name}`, ...digests];
  return sessions.filter(({ identities = [] }) => identities.some((identity) => wanted.includes(identity)));
}
