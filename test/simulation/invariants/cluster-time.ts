import { BlockBodyReader } from '@grove/wire';
import { bodyOfBlock, type DurableBlock } from '../environment/durable-log';
import type { Report } from '../violation';

/**
 * How far a timestamp may be ahead of true time. The margin allows for the drift of correct clocks, and for the skew that replicas tolerate
 * between their clocks.
 */
const AHEAD_MS_MAX = 4_000;

/**
 * Checks that neither the time recorded in the log nor znode timestamps run ahead of true time, provided that at most one replica's clock
 * is wrong. If all clocks are right, cluster time must never be corrected.
 */
export class ClusterTime {
  private offsetMs = 0;

  constructor(
    private readonly report: Report,
    private readonly trueTimeMs: () => number,
    private readonly areAllClocksRight: boolean,
  ) {}

  onCommitted(block: DurableBlock): void {
    if (block.type !== 'entries') return;
    const { timeMs, clockOffsetMs } = new BlockBodyReader(bodyOfBlock(block), 0);
    if (this.areAllClocksRight && (clockOffsetMs ?? 0) !== 0)
      this.report(
        'cluster time',
        `the block at index ${block.firstIndex} corrects the time by ${clockOffsetMs} ms, but all clocks are right`,
      );
    this.offsetMs = clockOffsetMs ?? this.offsetMs;
    const aheadMs = (timeMs ?? 0) + Math.max(0, this.offsetMs) - this.trueTimeMs();
    if (aheadMs > AHEAD_MS_MAX)
      this.report('cluster time', `the timestamp of the block at index ${block.firstIndex} is ${aheadMs.toFixed(0)} ms ahead`);
  }
}
