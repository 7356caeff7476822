import type { Socket } from 'node:net';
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
  private isBusy = false;
  private timer: NodeJS.Timeout | undefined;

  /** Sets the rate, also for data that is already queued. `Infinity` removes the limit. With 0, all data is delayed, but none is lost. */
  limit(kilobitsPerSecond: number): void {
    this.kilobitsPerSecond = kilobitsPerSecond;
    this.freeAtMs = performance.now();
    this.transmit();
  }

  /** Passes `data` to `deliver` in segments, each once it has crossed the link. Then calls `done`. A connection makes one call at a time. */
  send(data: Buffer, deliver: (segment: Buffer) => void, done: () => void): void {
    const segment = this.kilobitsPerSecond === Infinity ? data : data.subarray(0, SEGMENT_BYTES);
    this.queue.push({
      bytes: segment.length,
      deliver: () => {
        deliver(segment);
        if (segment.length === data.length) done();
        else this.send(data.subarray(segment.length), deliver, done);
      },
    });
    if (this.timer === undefined) this.transmit();
  }

  /** Like `source.pipe(sink)`, across this link. Reads no more than the link and `sink` accept. Ends `sink` after the last byte. */
  pipe(source: Socket, sink: Socket): void {
    let isSending = false;
    let hasEnded = false;
    const resume = (): void => {
      isSending = false;
      if (hasEnded) sink.end();
      else source.resume();
    };
    source.on('data', (data: Buffer) => {
      source.pause();
      isSending = true;
      this.send(
        data,
        (segment) => sink.writable && sink.write(segment),
        () => (sink.writableNeedDrain ? sink.once('drain', resume) : resume()),
      );
    });
    source.once('end', () => {
      hasEnded = true;
      if (!isSending) resume();
    });
  }

  private transmit(): void {
    if (this.isBusy) return;
    this.isBusy = true;
    clearTimeout(this.timer);
    this.timer = undefined;
    const nowMs = performance.now();
    for (let next = this.queue[0]; next !== undefined && this.kilobitsPerSecond > 0; next = this.queue[0]) {
      const arrivalMs = Math.max(this.freeAtMs + (next.bytes * 8) / this.kilobitsPerSecond, nowMs - BURST_MS);
      if (arrivalMs > nowMs) {
        this.timer = setTimeout(() => this.transmit(), Math.max(TICK_MS, arrivalMs - nowMs)).unref();
        break;
      }
      this.freeAtMs = arrivalMs;
      this.queue.shift();
      next.deliver();
    }
    this.isBusy = false;
  }
}
