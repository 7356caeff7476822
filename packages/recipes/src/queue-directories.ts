import { ErrorCode, GroveError } from '@grove/client';
import type { GroveClient } from '@grove/client';
import { endsSession, hasCode } from './errors';
import type { Sessions } from './sessions';
import { createWithParents, retryThrottled } from './znodes';

/** The maximum number of queues per session for which the result of `ensureDirectories` is cached. */
const CACHED_QUEUES_MAX = 1_000;

/**
 * The results of `ensureDirectories`, by session and queue path. Concurrent `put` calls wait for the same promise, which keeps them in
 * order.
 */
const checks = new WeakMap<GroveClient, Map<string, Promise<void>>>();

/**
 * Ensures that a queue's `entries/` and `taken/` znodes are persistent, because kazoo creates them once and assumes that they always exist.
 * This also keeps their ancestors from being deleted as empty containers. If either znode is a container that still has children, it cannot
 * be made persistent yet, so the next call checks it again.
 */
export function ensureDirectories(sessions: Sessions, client: GroveClient, queuePath: string): Promise<void> {
  const cache = checks.get(client) ?? new Map<string, Promise<void>>();
  checks.set(client, cache);
  const cached = cache.get(queuePath);
  if (cached !== undefined) return cached;
  const check = Promise.all(['entries', 'taken'].map((name) => makePersistent(sessions, client, `${queuePath}/${name}`))).then(
    (results) => {
      if (results.includes('check again') || cache.size > CACHED_QUEUES_MAX) cache.delete(queuePath);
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

async function makePersistent(sessions: Sessions, client: GroveClient, path: string): Promise<'done' | 'check again'> {
  try {
    const stat = await client.exists(path);
    if (stat === null) await createWithParents(sessions, client, path, null, { parents: true });
    else if (stat.kind === 'container') {
      if (stat.numChildren > 0) return 'check again';
      await replaceContainer(sessions, client, path);
    }
    return 'done';
  } catch (error) {
    if (hasCode(error, ErrorCode.NOAUTH)) return 'done';
    if (hasCode(error, ErrorCode.NODEEXISTS, ErrorCode.NOTEMPTY, ErrorCode.BADVERSION)) return 'check again';
    // If the container znode was deleted automatically after it was read, start again.
    if (hasCode(error, ErrorCode.NONODE)) return makePersistent(sessions, client, path);
    throw error;
  }
}

/** Atomically replaces an empty container by a persistent znode with the same data and ACL. */
async function replaceContainer(sessions: Sessions, client: GroveClient, path: string): Promise<void> {
  const [{ acl }, { data, noData, stat }] = await Promise.all([client.getAcl(path), client.getData(path)]);
  // Without ADMIN permission, the digests in the ACL are masked. Copying a masked ACL would lock those users out.
  const isMasked = acl.some(({ identity }) => identity.scheme === 'digest' && identity.id.endsWith(':x'));
  if (isMasked || stat.kind !== 'container') return;
  await retryThrottled(sessions, () =>
    client.multi([
      // Create a temporary child first, to trigger a child event. A waiting kazoo worker sets its watch again after a child event, but not
      // after the parent znode is deleted.
      { type: 'create', path: `${path}/replacing`, data: null, kind: 'persistent', sequential: false },
      { type: 'delete', path: `${path}/replacing`, version: null },
      { type: 'delete', path, version: stat.version },
      { type: 'create', path, data: noData === true ? null : data, kind: 'persistent', sequential: false, acl },
    ]),
  );
}
