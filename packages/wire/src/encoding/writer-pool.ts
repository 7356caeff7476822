import { ByteWriter } from './byte-writer';

const INITIAL_BYTES = 512;
/**
 * Limits on the number of pooled writers and on the total size of their buffers. The pool also keeps writers with large buffers, so that a
 * buffer does not have to grow again for each large frame.
 */
const KEPT_MAX = 64;
const KEPT_BYTES_MAX = 8 * 1024 * 1024;

/**
 * A LIFO pool of writers. The most recently used writer is reused first, because its buffer is likely to be in the CPU cache and to have
 * the right size.
 */
export class WriterPool {
  private readonly writers: ByteWriter[] = [];
  private bytes = 0;

  take(): ByteWriter {
    const writer = this.writers.pop();
    if (writer === undefined) return new ByteWriter(INITIAL_BYTES);
    this.bytes -= writer.bufferSize;
    return writer;
  }

  /** Returns a writer to the pool. The writer must be empty. */
  release(writer: ByteWriter): void {
    if (this.writers.length >= KEPT_MAX || this.bytes + writer.bufferSize > KEPT_BYTES_MAX) return;
    this.writers.push(writer);
    this.bytes += writer.bufferSize;
  }
}
