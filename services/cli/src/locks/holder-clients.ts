import type { KnownSession } from '@grove/diagnosis';
import { fullPath } from '../client/chroot';
import type { Context } from '../client/context';
import { probeAllReplicas } from '../diagnostics/probe-replicas';
import type { QueueEntry } from './lock-queue';
import { knownSessions } from '../diagnostics/list-sessions';

export type HolderClient = Pick<KnownSession, 'address' | 'clientName'>;

/** Caches the client addresses and names of a lock's holders and waiters. Queries the replicas only when a new session appears. */
export class HolderClients {
  private known: ReadonlyMap<number, HolderClient> = new Map();
  /** True if sessions cannot be listed, for example because the caller is anonymous. */
  private isUnavailable = false;

  constructor(
    private readonly context: Context,
    private readonly path: string,
  ) {}

  /** Returns the clients by session ID. Never rejects, because the output can be printed without them. */
  async of(queue: readonly QueueEntry[]): Promise<ReadonlyMap<number, HolderClient>> {
    const isNew = queue.some(({ sessionId }) => sessionId !== null && !this.known.has(sessionId));
    if (!isNew || this.isUnavailable) return this.known;
    try {
      const probed = await probeAllReplicas(this.context, 'status');
      const { sessions, missing } = await knownSessions(this.context, probed, { owningBelow: fullPath(this.context, this.path) });
      this.isUnavailable = missing.length === probed.length;
      // The sessions of other identities may be hidden, which must not cause a query each time.
      const hidden = queue.flatMap(({ sessionId }) => (sessionId === null ? [] : [[sessionId, { address: '' }] as const]));
      this.known = new Map<number, HolderClient>([...hidden, ...sessions.map((session) => [session.sessionId, session] as const)]);
    } catch {
      this.isUnavailable = true;
    }
    return this.known;
  }
}
