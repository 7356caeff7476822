import type { ReplicaId } from '@grove/raft';
import type { DigestSamples } from '@grove/wire';
import type { Context } from '../context';
import type { StateDigest } from '../snapshots/state-digest';

/** The leader samples its newest state this often. It also waits this long for a majority before it moves on to another zxid. */
const SAMPLE_INTERVAL_MS = 500;

/**
 * Exchanges state digests. The leader's heartbeats name one zxid at a time: its newest, or that of a snapshot that waits for confirmation.
 * The followers reply with their digests at that zxid, and the leader announces the digest of a majority.
 */
export class DigestSampler {
  /** The digest that a majority last shared at a sampled zxid. */
  agreed: StateDigest | null = null;
  /** A majority's digest that is kept until this replica reaches its zxid. A replica that keeps lagging never reaches the newest one. */
  private awaited: StateDigest | null = null;
  /** The zxid of this replica's snapshot that waits for confirmation, or 0. */
  wantedZxid = 0;
  /** The zxid being sampled, and the last sampled zxid that this replica has reached. */
  private requestedZxid = -1;
  private answeredZxid = -1;
  private requestedAtMs = -Infinity;
  private newestRequestedAtMs = -Infinity;
  /** On the leader, the zxids to sample next. */
  private readonly queue = new Set<number>();
  private readonly informed = new Set<ReplicaId>();

  constructor(private readonly context: Context) {}

  private get isLeader(): boolean {
    return this.context.leader.id === this.context.replica;
  }

  /** Returns the samples to send with a heartbeat or its reply. It has no side effects. */
  samples(): DigestSamples {
    const agreed = this.isLeader ? this.agreed : null;
    return {
      zxid: Math.max(0, this.answeredZxid),
      digest: this.context.digestGuard.digestAt(this.answeredZxid) ?? '',
      agreedZxid: agreed?.zxid ?? 0,
      agreedDigest: agreed?.digest ?? '',
      wantedZxid: this.wantedZxid,
      source: this.context.digestGuard.source,
      changeCount: this.context.digestGuard.changeCountAt(this.answeredZxid) ?? 0,
      agreedChangeCount: this.context.digestGuard.changeCountAt(agreed?.zxid ?? -1) ?? 0,
    };
  }

  /** Returns the digests for a heartbeat or its reply, unless the peer has been sent them since they last changed or were polled. */
  samplesFor(peer: ReplicaId): DigestSamples | undefined {
    if (this.informed.has(peer)) return undefined;
    this.informed.add(peer);
    return this.samples();
  }

  onLeaderChanged(): void {
    this.context.digestGuard.forget();
    this.queue.clear();
    this.agreed = null;
    this.awaited = null;
    this.requestedZxid = -1;
    this.requestedAtMs = -Infinity;
    this.newestRequestedAtMs = -Infinity;
  }

  /** Must be called several times per second, and after `wantedZxid` is set. */
  poll(): void {
    this.informed.clear();
    this.context.digestGuard.refresh();
    if (this.isLeader) this.requestSample();
    this.answer();
    for (const agreed of [this.awaited, this.agreed]) if (agreed !== null) this.context.digestGuard.compare(agreed);
    if ((this.awaited?.zxid ?? -1) <= this.context.digestGuard.newestBlockEnd) this.awaited = this.agreed;
  }

  /** Handles the digests in a heartbeat or in its reply. */
  onSamples(peer: ReplicaId, { zxid, digest, agreedZxid, agreedDigest, wantedZxid, source }: DigestSamples): void {
    this.context.digestGuard.setPeerSource(peer, source);
    if (peer === this.context.leader.id) {
      if (digest !== '') this.requestedZxid = zxid;
      if (agreedDigest !== '') this.agree({ zxid: agreedZxid, digest: agreedDigest });
      if (this.requestedZxid !== this.answeredZxid) this.answer();
    }
    if (digest !== '') {
      const vote = { zxid, digest };
      const isNew = this.context.digestGuard.addVote(peer, vote);
      this.context.digestGuard.noteMismatch(peer, vote);
      if (isNew) this.count(vote);
    }
    if (wantedZxid === 0 || !this.isLeader) return;
    this.enqueue(wantedZxid);
    this.requestSample();
  }

  private enqueue(zxid: number): void {
    if (zxid !== 0 && zxid !== this.requestedZxid && this.context.digestGuard.digestAt(zxid) !== undefined) this.queue.add(zxid);
  }

  /** Moves on to the next zxid, once the current one is decided or overdue. Waiting snapshots delay the newest state only briefly. */
  private requestSample(): void {
    const nowMs = this.context.nowMs();
    this.enqueue(this.wantedZxid);
    if (this.agreed?.zxid !== this.requestedZxid && nowMs - this.requestedAtMs < SAMPLE_INTERVAL_MS) return;
    const [queued] = this.queue;
    if (nowMs - this.newestRequestedAtMs >= SAMPLE_INTERVAL_MS * (queued === undefined ? 1 : 4)) {
      this.requestedZxid = this.context.digestGuard.newestBlockEnd;
      this.newestRequestedAtMs = nowMs;
    } else if (queued !== undefined) {
      this.requestedZxid = queued;
    } else {
      return;
    }
    this.queue.delete(this.requestedZxid);
    this.requestedAtMs = nowMs;
    this.answer();
  }

  private answer(): void {
    const zxid = this.requestedZxid;
    const digest = this.context.digestGuard.digestAt(zxid);
    if (digest === undefined) return;
    if (zxid !== this.answeredZxid) this.informed.clear();
    this.answeredZxid = zxid;
    if (this.agreed?.zxid !== zxid) this.count({ zxid, digest });
  }

  /** A late vote for an earlier sample does not replace the announcement of a later one. */
  private count(vote: StateDigest): void {
    const isCurrent = vote.zxid === this.requestedZxid || vote.zxid > (this.agreed?.zxid ?? -1);
    if (isCurrent && this.context.digestGuard.hasMajority(vote)) this.agree(vote);
  }

  private agree(agreed: StateDigest): void {
    if (this.isLeader) this.informed.clear();
    this.agreed = agreed;
    this.context.digestGuard.compare(agreed);
  }
}
