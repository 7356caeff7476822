import type { ReplicaId } from './types';

/** A read index request. `origin` is the requesting replica, or 0 for a local request. */
export interface PendingRead {
  readonly origin: ReplicaId;
  readonly token: number;
  /** True if the request only needs the leadership confirmed. */
  readonly needsNoIndex: boolean;
}

interface ReadBatch {
  readonly round: number;
  /** The highest index that any replica may have committed when the heartbeat round began. */
  readonly index: number;
  readonly reads: readonly PendingRead[];
}

export interface ConfirmedRead extends PendingRead {
  readonly index: number;
}

/** The leader's read index requests, either waiting for the next heartbeat round or attached to a round in progress. */
export class LeaderReads {
  private waiting: PendingRead[] = [];
  private batches: ReadBatch[] = [];
  /** True if a waiting read must not wait for the next regular round. */
  needsRound = false;

  get roundInProgress(): boolean {
    return this.batches.length > 0;
  }

  /** Queues a request. A follower's retry of a pending request is ignored. */
  add(origin: ReplicaId, token: number, needsNoIndex = false, canWait = false): void {
    if (origin !== 0) {
      const same = (read: PendingRead): boolean => read.origin === origin && read.token === token;
      if (this.waiting.some(same) || this.batches.some((batch) => batch.reads.some(same))) return;
    }
    this.waiting.push({ origin, token, needsNoIndex });
    this.needsRound ||= !canWait;
  }

  /** Attaches the waiting reads to a heartbeat round that starts now. */
  join(round: number, index: number): void {
    if (this.waiting.length === 0) return;
    for (const needsNoIndex of [true, false]) {
      const reads = this.waiting.filter((read) => read.needsNoIndex === needsNoIndex);
      if (reads.length > 0) this.batches.push({ round, index: needsNoIndex ? 0 : index, reads });
    }
    this.waiting = [];
    this.needsRound = false;
  }

  /**
   * Returns the reads that are confirmed once a quorum has acknowledged `round`. This includes the reads of all earlier rounds. A read also
   * waits until its index is committed, because the log of a later leader might never reach an uncommitted index.
   */
  confirm(round: number, commitIndex: number): ConfirmedRead[] {
    const confirmed: ConfirmedRead[] = [];
    this.batches = this.batches.filter((batch) => {
      if (batch.round > round || batch.index > commitIndex) return true;
      for (const read of batch.reads) confirmed.push({ ...read, index: batch.index });
      return false;
    });
    return confirmed;
  }

  takeAll(): PendingRead[] {
    const all = [...this.batches.flatMap((batch) => batch.reads), ...this.waiting];
    this.batches = [];
    this.waiting = [];
    this.needsRound = false;
    return all;
  }
}

/**
 * A follower's read index requests. Only one request to the leader is outstanding at a time, and it covers all reads that were queued since
 * the previous request. Request IDs start at a random value, so that a reply to a request from before a restart does not match a new
 * request.
 */
export class FollowerReads {
  private waiting: number[] = [];
  private outstanding: { readonly requestId: number; readonly tokens: readonly number[] } | null = null;
  private requestSentMs = 0;

  constructor(private lastRequestId: number) {}

  get hasWaiting(): boolean {
    return this.waiting.length > 0;
  }

  get hasOutstanding(): boolean {
    return this.outstanding !== null;
  }

  /** Time at which the outstanding request was last sent. */
  get sentMs(): number {
    return this.requestSentMs;
  }

  add(token: number): void {
    this.waiting.push(token);
  }

  /** Batches all waiting reads into a new request and returns its ID. */
  startRequest(nowMs: number): number {
    this.lastRequestId += 1;
    this.outstanding = { requestId: this.lastRequestId, tokens: this.waiting };
    this.waiting = [];
    this.requestSentMs = nowMs;
    return this.lastRequestId;
  }

  /** Records a retry of the outstanding request and returns its ID. */
  retryRequest(nowMs: number): number {
    this.requestSentMs = nowMs;
    return this.lastRequestId;
  }

  /**
   * Completes the outstanding request and returns the tokens of the reads that it covered. Returns null if `requestId` is not the ID of the
   * outstanding request.
   */
  completeRequest(requestId: number): readonly number[] | null {
    if (this.outstanding === null || this.outstanding.requestId !== requestId) return null;
    const { tokens } = this.outstanding;
    this.outstanding = null;
    return tokens;
  }

  takeAll(): number[] {
    const all = [...(this.outstanding?.tokens ?? []), ...this.waiting];
    this.outstanding = null;
    this.waiting = [];
    return all;
  }
}
