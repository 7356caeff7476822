import type { Context } from '../context';

/** The work per poll, in bytes of hashing. */
const STEP_BYTES = 512 * 1024;
/** If this many entries were applied since the last poll, a step does an eighth of the work. Frequent snapshots then verify the items. */
const BUSY_ENTRIES = 500;
/** A small state is verified once per this interval. */
const PASS_INTERVAL_MS = 1_000;

/** Verifies the state in memory in the background, a bounded part at a time (P11). */
export class MemoryScrubber {
  private dueMs = 0;
  private lastZxid = 0;
  private passStartMs: number | null = null;

  constructor(private readonly context: Context) {}

  /** Verifies a part of the state, if a pass is due. Returns true while that pass is incomplete. */
  poll(nowMs: number): boolean {
    const { divergence, tree } = this.context;
    const isBusy = tree.appliedZxid - this.lastZxid >= BUSY_ENTRIES;
    this.lastZxid = tree.appliedZxid;
    if (nowMs < this.dueMs) return false;
    this.passStartMs ??= nowMs;
    try {
      if (!tree.verify(isBusy ? STEP_BYTES / 8 : STEP_BYTES)) return true;
      this.dueMs = this.passStartMs + PASS_INTERVAL_MS;
      this.passStartMs = null;
    } catch (cause) {
      // Following a corrupted reference can throw any error.
      divergence.onCorrupted(cause);
    }
    return this.passStartMs !== null;
  }
}
