import type { SnapshotMeta } from './types';

/** State of a snapshot transfer to one follower. */
export interface SnapshotSend {
  readonly meta: SnapshotMeta;
  readonly chunks: number;
  /** The number of the next chunk that the follower expects. */
  expectedChunk: number;
  /** The next chunk to load from disk. At most two chunks are in flight. */
  nextLoad: number;
  /** The next chunk to send. Loads may complete out of order, so later chunks wait in `loaded`. */
  nextSend: number;
  readonly loaded: Map<number, Uint8Array>;
  /** The size of the largest chunk sent so far. A chunk is at least as large as its largest znode. */
  largestBytes: number;
}

/** A snapshot chunk is not considered lost while a link of this speed, 1 MiB/s, could still be carrying it. */
const SLOW_LINK_BYTES_PER_MS = 1024;
/** The retransmission timeout alone covers a chunk of this size. */
const USUAL_CHUNK_BYTES = 1024 * 1024;

/** Resumes the transfer at `chunk`. Later chunks are loaded and sent again, even if they were loaded or sent before. */
export function resumeAt(snapshot: SnapshotSend, chunk: number): void {
  snapshot.expectedChunk = chunk;
  snapshot.nextLoad = chunk;
  snapshot.nextSend = chunk;
  snapshot.loaded.clear();
}

/**
 * The leader's replication state for one follower.
 *
 * - `probe`: the point where the logs diverge is unknown. One append is sent at a time.
 * - `replicate`: the follower accepts appends. Blocks are pipelined within a byte window.
 * - `snapshot`: the follower needs compacted blocks, so snapshot chunks are sent.
 */
export class Progress {
  state: 'probe' | 'replicate' | 'snapshot' = 'probe';
  /** Highest index known to be durable on the follower. */
  match = 0;
  /** First index of the next block to send. */
  next: number;
  /** Time at which the outstanding probe was sent, or -Infinity if a probe may be sent now. */
  probeSentMs = -Infinity;
  /** True if the next probe is sent without log blocks, because an earlier probe already carried those blocks. */
  emptyProbe = false;
  /**
   * Time of the follower's last message in this term, which the leader uses to check that it still has a quorum. It is initialized to the
   * time at which this object was created, so that the follower has time to respond.
   */
  lastContactMs: number;
  /** Like `lastContactMs`, for heartbeat replies only. */
  lastHeartbeatReplyMs: number;
  /** True once the follower has responded in this term. */
  hasResponded = false;
  /** The latest heartbeat round that the follower has acknowledged. */
  ackedRound = 0;
  /** The latest commit index sent to the follower. */
  sentCommit = 0;
  /** Last index of the newest block that contains a write from this follower's clients. */
  awaitedIndex = 0;
  /** The leader's durable index as last announced to this follower. The follower can commit up to that index by itself. */
  announcedIndex = 0;
  /** True while a `loadBlocks` request for this follower is pending. */
  loading = false;
  snapshot: SnapshotSend | null = null;
  /**
   * Time at which replication to this follower last made progress. In-flight data is considered lost after `retransmitTimeoutMs` without
   * progress.
   */
  progressMs: number;
  retransmitTimeoutMs: number;
  private readonly inFlight: { lastIndex: number; bytes: number }[] = [];
  private bytesInFlight = 0;

  constructor(
    /**
     * The member's incarnation (the ID of its data directory). A member with the same replica ID but another incarnation is a different
     * follower.
     */
    readonly incarnation: string,
    next: number,
    nowMs: number,
    private readonly retransmitTimeoutMsMin: number,
  ) {
    this.next = next;
    this.lastContactMs = nowMs;
    this.lastHeartbeatReplyMs = nowMs;
    this.progressMs = nowMs;
    this.retransmitTimeoutMs = retransmitTimeoutMsMin;
  }

  /** Records a message from the follower. */
  recordContact(nowMs: number): void {
    this.lastContactMs = nowMs;
    this.hasResponded = true;
  }

  get inFlightBytes(): number {
    return this.bytesInFlight;
  }

  sent(lastIndex: number, bytes: number, nowMs: number): void {
    if (this.inFlight.length === 0) this.progressMs = nowMs;
    this.inFlight.push({ lastIndex, bytes });
    this.bytesInFlight += bytes;
    this.next = lastIndex + 1;
  }

  /** Records that the follower's log is durable up to `index`. */
  acknowledged(index: number, nowMs: number): void {
    for (;;) {
      const first = this.inFlight[0];
      if (first === undefined || first.lastIndex > index) break;
      this.bytesInFlight -= first.bytes;
      this.inFlight.shift();
    }
    if (index > this.match) {
      this.match = index;
      this.madeProgress(nowMs);
    }
    this.next = Math.max(this.next, index + 1);
    this.probeSentMs = -Infinity;
    this.emptyProbe = false;
    if (this.state === 'probe') this.state = 'replicate';
  }

  madeProgress(nowMs: number): void {
    this.progressMs = nowMs;
    this.retransmitTimeoutMs = this.retransmitTimeoutMsMin;
  }

  /** Discards the in-flight state and resumes probing at `next`. */
  probeFrom(next: number): void {
    this.state = 'probe';
    this.next = next;
    this.probeSentMs = -Infinity;
    this.emptyProbe = false;
    this.sentCommit = 0;
    this.snapshot = null;
    this.inFlight.length = 0;
    this.bytesInFlight = 0;
  }

  /** Returns true if the retransmission timeout has expired. Doubles the timeout so that a follower with a hung disk is not flooded. */
  shouldRetransmit(nowMs: number): boolean {
    const transferMs = Math.max(0, (this.snapshot?.largestBytes ?? 0) - USUAL_CHUNK_BYTES) / SLOW_LINK_BYTES_PER_MS;
    if (nowMs - this.progressMs < this.retransmitTimeoutMs + transferMs) return false;
    this.progressMs = nowMs;
    this.retransmitTimeoutMs = Math.min(this.retransmitTimeoutMs * 2, this.retransmitTimeoutMsMin * 16);
    return true;
  }

  get hasInFlight(): boolean {
    return this.inFlight.length > 0;
  }
}
