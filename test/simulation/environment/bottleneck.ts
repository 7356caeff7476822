import { Phase, type EventQueue } from './event-queue';

const PACKET_BYTES = 2_000;
/** TCP/IP and HTTP/2 headers. */
const PACKET_OVERHEAD_BYTES = 60;

/** Called for each part of a message that has passed, with the size of that part. `isLast` marks the end of the message. */
export type PacketListener = (bytes: number, isLast: boolean) => void;

interface QueuedMessage {
  leftBytes: number;
  readonly onPacket: PacketListener;
}

/**
 * A link with limited bandwidth. Each flow (a TCP connection) keeps its order, and the flows take turns packet by packet, so each gets a
 * fair share. At `untilMs`, the limit ends and everything that is queued passes at once.
 */
export class Bottleneck {
  /** The flows that have queued messages, in the order of their next turn. */
  private readonly flows = new Map<object, QueuedMessage[]>();
  private isSending = false;
  /** Kept separately because the event queue rounds times up, which would lower the rate. */
  private freeAtMs = 0;

  constructor(
    private readonly queue: EventQueue,
    private readonly bytesPerMs: number,
    private readonly untilMs: number,
  ) {}

  /** Whether the limit has ended and nothing is queued. Messages may then bypass the bottleneck without overtaking others. */
  get isOver(): boolean {
    return !this.isSending && this.queue.nowMs >= this.untilMs;
  }

  transmit(flow: object, bytes: number, onPacket: PacketListener): void {
    this.flows.getOrInsert(flow, []).push({ leftBytes: bytes, onPacket });
    if (this.isSending) return;
    this.freeAtMs = this.queue.nowMs;
    this.sendNext();
  }

  /** Discards the queued messages of a closed connection. */
  drop(flow: object): void {
    this.flows.delete(flow);
  }

  private sendNext(): void {
    const [next] = this.flows;
    this.isSending = next !== undefined;
    if (next === undefined) return;
    const [flow, messages] = next;
    // As in TCP, small messages share a packet.
    const parts: (readonly [QueuedMessage, number])[] = [];
    const bytesMax = this.freeAtMs >= this.untilMs ? Infinity : PACKET_BYTES;
    let packetBytes = 0;
    for (const message of messages) {
      if (packetBytes === bytesMax) break;
      const bytes = Math.min(message.leftBytes, bytesMax - packetBytes);
      parts.push([message, bytes]);
      packetBytes += bytes;
    }
    this.freeAtMs = Math.min(this.untilMs, this.freeAtMs + (packetBytes + PACKET_OVERHEAD_BYTES) / this.bytesPerMs);
    this.queue.at(this.freeAtMs, null, Phase.io, () => {
      if (this.flows.get(flow) === messages) {
        for (const [message, bytes] of parts) {
          message.leftBytes -= bytes;
          if (message.leftBytes === 0) messages.shift();
          message.onPacket(bytes, message.leftBytes === 0);
        }
        this.flows.delete(flow);
        if (messages.length > 0) this.flows.set(flow, messages);
      }
      this.sendNext();
    });
  }
}

/** Sends a message through the bottleneck, or as a single packet if no limit is in effect. */
export function transmit(bottleneck: Bottleneck | null | undefined, flow: object, bytes: number, onPacket: PacketListener): void {
  if (bottleneck?.isOver === false) bottleneck.transmit(flow, bytes, onPacket);
  else onPacket(bytes, true);
}
