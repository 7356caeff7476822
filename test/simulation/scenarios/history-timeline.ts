import { ReferenceHistory, type ReferenceRecovery } from '@grove/history/testing/reference-history';
import type { Block } from '@grove/raft';
import type { HistoryPoint } from '@grove/wire';

/** The committed log of the current cluster and of those that it was recovered from, and its replay on the reference tree. */
export class Timeline {
  reference = new ReferenceHistory([]);
  /** The zxid of the first state of the current cluster. */
  firstZxid = 0;
  /** The moments of all earlier clusters, which no query may answer. */
  readonly abandoned: HistoryPoint[] = [];
  private steps: (Block | ReferenceRecovery)[] = [];
  /** The simulated time at which a replica first applied each block. */
  private readonly applied: { readonly zxid: number; readonly atMs: number }[] = [];

  get lastZxid(): number {
    return this.reference.blockEnds.at(-1)?.zxid ?? 0;
  }

  /** Adds a block that a replica has applied, unless another replica was first. */
  add(block: Block, atMs: number): void {
    if (block.firstIndex !== this.lastZxid + 1) return;
    this.steps.push(block);
    this.reference.append(block);
    this.applied.push({ zxid: block.lastIndex, atMs });
  }

  /** Abandons the writes after `keptZxid`. `tail` ends at that zxid, and may contain blocks that were never committed. */
  rewind(keptZxid: number, tail: readonly Block[]): void {
    this.abandoned.push(...this.reference.blockEnds.filter(({ timeMs }) => timeMs > 0).slice(-20));
    const end = (tail[0]?.firstIndex ?? keptZxid + 1) - 1;
    this.steps = [...this.steps.filter((step) => ('sequenceFloor' in step ? step.zxid : step.lastIndex) <= end), ...tail];
    this.reference = new ReferenceHistory([]);
    for (const step of this.steps) {
      if ('sequenceFloor' in step) this.reference.recover(step);
      else this.reference.append(step);
    }
  }

  /** Begins a new cluster. */
  recover(recovery: ReferenceRecovery): void {
    this.abandoned.push({ zxid: this.lastZxid, timeMs: recovery.timeMs - 1 });
    this.steps.push(recovery);
    this.reference.recover(recovery);
    this.firstZxid = recovery.zxid;
    this.applied.length = 0;
  }

  /** Returns the last zxid whose timestamp is at most `timeMs`. */
  zxidAt(timeMs: number): number {
    return this.reference.blockEnds.filter((end) => end.timeMs <= timeMs).at(-1)?.zxid ?? 0;
  }

  /** Returns the newest zxid that any replica had applied at a simulated time. */
  appliedAt(atMs: number): number {
    return this.applied.filter((each) => each.atMs <= atMs).at(-1)?.zxid ?? this.firstZxid;
  }
}
