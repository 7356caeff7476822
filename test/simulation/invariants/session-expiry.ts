import { EntryKind, visitBlockBody, decodeMessage } from '@grove/wire';
import { bodyOfBlock, type DurableBlock } from '../environment/durable-log';
import type { Report } from '../violation';

/**
 * Extra time allowed for reporting session activity to the leader, for one round trip and one delayed message, and for committing the
 * expiry.
 */
const SLACK_MS = 1_500;
/** Session activity within this period before an expiry is ignored, because it may not have reached the leader yet. */
const REPORTED_WITHIN_MS = 500;
const KEPT_MS = 10_000;
/** Time that the replicas may need to recover after a fault. */
const SETTLE_MS = 1_000;

/**
 * Checks that live sessions do not expire. A session must not expire if a replica received a request from it within the session timeout,
 * provided that no fault has since affected that replica or the leader. A session must also never expire while its client still considers
 * it valid. This second rule guarantees that a lock holder stops working before its lock is released.
 */
export class SessionExpiry {
  private readonly timeouts = new Map<number, number>();
  private readonly expiredIds = new Set<number>();
  /** Recent activity times, by session and then by replica. */
  private readonly activity = new Map<number, Map<number, number[]>>();
  private readonly disturbedUntilMs = new Map<number, number>();
  private readonly electedAtMs = new Map<number, number>();

  constructor(
    private readonly report: Report,
    private readonly nowMs: () => number,
    private readonly leaderOf: (term: number) => number,
    /** Whether the client currently considers the session valid. */
    private readonly isTrusted: (sessionId: number) => boolean,
  ) {}

  get expired(): number {
    return this.expiredIds.size;
  }

  hasExpired(sessionId: number): boolean {
    return this.expiredIds.has(sessionId);
  }

  onSessionContact(replica: number, sessionId: number): void {
    if (sessionId === 0) return;
    const byReplica = this.activity.getOrInsertComputed(sessionId, () => new Map<number, number[]>());
    const nowMs = this.nowMs();
    const times = byReplica.get(replica);
    if (times === undefined) byReplica.set(replica, [nowMs]);
    else {
      times.push(nowMs);
      while ((times[0] ?? nowMs) < nowMs - KEPT_MS) times.shift();
    }
  }

  onDisturbed(replica: number, untilMs: number): void {
    this.disturbedUntilMs.set(replica, Math.max(untilMs, this.disturbedUntilMs.get(replica) ?? 0));
  }

  onElected(term: number): void {
    this.electedAtMs.set(term, this.nowMs());
  }

  /** `exists` consults a state that includes the block. An expiry has no effect if the session was attached again before it. */
  onCommitted(block: DurableBlock, exists: (sessionId: number) => boolean): void {
    if (block.type !== 'entries') return;
    let zxid = block.firstIndex - 1;
    visitBlockBody(bodyOfBlock(block), block.lastIndex - zxid, {
      onTime: () => {},
      onEntry: (_origin, { kind, buffer, operationStart, operationEnd }) => {
        zxid++;
        if (kind === EntryKind.sessionOpen) {
          this.timeouts.set(zxid, decodeMessage('peer.SessionOpened', buffer, operationStart, operationEnd)?.timeoutMs ?? 0);
        } else if (kind === EntryKind.sessionExpire) {
          const expired = decodeMessage('peer.SessionsExpired', buffer, operationStart, operationEnd);
          for (const id of expired?.sessionIds ?? []) if (!exists(id) && !this.expiredIds.has(id)) this.onExpired(id, block.term);
        }
      },
    });
  }

  private onExpired(sessionId: number, term: number): void {
    this.expiredIds.add(sessionId);
    const timeoutMs = this.timeouts.get(sessionId) ?? Infinity;
    const leader = this.leaderOf(term);
    const nowMs = this.nowMs();
    if (this.isTrusted(sessionId)) {
      this.report('session life', `session ${sessionId} expired in term ${term} while its client still considered it valid`);
      return;
    }
    for (const [replica, times] of this.activity.get(sessionId) ?? []) {
      const healthySinceMs = Math.max(
        this.disturbedUntilMs.get(replica) ?? 0,
        this.disturbedUntilMs.get(leader) ?? 0,
        this.electedAtMs.get(term) ?? Infinity,
      );
      const activeMs = times.find(
        (atMs) => nowMs - atMs < timeoutMs - SLACK_MS && nowMs - atMs > REPORTED_WITHIN_MS && atMs > healthySinceMs + SETTLE_MS,
      );
      if (activeMs === undefined) continue;
      this.report(
        'session life',
        `session ${sessionId} (timeout ${timeoutMs} ms) was expired at ${nowMs} ms by replica ${leader}, but was active on replica ${replica} at ${activeMs} ms`,
      );
      return;
    }
  }
}
