import { ByteReader } from '../encoding/byte-reader';
import { varintLength } from '../encoding/byte-writer';
import type { ByteWriter } from '../encoding/byte-writer';
import { WriterPool } from '../encoding/writer-pool';
import { OperationField } from './operation-table';
import { writeWatchEvent } from './watch';
import type { EncodedEventDetails } from './watch';
import { causeOf } from './remedies';

/** The server side of the Session stream: decodes request frames and encodes response frames. */

/**
 * One request in a frame. The decoder reuses this object, so a visitor must copy any values that it needs later. The encoded operation,
 * including its tag, is frame[operationStart, operationEnd).
 */
export interface RequestView {
  id: number;
  sequence: number;
  /** The read consistency: 0 or 1 for local, 2 for linearizable. */
  consistency: number;
  minZxid: number;
  /** A write takes effect only while this session exists; 0 for no condition. */
  lockSessionId: number;
  /** For a resent read: the sequence number of the first write that was sent after it, or 0. */
  nextWriteSequence: number;
  /** The protobuf field number of the operation (an OperationField value), or 0 if the operation is missing or unknown. */
  operationField: number;
  operationStart: number;
  operationEnd: number;
}

/** Receives the contents of a client frame in this order: open or attach, acknowledgement, requests, ping. */
export interface SessionRequestVisitor {
  onOpen(timeoutMs: number, allowReadOnly: boolean): void;
  onAttach(sessionId: number, secret: Uint8Array, lastZxidSeen: number, allowReadOnly: boolean): void;
  onAcknowledged(sequence: number): void;
  onRequest(frame: Uint8Array, request: RequestView): void;
  onPing(id: number): void;
  /** Called first, if the frame requests a cursor with every event. */
  onEventCursors?(): void;
}

const EMPTY = new Uint8Array(0);

/** A lookup table indexed by protobuf field number. An entry is true if the number is a value of OperationField. */
const knownOperation: readonly boolean[] = Array.from({ length: 64 }, (_, field) =>
  (Object.values(OperationField) as number[]).includes(field),
);

// These readers are shared between calls to avoid allocation. A re-entrant call allocates its own readers.
const sharedReader = new ByteReader();
const sharedInner = new ByteReader();
const sharedRequest: RequestView = {
  id: 0,
  sequence: 0,
  consistency: 0,
  minZxid: 0,
  lockSessionId: 0,
  nextWriteSequence: 0,
  operationField: 0,
  operationStart: 0,
  operationEnd: 0,
};
let sharedInUse = false;

function readRequest(reader: ByteReader, request: RequestView): boolean {
  request.id = 0;
  request.sequence = 0;
  request.consistency = 0;
  request.minZxid = 0;
  request.lockSessionId = 0;
  request.nextWriteSequence = 0;
  request.operationField = 0;
  request.operationStart = 0;
  request.operationEnd = 0;
  while (reader.next()) {
    switch (reader.key) {
      case (1 << 3) | 0:
        request.id = reader.unsigned();
        break;
      case (2 << 3) | 0:
        request.sequence = reader.unsigned();
        break;
      case (3 << 3) | 0:
        request.consistency = reader.int32();
        break;
      case (4 << 3) | 0:
        request.minZxid = reader.unsigned();
        break;
      case (5 << 3) | 0:
        request.lockSessionId = reader.unsigned();
        break;
      case (6 << 3) | 0:
        request.nextWriteSequence = reader.unsigned();
        break;
      default: {
        const field = reader.key >>> 3;
        const start = reader.keyStart;
        const isOperation = (reader.key & 7) === 2 && field < 64 && knownOperation[field] === true;
        reader.skip();
        if (isOperation) {
          request.operationField = field;
          request.operationStart = start;
          request.operationEnd = reader.position;
        }
      }
    }
  }
  return !reader.failed;
}

function visit(frame: Uint8Array, visitor: SessionRequestVisitor, reader: ByteReader, inner: ByteReader, request: RequestView): boolean {
  // First pass: collect the fields other than requests, which may appear anywhere in the frame.
  let start: 'none' | 'open' | 'attach' = 'none';
  let timeoutMs = 0;
  let sessionId = 0;
  let secret: Uint8Array = EMPTY;
  let lastZxidSeen = 0;
  let allowReadOnly = false;
  let acknowledged = 0;
  let pingId = -1;
  let eventCursors = false;
  reader.reset(frame);
  while (reader.next()) {
    switch (reader.key) {
      case (1 << 3) | 2: {
        start = 'open';
        timeoutMs = 0;
        allowReadOnly = false;
        const outer = reader.enter();
        while (reader.next()) {
          if (reader.key === ((1 << 3) | 0)) timeoutMs = reader.int32();
          else if (reader.key === ((2 << 3) | 0)) allowReadOnly = reader.boolean();
          else reader.skip();
        }
        reader.leave(outer);
        break;
      }
      case (2 << 3) | 2: {
        start = 'attach';
        sessionId = 0;
        secret = EMPTY;
        lastZxidSeen = 0;
        allowReadOnly = false;
        const outer = reader.enter();
        while (reader.next()) {
          if (reader.key === ((1 << 3) | 0)) sessionId = reader.unsigned();
          else if (reader.key === ((2 << 3) | 2)) secret = reader.bytes();
          else if (reader.key === ((3 << 3) | 0)) lastZxidSeen = reader.unsigned();
          else if (reader.key === ((4 << 3) | 0)) allowReadOnly = reader.boolean();
          else reader.skip();
        }
        reader.leave(outer);
        break;
      }
      case (4 << 3) | 0:
        acknowledged = reader.unsigned();
        break;
      case (6 << 3) | 0:
        eventCursors = reader.boolean();
        break;
      case (5 << 3) | 2: {
        pingId = 0;
        const outer = reader.enter();
        while (reader.next()) {
          if (reader.key === ((1 << 3) | 0)) pingId = reader.unsigned();
          else reader.skip();
        }
        reader.leave(outer);
        break;
      }
      default:
        reader.skip();
    }
  }
  if (reader.failed) return false;
  if (eventCursors) visitor.onEventCursors?.();
  if (start === 'open') visitor.onOpen(timeoutMs, allowReadOnly);
  else if (start === 'attach') visitor.onAttach(sessionId, secret, lastZxidSeen, allowReadOnly);
  if (acknowledged > 0) visitor.onAcknowledged(acknowledged);
  reader.reset(frame);
  while (reader.next()) {
    if (reader.key !== ((3 << 3) | 2)) {
      reader.skip();
      continue;
    }
    const length = reader.length();
    inner.reset(frame, reader.position, reader.position + length);
    reader.position += length;
    if (!readRequest(inner, request)) return false;
    visitor.onRequest(frame, request);
  }
  if (pingId >= 0) visitor.onPing(pingId);
  return true;
}

