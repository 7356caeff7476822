import type { MessageEvents, MessageFault } from './message-reader';
import type { ReassemblyShare } from './reassembly-budget';

/** The buffer grows to this multiple of the bytes received so far. */
const GROWTH_FACTOR = 2;

/** Reassembles a plain HTTP body: a single message of unknown length that ends with the stream. */
export class BodyReader {
  readonly isWithinMessage = false;
  private body = Buffer.alloc(0);
  private length = 0;
  private isOver = false;

  constructor(
    readonly bytesMax: number,
    private readonly events: MessageEvents,
    private readonly budget: ReassemblyShare,
  ) {}

  /** Appends received data to the body. */
  take(part: Buffer): void {
    if (this.isOver) return;
    const length = this.length + part.length;
    if (length > this.bytesMax) {
      this.refuse('too long', length);
    } else if (!this.ensureCapacity(length)) {
      this.refuse('no room', length);
    } else {
      this.body.set(part, this.length);
      this.length = length;
    }
  }

  /** Delivers the body at the end of the stream, even if it is empty. */
  end(): void {
    if (this.isOver) return;
    const message = this.body.subarray(0, this.length);
    this.drop();
    this.events.onMessage(message, false);
  }

  /** Discards the partial body and ignores further data. */
  drop(): void {
    this.budget.release(this.body.length);
    this.body = Buffer.alloc(0);
    this.isOver = true;
  }

  /** Grows the buffer to hold at least `length` bytes. Returns false if the memory budget for partial messages is exhausted. */
  private ensureCapacity(length: number): boolean {
    if (length <= this.body.length) return true;
    const bytes = Math.min(this.bytesMax, GROWTH_FACTOR * length);
    if (!this.budget.take(bytes - this.body.length)) return false;
    const larger = Buffer.allocUnsafeSlow(bytes);
    larger.set(this.body.subarray(0, this.length));
    this.body = larger;
    return true;
  }

  private refuse(fault: MessageFault, bytes: number): void {
    this.drop();
    this.events.onFault(fault, bytes);
  }
}
