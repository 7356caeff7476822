import { randomUUID } from 'node:crypto';
import { ErrorCode } from '@grove/client';
import type { DataInput, GroveClient } from '@grove/client';
import { LockQueue } from '@grove/lock-rules';
import { afterAccessChange } from './access-changes';
import type { Rule } from './contenders';
import { endsSession, hasCode } from './errors';
import { Hold } from './hold';
import type { Sessions } from './sessions';
import { Patience, nextChange, untilConfirmed, unless, whileAlive } from './waiting';
import type { WaitOptions } from './waiting';
import { checkedPath, createBelow, nameOf, remove } from './znodes';

/** Options for acquiring a lock, permit or leadership. */
export interface HoldOptions extends WaitOptions {
  /** Data stored in the lock node, such as the holder's name or address. Default: none. */
  readonly data?: DataInput;
}

/**
 * Joins the queue under `path` and waits until the lock is granted. Locks, semaphores and elections all use this: an ephemeral sequential
 * lock node and a watch on its predecessor, so that a release wakes only one waiter. If the session ends, the caller rejoins at the end of
 * the queue.
 */
export async function acquire(sessions: Sessions, path: string, rule: Rule, options: HoldOptions = {}): Promise<Hold> {
  checkedPath(path);
  const patience = new Patience(path, options);
  try {
    for (;;) {
      const client = await unless(patience.signal, sessions.client());
      try {
        const hold = await new Attempt(sessions, client, path, rule, patience).run(options.data ?? null);
        if (hold !== null) return hold;
      } catch (error) {
        if (!endsSession(error) || patience.signal.aborted) throw error;
      }
    }
  } finally {
    patience.end();
  }
}

interface QueuePosition {
  readonly queue: LockQueue;
  readonly index: number;
}

/** One attempt to acquire the lock, with one lock node in one session. */
class Attempt {
  constructor(
    private readonly sessions: Sessions,
    private readonly client: GroveClient,
    private readonly path: string,
    private readonly rule: Rule,
    private readonly patience: Patience,
  ) {}

  /** Returns null if the lock node was deleted, in which case the caller tries again. */
  async run(data: DataInput | null): Promise<Hold | null> {
    const { sessions, client, path, rule } = this;
    // The client already creates the node exactly once. The UUID in the name is only for Curator compatibility.
    const created = createBelow(sessions, client, `${path}/_c_${randomUUID()}-${rule.tag}`, data, { ephemeral: true, sequential: true });
    try {
      const { path: znode, stat } = await this.orUntilItEnds(created);
      for (;;) {
        const position = await this.positionOf(znode);
        if (position === null) return null;
        if (position.queue.ahead(position.index) > 0) {
          if (this.patience.isNone) throw this.patience.timeoutError();
          await this.waitFor(position, znode);
        } else if (client.state === 'CONNECTED' || client.state === 'CONNECTING') {
          return new Hold(sessions, client, path, znode, stat.czxid);
        } else {
          // The list of children may predate a long process pause, so wait for the session to be confirmed.
          await this.orUntilItEnds(untilConfirmed(client));
        }
      }
    } catch (error) {
      // Delete the lock node on failure, even if its create is still in flight.
      created.then(({ path: znode }) => remove(sessions, client, znode)).catch(() => undefined);
      throw error;
    }
  }

  /** Returns null if the znode was deleted. */
  private async positionOf(znode: string): Promise<QueuePosition | null> {
    const queue = new LockQueue(await this.orUntilItEnds(namesBelow(this.client, this.path)));
    const index = queue.indexOf(nameOf(znode));
    return index < 0 ? null : { queue, index };
  }

  private async waitFor({ queue, index }: QueuePosition, znode: string): Promise<void> {
    const nearest = queue.blocker(index);
    if (nearest !== null) {
      await this.orUntilItEnds(nextChange(this.client, `${this.path}/${nearest.name}`, this.patience.signal));
      return;
    }
    // Semaphore: any predecessor can free a permit. Count their deletions, and re-read the list only once a permit is free.
    const counted = new Set<string>();
    let ahead = Infinity;
    let look = (): void => undefined;
    const change = new Promise<void>((resolve) => (look = resolve));
    const watch = await this.orUntilItEnds(
      this.client.addWatch(
        this.path,
        ({ path }) => {
          if (counted.delete(path)) ahead -= 1;
          if (ahead <= 0 || path === znode) look();
        },
        { recursive: true, types: ['deleted'], onLost: () => look() },
      ),
    );
    const stop = afterAccessChange(this.client, this.path, look);
    try {
      const now = await this.positionOf(znode);
      if (now === null) return;
      for (const { name } of now.queue.nodes.slice(0, now.index)) counted.add(`${this.path}/${name}`);
      ahead = now.queue.ahead(now.index);
      if (ahead > 0) await this.orUntilItEnds(change);
    } finally {
      stop();
      watch.remove().catch(() => undefined);
    }
  }

  private orUntilItEnds<T>(promise: Promise<T>): Promise<T> {
    return whileAlive(this.client, this.patience.signal, promise);
  }
}

/** Returns the names of all children, paginating if they do not fit in one response. */
export async function namesBelow(client: GroveClient, path: string): Promise<readonly string[]> {
  try {
    return (await client.getChildren(path)).children;
  } catch (error) {
    if (hasCode(error, ErrorCode.NONODE)) return [];
    if (!hasCode(error, ErrorCode.LISTTOOLONG)) throw error;
  }
  const names: string[] = [];
  for await (const { name } of client.children(path)) names.push(name);
  return names;
}
