/** Describes a pending operation on an in-memory disk, so that the simulator can choose its latency. */
export interface DiskOperation {
  readonly kind: 'batch' | 'clear' | 'get' | 'scan' | 'close' | 'tailMarkerRead' | 'tailMarkerWrite' | 'journalRead' | 'journalWrite';
  readonly sync: boolean;
  /** Number of bytes that the operation writes, or 0 if it writes nothing. */
  readonly bytes: number;
}

/** Schedules `run`. Must never call it synchronously. */
export type DiskScheduler = (operation: DiskOperation, run: () => void) => void;

/** A scheduler that queues callbacks until the test runs them. */
export class CallbackQueue {
  private readonly due: { readonly operation: DiskOperation; readonly run: () => void }[] = [];

  readonly schedule: DiskScheduler = (operation, run) => {
    this.due.push({ operation, run });
  };

  get length(): number {
    return this.due.length;
  }

  /** Runs the oldest callback. Returns false if the queue is empty. */
  runOne(): boolean {
    const next = this.due.shift();
    next?.run();
    return next !== undefined;
  }

  /** Runs callbacks until the queue is empty. Throws after `limit` callbacks. */
  runAll(limit = 1_000_000): void {
    for (let n = 0; this.runOne(); n++) if (n >= limit) throw new Error('the callback queue did not drain');
  }
}
