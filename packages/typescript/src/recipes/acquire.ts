import { randomUUID } from 'node:crypto';
import {
  ErrorCode,
  GroveError,
  bytesOf,
  checkOptions,
  optionTypes,
  type DataInput,
  type GroveClient,
  type ServiceFields,
  type ServiceResponse,
} from '../index';
import { WaitTimeoutError } from './errors';
import { Hold, acceptGrant, type LockType } from './hold';
import { keepWaiting } from './keep-waiting';
import { callService, giveUp, untilHeld } from './service-calls';
import { waitForZxid, type Sessions } from './sessions';
import { Deadline, waitOptionsOf, waitTypes, whileAlive, type WaitOptions, type WaitProgress } from './waiting';
import { checkedPath, ensureChroot, remove, retryThrottled } from './znodes';

/** Options for acquiring a lock, permit or leadership. */
export interface HoldOptions extends WaitOptions {
  /** Data stored in the lock node, such as the holder's name or address. Default: none. */
  readonly data?: DataInput;
  /**
   * The library that must wait for this lock if it uses the same path. Grove's own locks wait for each other with either value. Semaphores
   * do not accept `'kazoo'`. Default: `'curator'`.
   */
  readonly naming?: 'curator' | 'kazoo';
}

export const holdTypes = { ...waitTypes, data: optionTypes.unchecked, naming: optionTypes.unchecked };

export const electionLock: LockType = { kind: 'exclusive', election: true };

/** A replica below this feature level ignores the ACL and the naming of a lock node. */
const LOCK_OPTIONS_LEVEL = 9;
/** The sessions whose cluster has reached that level. */
const hasLockOptions = new WeakSet<GroveClient>();
/** What the next lock request of a session must wait for, if anything. Never rejects. */
const predecessors = new WeakMap<GroveClient, Promise<unknown>>();

/**
 * Joins the queue under `path` with the Hold RPC, and waits until the lock is granted. Locks, semaphores and elections all use this
 * function. If the session ends or the lock node is deleted, the caller rejoins at the end of the queue.
 */
export async function acquire(
  sessions: Sessions,
  path: string,
  type: LockType,
  options: HoldOptions = {},
  progress?: WaitProgress,
): Promise<Hold> {
  checkedPath(path);
  checkOptions(options, holdTypes);
  const deadline = new Deadline(path, waitOptionsOf(options), sessions.draining, progress);
  try {
    const naming = options.naming ?? 'curator';
    if (!['curator', 'kazoo'].includes(naming)) throw new TypeError(`naming must be 'curator' or 'kazoo', not ${JSON.stringify(naming)}`);
    const kazooNaming = naming === 'kazoo';
    if (kazooNaming && type.kind === 'semaphore')
      throw new TypeError("a semaphore cannot share a path with kazoo's Semaphore; omit the option naming");
    const data = options.data === undefined || options.data === null ? null : bytesOf(options.data, `the data of ${path}`);
    const held = deadline.isImmediate ? [] : Hold.enclosing(sessions, path);
    if (held.some((each) => conflicts(each, type))) throw reentryError(path);
    // A second read lock would wait only for a writer, which waits for the first.
    if (held.length > 0 && type.kind === 'read')
      return await acquire(sessions, path, type, { ...options, timeoutMs: 0 }).catch((error: unknown) => {
        throw error instanceof WaitTimeoutError ? reentryError(path) : error;
      });
    const fields = { path, ...type, data, kazooNaming, acl: sessions.acl, keepsSessionAlive: true };
    return await keepWaiting(sessions, deadline, (client) => attempt(sessions, client, deadline, type, { ...fields, id: randomUUID() }));
  } finally {
    deadline.end();
  }
}

function reentryError(path: string): GroveError {
  return new GroveError(ErrorCode.BADARGUMENTS, path, 'the caller already holds this lock, which is not reentrant; release it first');
}

/**
 * Returns true if a lock of one type is enough to make the other wait.
 * @internal
 */
export function conflicts(...types: readonly { readonly kind: string; readonly permits?: number }[]): boolean {
  return types.some(({ kind, permits = 1 }) => kind !== types[0]?.kind || (kind !== 'read' && permits === 1));
}

/** Waits with one ID, and so with at most one lock node. Returns null if the ID is lost. */
async function attempt(
  sessions: Sessions,
  client: GroveClient,
  deadline: Deadline,
  type: LockType,
  fields: ServiceFields<'Hold'> & { readonly id: string },
): Promise<Hold | null> {
  const { path, id } = fields;
  const { signal } = deadline;
  if (client.state === 'CONNECTED_READ_ONLY') throw new GroveError(ErrorCode.NOTREADONLY, path);
  if (fields.kazooNaming === true || fields.acl !== undefined) await checkLockOptions(sessions, client, path, signal);
  if (client.chroot !== '/') await whileAlive(client, signal, ensureChroot(sessions, client));
  // Hold is not ordered with the session's requests, so it would overtake an earlier release or write.
  if (client.session.hasPendingWrites) delayRequests(client, waitForZxid(client, 0));
  const predecessor = predecessors.get(client);
  if (predecessor !== undefined) await whileAlive(client, signal, predecessor);
  // The read renews the zxid of the next attempt, in case it was too old.
  const release = (): Promise<void> =>
    callService(sessions, client, 'Hold', { path, id, release: true }).then(() => waitForZxid(client, 0));
  return untilHeld(
    deadline,
    (waitMs, last?: ServiceResponse<'Hold'>) =>
      callService(sessions, client, 'Hold', { ...fields, waitMs, ...(last && { token: last.token, data: null }) }, signal),
    (grant) => acceptGrant(sessions, client, path, grant, signal, type),
    (last) => {
      // Only the server can find the lock node of a call that got no response.
      if (last === undefined) delayRequests(client, giveUp(sessions, release));
      else if (last.state !== 'lost') remove(sessions, client, last.znode).catch(() => undefined);
    },
  );
}

/** Makes the session's later lock requests wait for `earlier`. They continue in the order in which they were made. */
function delayRequests(client: GroveClient, earlier: Promise<void>): void {
  const all = Promise.allSettled([predecessors.get(client), earlier]).then(() => {
    if (predecessors.get(client) === all) predecessors.delete(client);
  });
  predecessors.set(client, all);
}

async function checkLockOptions(sessions: Sessions, client: GroveClient, path: string, signal: AbortSignal): Promise<void> {
  if (hasLockOptions.has(client)) return;
  // The replica may not have applied the latest level yet.
  await whileAlive(
    client,
    signal,
    retryThrottled(sessions, () => client.sync()),
  );
  const { featureLevel } = await callService(sessions, client, 'GetServerInfo', { path }, signal);
  if (featureLevel < LOCK_OPTIONS_LEVEL) {
    const cause = `the cluster is at feature level ${featureLevel}, but a lock with an ACL or kazoo's naming requires level ${LOCK_OPTIONS_LEVEL}`;
    throw new GroveError(ErrorCode.UNIMPLEMENTED, path, `${cause}; upgrade the replicas, and run \`grove member raise\``);
  }
  hasLockOptions.add(client);
}
