import { BodyReader } from './body-reader';
import type { ByteCall, CallEvents } from './call';
import type { Connection } from './connection';
import { flag, frameType, INITIAL_FRAME_BYTES_MAX, numberFrame, smallFrame } from './frame';
import { encodeHeaders } from './header-codec';
import type { HeaderField } from './header-fields';
import { MessageReader, type MessageEvents, type MessageFault } from './message-reader';
import { errorCode, type ErrorCode } from './protocol-error';
import type { SendQueue } from './send-queue';

const noBytes = Buffer.alloc(0);
const noTrailers: readonly HeaderField[] = [];
export const noopEvents: CallEvents = { onMessage: () => undefined, onEnd: () => undefined, onLost: () => undefined };

/** The state of one stream, from when it opens until both sides have half-closed it or it is reset. */
export class OpenCall implements ByteCall, MessageEvents {
  isLocalEnded = false;
  isRemoteEnded = false;
  /** True once the stream is reset or closed in both directions. */
  isClosed = false;
  unreturnedBytes = 0;
  readonly hold: () => () => void;
  private messages: MessageReader | BodyReader;
  /** The reader for a plain HTTP body, or null if the stream carries length-prefixed gRPC messages. */
  private body: BodyReader | null = null;

  constructor(
    readonly stream: number,
    public events: CallEvents,
    readonly queue: SendQueue,
    private readonly owner: Connection,
    messageBytesMax: number,
    preallocatedBytesMax: number,
  ) {
    this.hold = owner.hold;
    this.messages = new MessageReader(messageBytesMax, preallocatedBytesMax, this, owner.reassembly);
  }

  takeBody(): void {
    this.body = new BodyReader(this.messages.bytesMax, this, this.owner.reassembly);
    this.messages = this.body;
  }

  take(part: Buffer): void {
    this.events.onProgress?.(part.length, this.messages.isWithinMessage);
    this.messages.take(part);
  }

  /** Handles the peer's half-close. */
  takeEnd(): void {
    if (this.messages.isWithinMessage) {
      this.messages.drop();
      this.onFault('cut off');
    } else {
      this.body?.end();
      this.events.onEnd();
    }
  }

  /** Discards queued output and partially received input. */
  drop(): void {
    this.queue.drop();
    this.messages.drop();
  }

  onMessage(message: Buffer, isCompressed: boolean): void {
    if (this.isClosed) return;
    if (!isCompressed) this.events.onMessage(message);
    else if (this.events.onCompressed !== undefined) this.events.onCompressed(message);
    else this.reset(errorCode.protocolError);
  }

  onFault(fault: MessageFault, bytes = 0): void {
    if (this.isClosed) return;
    if (this.events.onFault !== undefined) this.events.onFault(fault, bytes);
    else this.reset(fault === 'too long' || fault === 'no room' ? errorCode.enhanceYourCalm : errorCode.protocolError);
  }

  sendHeaders(fields: readonly HeaderField[]): void {
    if (this.isClosed || this.isLocalEnded) return;
    this.queue.frame(this.headersFrame(0, fields));
  }

  sendMessage(bytes: Uint8Array, written?: () => void): void {
    if (this.isClosed || this.isLocalEnded) return;
    this.queue.message(bytes, written);
  }

  flushIfAlone(): void {
    if (this.owner.hasOneCall) this.owner.outbox.flushUrgently();
  }

  sendBytes(bytes: Buffer, written?: () => void): void {
    if (!this.isClosed && !this.isLocalEnded) this.queue.bytes(bytes, written);
  }

  end(trailers = noTrailers, sent?: () => void): void {
    if (this.isClosed || this.isLocalEnded) return;
    this.isLocalEnded = true;
    const frame =
      trailers.length > 0 ? this.headersFrame(flag.endStream, trailers) : smallFrame(frameType.data, flag.endStream, this.stream, noBytes);
    this.queue.frame(frame, () => {
      this.owner.localEnd(this);
      // The discarded hash tables of the connection's map of calls may refer to this object until the next major garbage collection.
      if (this.isClosed) this.events = noopEvents;
      sent?.();
    });
  }

  drainConnection(): void {
    this.owner.drainPaced();
  }

  cancel(code: ErrorCode = errorCode.cancel): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.owner.outbox.push(numberFrame(frameType.rstStream, this.stream, code));
    this.owner.localEnd(this);
  }

  /** Resets the stream after the peer has caused a stream error. Other calls are unaffected (RFC 9113, section 5.4.2). */
  reset(code: ErrorCode): void {
    if (this.isClosed) return;
    this.cancel(code);
    this.events.onLost();
  }

  /**
   * Encodes headers as a HEADERS frame. If the header block is larger than 16 KiB (the frame size that every peer must accept), the rest is
   * sent in CONTINUATION frames.
   */
  private headersFrame(flags: number, fields: readonly HeaderField[]): Buffer {
    const block = encodeHeaders(fields);
    if (block.length <= INITIAL_FRAME_BYTES_MAX) return smallFrame(frameType.headers, flags | flag.endHeaders, this.stream, block);
    const frames: Buffer[] = [];
    for (let at = 0; at < block.length; at += INITIAL_FRAME_BYTES_MAX) {
      const end = at + INITIAL_FRAME_BYTES_MAX;
      const type = at === 0 ? frameType.headers : frameType.continuation;
      frames.push(
        smallFrame(type, (at === 0 ? flags : 0) | (end >= block.length ? flag.endHeaders : 0), this.stream, block.subarray(at, end)),
      );
    }
    return Buffer.concat(frames);
  }
}
