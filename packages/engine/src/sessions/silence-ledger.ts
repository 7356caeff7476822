import { decodeMessage, type EntryView } from '@grove/wire';

/** The leader had not confirmed a session for `silentMs`. The record is void if the session's generation has changed since. */
interface Silence {
  readonly generation: number;
  readonly silentMs: number;
}

/**
 * Follows the SilentSessions entries of the applied log, on every replica. No leader has confirmed a session since it was listed here, so
 * the next leader may deduct the session's silence from its timeout.
 *
 * The ledger is not part of the replicated state. It is empty after a snapshot is loaded, which only delays an expiry.
 */
export class SilenceLedger {
  readonly sessions = new Map<number, Silence>();

  /** Called for each applied clock entry. */
  onEntry({ buffer, operationStart, operationEnd }: EntryView): void {
    if (operationEnd === operationStart) return;
    const payload = decodeMessage('peer.SilentSessions', buffer, operationStart, operationEnd);
    if (payload === null || payload.isComplete) this.sessions.clear();
    if (payload === null) return;
    for (const id of payload.activeSessionIds) this.sessions.delete(id);
    for (const [at, id] of payload.sessionIds.entries()) {
      this.sessions.set(id, { generation: payload.generations[at] ?? 0, silentMs: payload.silentMs[at] ?? 0 });
    }
  }

  /** Called if entries that renew sessions may be missing: a snapshot skips them, and leaders below feature level 5 did not log them. */
  clear(): void {
    this.sessions.clear();
  }
}
