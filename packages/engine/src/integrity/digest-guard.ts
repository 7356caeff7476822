import type { ReplicaId } from '@grove/raft';
import type { Context } from '../context';
import { BlockDigests } from './block-digests';
import { DigestSources } from './digest-sources';
import type { StateDigest } from '../snapshots/state-digest';

/** Number of digests kept per peer. */
const VOTES_MAX = 128;
/** A mismatch with one peer is reported at most once in this many zxids. */
const REPORT_DISTANCE = 1024;

/**
 * Compares the replicas' state digests (checksums) at equal zxids (P11). A mismatch means that two replicas applied the same log with
 * different results, because of a bug or memory corruption. A replica whose digest differs from that of a majority has diverged, even if it
 * is the leader. Without a majority, a mismatch is only reported. `DigestSampler` chooses the zxids.
 */
export class DigestGuard {
  readonly digestSources = new DigestSources();
  /** The newest digest of this replica that a majority has confirmed. */
  matched: StateDigest | null = null;
  /** The number of reports that differed from this replica's digest. It grows with every heartbeat while a peer disagrees. */
  mismatches = 0;
  private blocks = new BlockDigests();
  /** The digests that each peer has reported, oldest first. */
  private readonly votes = new Map<ReplicaId, StateDigest[]>();
  private readonly reportedZxids = new Map<ReplicaId, number>();
  /** The newest zxid at which this replica's digest differed from a peer's. */
  private differedZxid = -1;
  /** Earlier digests are not this process's own results: they came with its snapshot, or from an unconfirmed copy of a peer's state. */
  private firstOwnZxid = 0;
  /** The zxid of the newest unconfirmed snapshot that this process has stored. Its recipients name the same source as this replica. */
  private unconfirmedZxid = 0;

  constructor(private readonly context: Context) {}

  /** True if a peer's digest differed from this replica's, and no majority has confirmed this replica's state since then. */
  get isDisputed(): boolean {
    return this.hasDifferedAfter(this.matched?.zxid ?? -1);
  }

  hasDifferedAfter(zxid: number): boolean {
    return this.differedZxid > zxid;
  }

  /** The replica whose unconfirmed state this replica has copied, or 0. */
  get source(): ReplicaId {
    return this.digestSources.sourceOf(this.context.replica);
  }

  get newestBlockEnd(): number {
    return this.blocks.newestZxid;
  }

  /** Must be called at startup and after a snapshot is installed. */
  onStateLoaded(): void {
    this.firstOwnZxid = this.context.tree.appliedZxid;
    this.differedZxid = -1;
    this.digestSources.setSource(this.context.replica, this.context.snapshots.provenanceOf(this.firstOwnZxid).source);
    this.blocks = new BlockDigests();
    this.onBlockEnd();
  }

  onUnconfirmedSnapshot(zxid: number): void {
    this.unconfirmedZxid = zxid;
  }

  onBlockEnd(): void {
    const { tree } = this.context;
    this.blocks.record(tree.appliedZxid, tree.digest(), tree.history.nextPosition);
  }

  /** Recomputes the newest digest, so that corruption shows even if no entry is applied. */
  refresh(): void {
    const zxid = this.blocks.newestZxid;
    if (this.context.tree.appliedZxid !== zxid) return;
    const recorded = this.blocks.at(zxid);
    this.onBlockEnd();
    // An earlier vote that matches the changed digest came from a peer that was wrong, and may have exited since.
    if (this.blocks.at(zxid) !== recorded) this.votes.clear();
  }

  /** Discards the collected digests after a leader change. */
  forget(): void {
    this.votes.clear();
  }

  /** Discards the digests of a peer whose process may have exited, and its state with it. A running peer repeats its newest digests. */
  forgetPeer(peer: ReplicaId): void {
    this.votes.delete(peer);
  }

  /** Records whose unconfirmed state a peer has copied, or 0. The digests that it reported as another source no longer count. */
  setPeerSource(peer: ReplicaId, source: ReplicaId): void {
    if (source !== this.digestSources.sourceOf(peer)) this.forgetPeer(peer);
    this.digestSources.setSource(peer, source);
  }

  /** Records a peer's digest, which replaces its earlier one at that zxid. Returns false if it was already known. */
  addVote(peer: ReplicaId, vote: StateDigest): boolean {
    if (this.hasVoted(peer, vote)) return false;
    const votes = this.votes.get(peer)?.filter(({ zxid }) => zxid !== vote.zxid) ?? [];
    votes.push(vote);
    if (votes.length > VOTES_MAX) votes.shift();
    this.votes.set(peer, votes);
    return true;
  }

  noteMismatch(peer: ReplicaId, { zxid, digest }: StateDigest): void {
    const localDigest = this.digestAt(zxid);
    if (localDigest === undefined || localDigest === digest) return;
    this.mismatches += 1;
    this.differedZxid = Math.max(this.differedZxid, zxid);
    if (zxid < (this.reportedZxids.get(peer) ?? -Infinity) + REPORT_DISTANCE) return;
    this.reportedZxids.set(peer, zxid);
    const { host } = this.context;
    host.log('error', 'state digest mismatch: replicas applied the same log but have different states', {
      peer,
      zxid,
      mine: localDigest,
      theirs: digest,
    });
    host.observe.digestDiffered();
  }

  hasMajority(vote: StateDigest): boolean {
    // A member that has no data directory yet has no state.
    const members = this.context.raft.config.members.filter(({ voter, incarnation }) => voter || incarnation !== '').map(({ id }) => id);
    const agreeing = members.filter((member) =>
      member === this.context.replica ? this.digestAt(vote.zxid) === vote.digest : this.hasVoted(member, vote),
    );
    if (!this.digestSources.isMajority(agreeing, this.context.voters, members)) return false;
    for (const member of agreeing) this.clearSource(member, vote.zxid);
    return true;
  }

  /** Compares this replica's digest with one that a majority shares. */
  compare(agreed: StateDigest): void {
    const localDigest = this.digestAt(agreed.zxid);
    if (localDigest === undefined) return;
    if (localDigest !== agreed.digest) {
      this.context.divergence.onOutvoted(agreed.zxid, localDigest, agreed.digest, this.matched?.zxid ?? 0);
    } else if (agreed.zxid > (this.matched?.zxid ?? -1)) {
      this.matched = agreed;
      this.clearSource(this.context.replica, agreed.zxid);
    }
  }

  /** Returns this replica's digest at a recent block end. */
  digestAt(zxid: number): string | undefined {
    return zxid < this.firstOwnZxid ? undefined : this.blocks.at(zxid);
  }

  /** Returns the number of changes that this replica had recorded at a recent block end. */
  changeCountAt(zxid: number): number | undefined {
    return this.blocks.changeCountAt(zxid);
  }

  /**
   * A confirmation makes a copy an independent source from that zxid on, unless it has passed on a later state under the name of its source.
   * Its earlier digests may include a wrong item that has been overwritten since.
   */
  private clearSource(replica: ReplicaId, confirmedZxid: number): void {
    if (replica !== this.context.replica) this.setPeerSource(replica, 0);
    else if (this.source !== 0 && confirmedZxid >= this.unconfirmedZxid) {
      this.firstOwnZxid = confirmedZxid;
      this.digestSources.setSource(replica, 0);
    }
  }

  private hasVoted(peer: ReplicaId, { zxid, digest }: StateDigest): boolean {
    return this.votes.get(peer)?.some((vote) => vote.zxid === zxid && vote.digest === digest) === true;
  }
}
