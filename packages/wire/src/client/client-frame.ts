import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter, integerFieldLength } from '../encoding/byte-writer';
import { codecs, type SessionStarted } from '../generated/messages';
import { AnswerView, ItemField } from '../generated/views';
import { isKnownEvent, type KnownEvent } from './watch';

const writeFrame = codecs.SessionRequest.write;
const readEvent = codecs.WatchEvent.read;

/** The client side of the Session stream: encodes request frames and decodes response frames. */

/** Builds a SessionRequest incrementally in one buffer. */
export class SessionRequestBuilder {
  private readonly writer = new ByteWriter(4096);

  get byteLength(): number {
    return this.writer.byteLength;
  }

  open(timeoutMs: number, allowReadOnly = false): void {
    writeFrame(this.writer, { start: { type: 'open', timeoutMs, allowReadOnly } });
  }

  attach(sessionId: number, secret: Uint8Array, lastZxidSeen: number, allowReadOnly = false): void {
    writeFrame(this.writer, { start: { type: 'attach', sessionId, sessionSecret: secret, lastZxidSeen, allowReadOnly } });
  }

  /**
   * Appends a request to the frame. `operation[start, end)` holds the encoded oneof field, including its tag; these bytes are copied.
   * `consistency` is 0 or 1 for a local read and 2 for a linearizable read.
   */
  request(
    id: number,
    sequence: number,
    consistency: number,
    minZxid: number,
    operation: Uint8Array,
    start = 0,
    end = operation.length,
    nextWriteSequence = 0,
  ): void {
    const writer = this.writer;
    // Compute the length first, so that the operation is copied only once.
    const envelope = integerFieldLength(id) + integerFieldLength(sequence) + integerFieldLength(consistency) + integerFieldLength(minZxid);
    writer.tag(3, 2);
    writer.varint(envelope + integerFieldLength(nextWriteSequence) + end - start);
    writer.integerField(1, id);
    writer.integerField(2, sequence);
    writer.integerField(3, consistency);
    writer.integerField(4, minZxid);
    writer.integerField(6, nextWriteSequence);
    writer.append(operation, start, end);
  }

  acknowledged(sequence: number): void {
    this.writer.integerField(4, sequence);
  }

  ping(id: number): void {
    writeFrame(this.writer, { ping: { id } });
  }

  /** Returns the frame in a new buffer and resets the builder. */
  take(): Uint8Array {
    return this.writer.take();
  }
}

/** Receives the items of a server frame, in order. */
export interface SessionResponseVisitor {
  onStarted(started: SessionStarted): void;
  /**
   * Called for each response to a request. The encoded result is in `frame`, from `response.resultStart` to `response.resultEnd`; decode it
   * with `decodeResult`.
   */
  onAnswer(frame: Uint8Array, response: AnswerView): void;
  /** Called for each watch event of a known type. Its byte fields are views of the frame, not copies. */
  onEvent(event: KnownEvent): void;
  onPong(id: number, zxid: number, confirmedMsAgo: number, behindMs: number): void;
  onBookmark(zxid: number, cursor: Uint8Array, accessChanged: boolean): void;
  onEnded(code: number, message: string, cause: string): void;
}

/** Passes an item to `visitor`. Returns the item if it is an event, and otherwise null. */
function readItem(reader: ByteReader, response: AnswerView, visitor: SessionResponseVisitor): KnownEvent | null {
  let event: KnownEvent | null = null;
  while (reader.next()) {
    const field = (reader.key & 7) === 2 ? reader.key >>> 3 : 0;
    if (field === ItemField.answer) {
      const outer = reader.enter();
      response.read(reader);
      reader.leave(outer);
      if (!reader.failed) visitor.onAnswer(reader.buffer, response);
    } else if (field === ItemField.event) {
      const received = reader.message(readEvent);
      if (!reader.failed && isKnownEvent(received)) visitor.onEvent((event = received));
    } else if (field === ItemField.started) {
      const started = reader.message(codecs.SessionStarted.read);
      if (!reader.failed) visitor.onStarted(started);
    } else if (field === ItemField.pong) {
      const { id, zxid, confirmedMsAgo, behindMs } = reader.message(codecs.Pong.read);
      if (!reader.failed) visitor.onPong(id, zxid, confirmedMsAgo, behindMs);
    } else if (field === ItemField.bookmark) {
      const { zxid, cursor, accessChanged } = reader.message(codecs.Bookmark.read);
      if (!reader.failed) visitor.onBookmark(zxid, cursor, accessChanged);
    } else if (field === ItemField.ended) {
      const { code, message, cause } = reader.message(codecs.SessionEnded.read);
      if (!reader.failed) visitor.onEnded(code, message, cause);
    } else reader.skip();
  }
  return event;
}

/**
 * Decodes a SessionResponse and passes each item to `visitor`. Returns false if the frame is malformed, in which case some items may
 * already have been visited.
 */
export function visitSessionResponse(frame: Uint8Array, visitor: SessionResponseVisitor): boolean {
  return new SessionResponseReader(frame).visit(visitor, neverHeld) === 'complete';
}

/**
 * Lets a visitor pause the decoding of a frame. If `isHeld` is true after the visitor is given an item, decoding stops and that item counts
 * as not consumed.
 */
export interface ItemHold {
  readonly isHeld: boolean;
}

const neverHeld: ItemHold = { isHeld: false };

/** Decodes one SessionResponse, with pauses. Frames share no state, because a visitor runs user code that may decode another frame. */
export class SessionResponseReader {
  private readonly reader: ByteReader;
  private readonly answer = new AnswerView();
  /** The event at which the visitor paused. It is kept in decoded form, because a client pauses at almost every event. */
  private heldEvent: KnownEvent | null = null;

  constructor(frame: Uint8Array) {
    this.reader = new ByteReader(frame);
  }

  /** Passes the remaining items to `visitor`, until it pauses by setting `hold.isHeld`. The next call offers that item again. */
  visit(visitor: SessionResponseVisitor, hold: ItemHold): 'held' | 'complete' | 'malformed' {
    const { reader } = this;
    if (this.heldEvent !== null) {
      visitor.onEvent(this.heldEvent);
      if (hold.isHeld) return 'held';
      this.heldEvent = null;
    }
    while (reader.seek((1 << 3) | 2)) {
      const itemStart = reader.keyStart;
      const outer = reader.enter();
      const event = readItem(reader, this.answer, visitor);
      reader.leave(outer);
      if (!hold.isHeld) continue;
      if (event === null || reader.failed) reader.reset(reader.buffer, itemStart);
      else this.heldEvent = event;
      return 'held';
    }
    return reader.failed ? 'malformed' : 'complete';
  }
}
