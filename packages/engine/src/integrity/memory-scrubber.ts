import type { Context } from '../context';

/** The work per poll, in bytes of hashing. */
const STEP_BYTES = 512 * 1024;
/** If this many entries were applied since the last poll, a step does an eighth of the work. Frequent snapshots then verify the items. */
const BUSY_ENTRIES = 500;
/** A pass begins one second per step after the previous one, but no later than this. Only a large state is thus verified at the full rate. */
const PASS_INTERVAL_MS_MAX = 150_000;
const INTERVAL_MS_PER_STEP = 1_000;

/** Verifies the state in memory in the background, a bounded part at a time (P11). */
export class MemoryScrubber {
  private dueMs = 0;
  private lastZxid = 0;
  private pass: { readonly startMs: number; steps: number } | null = null;

  constructor(private readonly context: Context) {}

  /** Verifies a part of the state, if a pass is due. */
  poll(nowMs: number): void {
    const { divergence, tree } = this.context;
    const steps = tree.appliedZxid - this.lastZxid >= BUSY_ENTRIES ? 1 / 8 : 1;
    this.lastZxid = tree.appliedZxid;
    if (nowMs < this.dueMs) return;
    const pass = (this.pass ??= { startMs: nowMs, steps: 0 });
    pass.steps += steps;
    try {
      if (!tree.verify(steps * STEP_BYTES)) return;
      this.dueMs = pass.startMs + Math.min(PASS_INTERVAL_MS_MAX, Math.ceil(pass.steps) * INTERVAL_MS_PER_STEP);
      this.pass = null;
    } catch (cause) {
      // Following a corrupted reference can throw any error.
      divergence.onCorrupted(cause);
    }
  }
}