/**
 * Decodes a SessionRequest and passes its contents to `visitor`. An acknowledgement with the value 0 is not passed to the visitor. If a
 * singular field or the `start` oneof occurs more than once, the last value wins. Returns false if the frame is malformed, in which case
 * some of its contents may already have been visited. Never throws.
 */
export function visitSessionRequest(frame: Uint8Array, visitor: SessionRequestVisitor): boolean {
  if (sharedInUse) {
    return visit(frame, visitor, new ByteReader(), new ByteReader(), { ...sharedRequest });
  }
  sharedInUse = true;
  try {
    return visit(frame, visitor, sharedReader, sharedInner, sharedRequest);
  } finally {
    sharedInUse = false;
    // Do not retain the frame in the shared readers.
    sharedReader.reset(EMPTY);
    sharedInner.reset(EMPTY);
  }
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

  started(item: {
    sessionId: number;
    sessionSecret: Uint8Array;
    timeoutMs: number;
    generation: number;
    lastSequence: number;
    zxid: number;
    replica: number;
    readOnly?: boolean;
    maxFrameBytes?: number;
    ordersResentReads?: boolean;
  }): void {
    const writer = (this.writer ??= writerPool.take());
    const outer = writer.beginMessage(1);
    const inner = writer.beginMessage(1);
    writer.integerField(1, item.sessionId);
    writer.bytesField(2, item.sessionSecret);
    writer.integerField(3, item.timeoutMs);
    writer.integerField(4, item.generation);
    writer.integerField(5, item.lastSequence);
    writer.integerField(6, item.zxid);
    writer.integerField(7, item.replica);
    writer.booleanField(8, item.readOnly === true);
    writer.integerField(9, item.maxFrameBytes ?? 0);
    writer.booleanField(10, item.ordersResentReads === true);
    writer.endMessage(inner);
    writer.endMessage(outer);
  }

  /** Appends a response. `answer` holds the encoded Answer fields without the ID, and is copied. */
  answer(id: number, answer: Uint8Array): void {
    const writer = (this.writer ??= writerPool.take());
    const answerLength = 1 + varintLength(id) + answer.length;
    writer.keyAndVarint((1 << 3) | 2, 1 + varintLength(answerLength) + answerLength);
    writer.keyAndVarint((2 << 3) | 2, answerLength);
    writer.keyAndVarint((1 << 3) | 0, id);
    writer.append(answer);
  }

  /** Appends an error response without a result. */
  failure(id: number, zxid: number, code: number, message: string, retryAfterMs: number): void {
    const writer = (this.writer ??= writerPool.take());
    const outer = writer.beginMessage(1);
    const inner = writer.beginMessage(2);
    writer.integerField(1, id);
    writer.integerField(2, zxid);
    writer.integerField(3, code);
    writer.stringField(4, message);
    writer.integerField(5, retryAfterMs);
    writer.stringField(7, causeOf(message) ?? '');
    writer.endMessage(inner);
    writer.endMessage(outer);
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
    const writer = (this.writer ??= writerPool.take());
    const outer = writer.beginMessage(1);
    const inner = writer.beginMessage(4);
    writer.integerField(1, id);
    writer.integerField(2, zxid);
    writer.integerField(3, confirmedMsAgo);
    writer.integerField(4, behindMs);
    writer.endMessage(inner);
    writer.endMessage(outer);
  }

  bookmark(zxid: number, cursor: Uint8Array, accessChanged = false): void {
    const writer = (this.writer ??= writerPool.take());
    const outer = writer.beginMessage(1);
    const inner = writer.beginMessage(5);
    writer.integerField(1, zxid);
    writer.bytesField(2, cursor);
    if (accessChanged) writer.integerField(3, 1);
    writer.endMessage(inner);
    writer.endMessage(outer);
  }

  ended(code: number, message: string): void {
    const writer = (this.writer ??= writerPool.take());
    const outer = writer.beginMessage(1);
    const inner = writer.beginMessage(6);
    writer.integerField(1, code);
    writer.stringField(2, message);
    writer.stringField(3, causeOf(message) ?? '');
    writer.endMessage(inner);
    writer.endMessage(outer);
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
