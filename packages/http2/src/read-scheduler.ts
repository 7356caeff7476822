/** Time that all connections together may spend reading in one event loop iteration. */
const TIME_SLICE_MS = 10;

/** A connection with buffered input. */
export interface Reader {
  /** Reads until no input is left or the scheduler's `isOver` becomes true. */
  resumeReading(): void;
}

/**
 * Shares read time fairly among untrusted connections. Node.js reads up to 2 MB per connection in one event loop iteration, and handling
 * that input can take a long time. A connection with input left when the time slice ends goes to the back of the queue for the next
 * iteration.
 */
export class ReadScheduler {
  private waiting: Reader[] = [];
  private usedMs = 0;
  private startMs = 0;
  private isReading = false;
  private isScheduled = false;

  /** True if the current time slice is used up. The value is accurate both before and during a call to `read`. */
  get isOver(): boolean {
    const usedMs = this.isReading ? this.usedMs + performance.now() - this.startMs : this.usedMs;
    return usedMs >= TIME_SLICE_MS;
  }

  /** True if no reader is queued and time remains in the slice. */
  get isFree(): boolean {
    return this.waiting.length === 0 && !this.isOver;
  }

  /** Runs the reader now, and counts its running time against the current time slice. */
  read(reader: Reader): void {
    this.isReading = true;
    this.startMs = performance.now();
    try {
      reader.resumeReading();
    } finally {
      this.usedMs += performance.now() - this.startMs;
      this.isReading = false;
      if (this.usedMs >= TIME_SLICE_MS) this.schedule();
    }
  }

  /** Queues `reader` for a later event loop iteration. The reader must not be queued already. */
  later(reader: Reader): void {
    this.waiting.push(reader);
    this.schedule();
  }

  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    setImmediate(this.runQueued);
  }

  private readonly runQueued = (): void => {
    this.isScheduled = false;
    this.usedMs = 0;
    const { waiting } = this;
    this.waiting = [];
    let taken = 0;
    for (; taken < waiting.length && !this.isOver; taken += 1) {
      const reader = waiting[taken];
      if (reader !== undefined) this.read(reader);
    }
    if (taken < waiting.length) this.waiting = waiting.slice(taken).concat(this.waiting);
    if (this.waiting.length > 0) this.schedule();
  };
}
