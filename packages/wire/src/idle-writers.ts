import { ByteWriter } from './byte-writer';

const FIRST_BYTES = 512;
/**
 * Limits on the number and total buffer size of pooled writers. Large buffers are kept so that repeated large frames need not regrow them.
 */
const KEPT_MAX = 64;
const KEPT_BYTES_MAX = 8 * 1024 * 1024;

/** A LIFO pool of writers. The most recently used writer is likely to be in the CPU cache and of the right size. */
export class IdleWriters {
  private readonly writers: ByteWriter[] = [];
  private bytes = 0;

  take(): ByteWriter {
    const writer = this.writers.pop();
    if (writer === undefined) return new ByteWriter(FIRST_BYTES);
    this.bytes -= writer.room;
    return writer;
  }

  /** Returns a writer to the pool. The writer must be empty. */
  give(writer: ByteWriter): void {
    if (this.writers.length >= KEPT_MAX || this.bytes + writer.room > KEPT_BYTES_MAX) return;
    this.writers.push(writer);
    this.bytes += writer.room;
  }
}
