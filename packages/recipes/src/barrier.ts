import { ErrorCode } from '@grove/client';
import { boundedCall } from './bounded-call';
import { endsSession, hasCode } from './errors';
import type { Sessions } from './sessions';
import { Patience, nextChange, unless, whileAlive } from './waiting';
import type { WaitOptions } from './waiting';
import { checkedPath, createBelow, patiently } from './znodes';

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
      await boundedCall(this.path, options, async (signal) =>
        createBelow(this.sessions, await unless(signal, this.sessions.client()), this.path, null),
      );
    } catch (error) {
      if (!hasCode(error, ErrorCode.NODEEXISTS)) throw error;
    }
  }

  /** Removes the barrier, if it exists, which releases all waiters. */
  async remove(options: WaitOptions = {}): Promise<void> {
    try {
      await boundedCall(this.path, options, async (signal) => {
        const client = await unless(signal, this.sessions.client());
        await patiently(this.sessions, () => client.delete(this.path));
      });
    } catch (error) {
      if (!hasCode(error, ErrorCode.NONODE)) throw error;
    }
  }

  /**
   * Resolves once the barrier does not exist.
   * @throws {@link WaitTimeoutError} after `timeoutMs`.
   */
  async wait(options: WaitOptions = {}): Promise<void> {
    const patience = new Patience(this.path, options);
    try {
      for (;;) {
        const client = await unless(patience.signal, this.sessions.client());
        try {
          // Linearizable, because the barrier may just have been created through another replica.
          const stat = await whileAlive(client, patience.signal, client.exists(this.path, { consistency: 'linearizable' }));
          if (stat === null) return;
          if (patience.isNone) throw patience.timeoutError();
          while ((await whileAlive(client, patience.signal, nextChange(client, this.path, patience.signal))) !== 'deleted');
          return;
        } catch (error) {
          if (!endsSession(error) || patience.signal.aborted) throw error;
        }
      }
    } finally {
      patience.end();
    }
  }
}
