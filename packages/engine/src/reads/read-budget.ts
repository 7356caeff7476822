import type { Context } from '../context';
import { RoundRobinQueue } from '../round-robin-queue';

/** Read budget per tick. One unit is a simple read of about 2 µs, so the budget is about 8 ms. */
export const READ_WORK_PER_TICK = 4_000;
/**
 * One unit of the read budget is charged for this many znodes scanned (`ROWS_PER_UNIT`), or for this many response bytes
 * (`BYTES_PER_UNIT`).
 */
const ROWS_PER_UNIT = 16;
const BYTES_PER_UNIT = 16 * 1024;

/** Returns the cost of a read in budget units. */
export function readWork(rows: number, responseBytes: number): number {
  return 1 + rows / ROWS_PER_UNIT + responseBytes / BYTES_PER_UNIT;
}

/**
 * Per-session rate limit for reads that block the apply loop. A read blocks the loop if it must run before a later write of the same
 * session is applied. The limit corresponds to scanning 1,000,000 znodes per second. Further reads are rejected.
 */
const BLOCKING_WORK_PER_SECOND = 62_500;
/** Per-tick limit for reads that block the apply loop. */
export const BLOCKING_WORK_PER_TICK = READ_WORK_PER_TICK / 2;

/** Limits how long one session's reads may block the apply loop. */
export class BlockingReadAllowance {
  private sinceMs = 0;
  private work = 0;

  spend(work: number): void {
    this.work += work;
  }

  isSpent(nowMs: number): boolean {
    if (nowMs - this.sinceMs >= 1_000) {
      this.sinceMs = nowMs;
      this.work = 0;
    }
    return this.work >= BLOCKING_WORK_PER_SECOND;
  }
}

/** A reader that ran out of read budget and continues in a later tick. */
export interface WaitingReader {
  /** The identity that the reader belongs to. */
  readonly identity: string;
  drain(): void;
}

/**
 * The per-tick budget for all reads, counted in work units instead of time. The budget is needed because one frame can hold thousands of
 * expensive reads. When the budget is spent, readers wait. Identities take turns, and so do the readers of one identity.
 * In each tick, the waiting readers share one full budget and new readers share another, so neither group starves the other.
 */
export class ReadBudget {
  private work = 0;
  private readonly waiting = new RoundRobinQueue<WaitingReader>();

  constructor(private readonly context: Context) {}

  /** True if this tick's budget is used up, so no further read may start. A read that has started may exceed the budget. */
  get isSpent(): boolean {
    return this.work >= READ_WORK_PER_TICK;
  }

  spend(work: number): void {
    this.work += work;
  }

  wait(reader: WaitingReader): void {
    this.context.requestFlush();
    this.waiting.add(reader.identity, reader);
  }

  forget(reader: WaitingReader): void {
    this.waiting.delete(reader);
  }

  /** Resumes waiting readers at the end of a tick, oldest first. */
  end(): void {
    this.work = 0;
    for (let left = this.waiting.size; left > 0 && !this.isSpent; left -= 1) this.waiting.shift()?.drain();
    this.work = 0;
    if (this.waiting.size > 0) this.context.requestFlush();
  }
}
