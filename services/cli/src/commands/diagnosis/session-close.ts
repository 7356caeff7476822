import { randomBytes } from 'node:crypto';
import { ErrorCode, readPolicy, type GroveClient } from '@grove/typescript';
import { withoutChroot } from '../../client/chroot';
import { withClient } from '../../client/session';
import { closeSessions, leaderEndpoint } from '../../diagnostics/close-sessions';
import type { Context } from '../../client/context';
import { policyUserOf, sessionsOfUser } from '../../diagnostics/sessions-of-user';
import { CliError, hasCode, usageError } from '../../errors/cli-error';
import { json } from '../../output/format';
import { unlessInterrupted } from '../../output/interrupt';
import { changeUser } from '../access/access-users';
import { everySession } from './sessions';

/** Closes another client's session, or all sessions of a user. */
export async function closeSession(
  context: Context,
  sessionId: number | undefined,
  { user, force = false }: { readonly user?: string; readonly force?: boolean } = {},
): Promise<void> {
  if (sessionId === undefined && user !== undefined)
    return unlessInterrupted(context.terminal, closeSessionsOf(withoutChroot(context), user, force));
  if (sessionId === undefined || user !== undefined)
    throw usageError('pass either a session ID or --user NAME; `grove sessions` lists both');
  const { terminal, output } = context;
  const endpoint = await unlessInterrupted(terminal, leaderEndpoint(context));
  if ((await unlessInterrupted(terminal, closeSessions(context, endpoint, [sessionId], force))) === 0)
    throw new CliError(`session ${sessionId} does not exist; list the open sessions with \`grove sessions\``);
  terminal.out(output === 'json' ? json({ session: sessionId, closed: true }) : `closed session ${sessionId}\n`);
}

async function closeSessionsOf(context: Context, user: string, force: boolean): Promise<void> {
  const { terminal, output } = context;
  const endpoint = await leaderEndpoint(context);
  // List the sessions first, so that clients that log in again with valid credentials are disturbed only once.
  const ids = sessionsOfUser((await everySession(context, undefined)).sessions, user).map(({ sessionId }) => sessionId);
  const name = policyUserOf(user);
  const isRevoked = name !== null && (await withClient(context, (client) => revokeLogins(client, name), 'work'));
  if (ids.length === 0 && !isRevoked)
    throw new CliError(`${user} has no sessions; \`grove sessions --json\` shows the identities of each session`);
  await closeSessions(context, endpoint, ids, force);
  const summary = `closed ${ids.length} ${ids.length === 1 ? 'session' : 'sessions'} of ${user}\n`;
  terminal.out(output === 'json' ? json({ user, sessions: ids, closed: true }) : summary);
}

/**
 * Invalidates all logins of a user of the access policy, by giving the user a new ID. That also ends watch streams, which have no session.
 * Returns false if there is no such user, or if the caller is no administrator.
 */
async function revokeLogins(client: GroveClient, name: string): Promise<boolean> {
  try {
    if (!(await readPolicy(client)).policy.users.some((user) => user.name === name)) return false;
  } catch (error) {
    if (hasCode(error, ErrorCode.NONODE) || hasCode(error, ErrorCode.NOAUTH)) return false;
    throw error;
  }
  await changeUser(client, name, (user) => ({ ...user, id: randomBytes(8).toString('hex') }));
  return true;
}
