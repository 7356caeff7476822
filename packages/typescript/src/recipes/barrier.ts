import { ErrorCode, type GroveClient } from '../index';
import { boundedCall } from './bounded-call';
import { hasCode } from './errors';
import { keepWaiting } from './keep-waiting';
import type { Sessions } from './sessions';
import { Deadline, abortable, nextChange, whileAlive, type WaitOptions } from './waiting';
import { checkedPath, createWithParents, retryThrottled } from './znodes';

/** A barrier that blocks all waiters for as long as its znode exists. */
export class Barrier {
  /**
   * Use {@link Recipes.barrier} instead.
   * @internal
   */
  constructor(
    private readonly sessions: Sessions,
    /** The path of the barrier's znode. */
    readonly path: string,
  ) {
    checkedPath(path);
  }

  /** Raises the barrier, if it is not raised already. The znode is persistent and outlives this process. */
  async create(options: WaitOptions = {}): Promise<void> {
    try {
      await this.write(options, (client) => createWithParents(this.sessions, client, this.path, null));
    } catch (error) {
      if (!hasCode(error, ErrorCode.NODEEXISTS)) throw error;
    }
  }

  /** Removes the barrier, if it exists, which releases all waiters. */
  async remove(options: WaitOptions = {}): Promise<void> {
    try {
      await this.write(options, (client) => retryThrottled(this.sessions, () => client.delete(this.path)));
    } catch (error) {
      if (!hasCode(error, ErrorCode.NONODE)) throw error;
    }
  }

  /**
   * Resolves once the barrier does not exist.
   * @throws {@link WaitTimeoutError} after `timeoutMs`.
   */
  async wait(options: WaitOptions = {}): Promise<void> {
    const deadline = new Deadline(this.path, options);
    try {
      await keepWaiting(this.sessions, deadline, async (client) => {
        // Use a linearizable read, because the barrier may just have been created through another replica.
        const stat = await whileAlive(client, deadline.signal, client.exists(this.path, { consistency: 'linearizable' }));
        if (stat === null) return true;
        deadline.beginWaiting();
        while ((await whileAlive(client, deadline.signal, nextChange(client, this.path, deadline.signal))) !== 'deleted');
        return true;
      });
    } finally {
      deadline.end();
    }
  }

  private write(options: WaitOptions, call: (client: GroveClient) => Promise<unknown>): Promise<unknown> {
    const { sessions } = this;
    return sessions.writes.track(
      boundedCall(this.path, options, async (signal) => call(await abortable(signal, sessions.writer(this.path)))),
    );
  }
}
