import type { DurableBlock, DurableLog } from '../environment/durable-log';
import type { Report } from '../violation';

/**
 * Checks State Machine Safety (Raft §3.6.3) from the durable logs: all replicas apply the same entry at a given index. Also accumulates the
 * run's committed log.
 */
export class CommittedLog {
  readonly blocks: DurableBlock[] = [];
  /** For each log block, the current term of the first replica that applied the block. The block was committed in that term or earlier. */
  private readonly appliedInTerm: number[] = [];
  private readonly byFirstIndex = new Map<number, DurableBlock>();
  private readonly checkedUpTo = new Map<number, number>();

  constructor(
    private readonly report: Report,
    /** Called the first time that any replica applies a block. */
    private readonly onCommitted: (block: DurableBlock, replica: number) => void = () => {},
  ) {}

  get lastIndex(): number {
    return this.blocks[this.blocks.length - 1]?.lastIndex ?? 0;
  }

  /** Total number of committed log entries, including Raft's internal entries. */
  get entries(): number {
    return this.lastIndex;
  }

  /** Returns the last block known to have been committed before this term. */
  lastBefore(term: number): DurableBlock | undefined {
    let at = this.blocks.length - 1;
    while (at >= 0 && (this.appliedInTerm[at] ?? 0) >= term) at--;
    return this.blocks[at];
  }

  blockStartingAt(index: number): DurableBlock | undefined {
    return this.byFirstIndex.get(index);
  }

  /** Forgets how much of a restarted replica's log has been checked, so that its entire log is checked again. */
  forget(replica: number): void {
    this.checkedUpTo.delete(replica);
  }

  /** `log` is a durable log that has the blocks that the replica has applied; see `durableCopyOf`. */
  onApplied(replica: number, term: number, log: DurableLog, appliedIndex: number): void {
    const from = this.checkedUpTo.get(replica) ?? 0;
    if (appliedIndex <= from) return;
    this.checkedUpTo.set(replica, appliedIndex);
    const first = log.blocks[0];
    if (first === undefined) return;
    const start = Math.max(from + 1, first.firstIndex);
    let at = start > log.lastIndex ? log.blocks.length : log.blocks.findIndex((block) => block.lastIndex >= start);
    for (; at >= 0 && at < log.blocks.length; at++) {
      const block = log.blocks[at];
      if (block === undefined || block.firstIndex > appliedIndex) break;
      this.compare(replica, term, block, appliedIndex);
    }
  }

  private compare(replica: number, term: number, block: DurableBlock, appliedIndex: number): void {
    if (block.lastIndex > appliedIndex) {
      this.report(
        'state machine safety',
        `replica ${replica} applied up to index ${appliedIndex}, in the middle of block ${block.firstIndex}–${block.lastIndex}`,
      );
      return;
    }
    const known = this.byFirstIndex.get(block.firstIndex);
    if (known !== undefined) {
      if (known.chain !== block.chain) {
        this.report(
          'state machine safety',
          `replica ${replica} applied a block of term ${block.term} at index ${block.firstIndex}, but a different block of term ${known.term} was already applied there`,
        );
      }
      return;
    }
    if (block.firstIndex <= this.lastIndex) {
      this.report(
        'state machine safety',
        `replica ${replica} applied a block that starts at index ${block.firstIndex}, inside an already applied block`,
      );
      return;
    }
    // Skip this block for now if there is a gap before it. A gap occurs if the first replica to commit an earlier block exited before its
    // log was checked. Another replica's log will fill the gap.
    if (block.firstIndex !== this.lastIndex + 1) {
      this.checkedUpTo.delete(replica);
      return;
    }
    const last = this.blocks[this.blocks.length - 1];
    if (last !== undefined && last.chain !== block.previousChain) {
      this.report(
        'state machine safety',
        `replica ${replica} applied a block at index ${block.firstIndex} that does not chain to the previously applied block`,
      );
      return;
    }
    this.blocks.push(block);
    this.appliedInTerm.push(term);
    this.byFirstIndex.set(block.firstIndex, block);
    this.onCommitted(block, replica);
  }
}
