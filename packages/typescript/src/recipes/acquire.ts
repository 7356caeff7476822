import { randomUUID } from 'node:crypto';
import { ErrorCode, GroveError, checkOptions, optionTypes, type ChildrenOptions, type DataInput, type GroveClient } from '../index';
import {
  CURATOR_LEASES,
  KAZOO_MUTEX_SUFFIX,
  LockQueue,
  ephemeralNames,
  foreignSemaphoreClues,
  foreignSemaphoreRefusal,
  parseLockNode,
} from '@grove/recipes/lock-rules';
import { afterAccessChange } from './access-changes';
import type { LockType } from './lock-types';
import { hasCode } from './errors';
import { Hold } from './hold';
import { keepWaiting } from './keep-waiting';
import type { Sessions } from './sessions';
import { Deadline, nextChange, untilConfirmed, waitOptionsOf, waitTypes, whileAlive, type WaitOptions, type WaitProgress } from './waiting';
import { afterThrottling, checkedPath, createWithParents, nameOf, remove } from './znodes';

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

/**
 * Joins the queue under `path` and waits until the lock is granted. Locks, semaphores and elections all use this function. It creates an
 * ephemeral sequential lock node and watches the preceding node, so that a release wakes only one waiter. If the session ends, the caller
 * rejoins at the end of the queue.
 */
export async function acquire(
  sessions: Sessions,
  path: string,
  rule: LockType,
  options: HoldOptions = {},
  progress?: WaitProgress,
): Promise<Hold> {
  checkedPath(path);
  checkOptions(options, holdTypes);
  const deadline = new Deadline(path, waitOptionsOf(options), sessions.draining, progress);
  try {
    const naming = options.naming ?? 'curator';
    const data = options.data ?? null;
    if (!['curator', 'kazoo'].includes(naming)) throw new TypeError(`naming must be 'curator' or 'kazoo', not ${JSON.stringify(naming)}`);
    const tag = rule.tag(naming);
    return await keepWaiting(sessions, deadline, (client) =>
      new AcquireAttempt(sessions, client, path, deadline).run(tag, data, naming === 'kazoo'),
    );
  } finally {
    deadline.end();
  }
}

/** The number of lock nodes that a waiter reads first, starting with its own. A semaphore reads two more per further permit. */
const NEARBY_NODES = 8;
const PAGE_SIZE_MAX = 10_000;

interface QueuePosition {
  /** The children that were read, including those that are not lock nodes. */
  readonly names: readonly string[];
  readonly queue: LockQueue;
  readonly index: number;
  /** True if the page was full, so the node is far from the head of the queue. */
  readonly isFar: boolean;
}

/** One attempt to acquire the lock, with one lock node in one session. */
class AcquireAttempt {
  constructor(
    private readonly sessions: Sessions,
    private readonly client: GroveClient,
    private readonly path: string,
    private readonly deadline: Deadline,
  ) {}

  /**
   * Creates the lock node and waits for the lock. Returns null if the lock node was deleted, in which case the caller tries again. kazoo
   * needs a persistent path, because it does not expect the deletion of a container.
   */
  async run(tag: string, data: DataInput | null, isPathPersistent: boolean): Promise<Hold | null> {
    const { sessions, client, path } = this;
    // The UUID in the name is only for compatibility with Curator. It is not needed to detect a duplicate create, because the client
    // applies each write exactly once.
    const created = createWithParents(sessions, client, `${path}/_c_${randomUUID()}-${tag}`, data, {
      ephemeral: true,
      sequential: true,
      ...(isPathPersistent && { parents: true }),
    });
    try {
      const { path: znode, stat } = await this.guarded(created);
      for (;;) {
        try {
          return await this.waitForTurn(znode, stat.czxid, tag);
        } catch (error) {
          // A burst of waiters can exceed the session's read limits. A throttled waiter keeps its place, and reads again.
          await this.guarded(afterThrottling(sessions, error));
        }
      }
    } catch (error) {
      // Delete the lock node on failure, even if its create is still in flight.
      created.then(({ path: znode }) => remove(sessions, client, znode)).catch(() => undefined);
      throw error;
    }
  }

  private async waitForTurn(znode: string, czxid: number, tag: string): Promise<Hold | null> {
    const { sessions, client, path } = this;
    const { kind, permits = 1 } = parseLockNode(znode) ?? {};
    // A reader never waits for other readers, so the server can omit them.
    const earlier = { createdUpTo: czxid, ...(kind === 'read' && { skipTag: tag }) };
    const nearby = { ...earlier, pageSize: Math.min(NEARBY_NODES + 2 * (permits - 1), PAGE_SIZE_MAX) };
    for (;;) {
      const position = (await this.guarded(this.nearbyPosition(znode, nearby))) ?? (await this.positionOf(znode, earlier));
      if (position === null) return null;
      const refusal = position.queue.refusalAt(position.index) ?? (await this.guarded(this.foreignSemaphoreRefusal(position.names)));
      if (refusal !== null) throw new GroveError(ErrorCode.BADARGUMENTS, path, refusal);
      if (position.queue.ahead(position.index) > 0) {
        this.deadline.beginWaiting();
        const { queue, index, isFar } = position;
        const blocker = queue.blocker(index);
        if (blocker === null && !isFar) await this.waitForPermit(znode, earlier);
        else {
          // No permit is free for this waiter while its nearest predecessors, one per permit, all exist.
          const nearest = blocker === null ? queue.nodes.filter((node, at) => at < index && node.kind === kind).slice(-permits) : [blocker];
          await this.guarded(Promise.race(nearest.map(({ name }) => nextChange(client, `${path}/${name}`, this.deadline.signal))));
        }
      } else if (client.state === 'CONNECTED' || client.state === 'CONNECTING') {
        return new Hold(sessions, client, path, znode, czxid);
      } else {
        // This process may have been paused for a long time since it listed the children, so wait until the leader confirms that the
        // session is still alive.
        await this.guarded(untilConfirmed(client));
      }
    }
  }

