import { ErrorCode, GroveError } from '@grove/client';
import type { GroveClient, Stat } from '@grove/client';
import { endsSession, hasCode } from './errors';
import type { Sessions } from './sessions';
import { createWithParents } from './znodes';

/** The maximum number of queues per session for which the result of `ensureDirectories` is cached. */
const CACHED_QUEUES_MAX = 1_000;

/**
 * The results of `ensureDirectories`, by session and queue path. Concurrent `put` calls wait for the same promise, which keeps them in
 * order.
 */
const checks = new WeakMap<GroveClient, Map<string, Promise<void>>>();

/**
 * Creates a queue's `entries/` and `taken/` as persistent znodes if they are missing, because kazoo creates them once and assumes that they
 * always exist. This also keeps their ancestors from being deleted as empty containers.
 */
export function ensureDirectories(sessions: Sessions, client: GroveClient, queuePath: string): Promise<void> {
  const cache = checks.get(client) ?? new Map<string, Promise<void>>();
  checks.set(client, cache);
  const cached = cache.get(queuePath);
  if (cached !== undefined) return cached;
  const check = Promise.all(['entries', 'taken'].map((name) => createIfMissing(sessions, client, `${queuePath}/${name}`))).then(
    (stats) => {
      // The cluster deletes a container once it is empty, so the next call must check it again.
      if (stats.some((stat) => stat?.kind === 'container') || cache.size > CACHED_QUEUES_MAX) cache.delete(queuePath);
    },
    (error: unknown) => {
      cache.delete(queuePath);
      // Ignore a request that the server rejected. Only kazoo workers need these znodes to be persistent, so the queue operation can still
      // proceed.
      if (!(error instanceof GroveError) || endsSession(error)) throw error;
    },
  );
  cache.set(queuePath, check);
  return check;
}

async function createIfMissing(sessions: Sessions, client: GroveClient, path: string): Promise<Stat | null> {
  try {
    const stat = await client.exists(path);
    if (stat === null) await createWithParents(sessions, client, path, null, { parents: true });
    return stat;
  } catch (error) {
    if (hasCode(error, ErrorCode.NOAUTH, ErrorCode.NODEEXISTS)) return null;
    throw error;
  }
}
