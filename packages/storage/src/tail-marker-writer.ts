import type { TailMarkerFile } from './ports';
import { encodeTailMarker, type TailMarker } from './tail-marker-codec';

/**
 * Writes the tail marker (the file that records the term, the vote and the end of the log), one write at a time. Changes made during a
 * write go into the next write. Unsynced updates are delayed and coalesced, because writing the file through the thread pool for every log
 * block would add about 5% to the CPU cost of an unbatched client write.
 */
export class TailMarkerWriter {
  private readonly current: TailMarker;
  private dirty = false;
  private inFlight = false;
  private isScheduled = false;
  private hasFailed = false;
  /** Callbacks waiting for the next write, which will be synced. */
  private waiting: (() => void)[] = [];

  constructor(
    private readonly file: TailMarkerFile,
    first: TailMarker,
    private readonly onError: (error: Error) => void,
    /** Runs a callback after a short delay. */
    private readonly later: (run: () => void) => void,
  ) {
    this.current = { ...first };
  }

  get tailMarker(): TailMarker {
    return { ...this.current };
  }

  /**
   * Updates fields of the tail marker and schedules a write. If the `synced` callback is given, the write is synced to disk, and the
   * callback runs once the write is durable.
   */
  update(change: Partial<TailMarker>, synced: (() => void) | null): void {
    Object.assign(this.current, change);
    this.dirty = true;
    if (synced !== null) this.waiting.push(synced);
    if (this.inFlight) return;
    if (synced !== null) this.writeNext();
    else this.schedule();
  }

  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    this.later(() => {
      this.isScheduled = false;
      if (this.dirty && !this.inFlight) this.writeNext();
    });
  }

  private writeNext(): void {
    if (this.hasFailed) return;
    const served = this.waiting;
    this.waiting = [];
    this.dirty = false;
    this.inFlight = true;
    this.file.write(encodeTailMarker(this.current), served.length > 0, (error) => {
      this.inFlight = false;
      // The disk can no longer be trusted: stop writing and never call the waiting callbacks.
      if (error !== null) {
        this.hasFailed = true;
        return this.onError(error);
      }
      for (const call of served) call();
      if (!this.dirty || this.inFlight) return;
      if (this.waiting.length > 0) this.writeNext();
      else this.schedule();
    });
  }
}
