import { SILENT_ELECTION_TIMEOUTS } from '../consensus/known-leader';
import type { Context } from '../context';

/**
 * Maximum time that a local read waits for the replica to catch up. This is long enough for an election; after that, the client should try
 * another replica.
 */
export const FRESH_WAIT_MS = 2_000;
export const NOT_FRESH = 'this replica has not caught up with the cluster; retry on another replica';
/** Retry delay suggested when this replica is behind or has no leader. */
export const RETRY_AFTER_MS = 1_000;
/** A leader calls `touchAsLeader` at most every 50 ms, so a shorter gap is no silence, however short the election timeout is. */
const SILENCE_MS_MIN = 150;
/** The timer of an idle leader sleeps for up to an election timeout, and may fire this much later. */
const TIMER_SLACK_MS = 100;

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
  /** The result of `allowsLocalReads` in this tick, or null if no session has read yet. */
  private resultInTurn: boolean | null = null;
  /** Maximum time without a heartbeat from the leader that still counts as being in contact. */
  private readonly silenceMsMax = SILENT_ELECTION_TIMEOUTS * this.context.options.electionTimeoutMsMax;

  constructor(private readonly context: Context) {}

  /** Returns true if local reads may be served: the replica has caught up, is in contact with the leader and is not lagging. */
  allowsLocalReads(): boolean {
    const { clock, lag } = this.context;
    return !lag.isStale && !lag.isCutOff && this.isFresh(clock.nowMs());
  }

  /** Like `allowsLocalReads`, but reads the clock only once per tick. */
  allowsLocalReadsInTurn(): boolean {
    if (this.resultInTurn !== null) return this.resultInTurn;
    this.context.requestFlush();
    return (this.resultInTurn = this.allowsLocalReads());
  }

  endTick(): void {
    this.resultInTurn = null;
  }

  /** Returns true if this replica was caught up earlier, and knows that too few voters are running to form a quorum. */
  isQuorumDown(): boolean {
    const { leader, options, raft, transport } = this.context;
    if (!this.wasFresh || leader.leaderlessMs < options.electionTimeoutMsMax) return false;
    return !raft.isQuorumWith(raft.config.members.map(({ id }) => id).filter((id) => transport.isDown?.(id) !== true));
  }

  /** Records a heartbeat or a new leader. Appends do not count, because a slow link can deliver old ones without a gap. */
  touch(nowMs: number, silenceMsMax = this.silenceMsMax): void {
    const wasSilent = this.isSilent(nowMs, silenceMsMax);
    this.touchedMs = nowMs;
    if (!wasSilent) return;
    this.silences += 1;
    this.verify();
  }

  /** Called periodically on the leader. After a pause of one election timeout, it may have been replaced without knowing it. */
  touchAsLeader(nowMs: number): void {
    this.touch(nowMs, this.context.options.electionTimeoutMsMax + TIMER_SLACK_MS);
  }

  /** True if the state has been fresh at least once since startup. */
  get wasFresh(): boolean {
    return this.verifiedSilences >= 0;
  }

  isFresh(nowMs: number): boolean {
    return this.verifiedSilences === this.silences && !this.isSilent(nowMs);
  }

  private isSilent(nowMs: number, silenceMsMax = this.silenceMsMax): boolean {
    return nowMs - this.touchedMs > Math.max(silenceMsMax, SILENCE_MS_MIN);
  }

  private verify(): void {
    if (this.isVerifying) return;
    this.isVerifying = true;
    const silencesAtRequest = this.silences;
    this.context.barrier.linearizable({
      onBarrier: () => {
        this.isVerifying = false;
        this.verifiedSilences = silencesAtRequest;
        // If contact with the leader was lost again after the read index was requested, a new read index is needed.
        if (silencesAtRequest !== this.silences) this.verify();
      },
    });
  }
}
