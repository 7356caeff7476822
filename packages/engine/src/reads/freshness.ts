import type { ReadBarrier } from './read-barrier';

/**
 * Maximum time that a local read waits for the replica to catch up. This is long enough for an election; after that, the client should try
 * another replica.
 */
export const FRESH_WAIT_MS = 2_000;
export const NOT_FRESH = 'this replica has not caught up with the cluster; retry on another replica';
/** Retry delay suggested when this replica is behind or has no leader. */
export const RETRY_AFTER_MS = 1_000;
/** A leader calls `touch` at most every 50 ms, so a shorter gap is no silence, however short the election timeout is. */
const SILENCE_MS_MIN = 150;

/**
 * Decides whether reads without a minimum zxid may be served from local state. The state may be arbitrarily stale after a start, a
 * partition or a process pause. The replica must therefore obtain and apply a read index at startup, and again after every gap in contact
 * with the leader.
 */
export class Freshness {
  private touchedMs = -Infinity;
  private silences = 0;
  /** The value of `silences` (the number of gaps in contact with the leader) when freshness was last verified. */
  private verifiedSilences = -1;
  private isVerifying = false;

  constructor(
    private readonly barrier: ReadBarrier,
    /** Maximum time without a message from the leader that still counts as being in contact. */
    private readonly silenceMsMax: number,
  ) {}

  /** Records contact with the leader. If this replica is the leader, it calls this method periodically. */
  touch(nowMs: number): void {
    const wasSilent = this.isSilent(nowMs);
    this.touchedMs = nowMs;
    if (!wasSilent) return;
    this.silences += 1;
    this.verify();
  }

  /** True if the state has been fresh at least once since startup. */
  get wasFresh(): boolean {
    return this.verifiedSilences >= 0;
  }

  isFresh(nowMs: number): boolean {
    return this.verifiedSilences === this.silences && !this.isSilent(nowMs);
  }

  private isSilent(nowMs: number): boolean {
    return nowMs - this.touchedMs > Math.max(this.silenceMsMax, SILENCE_MS_MIN);
  }

  private verify(): void {
    if (this.isVerifying) return;
    this.isVerifying = true;
    const silencesAtRequest = this.silences;
    this.barrier.linearizable({
      onBarrier: () => {
        this.isVerifying = false;
        this.verifiedSilences = silencesAtRequest;
        // If contact with the leader was lost again after the read index was requested, a new read index is needed.
        if (silencesAtRequest !== this.silences) this.verify();
      },
    });
  }
}
