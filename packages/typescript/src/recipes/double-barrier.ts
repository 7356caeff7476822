import { randomUUID } from 'node:crypto';
import { checkFunction } from '../index';
import { acceptGrant, type Hold } from './hold';
import { keepWaiting } from './keep-waiting';
import { WAIT_MS, callAndCatchUp, callService, giveUp, untilHeld } from './service-calls';
import type { Sessions } from './sessions';
import { Deadline, whileAlive, type WaitOptions } from './waiting';
import { checkedPath, ensureChroot } from './znodes';

/**
 * Starts `work` once `members` participants have arrived, and resolves once all of them have finished. A participant that crashes counts as
 * finished.
 */
export async function doubleBarrier<T>(
  sessions: Sessions,
  path: string,
  members: number,
  work: (membership: Hold) => Promise<T> | T,
  options: WaitOptions = {},
): Promise<T> {
  checkFunction(work, 'the work argument');
  checkedPath(path);
  if (!Number.isInteger(members) || members < 1) throw new RangeError(`members must be a positive integer, not ${members}`);
  const deadline = new Deadline(path, options, sessions.draining);
  const { membership, id, group } = await keepWaiting(sessions, deadline, async (client) => {
    if (client.chroot !== '/') await whileAlive(client, deadline.signal, ensureChroot(sessions, client));
    const id = randomUUID();
    return untilHeld(
      deadline,
      (waitMs) => callService(sessions, client, 'EnterBarrier', { path, id, members, waitMs, acl: sessions.acl }, deadline.signal),
      async (grant) => ({ id, group: grant.group, membership: await acceptGrant(sessions, client, path, grant, deadline.signal) }),
      () => void giveUp(sessions, () => callService(sessions, client, 'LeaveBarrier', { path, id })),
    );
  }).finally(() => deadline.end());
  let result: T;
  try {
    result = await work(membership);
    membership.signal.throwIfAborted();
  } finally {
    await membership.release();
  }
  // Restart the timeout, so that the time spent in `work` does not count against it.
  const leaving = new Deadline(path, options, undefined, { isEstablished: true });
  await keepWaiting(sessions, leaving, async (client) => {
    const { remaining } = await callAndCatchUp(sessions, client, 'LeaveBarrier', { path, id, group, waitMs: WAIT_MS }, leaving.signal);
    return remaining === 0 || null;
  }).finally(() => leaving.end());
  return result;
}
