import { SEGMENT_BYTES } from './ethernet-sockets';

/** The depth of the token bucket. It lets the link make up for a late timer, so that a busy machine does not lower the rate. */
const BURST_MS = 25;
const TICK_MS = 5;

interface Segment {
  readonly bytes: number;
  readonly deliver: () => void;
}

/** One direction of a network link. Its connections share the bandwidth fairly, because each queues only one segment at a time. */
export class Bandwidth {
  private kilobitsPerSecond = Infinity;
  private readonly queue: Segment[] = [];
  /** The time at which the link became free for the next segment. */
  private freeAtMs = 0;
  private timer: NodeJS.Timeout | undefined;

  /** Sets the rate, also for data that is already queued. `Infinity` removes the limit. With 0, all data is delayed, but none is lost. */
  limit(kilobitsPerSecond: number): void {
    this.kilobitsPerSecond = kilobitsPerSecond;
    this.freeAtMs = performance.now();
    this.deliverDue();
  }

  /** Returns the first segment of `data` once it has crossed the link. An unlimited link returns all of it at once. */
  transmit(data: Buffer): Buffer | Promise<Buffer> {
    if (this.kilobitsPerSecond === Infinity) return data;
    const segment = data.subarray(0, SEGMENT_BYTES);
    return new Promise((resolve) => {
      this.queue.push({ bytes: segment.length, deliver: () => resolve(segment) });
      if (this.timer === undefined) this.deliverDue();
    });
  }

  private deliverDue(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    const nowMs = performance.now();
    for (let next = this.queue[0]; next !== undefined && this.kilobitsPerSecond > 0; next = this.queue[0]) {
      const arrivalMs = Math.max(this.freeAtMs + (next.bytes * 8) / this.kilobitsPerSecond, nowMs - BURST_MS);
      if (arrivalMs > nowMs) {
        this.timer = setTimeout(() => this.deliverDue(), Math.max(TICK_MS, arrivalMs - nowMs)).unref();
        break;
      }
      this.freeAtMs = arrivalMs;
      this.queue.shift();
      next.deliver();
    }
  }
}
