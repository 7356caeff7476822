import type { ReplicaId } from '@grove/raft';
import type { TreeApi } from '@grove/tree';
import type { DigestCheckpoint, DigestReport } from '../consensus/peer-codec';

/** Number of checkpoints (state checksums at a zxid) kept per peer. The tree keeps the same number of local checkpoints. */
const CHECKPOINTS_MAX = 64;

export interface DigestGuardDeps {
  tree(): TreeApi;
  /** Returns the voters of the latest configuration, which may not include this replica. */
  voters(): readonly ReplicaId[];
  /** Called once per peer and zxid if the peer's state checksum differs from this replica's. It is not yet known which replica is wrong. */
  differs(peer: ReplicaId, zxid: number, mine: string, theirs: string): void;
  /**
   * Called if a majority of voters agrees on a state checksum that differs from this replica's. `lastMatchingZxid` is the last zxid at
   * which this replica's checksum matched, or 0.
   */
  outvoted(zxid: number, mine: string, theirs: string, lastMatchingZxid: number): void;
}

/**
 * Compares the replicas' state digests (checksums) at equal zxids (P11). A mismatch means that two replicas applied the same log with
 * different results, because of a bug or memory corruption.
 *
 * The leader collects every replica's checkpoints (a zxid and its digest), and announces in its heartbeats the newest digest that a
 * majority of voters shares. Any replica with a different digest has diverged, even if it is the leader. Without a majority, a mismatch is
 * only reported.
 */
export class DigestGuard {
  /** The state checksums that each peer has reported, oldest first. */
  private readonly peerCheckpoints = new Map<ReplicaId, DigestCheckpoint[]>();
  private readonly reportedZxids = new Map<ReplicaId, number>();
  private agreed: DigestCheckpoint | null = null;
  private lastMatchingZxid = 0;
  /** The newest zxid at which this replica's state checksum differed from a peer's. */
  private differedZxid = 0;
  /** The zxid of this replica's newest state checksum at the time of the last comparison. */
  private comparedZxid = 0;

  constructor(
    private readonly replica: ReplicaId,
    private readonly host: DigestGuardDeps,
  ) {}

  /** True if a peer's state checksum differed from this replica's, and no majority has confirmed this replica's state since then. */
  get isDisputed(): boolean {
    return this.differedZxid > this.lastMatchingZxid;
  }

  /**
   * Returns the state checksums to send with the next heartbeat. Also compares any peer checksums that could not be compared earlier
   * because this replica had not yet reached their zxid.
   */
  report(): DigestReport {
    const checkpoints = this.host.tree().checkpoints();
    const newest = checkpoints[checkpoints.length - 1] ?? null;
    if (newest !== null && newest.zxid > this.comparedZxid) {
      this.comparedZxid = newest.zxid;
      if (this.agreed !== null) this.compare(this.agreed);
      for (const peerCheckpoints of this.peerCheckpoints.values()) for (const checkpoint of peerCheckpoints) this.count(checkpoint);
    }
    return { newest, agreed: this.agreed };
  }

  /** Discards the collected checkpoints after a leader change. */
  forget(): void {
    this.peerCheckpoints.clear();
    this.agreed = null;
    this.comparedZxid = 0;
  }

  onReport(peer: ReplicaId, { newest, agreed }: DigestReport): void {
    if (agreed !== null) this.compare(agreed);
    if (newest === null) return;
    const known = this.peerCheckpoints.get(peer) ?? [];
    if (known.some(({ zxid, digest }) => zxid === newest.zxid && digest === newest.digest)) return;
    known.push(newest);
    if (known.length > CHECKPOINTS_MAX) known.shift();
    this.peerCheckpoints.set(peer, known);
    const mine = this.digestAt(newest.zxid);
    if (mine !== undefined && mine !== newest.digest && (this.reportedZxids.get(peer) ?? 0) < newest.zxid) {
      this.reportedZxids.set(peer, newest.zxid);
      this.differedZxid = Math.max(this.differedZxid, newest.zxid);
      this.host.differs(peer, newest.zxid, mine, newest.digest);
    }
    this.count(newest);
  }

  /** Records a state checksum as agreed if a majority of voters has that checksum at this zxid. */
  private count({ zxid, digest }: DigestCheckpoint): void {
    if (zxid <= (this.agreed?.zxid ?? 0)) return;
    const voters = this.host.voters();
    const has = (voter: ReplicaId): boolean =>
      voter === this.replica
        ? this.digestAt(zxid) === digest
        : (this.peerCheckpoints.get(voter) ?? []).some((known) => known.zxid === zxid && known.digest === digest);
    if (2 * voters.filter(has).length <= voters.length) return;
    this.agreed = { zxid, digest };
    this.compare(this.agreed);
  }

  private compare({ zxid, digest }: DigestCheckpoint): void {
    const mine = this.digestAt(zxid);
    if (mine === digest) this.lastMatchingZxid = Math.max(this.lastMatchingZxid, zxid);
    else if (mine !== undefined) this.host.outvoted(zxid, mine, digest, this.lastMatchingZxid);
  }

  private digestAt(zxid: number): string | undefined {
    return this.host
      .tree()
      .checkpoints()
      .find((checkpoint) => checkpoint.zxid === zxid)?.digest;
  }
}
