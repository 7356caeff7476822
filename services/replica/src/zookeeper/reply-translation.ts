import { AnswerView, ByteReader, ErrorCode, ItemField, ItemView, WatchEventView, codecs, type SessionStarted } from '@grove/wire';
import { OpCode, SYNC_CONNECTED, Xid, writeBareReply, writeReplyHeader, zooKeeperErrorOf, type JuteWriter } from '@grove/zookeeper-wire';
import { ResultTranslation } from './result-translation';

/** The protobuf key of `SessionResponse.items`. */
const ITEM_KEY = (1 << 3) | 2;
const PACKET_LENGTH_BYTES = 4;

/** The header of an engine response, and the position of its result in the frame. The same object is reused for every response. */
export type ResponseHead = Pick<AnswerView, 'id' | 'zxid' | 'code' | 'resultField' | 'resultStart' | 'resultEnd'>;

/** Receives the items of an engine frame in order. */
export interface FrameListener {
  onStarted(started: SessionStarted): void;
  /** Called for each response in the frame. The listener writes the ZooKeeper reply by calling `ReplyTranslation.reply`. */
  onAnswer(response: ResponseHead): void;
  onPong(id: number, zxid: number): void;
  onEnded(code: number): void;
}

/**
 * Translates an encoded grove.v1.SessionResponse directly into ZooKeeper packets. A response identifies its request only by ID, so the
 * listener supplies the request's details.
 */
export class ReplyTranslation {
  private readonly reader = new ByteReader();
  private readonly item = new ItemView();
  private readonly answer = new AnswerView();
  private readonly event = new WatchEventView();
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
    while (items.seek(ITEM_KEY)) {
      const { itemField, itemStart, itemEnd } = this.item.read(this.reader.reset(frame, items.span(), items.position));
      const reader = this.reader.reset(frame, itemStart, itemEnd);
      // ZooKeeper's protocol has no equivalent of a bookmark.
      if (itemField === ItemField.answer) this.listener.onAnswer(this.answer.read(reader));
      else if (itemField === ItemField.event) this.notify(frame, this.event.read(reader));
      else if (itemField === ItemField.started) this.listener.onStarted(codecs.SessionStarted.read(reader));
      else if (itemField === ItemField.ended) this.listener.onEnded(codecs.SessionEnded.read(reader).code);
      else if (itemField === ItemField.pong) {
        const { id, zxid } = codecs.Pong.read(reader);
        this.listener.onPong(id, zxid);
      }
    }
    if (items.failed) throw new Error('the engine sent a malformed SessionResponse');
  }

  private notify(frame: Uint8Array, { type, zxid, pathStart, pathEnd }: WatchEventView): void {
    const { writer } = this;
    const at = writer.beginPacket();
    writeReplyHeader(writer, Xid.notification, zxid, 0);
    // Grove and ZooKeeper use the same event type numbers.
    writer.int32(type);
    writer.int32(SYNC_CONNECTED);
    writer.range(frame, pathStart, pathEnd);
    writer.endPacket(at);
  }

  /**
   * Writes the complete reply to a request. `note` is the data saved with the request. Call this method only from `onAnswer`, because it
   * reads the result from the current frame.
   * If the reply is too long and `reportsTooLong` is false, the method writes nothing and returns false. An oversized multi or multiRead
   * reply is an exception: it is always replaced with an error reply.
   */
  reply(xid: number, type: number, response: ResponseHead, note: Uint8Array | null, reportsTooLong = true): boolean {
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
    this.results.write(this.reader.buffer, response, type, response.code !== 0, note);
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
