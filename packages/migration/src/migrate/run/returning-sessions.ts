import type { SessionDetails } from '@grove/typescript';

export type ListedSession = Pick<SessionDetails, 'sessionId' | 'timeoutMs' | 'protocol' | 'address' | 'ephemerals' | 'paths'>;

/** The imported sessions that the replicas listed between two times. */
export interface SessionListing {
  readonly sessions: readonly ListedSession[];
  readonly startMs: number;
  readonly endMs: number;
}

interface Awaited {
  readonly session: ListedSession;
  /** The session cannot expire before this time. If it ends earlier, its client has closed it. */
  readonly expiresAfterMs: number;
}

/**
 * Follows the imported sessions after the switch. A session has returned if two listings in a row show its client connected, or if its
 * client has closed it. One listing is not enough, because a client whose login fails is connected for a moment.
 */
export class ReturningSessions {
  /** The sessions that expired without their client. */
  readonly lost: ListedSession[] = [];
  /** The number of sessions that ended before the first listing, and late enough to have expired. */
  private unlisted = 0;
  private awaited: Map<number, Awaited> | null = null;
  private previousStartMs: number;
  /** The number of listed sessions that owned ephemeral znodes. */
  owners = 0;

  /** `switchedAfterMs` is a time before the switch, at which each of the sessions got its full timeout. */
  constructor(
    private readonly timeoutsMs: readonly number[],
    private readonly switchedAfterMs: number,
  ) {
    this.previousStartMs = switchedAfterMs;
  }

  get counts(): Readonly<Record<'sessions' | 'returned' | 'expired' | 'pending', number>> {
    const sessions = this.timeoutsMs.length;
    const expired = this.lost.length + this.unlisted;
    const pending = this.awaited?.size ?? sessions;
    return { sessions, returned: sessions - expired - pending, expired, pending };
  }

  /** The sessions that have neither returned nor expired. */
  get pending(): ListedSession[] {
    return [...(this.awaited?.values() ?? [])].map(({ session }) => session);
  }

  update({ sessions, startMs, endMs }: SessionListing): void {
    if (this.awaited === null) {
      const couldExpire = (timeoutMs: number): boolean => this.switchedAfterMs + timeoutMs <= endMs;
      this.unlisted = Math.max(
        0,
        this.timeoutsMs.filter(couldExpire).length - sessions.filter(({ timeoutMs }) => couldExpire(timeoutMs)).length,
      );
      this.owners = sessions.filter(({ ephemerals }) => ephemerals > 0).length;
      this.awaited = new Map(
        sessions.map((session) => [session.sessionId, { session, expiresAfterMs: this.switchedAfterMs + session.timeoutMs }]),
      );
    } else this.advance(this.awaited, new Map(sessions.map((session) => [session.sessionId, session])), endMs);
    this.previousStartMs = startMs;
  }

  private advance(awaited: Map<number, Awaited>, listed: ReadonlyMap<number, ListedSession>, endMs: number): void {
    for (const [id, { session: before, expiresAfterMs }] of awaited) {
      const session = listed.get(id);
      if (session === undefined) {
        if (endMs >= expiresAfterMs) this.lost.push(before);
        awaited.delete(id);
      } else if (session.protocol !== '' && before.protocol !== '') awaited.delete(id);
      else {
        // The first attach gives the session an address, and renews it.
        const wasRenewed = before.address === '' && session.address !== '';
        awaited.set(id, { session, expiresAfterMs: wasRenewed ? this.previousStartMs + session.timeoutMs : expiresAfterMs });
      }
    }
  }
}
