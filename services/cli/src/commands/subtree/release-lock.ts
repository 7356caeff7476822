import { posix } from 'node:path';
import { ErrorCode } from '@grove/client';
import type { GroveClient } from '@grove/client';
import { isLockName } from '@grove/lock-rules';
import { closeSessions, leaderEndpoint } from '../../diagnostics/close-sessions';
import type { Context } from '../../client/context';
import { CliError, hasCode } from '../../errors/cli-error';

/** Maximum number of waits. Other clients can join a lock's queue during each. */
const ROUNDS = 3;
const OR_BREAK = 'or pass --break-locks, which can leave the lock with two holders';

interface Scope {
  readonly recursive?: boolean;
  readonly version?: number;
}

/**
 * Closes the other sessions that own lock nodes at or below `paths`, and waits until they have ended (P12). Waiters count too, because they
 * are the next holders. Returns the lock nodes that have ended with their sessions.
 */
export async function releaseLocks(context: Context, client: GroveClient, paths: readonly string[], scope: Scope): Promise<Set<string>> {
  const released = new Set<string>();
  for (let round = 0; ; round += 1) {
    const owners = new Map<string, number>();
    // A later lock node can have the path of a released one.
    for (const path of paths) if (!released.has(path)) await findOwners(client, path, scope, owners);
    const [first] = owners;
    if (first === undefined) return released;
    const [znode, owner] = first;
    if (round === ROUNDS) throw new CliError(`other clients keep requesting the lock ${posix.dirname(znode)}; stop them, ${OR_BREAK}`);
    try {
      await closeSessions(context, await leaderEndpoint(context), [...new Set(owners.values())], false);
    } catch (error) {
      if (!hasCode(error, ErrorCode.NOAUTH)) throw error;
      throw new CliError(
        `${znode} is a live lock node of session ${owner}, which only a superuser may close, so nothing was deleted; stop its client, authenticate as a superuser, ${OR_BREAK}`,
      );
    }
    for (const each of owners.keys()) released.add(each);
  }
}

async function findOwners(client: GroveClient, root: string, { recursive, version }: Scope, owners: Map<string, number>): Promise<void> {
  const isDeletedLockNode = (path: string): boolean => (recursive === true || path === root) && isLockName(posix.basename(path));
  const unreadable = (path: string): CliError =>
    new CliError(`${path} may be a live lock node, but you may not read it, so nothing was deleted; get the READ permission, ${OR_BREAK}`);
  if (recursive !== true && !isDeletedLockNode(root)) return;
  try {
    for await (const page of client.getSubtreePages(root, { withData: false, ephemeralOnly: true })) {
      const hidden = page.unreadable.find(isDeletedLockNode);
      if (hidden !== undefined) throw unreadable(hidden);
      for (const { path, stat } of page.nodes.filter((node) => isDeletedLockNode(node.path))) {
        const isLive = stat.ownerSessionId !== client.sessionId;
        if (isLive && (version === undefined || version === -1 || version === stat.version)) owners.set(path, stat.ownerSessionId);
      }
    }
  } catch (error) {
    if (!hasCode(error, ErrorCode.NOAUTH)) throw error;
    if (isDeletedLockNode(root)) throw unreadable(root);
  }
}
