import { setImmediate } from 'node:timers/promises';
import { ErrorCode } from '@grove/wire';
import { HistoryError } from '../history-error';

/** A query yields to the event loop after running for this long. Each file read of another query may wait for one turn. */
const TURN_MS = 5;
/** A loop over znodes calls `pause` once per this many iterations. */
export const PAUSE_INTERVAL = 2048;

/** Limits the memory that a query holds, and the time for which it blocks the event loop. */
export class QueryBudget {
  usedBytes = 0;
  private tickStartMs = performance.now();

  constructor(readonly maxBytes: number) {}

  /** Accounts for memory that is taken or, if `bytes` is negative, released. Throws LISTTOOLONG beyond the limit. */
  charge(bytes: number): void {
    this.usedBytes += bytes;
    if (this.usedBytes > this.maxBytes) throw memoryExceeded(this.maxBytes);
  }

  /** Visits all items, pausing regularly. */
  async forEach<Item>(items: readonly Item[], visit: (item: Item) => void): Promise<void> {
    for (let start = 0; start < items.length; start += PAUSE_INTERVAL) {
      await this.pause();
      for (const item of items.slice(start, start + PAUSE_INTERVAL)) visit(item);
    }
  }

  async pause(): Promise<void> {
    if (performance.now() - this.tickStartMs < TURN_MS) return;
    await setImmediate();
    this.tickStartMs = performance.now();
  }
}

function memoryExceeded(maxBytes: number): HistoryError {
  return new HistoryError(
    ErrorCode.LISTTOOLONG,
    `the query needs more than ${maxBytes} bytes of memory; query a smaller subtree, or raise --history-query-memory-bytes`,
  );
}
