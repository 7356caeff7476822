import { randomUUID } from 'node:crypto';
import { ErrorCode, checkFunction } from '@grove/client';
import type { GroveClient } from '@grove/client';
import { textOf } from './cached-znodes';
import { hasCode } from './errors';
import { Hold } from './hold';
import { keepWaiting } from './keep-waiting';
import type { Sessions } from './sessions';
import { Deadline, nextChange, readAndWatch, whileAlive } from './waiting';
import type { WaitOptions } from './waiting';
import { checkedPath, createWithParents, nameOf, remove } from './znodes';

/**
 * Starts `work` once `members` participants have arrived, and resolves once all of them have finished. A participant that crashes counts as
 * finished.
 *
 * Each participant has an ephemeral znode. A single multi writes the group's member list into all of those znodes. The multi fails if any
 * of the znodes has been deleted or already belongs to a group. A group therefore starts either with all its members or not at all, and the
 * next group can form while the current group is working.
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
  const { membership, others } = await keepWaiting(sessions, deadline, (client) =>
    joinGroup(sessions, client, path, members, deadline),
  ).finally(() => deadline.end());
  let result: T;
  try {
    result = await work(membership);
    membership.signal.throwIfAborted();
  } finally {
    await membership.release();
  }
  // Restart the timeout, so that the time spent in `work` does not count against it.
  const leaving = new Deadline(path, options, undefined, { isEstablished: true });
  const { signal } = leaving;
  await keepWaiting(sessions, leaving, async (client) => {
    for (const other of others) while ((await whileAlive(client, signal, nextChange(client, `${path}/${other}`, signal))) !== 'deleted');
    return true;
  }).finally(() => leaving.end());
  return result;
}

interface Group {
  readonly membership: Hold;
  readonly others: readonly string[];
}

/** Waits until this participant is in a group. Returns null if its znode was deleted. */
async function joinGroup(
  sessions: Sessions,
  client: GroveClient,
  path: string,
  members: number,
  deadline: Deadline,
): Promise<Group | null> {
  const until = <T>(promise: Promise<T>): Promise<T> => whileAlive(client, deadline.signal, promise);
  const created = createWithParents(sessions, client, `${path}/_c_${randomUUID()}-member-`, null, { ephemeral: true, sequential: true });
  try {
    const { path: znode, stat } = await until(created);
    for (;;) {
      const { node, changed } = await until(readAndWatch(client, znode));
      if (node === null) return null;
      if (node.data.length > 0) {
        const names = JSON.parse(textOf(node.data)) as readonly string[];
        const others = names.filter((name) => name !== nameOf(znode));
        return { others, membership: new Hold(sessions, client, path, znode, stat.czxid) };
      }
      const waiting = await until(waitingMembers(client, path));
      if (waiting.length < members) {
        deadline.beginWaiting();
        await until(changed);
      } else await until(formGroup(client, path, waiting.slice(0, members)));
    }
  } catch (error) {
    created.then(({ path: znode }) => remove(sessions, client, znode)).catch(() => undefined);
    throw error;
  }
}

/** Returns the participants that are not in a group yet, in arrival order. */
async function waitingMembers(client: GroveClient, path: string): Promise<readonly string[]> {
  const waiting: { readonly name: string; readonly czxid: number }[] = [];
  for await (const { name, stat } of client.children(path, { withStat: true })) {
    if (stat?.version === 0 && name.includes('-member-')) waiting.push({ name, czxid: stat.czxid });
  }
  return waiting.sort((one, other) => one.czxid - other.czxid).map(({ name }) => name);
}

async function formGroup(client: GroveClient, path: string, names: readonly string[]): Promise<void> {
  const data = JSON.stringify(names);
  try {
    await client.multi(names.map((name) => ({ type: 'setData', path: `${path}/${name}`, data, version: 0 })));
  } catch (error) {
    // These errors mean that a participant left, or that another participant formed the group first. They are ignored, because the caller
    // reads the state again.
    if (!hasCode(error, ErrorCode.NONODE, ErrorCode.BADVERSION)) throw error;
  }
}
