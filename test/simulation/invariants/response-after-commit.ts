import type { DurableLog } from '../environment/durable-log';
import { durableCopyOf, logOf } from '../environment/engine-internals';
import type { SimulatedReplica } from '../environment/simulated-replica';
import type { Report } from '../violation';

interface Indexes {
  readonly appliedIndex: number;
  readonly commitIndex: number;
}

/**
 * Checks that responses reflect only committed, applied state. When a replica responds at a zxid, it must have applied that zxid, and the
 * log block that contains the zxid must be durable on a majority.
 */
export class ResponseAfterCommit {
  /** The highest zxid verified to be durable on a majority. */
  private durableUpTo = 0;

  constructor(
    private readonly report: Report,
    private readonly logs: ReadonlyMap<number, DurableLog>,
    /** Returns the number of durable copies required: a majority, minus the replicas that have since lost their data. */
    private readonly quorum: () => number,
  ) {}

  /** Whether this zxid has already been verified to be durable on a majority. */
  isKnownDurable(zxid: number): boolean {
    return zxid <= this.durableUpTo;
  }

  onAnswer(replica: SimulatedReplica, { appliedIndex, commitIndex }: Indexes, zxid: number): void {
    if (zxid > appliedIndex) {
      this.report('answer after commit', `replica ${replica.id} responded at zxid ${zxid} but has applied only ${appliedIndex}`);
    }
    // A snapshot is served as soon as it is loaded, and Raft's commit index catches up slightly later.
    const logStart = logOf(replica)?.logStart.index ?? 0;
    if (appliedIndex > Math.max(commitIndex, logStart)) {
      this.report('answer after commit', `replica ${replica.id} has applied ${appliedIndex} but committed only ${commitIndex}`);
    }
    // An entry before the start of the log came from a snapshot, so it was committed earlier.
    if (zxid <= Math.max(this.durableUpTo, logStart)) return;
    const block = durableCopyOf(replica, this.logs, zxid)?.blockAt(zxid);
    const lastIndex = block?.lastIndex ?? zxid;
    let copies = 0;
    for (const log of this.logs.values()) {
      if ((block !== undefined && log.blockAt(lastIndex)?.chain === block.chain) || log.startIndex >= lastIndex) copies++;
    }
    if (copies < this.quorum()) {
      this.report(
        'answer after commit',
        `replica ${replica.id} responded at zxid ${zxid}, which was durable on only ${copies} of ${this.logs.size} disks`,
      );
      return;
    }
    this.durableUpTo = lastIndex;
  }
}
