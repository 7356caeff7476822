import type { DurableLog } from '../environment/durable-log';
import type { Report } from '../violation';

/**
 * Checks that a leader commits a log block (a batch of entries) by counting the replicas that store it only if the block is from the
 * leader's own term (Raft §3.6.2, figure 3.7). A block from an older term can still be overwritten by a new leader even if a majority
 * stores it.
 */
export class CommitRule {
  private readonly seen = new Map<number, { term: number; commitIndex: number }>();

  constructor(private readonly report: Report) {}

  onState(replica: number, role: string, term: number, commitIndex: number, log: DurableLog): void {
    if (role !== 'leader') {
      this.seen.delete(replica);
      return;
    }
    const before = this.seen.get(replica);
    this.seen.set(replica, { term, commitIndex });
    if (before === undefined || before.term !== term || commitIndex <= before.commitIndex) return;
    const block = log.blockAt(commitIndex);
    if (block !== undefined && block.term !== term) {
      this.report(
        'commit rule',
        `replica ${replica}, leader of term ${term}, advanced its commit index to ${commitIndex}, which is in a block of term ${block.term}`,
      );
    }
  }

  forget(replica: number): void {
    this.seen.delete(replica);
  }
}
