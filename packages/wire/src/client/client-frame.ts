import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter, integerFieldLength } from '../encoding/byte-writer';
import { newAnswerView, readAnswer } from './result';
import type { AnswerView } from './result';
import { readWatchEvent } from './watch';
import type { DecodedEvent, EventDetails, WatchEventType } from './watch';

/** The client side of the Session stream: encodes request frames and decodes response frames. */

/** Builds a SessionRequest incrementally in one buffer. */
export class SessionRequestBuilder {
  private readonly writer = new ByteWriter(4096);

  get byteLength(): number {
    return this.writer.byteLength;
  }

  open(timeoutMs: number, allowReadOnly = false): void {
    const begin = this.writer.beginMessage(1);
    this.writer.integerField(1, timeoutMs);
    this.writer.booleanField(2, allowReadOnly);
    this.writer.endMessage(begin);
  }

  attach(sessionId: number, secret: Uint8Array, lastZxidSeen: number, allowReadOnly = false): void {
    const begin = this.writer.beginMessage(2);
    this.writer.integerField(1, sessionId);
    this.writer.bytesField(2, secret);
    this.writer.integerField(3, lastZxidSeen);
    this.writer.booleanField(4, allowReadOnly);
    this.writer.endMessage(begin);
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
    const begin = this.writer.beginMessage(5);
    this.writer.integerField(1, id);
    this.writer.endMessage(begin);
  }

  /** Returns the frame in a new buffer and resets the builder. */
  take(): Uint8Array {
    return this.writer.take();
  }
}

export interface SessionStarted {
  readonly sessionId: number;
  readonly sessionSecret: Uint8Array;
  readonly timeoutMs: number;
  readonly generation: number;
  readonly lastSequence: number;
  readonly zxid: number;
  readonly replica: number;
  /** True if the replica has no leader and serves only local reads. */
  readonly readOnly: boolean;
  /** The maximum size of a client frame, in bytes. */
  readonly maxFrameBytes?: number;
  /** True if the replica answers a resent read as of its original position. */
  readonly ordersResentReads?: boolean;
}

/** Receives the items of a server frame, in order. */
export interface SessionResponseVisitor {
  onStarted(started: SessionStarted): void;
  /**
   * Called for each response to a request. The encoded result is in `frame`, from `answer.resultStart` to `answer.resultEnd`; decode it
   * with `decodeResult`.
   */
  onAnswer(frame: Uint8Array, answer: AnswerView): void;
  /**
   * Called for each watch event. `details` is omitted if the event carries no details. The byte fields of `details` are views of the frame,
   * not copies.
   */
  onEvent(type: WatchEventType, path: string, zxid: number, details?: EventDetails): void;
  onPong(id: number, zxid: number, confirmedMsAgo: number, behindMs: number): void;
  onBookmark(zxid: number, cursor: Uint8Array, accessChanged: boolean): void;
  onEnded(code: number, message: string, cause: string): void;
}

function readStarted(reader: ByteReader): SessionStarted {
  let sessionId = 0;
  let sessionSecret = reader.buffer.subarray(0, 0);
  let timeoutMs = 0;
  let generation = 0;
  let lastSequence = 0;
  let zxid = 0;
  let replica = 0;
  let readOnly = false;
  let maxFrameBytes = 0;
  let ordersResentReads = false;
  while (reader.next()) {
    if (reader.key === 1 << 3) sessionId = reader.unsigned();
    else if (reader.key === ((2 << 3) | 2)) sessionSecret = reader.bytes();
    else if (reader.key === 3 << 3) timeoutMs = reader.int32();
    else if (reader.key === 4 << 3) generation = reader.int32();
    else if (reader.key === 5 << 3) lastSequence = reader.unsigned();
    else if (reader.key === 6 << 3) zxid = reader.unsigned();
    else if (reader.key === 7 << 3) replica = reader.int32();
    else if (reader.key === 8 << 3) readOnly = reader.boolean();
    else if (reader.key === 9 << 3) maxFrameBytes = reader.int32();
    else if (reader.key === 10 << 3) ordersResentReads = reader.boolean();
    else reader.skip();
  }
  return {
    sessionId,
    sessionSecret,
    timeoutMs,
    generation,
    lastSequence,
    zxid,
    replica,
    readOnly,
    ...(maxFrameBytes > 0 && { maxFrameBytes }),
    ...(ordersResentReads && { ordersResentReads }),
  };
}

