import { ByteReader, ErrorCode, OperationField } from '@grove/wire';
import { OpCode, SYNC_CONNECTED, Xid, writeBareReply, writeReplyHeader, zooKeeperErrorOf } from '@grove/zookeeper-wire';
import type { JuteWriter } from '@grove/zookeeper-wire';
import { ResultTranslation } from './result-translation';

/** Protobuf wire types and keys (field number × 8 + wire type) of the grove.v1 messages decoded here. */
const MESSAGE = 2;
const FIRST_MESSAGE = (1 << 3) | MESSAGE;
const SECOND_MESSAGE = (2 << 3) | MESSAGE;
const ITEM = FIRST_MESSAGE;
const PACKET_LENGTH_BYTES = 4;
const ItemField = { started: 1, answer: 2, event: 3, pong: 4, ended: 6 } as const;
const FIRST_RESULT = OperationField.create;

/** The header of an engine response, and the position of its result in the frame. The same object is reused for every response. */
export interface AnswerHead {
  id: number;
  zxid: number;
  code: number;
  resultStart: number;
  resultEnd: number;
}

export interface StartedSession {
  readonly sessionId: number;
  readonly secret: Uint8Array;
  readonly timeoutMs: number;
  readonly zxid: number;
  readonly readOnly: boolean;
}

/** Receives the items of an engine frame in order. */
export interface FrameListener {
  onStarted(started: StartedSession): void;
  /** Called for each response in the frame. The listener writes the ZooKeeper reply by calling `ReplyTranslation.reply`. */
  onAnswer(response: AnswerHead): void;
  onPong(id: number, zxid: number): void;
  onEnded(code: number): void;
}

/**
 * Translates an encoded grove.v1.SessionResponse directly into ZooKeeper packets. A response identifies its request only by ID, so the
 * listener supplies the request's details.
 */
export class ReplyTranslation {
  private readonly reader = new ByteReader();
  private readonly responseHead: AnswerHead = { id: 0, zxid: 0, code: 0, resultStart: 0, resultEnd: 0 };
  private readonly results: ResultTranslation;

  constructor(
    private readonly writer: JuteWriter,
    private readonly listener: FrameListener,
    /** Converts the data of /zookeeper/config to ZooKeeper's format. */
    configOf: (version: number, data: Uint8Array) => Uint8Array,
    /** Maximum packet size that the client accepts, in bytes. */
    private readonly responseBytesMax = Number.MAX_SAFE_INTEGER,
    private readonly enforcesQuota = false,
    /** Returns the ID under which clients know a session. */
    shownIdOf?: (sessionId: number) => number | bigint,
    /** Maximum size of a getData response. Stored data can exceed the limits that follow from this replica's settings. */
    private readonly dataResponseBytesMax = responseBytesMax,
  ) {
    this.results = new ResultTranslation(writer, configOf, enforcesQuota, shownIdOf);
  }

  /** Throws if the frame is malformed. That indicates a bug, because frames come from the local engine. */
  translate(frame: Uint8Array): void {
    const items = new ByteReader(frame);
    while (items.next()) {
      if (items.key !== ITEM) {
        items.skip();
        continue;
      }
      const end = items.length() + items.position;
      this.item(frame, items.position, end);
      items.position = end;
    }
    if (items.failed) throw new Error('the engine sent a malformed SessionResponse');
  }

  private item(frame: Uint8Array, start: number, end: number): void {
    const reader = this.reader.reset(frame, start, end);
    if (!reader.next()) return;
    const field = reader.key >>> 3;
    const outer = reader.enter();
    switch (field) {
      case ItemField.answer:
        this.readResponse(reader);
        break;
      case ItemField.event:
        this.event(reader);
        break;
      case ItemField.pong: {
        let id = 0;
        let zxid = 0;
        while (reader.next()) {
          if (reader.key === 1 << 3) id = reader.integer();
          else if (reader.key === 2 << 3) zxid = reader.integer();
          else reader.skip();
        }
        this.listener.onPong(id, zxid);
        break;
      }
      case ItemField.started:
        this.listener.onStarted(started(reader));
        break;
      case ItemField.ended: {
        let code = 0;
        while (reader.next()) {
          if (reader.key === 1 << 3) code = reader.int32();
          else reader.skip();
        }
        this.listener.onEnded(code);
        break;
      }
      default:
        // Skip bookmarks (notices that all events up to a zxid have been sent), because ZooKeeper's protocol has no equivalent.
        reader.position = reader.end;
    }
    reader.leave(outer);
  }

