import type { ReplicaId } from '@grove/raft';
import type { PeerIdentity } from '../ports';

interface PeerRecord {
  readonly incarnation: string;
  /** Process ID and start count of the newest accepted process. */
  process: string;
  starts: number;
  /**
   * The newest term in which the peer was leader. The term stored on the peer cannot be lower than this, because a candidate persists its
   * term before requesting votes.
   */
  ledTerm: number;
  /** The last few distinct log indexes that the peer acknowledged to this leader, oldest first. */
  acknowledged: number[];
}

/**
 * Number of acknowledged log indexes kept per peer. Only the oldest index is used to detect a rollback. A write-ahead log can silently lose
 * its newest records, and that is not treated as a rollback because the leader resends them.
 */
const SAMPLES_KEPT = 3;

/**
 * Detects, on a best-effort basis, that a peer's data directory was replaced by an older copy. A voter with such a directory could vote
 * twice in a term, or help elect a leader that lacks an acknowledged write.
 */
export class RollbackDetector {
  private readonly known = new Map<ReplicaId, PeerRecord>();
  /**
   * Incarnations (data directory IDs) that were found to be rolled back. They are remembered because each restart increases the directory's
   * start count, which could hide the rollback from a later check.
   */
  private readonly old = new Set<string>();

  onLed(leader: ReplicaId, term: number): void {
    const known = this.known.get(leader);
    if (known !== undefined) known.ledTerm = term;
  }

  /** Called periodically on the leader with a peer's match index. */
  onAcknowledged(peer: ReplicaId, index: number): void {
    const acknowledged = this.known.get(peer)?.acknowledged;
    const newest = acknowledged?.at(-1) ?? 0;
    if (acknowledged === undefined || index === newest) return;
    if (index < newest) acknowledged.length = 0;
    acknowledged.push(index);
    if (acknowledged.length > SAMPLES_KEPT) acknowledged.shift();
  }

  /** Called when this replica loses leadership. Clears the acknowledged indexes, because the next leader may overwrite those entries. */
  endLeading(): void {
    for (const known of this.known.values()) known.acknowledged.length = 0;
  }

  /**
   * Returns true if the peer's data directory was rolled back. `ledTerm` is the current term if this replica is the leader, and 0
   * otherwise.
   */
  isRolledBack(peer: ReplicaId, { incarnation, process, dataDirProgress }: PeerIdentity, ledTerm: number): boolean {
    if (incarnation === '' || dataDirProgress === null) return false;
    if (this.old.has(incarnation)) return true;
    const { starts, term, lastIndex } = dataDirProgress;
    const known = this.known.get(peer);
    if (known?.incarnation !== incarnation) {
      this.known.set(peer, { incarnation, process, starts, ledTerm: 0, acknowledged: [] });
      return false;
    }
    const [acknowledged = 0] = known.acknowledged.length === SAMPLES_KEPT ? known.acknowledged : [];
    const isOld =
      (known.process !== process && starts <= known.starts) ||
      term < known.ledTerm ||
      // A shorter log indicates a rollback only if the peer's term is not later than the term in which this replica is the leader. In a
      // later term, another leader may have truncated the peer's log.
      (term <= ledTerm && lastIndex < acknowledged);
    if (isOld) this.old.add(incarnation);
    known.process = process;
    known.starts = starts;
    return isOld;
  }
}
