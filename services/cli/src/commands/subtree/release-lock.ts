import { posix } from 'node:path';
import { ErrorCode, type GroveClient } from '@grove/typescript';
import { isLockName } from '@grove/recipes/lock-rules';
import { closeSessions, leaderEndpoint } from '../../diagnostics/close-sessions';
import type { Context } from '../../client/context';
import { limitsOf } from '../../client/subtree-cluster';
import { CliError, hasCode } from '../../errors/cli-error';

const OR_BREAK = 'or pass --break-locks, which can leave the lock with two holders';
/** The feature level from which the cluster itself refuses to delete a subtree with a live lock node. */
const PROTECTING_LEVEL = 9;

/** Protects the locks of a cluster whose level has not been raised yet. Unlike the cluster, it misses a lock that is acquired later. */
export async function checkUnprotectedLocks(context: Context, client: GroveClient, root: string): Promise<void> {
  if ((await limitsOf(context, client)).featureLevel >= PROTECTING_LEVEL) return;
  const { nodes, unreadable } = await client.getSubtree(root, { withData: false, ephemeralOnly: true });
  const lock = [...nodes.map(({ path }) => path), ...unreadable].find((path) => path !== root && isLockName(posix.basename(path)));
  if (lock !== undefined) throw new CliError(`${lock} is a live lock node; stop its client, ${OR_BREAK}`);
}

/** If `path` is a live lock node of another session, closes that session, waits until it has ended (P12), and returns true. */
export async function releaseLock(context: Context, client: GroveClient, path: string, version = -1): Promise<boolean> {
  if (!isLockName(posix.basename(path))) return false;
  try {
    const stat = await client.exists(path, { consistency: 'linearizable' });
    if (stat?.kind !== 'ephemeral' || stat.ownerSessionId === client.sessionId || ![-1, stat.version].includes(version)) return false;
    await closeSessions(context, await leaderEndpoint(context), [stat.ownerSessionId], false);
    return true;
  } catch (error) {
    if (!hasCode(error, ErrorCode.NOAUTH)) throw error;
    throw new CliError(
      `${path} may be a live lock node, whose session only a superuser may close; stop its client, authenticate as a superuser, ${OR_BREAK}`,
    );
  }
}