  private readResponse(reader: ByteReader): void {
    const { responseHead: answer } = this;
    answer.id = 0;
    answer.zxid = 0;
    answer.code = 0;
    answer.resultStart = 0;
    answer.resultEnd = 0;
    while (reader.next()) {
      const { key } = reader;
      if (key === 1 << 3) answer.id = reader.integer();
      else if (key === 2 << 3) answer.zxid = reader.integer();
      else if (key === 3 << 3) answer.code = reader.int32();
      else if (key >>> 3 >= FIRST_RESULT && (key & 7) === MESSAGE) {
        const length = reader.length();
        answer.resultStart = reader.position;
        reader.position += length;
        answer.resultEnd = reader.position;
      } else reader.skip();
    }
    const { end } = reader;
    this.listener.onAnswer(answer);
    reader.end = end;
    reader.position = end;
  }

  private event(reader: ByteReader): void {
    let type = 0;
    let zxid = 0;
    let pathStart = 0;
    let pathEnd = 0;
    while (reader.next()) {
      if (reader.key === 1 << 3) type = reader.int32();
      else if (reader.key === SECOND_MESSAGE) {
        const length = reader.length();
        pathStart = reader.position;
        pathEnd = pathStart + length;
        reader.position = pathEnd;
      } else if (reader.key === 3 << 3) zxid = reader.integer();
      else reader.skip();
    }
    const { writer } = this;
    const at = writer.beginPacket();
    writeReplyHeader(writer, Xid.notification, zxid, 0);
    // Grove and ZooKeeper use the same event type numbers.
    writer.int32(type);
    writer.int32(SYNC_CONNECTED);
    writer.range(reader.buffer, pathStart, pathEnd);
    writer.endPacket(at);
  }

  /**
   * Writes the complete reply to a request. `note` is the data saved with the request. Call this method only from `onAnswer`, because it
   * reads the result from the current frame.
   * If the reply is too long and `reportsTooLong` is false, the method writes nothing and returns false. An oversized multi or multiRead
   * reply is an exception: it is always replaced with an error reply.
   */
  reply(xid: number, type: number, response: AnswerHead, note: Uint8Array | null, reportsTooLong = true): boolean {
    const { writer } = this;
    if (response.code === ErrorCode.LISTTOOLONG && !reportsTooLong) return false;
    const isMulti = type === OpCode.multi || type === OpCode.multiRead;
    if (response.code !== 0 && !(isMulti && response.resultEnd > response.resultStart)) {
      writeBareReply(writer, xid, response.zxid, zooKeeperErrorOf(response.code, this.enforcesQuota));
      return true;
    }
    const at = writer.beginPacket();
    // A failed multi reports errors per operation, so the reply header has no error code.
    writeReplyHeader(writer, xid, response.zxid, 0);
    const reader = this.reader.reset(this.reader.buffer, response.resultStart, response.resultEnd);
    this.results.write(reader, type, response.code !== 0, note);
    writer.endPacket(at);
    const bytesMax = type === OpCode.getData ? this.dataResponseBytesMax : this.responseBytesMax;
    if (writer.position - at - PACKET_LENGTH_BYTES <= bytesMax && !this.results.isIncomplete) return true;
    // Discard the reply, because it is too large or incomplete. A client that received an oversized packet would disconnect and retry. If
    // the request was a multi, its writes may still have been applied.
    writer.position = at;
    if (!isMulti && !reportsTooLong) return false;
    // Report CONNECTIONLOSS for a multi, because clients that batch their reads react to that error by retrying with smaller batches.
    writeBareReply(writer, xid, response.zxid, isMulti ? ErrorCode.CONNECTIONLOSS : ErrorCode.MARSHALLINGERROR);
    return true;
  }
}

const NOTHING = new Uint8Array(0);

function started(reader: ByteReader): StartedSession {
  let sessionId = 0;
  let secret: Uint8Array = NOTHING;
  let timeoutMs = 0;
  let zxid = 0;
  let readOnly = false;
  while (reader.next()) {
    if (reader.key === 1 << 3) sessionId = reader.integer();
    else if (reader.key === SECOND_MESSAGE) secret = reader.bytes();
    else if (reader.key === 3 << 3) timeoutMs = reader.int32();
    else if (reader.key === 6 << 3) zxid = reader.integer();
    else if (reader.key === 8 << 3) readOnly = reader.boolean();
    else reader.skip();
  }
  return { sessionId, secret, timeoutMs, zxid, readOnly };
}
