import type { HistoryDisk } from './history-disk';
import { HistoryFiles } from './history-files';

/** Delays before the directory is opened again after a failure. The delay doubles while failures follow each other. */
const RETRY_MS_MIN = 1_000;
const RETRY_MS_MAX = 60_000;

export interface DirectoryEvents {
  onOpened(files: HistoryFiles): void;
  onFailed(error: Error): void;
}

/**
 * Keeps the history directory open. After an I/O error, the writer's view of the files may be wrong, so it is dropped, and the directory is
 * read again later as if the process had restarted.
 */
export class HistoryDirectory {
  /** Null from a failure until the directory has been opened again. */
  files: HistoryFiles | null = null;
  /** The opening or closing that is in progress. */
  private transition: Promise<void> | null = null;
  private nowMs = 0;
  private failedMs = -Infinity;
  private retryMs = RETRY_MS_MIN;

  constructor(
    private readonly disk: HistoryDisk,
    private readonly events: DirectoryEvents,
  ) {}

  /** Opens the directory now, unless it is open. Never rejects; `files` stays null after a failure. */
  async open(): Promise<void> {
    while (this.transition !== null) await this.transition;
    if (this.files === null) await this.begin(this.load());
  }

  /** Retries after a failure, once the delay has passed. */
  poll(nowMs: number): void {
    this.nowMs = nowMs;
    if (this.files === null && this.transition === null && nowMs >= this.failedMs + this.retryMs) void this.open();
  }

  fail(error: Error): void {
    const { files } = this;
    if (files === null) return;
    this.files = null;
    void this.begin(files.queue.end());
    this.noteFailure(error);
  }

  /** `finish` may queue last operations. */
  async close(finish: (files: HistoryFiles) => void): Promise<void> {
    while (this.transition !== null) await this.transition;
    const { files } = this;
    if (files === null) return;
    finish(files);
    await files.queue.end();
  }

  private async load(): Promise<void> {
    try {
      const files: HistoryFiles = await HistoryFiles.open(this.disk, (error) => {
        if (this.files === files) this.fail(error);
      });
      this.files = files;
      this.events.onOpened(files);
    } catch (error) {
      this.noteFailure(error as Error);
    }
  }

  private begin(work: Promise<void>): Promise<void> {
    const transition: Promise<void> = work.then(() => {
      if (this.transition === transition) this.transition = null;
    });
    this.transition = transition;
    return transition;
  }

  private noteFailure(error: Error): void {
    this.retryMs = this.nowMs - this.failedMs > 2 * RETRY_MS_MAX ? RETRY_MS_MIN : Math.min(RETRY_MS_MAX, 2 * this.retryMs);
    this.failedMs = this.nowMs;
    this.events.onFailed(error);
  }
}
