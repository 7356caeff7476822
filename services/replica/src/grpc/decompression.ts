import { gunzip, inflate } from 'node:zlib';
import { SerialQueue } from '@grove/storage';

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

const queue = new SerialQueue();

/**
 * Decompresses messages off the event loop, because a small message can expand greatly. Only one task runs at a time, to leave the thread
 * pool free for storage. A connection is not read while its task is waiting, so the queue holds at most one task per connection.
 */
export function queueDecompression({ decompress, message, bytesMax, isNeeded, done }: Task): void {
  // The next task starts on a new stack, because thousands of tasks in a row may be skipped.
  queue.run((next) => {
    const finish = (result: Decompressed): void => {
      process.nextTick(next);
      done(result);
    };
    if (!isNeeded()) finish('malformed');
    else
      decompress(message, { maxOutputLength: bytesMax, chunkSize: CHUNK_BYTES }, (error, plain) =>
        finish(error === null ? plain : 'code' in error && error.code === 'ERR_BUFFER_TOO_LARGE' ? 'too long' : 'malformed'),
      );
  });
}

/** zlib's output chunk size. Most messages fit in one chunk. */
const CHUNK_BYTES = 16_384;
