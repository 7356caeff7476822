/** Shared empty array, because most clients never queue a frame. It must not be modified. */
const NONE: Uint8Array[] = [];

/** A FIFO queue of one client's frames that have not been decoded yet. */
export class HeldFrames {
  private frames = NONE;
  bytes = 0;

  /** `total` is a counter shared by all clients. It holds the total size of their queued frames. */
  constructor(private readonly total: { bytes: number }) {}

  get length(): number {
    return this.frames.length;
  }

  push(frame: Uint8Array): void {
    if (this.frames === NONE) this.frames = [frame];
    else this.frames.push(frame);
    this.bytes += frame.length;
    this.total.bytes += frame.length;
  }

  /** Returns true if `frame` is the newest queued frame. */
  endsWith(frame: Uint8Array): boolean {
    return this.frames[this.frames.length - 1] === frame;
  }

  /** Removes frames and passes them to `take`, oldest first, while `canTake` returns true. `take` may clear the queue. */
  takeWhile(canTake: () => boolean, take: (frame: Uint8Array) => void): void {
    let taken = 0;
    const { frames } = this;
    for (; taken < frames.length && this.frames === frames && canTake(); taken += 1) {
      const frame = frames[taken];
      if (frame === undefined) break;
      this.bytes -= frame.length;
      this.total.bytes -= frame.length;
      take(frame);
    }
    if (taken > 0 && this.frames === frames) this.frames = taken === frames.length ? NONE : frames.slice(taken);
  }

  clear(): void {
    this.frames = NONE;
    this.total.bytes -= this.bytes;
    this.bytes = 0;
  }
}
