import { randomBytes } from 'node:crypto';
import { ErrorCode, changePolicy, terminateSession } from '@grove/client';
import type { GroveClient } from '@grove/client';
import { withoutChroot } from '../../client/chroot';
import { unlessInterrupted, withClient } from '../../client/context';
import type { Context } from '../../client/context';
import { probeAllReplicas } from '../../diagnostics/probe-replicas';
import { policyUserOf, sessionsOfUser } from '../../diagnostics/sessions-of-user';
import { CliError, hasCode, usageError } from '../../errors/cli-error';
import { json } from '../../output/format';
import { FENCING_WARNING } from '../../output/help-constants';
import { everySession } from './sessions';

const CLOSE_TIMEOUT_MS = 5_000;
const CONCURRENT_CLOSES = 16;

/** Closes another client's session, or all sessions of a user. */
export async function closeSession(
  context: Context,
  sessionId: number | undefined,
  { user }: { readonly user?: string } = {},
): Promise<void> {
  if (sessionId === undefined && user !== undefined)
    return unlessInterrupted(context.terminal, closeSessionsOf(withoutChroot(context), user));
  if (sessionId === undefined || user !== undefined)
    throw usageError('pass either a session ID or --user NAME; `grove sessions` lists both');
  const { terminal, output } = context;
  const endpoint = await unlessInterrupted(terminal, leaderEndpoint(context));
  if (!(await unlessInterrupted(terminal, terminate(context, endpoint, sessionId))))
    throw new CliError(`session ${sessionId} does not exist; list the open sessions with \`grove sessions\``);
  terminal.out(output === 'json' ? json({ session: sessionId, closed: true }) : `closed session ${sessionId}\n`);
  terminal.note(`grove: warning: ${FENCING_WARNING}`);
}

async function closeSessionsOf(context: Context, user: string): Promise<void> {
  const { terminal, output } = context;
  const endpoint = await leaderEndpoint(context);
  // List the sessions first, so that clients that log in again with valid credentials are disturbed only once.
  const ids = sessionsOfUser((await everySession(context, undefined)).sessions, user).map(({ sessionId }) => sessionId);
  const name = policyUserOf(user);
  const isRevoked = name !== null && (await withClient(context, (client) => revokeLogins(client, name), 'work'));
  if (ids.length === 0 && !isRevoked)
    throw new CliError(`${user} has no sessions; \`grove sessions --json\` shows the identities of each session`);
  for (let at = 0; at < ids.length; at += CONCURRENT_CLOSES) {
    terminal.progress(`closed ${at} of ${ids.length} sessions`);
    await Promise.all(ids.slice(at, at + CONCURRENT_CLOSES).map((id) => terminate(context, endpoint, id)));
  }
  terminal.progress('');
  const summary = `closed ${ids.length} ${ids.length === 1 ? 'session' : 'sessions'} of ${user}\n`;
  terminal.out(output === 'json' ? json({ user, sessions: ids, closed: true }) : summary);
  if (ids.length > 0) terminal.note(`grove: warning: ${FENCING_WARNING}`);
}

/**
 * Invalidates all logins of a user of the access policy, by giving the user a new ID. That also ends watch streams, which have no session.
 * Returns false if there is no such user.
 */
async function revokeLogins(client: GroveClient, name: string): Promise<boolean> {
  const id = randomBytes(8).toString('hex');
  const isOwn = (await client.whoAmI()).some((identity) => identity.scheme === 'user' && identity.id === name);
  const noSuchUser = new Error();
  try {
    await changePolicy(client, (policy) => {
      if (!policy.users.some((user) => user.name === name)) throw noSuchUser;
      return { ...policy, users: policy.users.map((user) => (user.name === name ? { ...user, id } : user)) };
    });
    return true;
  } catch (error) {
    if (error === noSuchUser || hasCode(error, ErrorCode.NONODE)) return false;
    // The change also ends the login that has made it.
    if (isOwn && client.state === 'AUTH_FAILED') return true;
    throw error;
  }
}

/** Returns the leader, or else a replica that forwards requests to it. */
async function leaderEndpoint(context: Context): Promise<string> {
  const replicas = await probeAllReplicas(context, 'status');
  const usable = replicas.filter(({ status, via }) => status !== null && status.leader !== 0 && via === undefined);
  const target = usable.find(({ status }) => status?.role === 'leader') ?? usable[0];
  if (target === undefined) throw new CliError('no leader is reachable, so the session was not closed; run `grove check`');
  return target.endpoint;
}

/** Returns false if the session does not exist. */
async function terminate({ auth, connection, timeoutMs }: Context, endpoint: string, sessionId: number): Promise<boolean> {
  try {
    await terminateSession(endpoint, sessionId, { timeoutMs: Math.min(CLOSE_TIMEOUT_MS, timeoutMs), auth, ...connection });
    return true;
  } catch (error) {
    if (hasCode(error, ErrorCode.SESSIONEXPIRED)) return false;
    throw error;
  }
}
