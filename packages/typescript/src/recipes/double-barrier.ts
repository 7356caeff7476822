import { randomUUID } from 'node:crypto';
import { checkFunction } from '../index';
import { Hold } from './hold';
import { keepWaiting } from './keep-waiting';
import { WAIT_MS, callService, giveUp, untilHeld } from './service-calls';
import type { Sessions } from './sessions';
import { Deadline, whileAlive, type WaitOptions } from './waiting';
import { checkedPath, createContainers } from './znodes';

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
    await whileAlive(client, deadline.signal, createContainers(sessions, client, '/'));
    const id = randomUUID();
    const entered = await untilHeld(
      deadline,
      (waitMs) => callService(sessions, client, 'EnterBarrier', { path, id, members, waitMs, acl: sessions.acl }, deadline.signal),
      () => giveUp(sessions, () => callService(sessions, client, 'LeaveBarrier', { path, id })),
    );
    return entered && { id, group: entered.group, membership: new Hold(sessions, client, path, entered.znode, entered.token) };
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
    const { remaining } = await callService(sessions, client, 'LeaveBarrier', { path, id, group, waitMs: WAIT_MS }, leaving.signal);
    return remaining === 0 || null;
  }).finally(() => leaving.end());
  return result;
}
