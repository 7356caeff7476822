import type { ReplicaId } from '@grove/raft';
import type { DigestSamples } from '@grove/wire';
import type { Context } from '../context';
import type { AuditRequest } from './state-audit';

/** This replica's state at the first sample whose change count was `difference` above the peer's. */
interface Comparison extends Pick<AuditRequest, 'zxid' | 'digest' | 'changeCount'> {
  readonly difference: number;
  needsAudit: boolean;
}

/**
 * Finds a change history that is wrong although the digests match again (P7, P11), for example because a corrupted znode made this replica
 * reject a write, and was then deleted. The number of changes since zxid 0 keeps such a difference.
 *
 * Peers cannot outvote a count, because a majority may have inherited a wrong one from a snapshot. A new difference only starts an audit.
 */
export class HistoryGuard {
  /** Each peer's latest samples. This replica may not have reached their zxids yet. */
  readonly samples = new Map<ReplicaId, DigestSamples>();
  private readonly comparisons = new Map<ReplicaId, Comparison>();

  constructor(private readonly context: Context) {}

  /** Compares the latest samples, and starts an audit if one is due. Returns true until every difference has been audited. */
  check(): boolean {
    for (const [peer, samples] of this.samples) {
      this.compare(peer, samples.agreedZxid, samples.agreedDigest, samples.agreedChangeCount);
      this.compare(peer, samples.zxid, samples.digest, samples.changeCount);
    }
    for (const [peer, comparison] of this.comparisons) {
      if (!comparison.needsAudit) continue;
      if (this.context.audit.isRunning) return true;
      this.context.audit.begin({
        ...comparison,
        isNeeded: () => this.comparisons.get(peer) === comparison,
        done: (result, baseZxid) => (comparison.needsAudit = result === 'interrupted' && baseZxid <= comparison.zxid),
      });
      return true;
    }
    return false;
  }

  private compare(peer: ReplicaId, zxid: number, digest: string, peerCount: number): void {
    const changeCount = this.context.digestGuard.changeCountAt(zxid);
    if (peerCount === 0 || changeCount === undefined || this.context.digestGuard.digestAt(zxid) !== digest) return;
    const difference = changeCount - peerCount;
    const last = this.comparisons.get(peer) ?? { zxid: 0, difference: 0 };
    if (difference === last.difference || zxid < last.zxid) return;
    this.comparisons.set(peer, { zxid, digest, changeCount, difference, needsAudit: difference !== 0 });
    if (difference !== 0)
      this.context.host.log('warn', 'a peer has recorded a different number of changes; replaying the log to verify this replica', {
        peer,
        zxid,
      });
  }
}
