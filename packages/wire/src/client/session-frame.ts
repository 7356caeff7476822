import { ByteReader } from '../encoding/byte-reader';
import { varintLength, type ByteWriter } from '../encoding/byte-writer';
import type { Encodable } from '../encoding/message';
import { WriterPool } from '../encoding/writer-pool';
import { codecs, type Item, type SessionStarted } from '../generated/messages';
import { RequestView as ReusedRequest, SessionRequestView } from '../generated/views';
import { writeWatchEvent, type EncodedEventDetails } from './watch';
import { causeOf } from './error-cause';

/** The server side of the Session stream: decodes request frames and encodes response frames. */

/** One request of a frame. Its operation, including the tag, is frame[operationStart, operationEnd). */
export type RequestView = Omit<ReusedRequest, 'read'>;

/** Receives the contents of a client frame in this order: open or attach, acknowledgement, requests, ping. */
export interface SessionRequestVisitor {
  onOpen(timeoutMs: number, allowReadOnly: boolean): void;
  onAttach(sessionId: number, secret: Uint8Array, lastZxidSeen: number, allowReadOnly: boolean): void;
  onAcknowledged(sequence: number): void;
  /** `request` is reused, so a visitor must copy any values that it needs later. Its `operationField` is 0 for an unknown operation. */
  onRequest(frame: Uint8Array, request: RequestView): void;
  onPing(id: number): void;
  /** Called first, if the frame requests a cursor with every event. */
  onEventCursors?(): void;
}

const EMPTY = new Uint8Array(0);

class FrameReader {
  private readonly reader = new ByteReader();
  private readonly head = new SessionRequestView();
  private readonly request = new ReusedRequest();

  visit(frame: Uint8Array, visitor: SessionRequestVisitor): boolean {
    const { reader, request } = this;
    // The fields other than requests may appear anywhere in the frame.
    const { eventCursors, start, acknowledgedSequence, requestsKey, ping } = this.head.read(reader.reset(frame));
    if (reader.failed) return false;
    if (eventCursors) visitor.onEventCursors?.();
    if (start?.type === 'open') visitor.onOpen(start.timeoutMs, start.allowReadOnly);
    else if (start?.type === 'attach') visitor.onAttach(start.sessionId, start.sessionSecret, start.lastZxidSeen, start.allowReadOnly);
    if (acknowledgedSequence > 0) visitor.onAcknowledged(acknowledgedSequence);
    for (reader.reset(frame); reader.seek(requestsKey);) {
      const outer = reader.enter();
      request.read(reader);
      if (reader.failed) return false;
      reader.leave(outer);
      visitor.onRequest(frame, request);
    }
    if (ping !== null) visitor.onPing(ping.id);
    return true;
  }

  /** Lets go of the frame. */
  clear(): this {
    this.head.read(this.reader.reset(EMPTY));
    return this;
  }
}

/** Null while it is in use, so that a re-entrant call allocates its own. */
let idleReader: FrameReader | null = null;

/**
 * Decodes a SessionRequest and passes its contents to `visitor`. An acknowledgement with the value 0 is not passed to the visitor. If a
 * singular field or the `start` oneof occurs more than once, the last value wins. Returns false if the frame is malformed, in which case
 * some of its contents may already have been visited. Never throws.
 */
export function visitSessionRequest(frame: Uint8Array, visitor: SessionRequestVisitor): boolean {
  const reader = idleReader ?? new FrameReader();
  idleReader = null;
  const isValid = reader.visit(frame, visitor);
  idleReader = reader.clear();
  return isValid;
}

/** The pool of writers that all response builders share. A builder borrows a writer only while it has unsent items. */
const writerPool = new WriterPool();

/**
 * Builds the server's response frames. Each frame is an ordered list of items, such as responses and watch events. See SessionResponse in
 * proto/grove/v1/coordination.proto.
 */
export class SessionResponseBuilder {
  /**
   * The writer that is borrowed from the pool, or null while the builder is empty. Writers are pooled because a server can have 10,000
   * builders, but only a few of them have unsent items at any time.
   */
  private writer: ByteWriter | null = null;

  get byteLength(): number {
    return this.writer === null ? 0 : this.writer.byteLength;
  }

  started(started: Encodable<SessionStarted>): void {
    this.item({ started });
  }

  /** Appends a response. `response` holds the encoded response fields without the ID, and is copied. */
  answer(id: number, response: Uint8Array): void {
    const writer = (this.writer ??= writerPool.take());
    const responseLength = 1 + varintLength(id) + response.length;
    writer.keyAndVarint((1 << 3) | 2, 1 + varintLength(responseLength) + responseLength);
    writer.keyAndVarint((2 << 3) | 2, responseLength);
    writer.keyAndVarint((1 << 3) | 0, id);
    writer.append(response);
  }

  /** Appends an error response without a result. */
  failure(id: number, zxid: number, code: number, message: string, retryAfterMs: number): void {
    this.item({ answer: { id, zxid, code, message, retryAfterMs, cause: causeOf(message) } });
  }

  /** Appends a watch event. `details` holds the optional cursor and data. */
  event(type: number, path: string, zxid: number, details?: EncodedEventDetails): void {
    const writer = (this.writer ??= writerPool.take());
    const outer = writer.beginMessage(1);
    const inner = writer.beginMessage(3);
    writeWatchEvent(writer, type, path, zxid, details);
    writer.endMessage(inner);
    writer.endMessage(outer);
  }

  /** Appends an encoded WatchEvent. */
  encodedEvent(event: Uint8Array): void {
    const writer = (this.writer ??= writerPool.take());
    writer.keyAndVarint((1 << 3) | 2, 1 + varintLength(event.length) + event.length);
    writer.keyAndVarint((3 << 3) | 2, event.length);
    writer.append(event);
  }

  pong(id: number, zxid: number, confirmedMsAgo: number, behindMs = 0): void {
    this.item({ pong: { id, zxid, confirmedMsAgo, behindMs } });
  }

  bookmark(zxid: number, cursor: Uint8Array, accessChanged = false): void {
    this.item({ bookmark: { zxid, cursor, accessChanged } });
  }

  ended(code: number, message: string): void {
    this.item({ ended: { code, message, cause: causeOf(message) } });
  }

  private item(item: Encodable<Item>): void {
    (this.writer ??= writerPool.take()).messageField(1, item, codecs.Item.write);
  }

  /** Returns the frame in a new buffer and resets the builder. */
  take(): Uint8Array {
    const { writer } = this;
    if (writer === null) return EMPTY;
    const bytes = writer.take();
    this.writer = null;
    writerPool.release(writer);
    return bytes;
  }
}
