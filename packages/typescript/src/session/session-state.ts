/**
 * The state of a session. The value is accurate whenever it is read, but state listeners may be notified late after a process pause.
 *
 * - `CONNECTING`: not connected. If a session exists, the leader has confirmed it recently, so locks are still valid.
 * - `CONNECTED`: connected, and the leader has confirmed the session recently.
 * - `SUSPENDED`: the leader has not confirmed the session for two thirds of the session timeout. Lock holders must stop immediately,
 *   because the session may soon expire.
 * - `CONNECTED_READ_ONLY` (requires `allowReadOnly`): connected to a replica without a leader. Reads may be stale, writes fail with
 *   NOTREADONLY, and lock holders must stop as for `SUSPENDED`.
 * - `EXPIRED`: the session has expired and its ephemeral znodes are deleted.
 * - `CLOSED`: the client was closed or stopped reconnecting.
 * - `AUTH_FAILED`: the client was closed because the cluster rejected a credential.
 */
export type SessionState = 'CONNECTING' | 'CONNECTED' | 'CONNECTED_READ_ONLY' | 'SUSPENDED' | 'EXPIRED' | 'CLOSED' | 'AUTH_FAILED';

/** Called with the new and the previous session state. */
export type StateListener = (state: SessionState, previous: SessionState) => void;

/** Tracks when the leader last confirmed that the session is alive. It never underestimates how old that confirmation is. */
export class Confirmation {
  private confirmedAtMs: number | null = null;
  timeoutMs = 0;

  /**
   * Records that the leader confirmed the session. `sentAtMs` is the time at which the request was sent, and `ageMs` is the age of the
   * leader's confirmation according to the response.
   */
  confirm(sentAtMs: number, ageMs: number): void {
    const atMs = sentAtMs - ageMs;
    if (this.confirmedAtMs === null || atMs > this.confirmedAtMs) this.confirmedAtMs = atMs;
  }

  /** Returns true if half of the time until the session is suspended has passed. */
  isAging(nowMs: number): boolean {
    return this.confirmedAtMs !== null && nowMs - this.confirmedAtMs >= this.timeoutMs / 3;
  }

  /** Returns true if the confirmation is at most half as old as one that `isAging`. */
  isRecent(nowMs: number): boolean {
    return this.confirmedAtMs !== null && nowMs - this.confirmedAtMs < this.timeoutMs / 6;
  }

  isNewerThan(atMs: number): boolean {
    return this.confirmedAtMs !== null && this.confirmedAtMs >= atMs;
  }

  isSuspended(nowMs: number): boolean {
    return this.confirmedAtMs !== null && nowMs - this.confirmedAtMs >= this.timeoutMs * (2 / 3);
  }

  /** Returns true if the leader may have expired the session. */
  mayHaveExpired(nowMs: number): boolean {
    return this.confirmedAtMs !== null && nowMs - this.confirmedAtMs >= this.timeoutMs;
  }

  /** Returns the time at which the session becomes SUSPENDED unless the leader confirms it again; null before the first confirmation. */
  suspendedAtMs(): number | null {
    return this.confirmedAtMs === null ? null : this.confirmedAtMs + this.timeoutMs * (2 / 3);
  }
}
