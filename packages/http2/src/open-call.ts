import { BodyReader } from './body-reader';
import type { ByteCall, CallEvents } from './call';
import { flag, frameType, INITIAL_FRAME_BYTES_MAX, numberFrame, smallFrame } from './frame';
import { encodeHeaders } from './header-codec';
import type { HeaderField } from './header-fields';
import { MessageReader, type MessageEvents, type MessageFault } from './message-reader';
import type { Outbox } from './outbox';
import { errorCode, type ErrorCode } from './protocol-error';
import type { SendQueue } from './send-queue';
import type { UnfinishedShare } from './unfinished';

const noBytes = Buffer.alloc(0);
const noTrailers: readonly HeaderField[] = [];

/** What an open call needs of its connection. */
export interface CallOwner {
  readonly outbox: Outbox;
  readonly hasOneCall: boolean;
  readonly unfinished: UnfinishedShare;
  /** This half has ended, or the call is broken off. */
  readonly localEnd: (call: OpenCall) => void;
  readonly hold: () => () => void;
}

/** A call that the connection knows: one stream until both halves have ended, or it is broken off. */
export class OpenCall implements ByteCall, MessageEvents {
  isLocalEnded = false;
  isRemoteEnded = false;
  /** Broken off, or over on both sides. */
  isGone = false;
  unreturnedBytes = 0;
  readonly hold: () => () => void;
  private messages: MessageReader | BodyReader;
  /** Where there are no messages with prefixes. */
  private body: BodyReader | null = null;

  constructor(
    readonly stream: number,
    public events: CallEvents,
    readonly queue: SendQueue,
    private readonly owner: CallOwner,
    messageBytesMax: number,
    promisedBytesMax: number,
  ) {
    this.hold = owner.hold;
    this.messages = new MessageReader(messageBytesMax, promisedBytesMax, this, owner.unfinished);
  }

  takeBody(): void {
    this.body = new BodyReader(this.messages.bytesMax, this, this.owner.unfinished);
    this.messages = this.body;
  }

  take(part: Buffer): void {
    this.messages.take(part);
  }

  /** The other side has ended its half. */
  takeEnd(): void {
    if (this.messages.isWithinMessage) {
      this.messages.drop();
      this.onFault('cut off');
    } else {
      this.body?.end();
      this.events.onEnd();
    }
  }

  /** Forgets what waits, and what has not come whole. */
  drop(): void {
    this.queue.drop();
    this.messages.drop();
  }

  onMessage(message: Buffer, isCompressed: boolean): void {
    if (this.isGone) return;
    if (!isCompressed) this.events.onMessage(message);
    else if (this.events.onCompressed !== undefined) this.events.onCompressed(message);
    else this.breakOff(errorCode.protocolError);
  }

  onFault(fault: MessageFault, bytes = 0): void {
    if (this.isGone) return;
    if (this.events.onFault !== undefined) this.events.onFault(fault, bytes);
    else this.breakOff(fault === 'too long' || fault === 'no room' ? errorCode.enhanceYourCalm : errorCode.protocolError);
  }

  sendHeaders(fields: readonly HeaderField[]): void {
    if (this.isGone || this.isLocalEnded) return;
    this.queue.frame(this.headersFrame(0, fields));
  }

  sendMessage(bytes: Uint8Array, written?: () => void): void {
    if (this.isGone || this.isLocalEnded) return;
    this.queue.message(bytes, written);
  }

  flushIfAlone(): void {
    if (this.owner.hasOneCall) this.owner.outbox.flush();
  }

  sendBytes(bytes: Buffer, written?: () => void): void {
    if (!this.isGone && !this.isLocalEnded) this.queue.bytes(bytes, written);
  }

  end(trailers = noTrailers, sent?: () => void): void {
    if (this.isGone || this.isLocalEnded) return;
    this.isLocalEnded = true;
    const frame =
      trailers.length > 0 ? this.headersFrame(flag.endStream, trailers) : smallFrame(frameType.data, flag.endStream, this.stream, noBytes);
    this.queue.frame(frame, () => {
      this.owner.localEnd(this);
      sent?.();
    });
  }

  cancel(code: ErrorCode = errorCode.cancel): void {
    if (this.isGone) return;
    this.isGone = true;
    this.owner.outbox.push(numberFrame(frameType.rstStream, this.stream, code));
    this.owner.localEnd(this);
  }

  /** What the other side did with this call is an error: the call is lost, and no other (RFC 9113, section 5.4.2). */
  breakOff(code: ErrorCode): void {
    if (this.isGone) return;
    this.cancel(code);
    this.events.onLost();
  }

  /** Cut as HTTP/2 has frames at least: a bound of the other side above that is not worth a look. */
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
