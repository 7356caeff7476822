import type { KeyValueOp, KeyValueStore } from './ports';

/** A queued write request. */
export interface WriteJob {
  readonly ops: readonly KeyValueOp[];
  readonly sync: boolean;
  readonly written: (() => void) | null;
  readonly done: ((error: Error | null) => void) | null;
  /** Number of steps that must finish before `done` runs: the batch itself, plus one per `wait` call. */
  outstanding: number;
}

/** Maximum total size of the values combined into one batch, in bytes. */
const BATCH_BYTES_MAX = 8 * 1024 * 1024;

/**
 * Group commit for a key-value store. One batch is in flight at a time, and writes that arrive meanwhile are combined into the next, so a
 * slow fsync leads to a larger batch instead of a queue of fsyncs. `done` callbacks run in call order.
 */
export class WriteQueue {
  private pending: WriteJob[] = [];
  private inFlight: readonly WriteJob[] = [];
  /** Jobs whose `done` has not run yet, in call order. */
  private incomplete: WriteJob[] = [];
  private failed = false;
  /** Set once graceful shutdown has begun. Later writes are ignored. */
  private ending: { readonly done: () => void; isOver: boolean } | null = null;

  constructor(
    private readonly kv: KeyValueStore,
    /** Called on a failure if no caller is waiting to receive the error. */
    private readonly onBackgroundFailure: (error: Error) => void,
  ) {}

  /** Queues a write. `written` runs when the batch has been written, and `done` when the job has no outstanding steps. */
  write(ops: readonly KeyValueOp[], sync: boolean, written: (() => void) | null, done: ((error: Error | null) => void) | null): WriteJob {
    const job: WriteJob = { ops, sync, written, done, outstanding: 1 };
    if (this.ending !== null) return job;
    this.incomplete.push(job);
    this.pending.push(job);
    if (this.inFlight.length === 0) this.writeNext();
    return job;
  }

  /**
   * Starts a graceful shutdown, and calls `done` once all queued writes have finished or failed. Later writes are ignored and never
   * complete, because an error from the closed store would look like a disk failure.
   */
  end(done: () => void): void {
    this.ending ??= { done, isOver: false };
    this.finishIfDrained();
  }

  private finishIfDrained(): void {
    const { ending } = this;
    if (ending === null || ending.isOver || (!this.failed && this.inFlight.length + this.pending.length > 0)) return;
    ending.isOver = true;
    ending.done();
  }

  /**
   * Reserves a position in the callback order for work that does not start with a batch. Pass the returned job to `complete` when the work
   * is finished.
   */
  reserve(done: (error: Error | null) => void): WriteJob {
    const job: WriteJob = { ops: [], sync: true, written: null, done, outstanding: 1 };
    this.incomplete.push(job);
    return job;
  }

  /** Adds a step that the job must wait for. Finish the step with `complete`. */
  wait(job: WriteJob): void {
    job.outstanding += 1;
  }

  complete(job: WriteJob): void {
    job.outstanding -= 1;
    while (!this.failed) {
      const head = this.incomplete[0];
      if (head === undefined || head.outstanding > 0) return;
      this.incomplete.shift();
      head.done?.(null);
    }
  }

  /** Fails all waiting jobs and stops writing. Only the first error is reported. */
  fail(error: Error): void {
    if (this.failed) return;
    this.failed = true;
    const waiting = this.incomplete;
    this.incomplete = [];
    this.pending = [];
    // If no caller is waiting, report the error as a background failure. If the error went unreported, the process would keep running but
    // never complete another write.
    if (!waiting.some((job) => job.done !== null)) this.onBackgroundFailure(error);
    for (const job of waiting) job.done?.(error);
    this.finishIfDrained();
  }

  private writeNext(): void {
    if (this.failed || this.pending.length === 0) return;
    let bytes = 0;
    let count = 0;
    let sync = false;
    const ops: KeyValueOp[] = [];
    for (const job of this.pending) {
      for (const op of job.ops) bytes += op.type === 'put' ? op.value.length : 0;
      if (count > 0 && bytes > BATCH_BYTES_MAX) break;
      for (const op of job.ops) ops.push(op);
      sync ||= job.sync;
      count += 1;
    }
    const jobs = this.pending.splice(0, count);
    this.inFlight = jobs;
    this.kv.batch(ops, sync, (error) => {
      this.inFlight = [];
      if (error !== null) return this.fail(error);
      if (this.failed) return;
      for (const job of jobs) job.written?.();
      // Start the next batch before running the callbacks, so that the disk is not idle while they run.
      if (this.inFlight.length === 0) this.writeNext();
      for (const job of jobs) this.complete(job);
      this.finishIfDrained();
    });
  }
}
