import { write, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

/** Maximum log output buffered for a slow reader, in characters. Further lines are dropped. */
const BACKLOG_MAX = 4 * 1024 * 1024;
/** The capacity of a pipe on Linux. */
const CHUNK_MAX = 64 * 1024;
/** The delay before a write to a full pipe is retried. It doubles while the pipe stays full. */
const RETRY_MS = { min: 1, max: 100 } as const;
/** `drain` gives up after this long without progress, and after this long in total. */
const DRAIN_MS = { stalled: 1_000, total: 5_000 } as const;
/** The longest time for which `flush` waits for a full pipe. */
const FLUSH_MS = 250;

/**
 * Writes log lines to a file descriptor through a bounded buffer. Writes use the thread pool, so that even a blocking descriptor cannot
 * stall the event loop. A pipe or socket should be non-blocking, because a process cannot exit while one of its threads is in a write.
 */
export class LogOutput {
  private readonly lines: string[] = [];
  private length = 0;
  /** The rest of a chunk that the descriptor has not accepted. It precedes `lines`. */
  private unwritten: Buffer | null = null;
  private isWriting = false;
  private progressAtMs = 0;
  private dropped = 0;

  /** @param onDropped Receives the number of dropped lines, after the reader has caught up. */
  constructor(
    private readonly fd: number,
    private readonly onDropped: (lines: number) => void,
  ) {}

  /** Queues complete lines. Returns false if they were dropped because the buffer is full. */
  write(text: string): boolean {
    if (this.length + text.length > BACKLOG_MAX) {
      this.dropped += text.split('\n').length - 1;
      return false;
    }
    this.lines.push(text);
    this.length += text.length;
    if (!this.isWriting) {
      this.isWriting = true;
      this.progressAtMs = performance.now();
      // If the caller exits right away, the line is still in the buffer, where `flush` finds it.
      queueMicrotask(() => this.writeNext());
    }
    return true;
  }

  /** Resolves with true after everything has been written, or with false if the reader is too slow. */
  async drain(): Promise<boolean> {
    const endMs = performance.now() + DRAIN_MS.total;
    while (this.isWriting) {
      await sleep(RETRY_MS.min);
      if (performance.now() > Math.min(endMs, this.progressAtMs + DRAIN_MS.stalled)) break;
    }
    return !this.isWriting;
  }

  /** Writes the buffer synchronously, as far as the reader accepts it in time. A write that is in progress may appear later. */
  flush(): void {
    const endMs = performance.now() + FLUSH_MS;
    for (let chunk = this.takeChunk(); chunk !== null; chunk = this.takeChunk()) {
      try {
        this.keep(chunk, writeSync(this.fd, chunk));
      } catch (error) {
        this.keep(chunk, 0);
        if (!isFull(error) || performance.now() > endMs) return;
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS.min);
      }
    }
  }

  private writeNext(retryMs: number = RETRY_MS.min): void {
    const chunk = this.takeChunk();
    this.isWriting = chunk !== null;
    if (chunk === null) return;
    write(this.fd, chunk, (error, written) => {
      if (isFull(error)) {
        this.keep(chunk, 0);
        setTimeout(() => this.writeNext(Math.min(RETRY_MS.max, 2 * retryMs)), retryMs).unref();
        return;
      }
      // After any other error, such as a closed pipe or a full disk, the chunk is dropped and the process continues.
      if (error === null) this.keep(chunk, written);
      else this.dropped += chunk.toString().split('\n').length - 1;
      this.progressAtMs = performance.now();
      if (error === null && this.dropped > 0 && this.length < BACKLOG_MAX / 2) {
        this.onDropped(this.dropped);
        this.dropped = 0;
      }
      this.writeNext();
    });
  }

  private takeChunk(): Buffer | null {
    const { unwritten, lines } = this;
    this.unwritten = null;
    if (unwritten !== null || lines.length === 0) return unwritten;
    let [count, length] = [0, 0];
    while (count < lines.length && length < CHUNK_MAX) length += lines[count++]?.length ?? 0;
    this.length -= length;
    return Buffer.from(lines.splice(0, count).join(''));
  }

  /** `flush` may have kept a later chunk while this one was being written. */
  private keep(chunk: Buffer, written: number): void {
    if (written < chunk.length)
      this.unwritten = Buffer.concat([chunk.subarray(written), ...(this.unwritten === null ? [] : [this.unwritten])]);
  }
}

function isFull(error: unknown): boolean {
  return (error as NodeJS.ErrnoException | null)?.code === 'EAGAIN';
}