function visitEvent({ type, path, zxid, details }: DecodedEvent, visitor: SessionResponseVisitor): void {
  if (details === undefined) visitor.onEvent(type, path, zxid);
  else visitor.onEvent(type, path, zxid, details);
}

/** Passes an item to `visitor`. Returns the item if it is an event, and otherwise null. */
function readItem(reader: ByteReader, answer: AnswerView, visitor: SessionResponseVisitor): DecodedEvent | null {
  const frame = reader.buffer;
  let event: DecodedEvent | null = null;
  while (reader.next()) {
    const key = reader.key;
    if ((key & 7) !== 2) {
      reader.skip();
      continue;
    }
    const outer = reader.enter();
    switch (key >>> 3) {
      case 1: {
        const started = readStarted(reader);
        if (!reader.failed) visitor.onStarted(started);
        break;
      }
      case 2:
        readAnswer(reader, answer);
        if (!reader.failed) visitor.onAnswer(frame, answer);
        break;
      case 3:
        event = readWatchEvent(reader);
        // Skip event types that this version does not know.
        if (!reader.failed && event !== null) visitEvent(event, visitor);
        break;
      case 4: {
        let id = 0;
        let zxid = 0;
        let confirmedMsAgo = 0;
        let behindMs = 0;
        while (reader.next()) {
          if (reader.key === 1 << 3) id = reader.unsigned();
          else if (reader.key === 2 << 3) zxid = reader.unsigned();
          else if (reader.key === 3 << 3) confirmedMsAgo = reader.int32();
          else if (reader.key === 4 << 3) behindMs = reader.int32();
          else reader.skip();
        }
        if (!reader.failed) visitor.onPong(id, zxid, confirmedMsAgo, behindMs);
        break;
      }
      case 5: {
        let zxid = 0;
        let cursor = frame.subarray(0, 0);
        let accessChanged = false;
        while (reader.next()) {
          if (reader.key === 1 << 3) zxid = reader.unsigned();
          else if (reader.key === ((2 << 3) | 2)) cursor = reader.bytes();
          else if (reader.key === 3 << 3) accessChanged = reader.boolean();
          else reader.skip();
        }
        if (!reader.failed) visitor.onBookmark(zxid, cursor, accessChanged);
        break;
      }
      case 6: {
        let code = 0;
        let message = '';
        let cause = '';
        while (reader.next()) {
          if (reader.key === 1 << 3) code = reader.int32();
          else if (reader.key === ((2 << 3) | 2)) message = reader.string();
          else if (reader.key === ((3 << 3) | 2)) cause = reader.string();
          else reader.skip();
        }
        if (!reader.failed) visitor.onEnded(code, message, cause);
        break;
      }
      default:
        while (reader.next()) reader.skip();
    }
    reader.leave(outer);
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
  private readonly answer = newAnswerView();
  /** The event at which the visitor paused. It is kept in decoded form, because a client pauses at almost every event. */
  private heldEvent: DecodedEvent | null = null;

  constructor(frame: Uint8Array) {
    this.reader = new ByteReader(frame);
  }

  /** Passes the remaining items to `visitor`, until it pauses by setting `hold.isHeld`. The next call offers that item again. */
  visit(visitor: SessionResponseVisitor, hold: ItemHold): 'held' | 'complete' | 'malformed' {
    const { reader } = this;
    if (this.heldEvent !== null) {
      visitEvent(this.heldEvent, visitor);
      if (hold.isHeld) return 'held';
      this.heldEvent = null;
    }
    while (reader.next()) {
      if (reader.key !== ((1 << 3) | 2)) {
        reader.skip();
        continue;
      }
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
