import type { ReplicaId } from '@grove/raft';
import type { TreeApi } from '@grove/tree';
import type { DigestCheckpoint, DigestReport } from '../consensus/peer-codec';

/** Number of digest checkpoints kept per peer. The tree keeps the same number of local checkpoints. */
const CHECKPOINTS_MAX = 64;

export interface DigestGuardDeps {
  tree(): TreeApi;
  /** Returns the voters of the latest configuration, which may not include this replica. */
  voters(): readonly ReplicaId[];
  /** Called once per peer and zxid if their digests differ. It is not yet known which replica is wrong. */
  differs(peer: ReplicaId, zxid: number, mine: string, theirs: string): void;
  /**
   * Called if a majority of voters agrees on a digest that differs from this replica's. `soundZxid` is the last checkpoint at which this
   * replica matched, or 0.
   */
  outvoted(zxid: number, mine: string, theirs: string, soundZxid: number): void;
}

/**
 * Compares state digests at equal zxids (P11). A mismatch means that two replicas applied the same log with different results, because of a
 * bug or memory corruption.
 *
 * The leader collects all checkpoints and announces in its heartbeats the newest digest that a majority of voters shares. Any replica with
 * a different digest has diverged, including the leader. Without a majority, a mismatch is only reported.
 */
export class DigestGuard {
  /** Checkpoints by peer, oldest first. */
  private readonly peerCheckpoints = new Map<ReplicaId, DigestCheckpoint[]>();
  private readonly reportedZxids = new Map<ReplicaId, number>();
  private agreed: DigestCheckpoint | null = null;
  private soundZxid = 0;
  /** The zxid of the newest checkpoint that differed from a peer's. */
  private differedZxid = 0;
  /** This replica's newest checkpoint at the time of the last comparison. */
  private comparedZxid = 0;

  constructor(
    private readonly replica: ReplicaId,
    private readonly host: DigestGuardDeps,
  ) {}

  /** True if a peer's digest differs and no majority has confirmed this replica's state since. */
  get isDisputed(): boolean {
    return this.differedZxid > this.soundZxid;
  }

  /** Returns the digests for the next heartbeat. Also compares peer checkpoints that arrived before this replica reached their zxid. */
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

  /** Records the digest as agreed if a majority of voters has it at this zxid. */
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
    if (mine === digest) this.soundZxid = Math.max(this.soundZxid, zxid);
    else if (mine !== undefined) this.host.outvoted(zxid, mine, digest, this.soundZxid);
  }

  private digestAt(zxid: number): string | undefined {
    return this.host
      .tree()
      .checkpoints()
      .find((checkpoint) => checkpoint.zxid === zxid)?.digest;
  }
}
