import { HistoryError, type BlockSource, type SegmentRetention } from '@grove/history';
import type { Block } from '@grove/raft';
import { ErrorCode } from '@grove/wire';
import type { Schedule } from './history-disk';

/** Stands in for RocksDB's files: the applied blocks in a replica's log, and those that its history retains after a compaction. */
export class SimulatedSegments implements BlockSource {
  private isEnabled = false;
  private live: Block[] = [];
  private readonly retained = new Set<Block>();

  /** `logStart` returns the index up to which the log is compacted. */
  constructor(private readonly logStart: () => number) {}

  onBlockApplied(block: Block): void {
    if (this.find(this.liveBlocks(), block) !== undefined) return;
    this.live.push(block);
    if (this.isEnabled) this.retained.add(block);
  }

  retains(text: string): boolean {
    return [...this.retained].some(({ bytes }) => Buffer.from(bytes).includes(text));
  }

  /** Returns one process's control of the retention. */
  port(schedule: Schedule): SegmentRetention {
    const drop = (index: number): void => {
      for (const block of this.retained) if (block.lastIndex < index) this.retained.delete(block);
    };
    return {
      bytes: () => [...this.retained].reduce((sum, { bytes }) => sum + bytes.length, 0),
      enable: () =>
        schedule(() => {
          if (!this.isEnabled) for (const block of this.liveBlocks()) this.retained.add(block);
          this.isEnabled = true;
        }),
      disable: () =>
        schedule(() => {
          this.isEnabled = false;
          drop(Infinity);
        }),
      dropBefore: (index) => schedule(() => drop(index)),
    };
  }

  block(reference: Pick<Block, 'firstIndex' | 'chain'>): Promise<Block> {
    const block = this.find([...this.liveBlocks(), ...this.retained], reference);
    if (block !== undefined) return Promise.resolve(block);
    return Promise.reject(new HistoryError(ErrorCode.COMPACTED, `the log block at zxid ${reference.firstIndex} is missing`));
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  private liveBlocks(): Block[] {
    const start = this.logStart();
    this.live = this.live.filter(({ lastIndex }) => lastIndex > start);
    return this.live;
  }

  private find(blocks: readonly Block[], { firstIndex, chain }: Pick<Block, 'firstIndex' | 'chain'>): Block | undefined {
    return blocks.find((block) => block.firstIndex === firstIndex && block.chain === chain);
  }
}
