import { ErrorCode, GroveError } from '@grove/client';
import type { GroveClient } from '@grove/client';
import { endsSession, hasCode } from './errors';
import type { Sessions } from './sessions';
import { createWithParents, retryThrottled } from './znodes';

/** Number of queues per session whose check is cached. */
const CACHED_QUEUES_MAX = 1_000;

/** By session and queue path. Concurrent calls share one check, which keeps their puts in order. */
const checks = new WeakMap<GroveClient, Map<string, Promise<void>>>();

/**
 * Makes a queue's `entries/` and `taken/` persistent, because kazoo creates them once and assumes that they stay. Their ancestors then always
 * have a child, so they are not reaped even if they are containers. A container that is not empty is checked again by the next call.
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
      // Grove's own workers do not depend on the directories, so a refusal does not fail the call.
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
    // Reaped since it was read.
    if (hasCode(error, ErrorCode.NONODE)) return makePersistent(sessions, client, path);
    throw error;
  }
}

/** Atomically replaces an empty container by a persistent znode with the same data and ACL. */
async function replaceContainer(sessions: Sessions, client: GroveClient, path: string): Promise<void> {
  const [{ acl }, { data, noData, stat }] = await Promise.all([client.getAcl(path), client.getData(path)]);
  // Without ADMIN permission, digests are masked. A copy of that ACL would lock their users out.
  const isMasked = acl.some(({ identity }) => identity.scheme === 'digest' && identity.id.endsWith(':x'));
  if (isMasked || stat.kind !== 'container') return;
  await retryThrottled(sessions, () =>
    client.multi([
      // A waiting kazoo worker sets its watch again after a child event, but not after the deletion of the directory.
      { type: 'create', path: `${path}/replacing`, data: null, kind: 'persistent', sequential: false },
      { type: 'delete', path: `${path}/replacing`, version: null },
      { type: 'delete', path, version: stat.version },
      { type: 'create', path, data: noData === true ? null : data, kind: 'persistent', sequential: false, acl },
    ]),
  );
}
