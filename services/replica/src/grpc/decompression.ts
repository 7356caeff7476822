import { gunzip, inflate } from 'node:zlib';

/** The decompressed message, or the reason for failure. */
export type Decompressed = Buffer | 'too long' | 'malformed';

type Decompress = typeof gunzip;

/** Supported message encodings and their decompressors. Null means uncompressed. */
export const encodings: ReadonlyMap<string, Decompress | null> = new Map([
  ['identity', null],
  ['gzip', gunzip],
  ['deflate', inflate],
]);

interface Task {
  readonly decompress: Decompress;
  readonly message: Buffer;
  readonly bytesMax: number;
  readonly isNeeded: () => boolean;
  readonly done: (message: Decompressed) => void;
}

/**
 * Decompresses messages off the event loop, because a small message can expand greatly. Only one task runs at a time, to leave the thread
 * pool free for storage. A connection is not read while its task is waiting, so the queue holds at most one task per connection.
 */
export class DecompressionQueue {
  private tasks: Task[] = [];
  private head = 0;
  private isBusy = false;

  add(task: Task): void {
    this.tasks.push(task);
    this.next();
  }

  private next(): void {
    if (this.isBusy) return;
    const task = this.take();
    if (task === undefined) return;
    this.isBusy = true;
    const { decompress, message, bytesMax, done } = task;
    decompress(message, { maxOutputLength: bytesMax, chunkSize: CHUNK_BYTES }, (error, plain) => {
      this.isBusy = false;
      done(error === null ? plain : 'code' in error && error.code === 'ERR_BUFFER_TOO_LARGE' ? 'too long' : 'malformed');
      this.next();
    });
  }

  /** Returns the next task whose call is still active. */
  private take(): Task | undefined {
    for (let task = this.tasks[this.head]; task !== undefined; task = this.tasks[this.head]) {
      this.head += 1;
      if (this.head === this.tasks.length || this.head === 1_024) {
        this.tasks = this.tasks.slice(this.head);
        this.head = 0;
      }
      if (task.isNeeded()) return task;
      task.done('malformed');
    }
    return undefined;
  }
}

/** zlib's output chunk size. Most messages fit in one chunk. */
const CHUNK_BYTES = 16_384;
