import { ErrorCode, type GroveClient } from '../index';
import { boundedCall } from './bounded-call';
import { textOf } from './cached-znodes';
import { hasCode } from './errors';
import type { Sessions } from './sessions';
import type { WaitOptions } from './waiting';
import { checkedPath, createWithParents, retryThrottled } from './znodes';

/** The last addition that a session has begun, by path. Its additions take turns, because they would only conflict with each other. */
const lastAdditions = new WeakMap<GroveClient, Map<string, Promise<unknown>>>();

/** An atomic integer counter, stored as decimal text in a znode. Compatible with kazoo's Counter. */
export class Counter {
  /**
   * Use {@link Recipes.counter} instead.
   * @internal
   */
  constructor(
    private readonly sessions: Sessions,
    /** The path of the counter's znode. */
    readonly path: string,
  ) {
    checkedPath(path);
  }

  /**
   * Returns the current value, using a linearizable read. A counter that does not exist yet is 0.
   * @throws TypeError if the znode does not contain an integer.
   */
  value(options: WaitOptions = {}): Promise<number> {
    return boundedCall(this.path, options, async () => (await this.read(await this.sessions.client(), 'linearizable')).value);
  }

  /**
   * Atomically adds `difference` (default: 1; may be negative) and returns the new value. An addition is never applied twice, but it may
   * still be applied after the call has timed out or been aborted.
   * @throws {@link GroveError} OUTCOMEUNKNOWN if the session ends before the response arrives.
   * @throws RangeError if the result is not a safe integer.
   */
  async add(difference = 1, options: WaitOptions = {}): Promise<number> {
    if (typeof (difference as unknown) !== 'number') throw new TypeError(`difference must be a number, not ${typeof difference}`);
    if (!Number.isSafeInteger(difference)) throw new RangeError(`difference must be a safe integer, not ${difference}`);
    return this.sessions.writes.track(boundedCall(this.path, options, (signal) => this.addInTurn(difference, signal)));
  }

  private async addInTurn(difference: number, signal: AbortSignal): Promise<number> {
    const { path } = this;
    const client = await this.sessions.writer(path);
    const last = lastAdditions.get(client) ?? new Map<string, Promise<unknown>>();
    const add = (): Promise<number> => this.addUnlessAborted(client, difference, signal);
    const added = last.get(path)?.then(add, add) ?? add();
    lastAdditions.set(client, last.set(path, added));
    return added.finally(() => last.get(path) === added && last.delete(path));
  }

  private async addUnlessAborted(client: GroveClient, difference: number, signal: AbortSignal): Promise<number> {
    for (let conflicts = 0; ; conflicts += 1) {
      const { value, version } = await this.read(client.unordered, 'local');
      signal.throwIfAborted();
      const next = value + difference;
      if (!Number.isSafeInteger(next)) throw new RangeError(`${this.path}: ${value} + ${difference} is not a safe integer`);
      try {
        if (version === null) await createWithParents(this.sessions, client, this.path, String(next));
        else await retryThrottled(this.sessions, () => client.setData(this.path, String(next), { version }));
        return next;
      } catch (error) {
        // These errors mean that another writer changed the counter first. Retry, since the next read in this session reflects that
        // writer's change.
        if (!hasCode(error, ErrorCode.BADVERSION, ErrorCode.NODEEXISTS, ErrorCode.NONODE)) throw error;
      }
      await this.sessions.backOff(conflicts);
    }
  }

  private async read(client: GroveClient, consistency: 'local' | 'linearizable'): Promise<{ value: number; version: number | null }> {
    try {
      const { data, stat } = await client.getData(this.path, { consistency });
      const text = textOf(data);
      const value = Number(text);
      if (!Number.isSafeInteger(value) || /[a-z]/i.test(text))
        throw new TypeError(`${this.path} contains ${JSON.stringify(text.slice(0, 40))}, which is not an integer`);
      return { value, version: stat.version };
    } catch (error) {
      if (!hasCode(error, ErrorCode.NONODE)) throw error;
      return { value: 0, version: null };
    }
  }
}
