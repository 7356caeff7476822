import type { DurableLog } from '../environment/durable-log';
import type { Report } from '../violation';
import type { CommittedLog } from './committed-log';

/**
 * Checks Leader Completeness (Raft §3.6.3): a leader's log contains everything committed in earlier terms. Entries committed in later terms
 * are not checked. If a candidate's vote for itself becomes durable late, the candidate can win a term after a later term has already
 * committed entries. Such a leader commits nothing.
 */
export class LeaderCompleteness {
  constructor(
    private readonly report: Report,
    private readonly committed: CommittedLog,
  ) {}

  onElected(replica: number, term: number, log: DurableLog): void {
    const last = this.committed.lastBefore(term);
    const first = log.blocks[0];
    if (last === undefined || first === undefined || first.firstIndex > last.lastIndex) return;
    const held = log.blockAt(last.lastIndex);
    if (held === undefined) {
      this.report(
        'leader completeness',
        `replica ${replica} leads term ${term} with a log that ends at ${log.lastIndex}, but ${last.lastIndex} was committed`,
      );
    } else if (held.chain !== last.chain) {
      this.report(
        'leader completeness',
        `replica ${replica} leads term ${term}, but its block at ${last.lastIndex} differs from the committed one`,
      );
    }
  }
}
