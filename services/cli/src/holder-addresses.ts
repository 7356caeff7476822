import type { Context } from './context';
import { askEveryReplica } from './every-replica';
import type { Place } from './lock-queue';
import { knownSessions } from './session-owners';

/** Caches the client addresses of a lock's holders and waiters. Queries the replicas only when a new session appears. */
export class HolderAddresses {
  private known: ReadonlyMap<number, string> = new Map();
  /** True if sessions cannot be listed, because the caller is not the superuser or the replicas are too old. */
  private isUntold = false;

  constructor(
    private readonly context: Context,
    private readonly path: string,
  ) {}

  /** Returns the addresses by session ID. Never rejects, because addresses are optional in the output. */
  async of(queue: readonly Place[]): Promise<ReadonlyMap<number, string>> {
    const isNew = queue.some(({ sessionId }) => sessionId !== null && !this.known.has(sessionId));
    if (!isNew || this.isUntold) return this.known;
    try {
      const asked = await askEveryReplica(this.context);
      const { sessions, missing } = await knownSessions(this.context, asked, { owningBelow: this.path });
      this.isUntold = missing.length === asked.length;
      this.known = new Map(sessions.map(({ sessionId, address }) => [sessionId, address]));
    } catch {
      this.isUntold = true;
    }
    return this.known;
  }
}
