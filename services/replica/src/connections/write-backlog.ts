export interface ByteWritable {
  write(bytes: Uint8Array, written: () => void): unknown;
}

/** The total number of unsent bytes across all streams. */
export interface TotalBacklog {
  bytes: number;
}

/** A listener that is notified whenever the backlog falls below `below` bytes. */
export interface DrainListener {
  readonly below: number;
  notify(): void;
}

/**
 * Counts the bytes that have been written to a stream but have not yet left the process. Writes complete in order, so the class uses one
 * shared callback and a queue of write lengths instead of allocating a closure per write. The queue is allocated only if several writes are
 * pending.
 */
export class WriteBacklog {
  /** Number of pending writes. `oldest` is the length of the first pending write, in bytes. */
  private count = 0;
  private oldest = 0;
  /** Lengths of the pending writes after the oldest one, starting at index `head`. Null if there are no such writes. */
  private behind: number[] | null = null;
  private head = 0;
  private waiting = 0;
  private isReleased = false;
  private wasAbove = false;

  /** @param total The shared total to which this stream's unsent bytes are added until `release` is called. */
  constructor(
    private readonly stream: ByteWritable,
    private readonly total: TotalBacklog = { bytes: 0 },
    private readonly drained: DrainListener | null = null,
  ) {}

  get bytes(): number {
    return this.waiting;
  }

  write(bytes: Uint8Array): void {
    this.waiting += bytes.length;
    if (!this.isReleased) this.total.bytes += bytes.length;
    if (this.drained !== null && this.waiting >= this.drained.below) this.wasAbove = true;
    if (this.count === 0) this.oldest = bytes.length;
    else (this.behind ??= []).push(bytes.length);
    this.count += 1;
    this.stream.write(bytes, this.onWritten);
  }

  /** Subtracts this stream's unsent bytes from the shared total. Called after the stream has closed. */
  release(): void {
    if (this.isReleased) return;
    this.isReleased = true;
    this.total.bytes -= this.waiting;
  }

  private readonly onWritten = (): void => {
    this.waiting -= this.oldest;
    if (!this.isReleased) this.total.bytes -= this.oldest;
    this.count -= 1;
    if (this.behind !== null) this.takeNext(this.behind);
    if (this.wasAbove && this.drained !== null && this.waiting < this.drained.below) {
      this.wasAbove = false;
      this.drained.notify();
    }
  };

  private takeNext(behind: number[]): void {
    this.oldest = behind[this.head] ?? 0;
    this.head += 1;
    if (this.head >= behind.length) {
      this.behind = null;
      this.head = 0;
    } else if (this.head === 1_024) {
      this.behind = behind.slice(this.head);
      this.head = 0;
    }
  }
}
