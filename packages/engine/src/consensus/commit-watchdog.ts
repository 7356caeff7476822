import type { Raft, ReplicaId } from '@grove/raft';
import { FORWARD_DELAY_MS_MIN, type ProgressExchange } from './progress-exchange';

/**
 * A leader must commit a block within this time, or within an election timeout if that is longer. A write can wait for two blocks before
 * its own, and its client may then have to move, all within 3 s (P13).
 */
const WAIT_MS_MIN = 500;
/** A leader that exchanges this much with a follower is busy, not impaired. */
const BUSY_BYTES_PER_MS = 1024;
/** A link that delays a follower's writes must also carry this much, or else it is not full. */
const FORWARDED_BYTES_MIN = 4 * 1024;
/** Packet loss can stop a slow link for a whole wait, so the leader's rate is the highest within this time. */
const RATES_KEPT_MS = 3_000;

/** The state of the link to a voter when a wait began. */
interface Link {
  readonly id: ReplicaId;
  readonly traffic: number;
  readonly forwardedBytes: number;
}

/** The state of the log and the links when a wait began. */
interface Wait {
  readonly sinceMs: number;
  readonly term: number;
  readonly index: number;
  readonly links: readonly Link[];
}

/**
 * Detects a leader that does not get its log committed or its lease confirmed, or receives forwarded writes too slowly. Its heartbeats
 * still prevent an election, so it would hold up a healthy majority indefinitely.
 */
export class CommitWatchdog {
  /** Each wait has its own start, so that a follower whose writes are stuck cannot delay the detection of a slow commit. */
  private commitWait: Wait = { sinceMs: 0, term: 0, index: 0, links: [] };
  private forwardWait = this.commitWait;
  private rates: { readonly atMs: number; readonly bytesPerMs: number }[] = [];
  private readonly waitMs: number;

  constructor(
    private readonly raft: Pick<Raft, 'role' | 'term' | 'commitIndex' | 'lastIndex' | 'config' | 'timeoutFactor'>,
    private readonly progress: Pick<ProgressExchange, 'trafficWith' | 'forwardsOf'>,
    private readonly replica: number,
    electionTimeoutMs: number,
  ) {
    this.waitMs = Math.max(WAIT_MS_MIN, electionTimeoutMs);
  }

  /**
   * Called periodically. If a write is overdue, returns the rate that a successor has to beat, and otherwise null. If the write is still
   * on its way, only its sender may take over: that replica's own links may be slow, and the write would start again with every new leader.
   * `unconfirmedMs` is how late the confirmation of the lease is. It shows slow links even if nothing is written.
   */
  poll(nowMs: number, unconfirmedMs: number): { readonly leaderBytesPerSecond: number; readonly only: ReplicaId | undefined } | null {
    const { raft, progress, commitWait, forwardWait } = this;
    if (raft.role !== 'leader') return null;
    const links = raft.config.members
      .filter(({ id, voter }) => voter && id !== this.replica)
      .map(({ id }) => ({ id, traffic: progress.trafficWith(id), forwardedBytes: progress.forwardsOf(id).bytes }));
    const next = { sinceMs: nowMs, term: raft.term, index: raft.lastIndex, links };
    const isOver = ({ sinceMs, term }: Wait): boolean => term !== raft.term || nowMs - sinceMs >= raft.timeoutFactor * this.waitMs;
    const isStalled = raft.commitIndex < commitWait.index || unconfirmedMs > this.waitMs;
    const senders = forwardWait.links.filter(({ id }) => progress.forwardsOf(id).delayMs >= FORWARD_DELAY_MS_MIN);
    if (!isStalled || isOver(commitWait)) this.commitWait = next;
    if (senders.length === 0 || isOver(forwardWait)) this.forwardWait = next;
    const isCommitOverdue = isStalled && isOver(commitWait);
    const only = isCommitOverdue ? undefined : senders.find((link) => isOver(forwardWait) && this.isForwardOverdue(link))?.id;
    const wait = isCommitOverdue ? commitWait : forwardWait;
    // With two voters, every quorum needs this replica's link.
    if (wait.term !== raft.term || links.length < 2 || (!isCommitOverdue && only === undefined)) return null;
    const bytes = Math.max(0, ...wait.links.map(({ id, traffic }) => progress.trafficWith(id) - traffic));
    const bytesPerMs = bytes / (nowMs - wait.sinceMs);
    if (bytesPerMs >= BUSY_BYTES_PER_MS) return null;
    this.rates = [...this.rates.filter(({ atMs }) => nowMs - atMs < RATES_KEPT_MS), { atMs: nowMs, bytesPerMs }];
    return { leaderBytesPerSecond: Math.ceil(1_000 * Math.max(...this.rates.map((rate) => rate.bytesPerMs))), only };
  }

  private isForwardOverdue({ id, forwardedBytes }: Link): boolean {
    const { delayMs, bytes } = this.progress.forwardsOf(id);
    return delayMs >= this.waitMs && bytes - forwardedBytes >= FORWARDED_BYTES_MIN;
  }
}