  /**
   * Returns the position of `znode` among its nearest predecessors, or null if they do not decide whether it has the lock. They decide if
   * one of them blocks it or if there are no others, so a waiter in a long queue does not read the whole queue.
   */
  private async nearbyPosition(znode: string, options: ChildrenOptions & { readonly pageSize: number }): Promise<QueuePosition | null> {
    const pages = this.client.getChildrenPages(this.path, options);
    try {
      const names = (await pages.next()).value?.children.map(({ name }) => name) ?? [];
      const position = positionAmong(names, znode, names.length === options.pageSize);
      return position !== null && (position.queue.ahead(position.index) > 0 || (await pages.next()).done === true) ? position : null;
    } catch (error) {
      if (hasCode(error, ErrorCode.NONODE)) return null;
      throw error;
    }
  }

  /** Returns the position of `znode` among all its predecessors, or null if the znode was deleted. */
  private async positionOf(znode: string, options: ChildrenOptions): Promise<QueuePosition | null> {
    return positionAmong(await this.guarded(listChildNames(this.client, this.path, options)), znode, false);
  }

  private async foreignSemaphoreRefusal(names: readonly string[]): Promise<string | null> {
    const { client, path } = this;
    const clues = foreignSemaphoreClues(names);
    try {
      return foreignSemaphoreRefusal({
        ...(clues.includes('leases') && { leases: await listEphemeralChildren(client, `${path}/${CURATOR_LEASES}`) }),
        ...(clues.includes('hasKazooMutex') && { hasKazooMutex: await hasKazooPermit(client, path) }),
      });
    } catch (error) {
      // A lock needs no permission to read the other children of its path.
      if (hasCode(error, ErrorCode.NONODE, ErrorCode.NOAUTH)) return null;
      throw error;
    }
  }

  /** Near the head of the queue, one watch counts the deletions of earlier nodes, so the children are read again only once a permit is free. */
  private async waitForPermit(znode: string, earlier: ChildrenOptions): Promise<void> {
    const sequenceOf = (path: string): number => parseLockNode(path)?.sequence ?? NaN;
    let [deleted, ahead] = [0, Infinity];
    const { promise: change, resolve: wake }: PromiseWithResolvers<void> = Promise.withResolvers();
    const watch = await this.guarded(
      this.client.addWatch(
        this.path,
        ({ path }) => {
          if (((sequenceOf(path) - sequenceOf(znode)) | 0) < 0) deleted += 1;
          if (deleted >= ahead || path === znode) wake();
        },
        { recursive: true, types: ['deleted'], onLost: () => wake() },
      ),
    );
    const stop = afterAccessChange(this.client, this.path, wake);
    try {
      const now = await this.positionOf(znode, earlier);
      if (now === null) return;
      ahead = now.queue.ahead(now.index);
      if (deleted < ahead) await this.guarded(change);
    } finally {
      stop();
      watch.remove().catch(() => undefined);
    }
  }

  private guarded<T>(promise: Promise<T>): Promise<T> {
    return whileAlive(this.client, this.deadline.signal, promise);
  }
}

function positionAmong(names: readonly string[], znode: string, isFar: boolean): QueuePosition | null {
  const queue = new LockQueue(names);
  const index = queue.indexOf(nameOf(znode));
  return index < 0 ? null : { names, queue, index, isFar };
}

export async function listChildNames(client: GroveClient, path: string, options: ChildrenOptions = {}): Promise<readonly string[]> {
  const names: string[] = [];
  try {
    for await (const { name } of client.children(path, options)) names.push(name);
  } catch (error) {
    if (!hasCode(error, ErrorCode.NONODE)) throw error;
    return [];
  }
  return names;
}

async function listEphemeralChildren(client: GroveClient, path: string): Promise<string[]> {
  const names: string[] = [];
  for await (const { children } of client.getChildrenPages(path, { withStat: true })) names.push(...ephemeralNames(children));
  return names;
}

async function hasKazooPermit(client: GroveClient, path: string): Promise<boolean> {
  if ((await client.exists(path + KAZOO_MUTEX_SUFFIX)) === null) return false;
  return foreignSemaphoreClues(await listEphemeralChildren(client, path)).includes('hasKazooMutex');
}
