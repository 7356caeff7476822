import { ErrorCode, type SessionStarted } from '@grove/wire';
import {
  OpCode,
  REPLY_HEADER_BYTES,
  STAT_BYTES,
  Xid,
  writeBareReply,
  writeReplyHeader,
  zooKeeperErrorOf,
  type JuteWriter,
} from '@grove/zookeeper-wire';
import type { ZooKeeperConnection } from './connection';
import { UNDO } from './lock-guard';
import { ReplySource } from './pending-replies';
import { ReplyTranslation, type ResponseHead, type FrameListener } from './reply-translation';
import { runReconfig } from './run-reconfig';

/** Once this much output is buffered, it is flushed immediately instead of after the current input chunk has been processed. */
const FLUSH_BYTES = 64 * 1024;
/** Estimated number of bytes by which a reply grows when it is translated. Used for the initial buffer size. */
const REPLY_GROWTH_BYTES = 4 + REPLY_HEADER_BYTES + STAT_BYTES;

/** Writes a connection's replies in request order, whether they come from the engine or from this front end. */
export class ReplyWriter implements FrameListener {
  /** The zxid for the replies that this front end generates. */
  lastZxid = 0;
  /** True once AUTHFAILED has been written. */
  wasRefused = false;
  /** The time at which the engine frame that is being translated arrived. */
  private nowMs = 0;
  private readonly translation: ReplyTranslation;

  constructor(
    private readonly connection: ZooKeeperConnection,
    private readonly writer: JuteWriter,
  ) {
    const { configText, responseBytesMax, enforcesQuota, sessionIds, knowsClientBuffer } = connection.host;
    const dataBytesMax = knowsClientBuffer ? responseBytesMax : Infinity;
    this.translation = new ReplyTranslation(writer, this, configText, responseBytesMax, enforcesQuota, sessionIds.of, dataBytesMax);
  }

  onFrame(frame: Uint8Array): void {
    const { pending, host, reader, output } = this.connection;
    this.writer.expect(frame.length + REPLY_GROWTH_BYTES * Math.min(pending.length, Math.floor(frame.length / 4)));
    this.nowMs = host.nowMs();
    this.translation.translate(frame);
    if (!reader.isReading || this.writer.position >= FLUSH_BYTES) output.flush();
    if (!reader.isReading && reader.isBehind) reader.updateFlowControl();
  }

  onStarted(session: SessionStarted): void {
    this.lastZxid = session.zxid;
    this.connection.handshake.onStarted(session);
    // The client may have pipelined requests after its connect request.
    this.writeLocalReplies();
  }

  onAnswer(response: ResponseHead): void {
    const { connection } = this;
    const { pending, output } = connection;
    if (connection.isOver) return;
    if (pending.length === 0 || pending.headId() !== response.id)
      throw new Error(`received a response to request ${response.id} out of order; expected a response to the oldest pending request`);
    this.lastZxid = response.zxid;
    const xid = pending.headXid();
    const type = pending.headType();
    const note = pending.headNote();
    if (type !== UNDO) connection.statistics.answered(xid, type, response.zxid, this.nowMs - pending.headAtMs());
    pending.pop();
    const mayContinue = type === UNDO ? output.locks.onUndone(response.code) : this.writeAnswer(xid, type, response, note);
    if (!mayContinue) connection.disconnectDeferred();
    else if (pending.length > 0 && pending.headSource() >= ReplySource.here) this.writeLocalReplies();
  }

  onPong(count: number, zxid: number): void {
    this.lastZxid = Math.max(this.lastZxid, zxid);
    const start = this.writer.position;
    for (let left = count; left > 0; left -= 1) writeBareReply(this.writer, Xid.ping, this.lastZxid, 0);
    this.connection.output.pingReplyBytes += this.writer.position - start;
    this.connection.statistics.sent(count);
  }

  onEnded(code: number): void {
    const { phase, handshake, pending, output } = this.connection;
    // A client that has closed its session no longer relies on it.
    if (code === 0) {
      output.awaitsConfirmation = false;
      output.locks.onSessionClosed();
    }
    if (phase === 'starting') handshake.onFailed(code);
    else if (code === ErrorCode.AUTHFAILED && !this.wasRefused && pending.length > 0) {
      // The reply makes clients report AUTH_FAILED. It needs a pending request, because an unsolicited reply kills kazoo's connection
      // thread. An idle client is disconnected instead, and its session is reported as expired when it reconnects.
      writeBareReply(this.writer, Xid.auth, 0, code);
      this.wasRefused = true;
    }
  }

  /** Writes the locally generated replies at the head of the queue. */
  writeLocalReplies(): void {
    const { connection } = this;
    const { pending, reader } = connection;
    // No reply may precede the connect response.
    if (connection.phase !== 'live') return;
    while (pending.length > 0 && pending.headSource() >= ReplySource.here) {
      if (pending.headSource() === ReplySource.members) return runReconfig(connection);
      const xid = pending.headXid();
      const type = pending.headType();
      const isLast = pending.headSource() === ReplySource.hereAtLast;
      const error = pending.headError();
      pending.pop();
      if (error === ErrorCode.AUTHFAILED) this.onRefused();
      if (type === OpCode.sasl) this.writeSaslReply(xid, error, reader.admission.sasl?.challenge ?? null);
      else writeBareReply(this.writer, xid, type === OpCode.auth ? 0 : this.lastZxid, zooKeeperErrorOf(error));
      if (isLast) return connection.disconnectDeferred();
    }
  }

  /** Writes the reply for an engine response. Returns false if the client must be disconnected instead. */
  private writeAnswer(xid: number, type: number, response: ResponseHead, note: Uint8Array | null): boolean {
    const { connection } = this;
    const { code } = response;
    // Clients treat any result except AUTHFAILED as successful authentication.
    if ((type === OpCode.auth || type === OpCode.sasl) && code !== 0 && code !== ErrorCode.AUTHFAILED) return false;
    // Clients retry after a lost connection, but treat an error as final: Curator's TreeCache, for example, skips the znode.
    if (code === ErrorCode.THROTTLEDOP) return false;
    if (code === ErrorCode.AUTHFAILED) this.onRefused();
    const start = this.writer.position;
    if (type === OpCode.auth) writeBareReply(this.writer, xid, 0, code);
    else if (type === OpCode.sasl) this.writeSaslReply(xid, code, connection.reader.admission.takeSaslReply());
    // As in ZooKeeper, a response that exceeds the client's buffer ends the connection.
    else if (!this.translation.reply(xid, type, response, note, connection.host.knowsClientBuffer)) return false;
    if (code === 0 && (type === OpCode.create || type === OpCode.create2)) connection.output.locks.onCreated(start);
    return true;
  }

  private onRefused(): void {
    this.wasRefused = true;
    this.connection.statistics.all.refused('auth_failed');
  }

  private writeSaslReply(xid: number, error: number, token: Uint8Array | null): void {
    const { writer } = this;
    const at = writer.beginPacket();
    writeReplyHeader(writer, xid, 0, error);
    if (error === 0 && token !== null) writer.range(token);
    else writer.null();
    writer.endPacket(at);
  }
}
