import type { Head } from '../format/head-codec';
import type { Timeline } from '../format/timeline';

/** Cloudflare R2 and Google Cloud Storage allow one write per second to a key. */
const SPACING_MS = 1_100;
/** A versioned bucket keeps every write, so the head is rewritten only this often on average. Unused writes accumulate up to `BURST`. */
const AVERAGE_MS = 30_000;
const BURST = 10;

export interface Timers {
  /** Returns the monotonic time. */
  nowMs(): number;
  pause(ms: number): Promise<void>;
}

/** Writes the head of one term, at a limited rate. A recovery uses the log beyond the head too, so a late head loses no data. */
export class HeadWriter {
  /** The last head that was stored. */
  written: Head | null = null;
  private writtenMs = -Infinity;
  private attemptedMs = -Infinity;
  /** The time from which `BURST` writes are available again. */
  private refilledMs = -Infinity;

  constructor(
    private readonly timeline: Timeline,
    private readonly term: number,
    private readonly timers: Timers,
  ) {}

  async writeIfDue(head: Head): Promise<void> {
    const { written } = this;
    const nowMs = this.timers.nowMs();
    if (nowMs - this.attemptedMs < SPACING_MS) return;
    const dueMs = written?.index === head.index ? Infinity : this.refilledMs - (BURST - 1) * AVERAGE_MS;
    if (written?.snapshot !== head.snapshot || nowMs >= Math.min(dueMs, this.writtenMs + AVERAGE_MS)) await this.write(head);
  }

  async writeIfChanged(head: Head): Promise<void> {
    if (this.written?.index === head.index && this.written.snapshot === head.snapshot) return;
    await this.timers.pause(Math.max(0, this.attemptedMs + SPACING_MS - this.timers.nowMs()));
    await this.write(head);
  }

  private async write(head: Head): Promise<void> {
    try {
      await this.timeline.writeHead(this.term, head);
    } finally {
      this.attemptedMs = this.timers.nowMs();
    }
    const isChanged = this.written?.index !== head.index || this.written.snapshot !== head.snapshot;
    this.written = head;
    this.writtenMs = this.attemptedMs;
    // A head that only reports the passing of time must not keep the burst from refilling.
    if (!isChanged) return;
    this.refilledMs = Math.min(Math.max(this.refilledMs, this.attemptedMs) + AVERAGE_MS, this.attemptedMs + BURST * AVERAGE_MS);
  }
}
