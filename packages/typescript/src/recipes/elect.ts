import { ErrorCode, checkFunction, withAccessors, type DataAccessors } from '../index';
import { parseLockNode } from '@grove/recipes/lock-rules';
import { acquire, electionLock, type HoldOptions } from './acquire';
import { hasCode } from './errors';
import type { Hold } from './hold';
import type { Sessions } from './sessions';

/** The current leader of an election. */
export interface Leader extends DataAccessors {
  /** The `data` that the leader passed to `elect`. */
  readonly data: Uint8Array;
  /** The leader's fencing token. */
  readonly token: number;
}

/**
 * Campaigns for leadership and runs `lead`. If leadership is lost before `lead` completes, `lead` should stop, and the campaign restarts.
 */
export async function elect<T>(
  sessions: Sessions,
  path: string,
  lead: (leadership: Hold) => Promise<T> | T,
  options: HoldOptions = {},
): Promise<T> {
  checkFunction(lead, 'the work argument');
  for (let isEstablished = false; ; isEstablished = true) {
    const leadership = await acquire(sessions, path, electionLock, options, { isEstablished });
    const recall = (): void => leadership.recall();
    options.signal?.addEventListener('abort', recall, { once: true });
    try {
      const result = await leadership.run(() => lead(leadership));
      if (leadership.isHeld) return result;
    } catch (error) {
      // Rethrow the error only if this process is still the leader. An error thrown after leadership was lost is assumed to be caused by
      // that loss, so the loop campaigns again.
      if (leadership.isHeld) throw error;
    } finally {
      options.signal?.removeEventListener('abort', recall);
      // A refused deletion is retried in the background, so it need not end an election that continues.
      const isLost = !leadership.isHeld;
      await leadership.release().catch((error: unknown) => {
        if (!isLost) throw error;
      });
    }
    options.signal?.throwIfAborted();
  }
}

/** Returns the current leader, or null if there is none. */
export async function leaderOf(sessions: Sessions, path: string): Promise<Leader | null> {
  const client = await sessions.client();
  await client.sync();
  for (;;) {
    let first: string | undefined;
    try {
      // The oldest child comes last.
      for await (const { name } of client.children(path)) if (isCandidate(name)) first = `${path}/${name}`;
      if (first === undefined) return null;
      const { data, stat } = await client.getData(first);
      return withAccessors({ data, token: stat.czxid }, first);
    } catch (error) {
      if (!hasCode(error, ErrorCode.NONODE)) throw error;
      if (first === undefined) return null;
    }
  }
}

/** Returns true if a child of an election's path takes part in it. The oldest such child is the leader. */
export function isCandidate(name: string): boolean {
  return (parseLockNode(name)?.kind ?? 'instance') !== 'instance';
}
