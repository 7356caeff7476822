import type { TailMarkerFile } from '../ports';
import type { MemoryDiskOptions } from './memory-key-value-store';

interface QueuedWrite {
  readonly content: Uint8Array;
  readonly sync: boolean;
  readonly done: (error: Error | null) => void;
}

/**
 * An in-memory version of the tail marker file, which records the end of the log. After a crash, the file has the last synced content or
 * any content written later.
 */
export class MemoryTailMarkerFile implements TailMarkerFile {
  /** The content that `read` returns. */
  private current: Uint8Array | null = null;
  private durable: Uint8Array | null = null;
  /** Unsynced versions written after `durable`, oldest first. A crash may keep any one of them. */
  private unsynced: Uint8Array[] = [];
  private queue: QueuedWrite[] = [];
  private writing = false;
  private epoch = 0;
  private hanging = false;
  private held: (() => void)[] = [];
  private failure: { countdown: number; readonly error: Error } | null = null;

  /** Injected fault: acknowledge synced writes without making them durable. */
  skipSync = false;
  writes = 0;
  syncs = 0;

  constructor(private readonly options: MemoryDiskOptions) {}

  read(done: (error: Error | null, content: Uint8Array | null) => void): void {
    this.schedule('tailMarkerRead', false, 0, () => done(null, this.current));
  }

  write(content: Uint8Array, sync: boolean, done: (error: Error | null) => void): void {
    this.queue.push({ content: content.slice(), sync, done });
    if (!this.writing) this.startNext();
  }

  close(done: (error: Error | null) => void): void {
    this.schedule('close', false, 0, () => {
      this.makeDurable();
      done(null);
    });
  }

  // The members below inject faults.

  /** Simulates a power loss. 'all' keeps the newest content and 'none' the last synced content; the default is random. */
  crash(keep?: 'all' | 'none'): void {
    const head = this.writing ? this.queue[0] : undefined;
    const candidates: (Uint8Array | null)[] = [this.durable, ...this.unsynced];
    if (head !== undefined) candidates.push(head.content);
    const chosen = keep === 'all' ? candidates.length - 1 : keep === 'none' ? 0 : Math.floor(this.options.random() * candidates.length);
    this.current = candidates[chosen] ?? null;
    this.makeDurable();
    this.restart();
  }

  /** Simulates a process crash without a power loss. */
  kill(): void {
    const head = this.writing ? this.queue[0] : undefined;
    if (head !== undefined && this.options.random() < 0.5) this.accept(head.content);
    this.restart();
  }

  reopen(): void {
    this.restart();
  }

  failWrite(nth: number, error: Error): void {
    this.failure = { countdown: nth, error };
  }

  hang(): void {
    this.hanging = true;
  }

  resume(): void {
    this.hanging = false;
    const held = this.held;
    this.held = [];
    for (const run of held) run();
  }

  /** Simulates losing the file: both of the copies that it stores become unreadable. */
  lose(): void {
    this.current = null;
    this.makeDurable();
  }

  /** Overwrites the content, for example to simulate restoring an old copy of the file. */
  replace(content: Uint8Array | null): void {
    this.current = content;
    this.makeDurable();
  }

  content(): Uint8Array | null {
    return this.current;
  }

  private accept(content: Uint8Array): void {
    this.current = content;
    this.unsynced.push(content);
    // Limit the number of unsynced versions. A crash keeps only one version, so a bounded set of candidates is enough.
    if (this.unsynced.length > 16) this.unsynced.shift();
  }

  private makeDurable(): void {
    this.durable = this.current;
    this.unsynced = [];
  }

  private restart(): void {
    this.epoch += 1;
    this.queue = [];
    this.held = [];
    this.writing = false;
    this.hanging = false;
    this.failure = null;
  }

  private schedule(kind: 'tailMarkerRead' | 'tailMarkerWrite' | 'close', sync: boolean, bytes: number, run: () => void): void {
    const epoch = this.epoch;
    const alive = (): void => {
      if (epoch !== this.epoch) return;
      if (this.hanging) this.held.push(alive);
      else run();
    };
    this.options.schedule({ kind, sync, bytes }, alive);
  }

  private startNext(): void {
    const head = this.queue[0];
    if (head === undefined) return;
    this.writing = true;
    this.schedule('tailMarkerWrite', head.sync, head.content.length, () => {
      this.queue.shift();
      this.writing = false;
      head.done(this.execute(head));
      if (!this.writing) this.startNext();
    });
  }

  private execute(write: QueuedWrite): Error | null {
    if (this.failure !== null && --this.failure.countdown <= 0) {
      const { error } = this.failure;
      this.failure = null;
      return error;
    }
    this.writes += 1;
    this.accept(write.content);
    if (write.sync) {
      this.syncs += 1;
      if (!this.skipSync) this.makeDurable();
    }
    return null;
  }
}
