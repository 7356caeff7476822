import type { ReassemblyShare } from './reassembly-budget';

/** Each message is preceded by a 1-byte compressed flag and a 4-byte length (gRPC over HTTP/2, "Length-Prefixed-Message"). */
export const MESSAGE_PREFIX_BYTES = 5;

/** The buffer grows to this multiple of the bytes received so far. */
const GROWTH_FACTOR = 4;

/**
 * The reason why a message was rejected. 'malformed': invalid gRPC framing. 'cut off': the message is truncated. 'too long': the message
 * exceeds the size limit. 'no room': the memory budget for partial messages is exhausted.
 */
export type MessageFault = 'malformed' | 'cut off' | 'too long' | 'no room';

export interface MessageEvents {
  onMessage(message: Buffer, isCompressed: boolean): void;
  /** Reports a rejected message of `bytes` bytes. No further messages are read. */
  onFault(fault: MessageFault, bytes: number): void;
}

/**
 * Reassembles the gRPC messages of a stream. A message that arrives in one piece is delivered without copying. A message that arrives in
 * several pieces is copied into a buffer of the message's exact length. If the message is longer than `preallocatedBytesMax`, the buffer
 * starts smaller and grows in proportion to the bytes received.
 */
export class MessageReader {
  /** Buffer for a partially received length prefix, or null if there is none. */
  private prefix: Buffer | null = null;
  private prefixBytes = 0;
  /** Buffer for a partially received message, or null. */
  private message: Buffer | null = null;
  private length = 0;
  private filled = 0;
  private isCompressed = false;
  private isOver = false;

  constructor(
    readonly bytesMax: number,
    private readonly preallocatedBytesMax: number,
    private readonly events: MessageEvents,
    private readonly budget: ReassemblyShare,
  ) {}

  /** True if a message has been partially received. */
  get isWithinMessage(): boolean {
    return this.message !== null || this.prefix !== null;
  }

  /** Discards any partial message and ignores further data. */
  drop(): void {
    if (this.message !== null) this.budget.release(this.message.length);
    this.prefix = null;
    this.message = null;
    this.isOver = true;
  }

  /** Parses received data and delivers each complete message. */
  take(part: Buffer): void {
    let at = 0;
    while (at < part.length && !this.isOver) {
      if (this.message !== null) at = this.fill(this.message, part, at);
      else if (this.prefix === null && part.length - at >= MESSAGE_PREFIX_BYTES) at = this.begin(part, at, part, at + MESSAGE_PREFIX_BYTES);
      else at = this.gatherPrefix(part, at);
    }
  }

  private gatherPrefix(part: Buffer, at: number): number {
    this.prefix ??= Buffer.allocUnsafe(MESSAGE_PREFIX_BYTES);
    const { prefix } = this;
    const end = Math.min(part.length, at + MESSAGE_PREFIX_BYTES - this.prefixBytes);
    prefix.set(part.subarray(at, end), this.prefixBytes);
    this.prefixBytes += end - at;
    if (this.prefixBytes < MESSAGE_PREFIX_BYTES) return end;
    this.prefix = null;
    this.prefixBytes = 0;
    return this.begin(prefix, 0, part, end);
  }

  private begin(prefix: Buffer, prefixAt: number, part: Buffer, at: number): number {
    const compressed = prefix[prefixAt] ?? 0;
    const length = prefix.readUInt32BE(prefixAt + 1);
    if (compressed > 1) return this.refuse('malformed', length, part);
    if (length > this.bytesMax) return this.refuse('too long', length, part);
    if (part.length - at >= length) {
      this.events.onMessage(part.subarray(at, at + length), compressed === 1);
      return at + length;
    }
    const bytes = Math.min(length, Math.max(this.preallocatedBytesMax, this.growthFactor * (part.length - at)));
    if (!this.budget.take(bytes)) return this.refuse('no room', length, part);
    this.message = Buffer.allocUnsafeSlow(bytes);
    this.length = length;
    this.filled = 0;
    this.isCompressed = compressed === 1;
    return this.fill(this.message, part, at);
  }

  private fill(into: Buffer, part: Buffer, at: number): number {
    const end = Math.min(part.length, at + this.length - this.filled);
    const message = this.filled + end - at <= into.length ? into : this.grown(into, this.filled + end - at);
    if (message === null) return this.refuse('no room', this.length, part);
    message.set(part.subarray(at, end), this.filled);
    this.filled += end - at;
    if (this.filled === this.length) {
      this.budget.release(message.length);
      this.message = null;
      this.events.onMessage(message, this.isCompressed);
    }
    return end;
  }

  private get growthFactor(): number {
    return this.budget.mustWait ? 1 : GROWTH_FACTOR;
  }

  /** Returns a larger buffer, or null if the reassembly budget is exhausted. */
  private grown(message: Buffer, bytes: number): Buffer | null {
    const length = Math.min(this.length, this.growthFactor * bytes);
    if (!this.budget.take(length - message.length)) return null;
    const larger = Buffer.allocUnsafeSlow(length);
    larger.set(message.subarray(0, this.filled));
    this.message = larger;
    return larger;
  }

  /** Rejects the message. Returns `part.length`, so that the caller skips the remaining input. */
  private refuse(fault: MessageFault, bytes: number, part: Buffer): number {
    this.drop();
    this.events.onFault(fault, bytes);
    return part.length;
  }
}
