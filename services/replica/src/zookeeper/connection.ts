import type { Socket } from 'node:net';
import { clientDrainedBytes, type Caller, type ClientSink, type SessionStream } from '@grove/engine';
import type { ConnectionRefusal } from '@grove/telemetry';
import { ByteWriter, ErrorCode, SessionRequestBuilder, encodeOperation, isMigrating } from '@grove/wire';
import {
  JuteReader,
  JuteWriter,
  OpCode,
  PASSWORD_BYTES,
  PacketStream,
  REPLY_HEADER_BYTES,
  STAT_BYTES,
  Xid,
  readConnectRequest,
  writeBareReply,
  writeConnectResponse,
  writeReplyHeader,
  zooKeeperErrorOf,
} from '@grove/zookeeper-wire';
import { WriteBacklog } from '../connections/write-backlog';
import { inActiveScope } from '../process/fault-scope';
import { countSessionStream } from '../process/v8-settings';
import { logClampedTimeout } from '../process/misdirected-clients';
import type { ConnectionServices } from './connection-services';
import type { IgnoredLock } from './ignored-lock';
import { LockGuard } from './lock-guard';
import { ReplySource, PendingReplies } from './pending-replies';
import { writeChange } from './reconfig';
import { ReplyTranslation, isSessionGone, type AnswerHead, type FrameListener, type StartedSession } from './reply-translation';
import { RequestAdmission } from './request-admission';
import { countLocalRequest } from './request-counting';
import { CONFIG_NOTE, CONFIG_PATH, RequestTranslation } from './request-translation';
import { CapacityWait } from './capacity-wait';
import { NO_PASSWORD, closeFrame, sessionStart, writeSessionExpired } from './session-start';
import type { ConnectionStatistics } from './statistics';

/** Time allowed to deliver the remaining packets after a connection is ended. */
const END_GRACE_MS = 5_000;
/** Minimum time allowed for a session to start. It exceeds the time that a leaderless replica takes to enter read-only mode. */
const SESSION_START_MS = 5_000;
/** Interval for checking that there is still a leader while a session starts. */
const LEADER_POLL_MS = 200;
/** Limit on the number of outstanding requests (like ZooKeeper's globalOutstandingLimit). Above the limit, the socket is not read. */
export const OUTSTANDING_MAX = 1_000;
/** Limit on the size of outstanding requests. One request is always admitted, whatever its size. */
const OUTSTANDING_BYTES_MAX = 4 * 1024 * 1024;
/**
 * Limit on the total size of unsent responses. Above the limit, no request is processed. The engine's own limits are not enough, because
 * they do not cover the responses that this front end generates itself.
 */
const UNREAD_BYTES_MAX = 1024 * 1024;
/** While a client reads slowly, up to this much of its input is buffered unprocessed, so that its pings still renew its session. */
const READ_AHEAD_BYTES_MAX = 1024 * 1024;
/** The minimum size that a buffered chunk counts as, which covers its object. */
const CHUNK_BYTES_MIN = 256;
/** Input that is not processed yet renews the session at most this often. */
const RENEWAL_INTERVAL_MS = 250;
/**
 * A partially received packet up to this size is always accepted, even if all connections together have exceeded the memory limit for
 * partial packets.
 */
const PARTIAL_PACKET_ALLOWANCE_BYTES = 64 * 1024;
/** Once this much output is buffered, it is flushed immediately instead of after the current input chunk has been processed. */
const FLUSH_BYTES = 64 * 1024;
/**
 * Estimated number of bytes by which a request or reply grows when it is translated between the ZooKeeper and Grove protocols. Used for
 * initial buffer sizes.
 */
const REQUEST_GROWTH_BYTES = 32;
const REPLY_BYTES = 4 + REPLY_HEADER_BYTES + STAT_BYTES;
/** Size of a getData response, excluding the data. */
const GET_DATA_OVERHEAD_BYTES = REPLY_HEADER_BYTES + 4 + STAT_BYTES;
/**
 * Interval at which the replica pings the engine on the client's behalf during a reconfig. The pings keep the session alive while the
 * client's socket is not being read.
 */
const PING_MS = 1_000;
/** The type of a pending request that this front end has made itself, to undo a create. No opcode has this value. */
const UNDO = -1_000;

/**
 * One ZooKeeper client connection. It translates packets to and from the frames of an engine session stream, so the session has the same
 * queue and ordering as a gRPC client's.
 * Writes carry no sequence numbers, because ZooKeeper clients never resend requests after a lost connection. While the connection lasts,
 * the replica itself ensures that each write is applied once, even across leader changes.
 */
export class ZooKeeperConnection implements ClientSink, FrameListener {
  readonly statistics: ConnectionStatistics;
  /** Grove's ID of the connection's session, or 0 if it has no session. */
  sessionId = 0;
  timeoutMs = 0;
  /** The timeout that the client requested for a new session, or 0. */
  private requestedTimeoutMs = 0;
  private readonly packets: PacketStream;
  private readonly requests: RequestTranslation;
  private readonly pending = new PendingReplies();
  private readonly admission: RequestAdmission;
  private readonly locks: LockGuard;
  private readonly writer = new JuteWriter();
  private readonly replies: ReplyTranslation;
  private readonly backlog: WriteBacklog;
  private stream: SessionStream | null = null;
  private phase: 'new' | 'starting' | 'live' | 'ended' = 'new';
  private timer: NodeJS.Timeout | null;
  private changeTimer: NodeJS.Timeout | null = null;
  /** The session's password, which the connect response echoes. */
  private password: Uint8Array = NO_PASSWORD;
  /** The session ID in the connect request, which the connect response echoes. 0 if the client asked for a new session. */
  private resumedId = 0n;
  private lastZxidSeen = 0;
  /** False for clients older than 3.4, whose protocol has no read-only flag. */
  private knowsReadOnly = false;
  private lastZxid = 0;
  /** The time at which the engine frame that is being translated arrived. */
  private nowMs = 0;
  private isReadOnly = false;
  /** True once the client has been sent AUTHFAILED. */
  private wasRefused = false;
  private heldBytes = 0;
  /** The chunks that arrived while earlier packets were waiting, oldest first. */
  private readonly readAhead: Uint8Array[] = [];
  private readAheadBytes = 0;
  private renewedAtMs = -Infinity;
  private isPaused = false;
  /** True if received packets are still waiting to be processed. */
  private isBehind = false;
  /** True while the output is held until the leader confirms the session. */
  private awaitsConfirmation = false;
  private awaitsUrgently = false;
  /** The part of the unsent output for which no application waits. */
  private pingReplyBytes = 0;
  /** True if processing is scheduled to resume in a later event loop iteration. */
  private willReadOn = false;
  /** True if the current packet was delayed by backpressure and must be processed again. */
  private isHeld = false;
  private readonly backpressure: CapacityWait;
  /** True while an input chunk is being processed. Responses are flushed at the end. */
  private isReading = false;
  /** True after `drain`. No further request is processed. */
  private isDraining = false;

  constructor(
    readonly socket: Socket,
    private readonly caller: Caller,
    private readonly host: ConnectionServices,
    statistics: ConnectionStatistics,
  ) {
    this.statistics = statistics;
    this.packets = new PacketStream(host.packetBytesMax);
    this.requests = new RequestTranslation(host.knowsClientBuffer ? host.responseBytesMax - GET_DATA_OVERHEAD_BYTES : undefined);
    this.locks = new LockGuard(host.engine.diagnosis, this.writer, {
      undo: (ignored) => this.undo(ignored),
      release: () => this.release(),
    });
    this.admission = new RequestAdmission(this.requests, this.pending, caller, host);
    this.backpressure = new CapacityWait(this.readOn, () => this.disconnect());
    const configOf = (version: number, data: Uint8Array): Uint8Array => host.configText(version, data);
    const dataResponseBytesMax = host.knowsClientBuffer ? host.responseBytesMax : Infinity;
    this.replies = new ReplyTranslation(
      this.writer,
      this,
      configOf,
      host.responseBytesMax,
      host.enforcesQuota,
      host.sessionIds.of,
      dataResponseBytesMax,
    );
    this.backlog = new WriteBacklog(socket, host.unwritten, {
      below: clientDrainedBytes,
      notify: () => {
        this.stream?.drained?.();
        this.updateFlowControl();
      },
    });
    this.timer = setTimeout(() => socket.destroy(), host.startMs);
    this.timer.unref();
    socket.on('data', (piece: Buffer) => this.onData(piece));
    countSessionStream(1);
    socket.once('close', () => this.onSocketClosed());
  }

  /** Number of unanswered requests. */
  get outstanding(): number {
    return this.pending.length;
  }

  // The following methods handle input from the client.

  private onData(piece: Uint8Array): void {
    // Ignore all input after an invalid packet length. A four-letter-word command looks like an invalid length, and further input must not
    // run the command again.
    if (this.phase === 'ended' || this.packets.failed) return;
    this.statistics.all.bytesReceived += piece.length;
    if (this.isBehind) {
      this.readAhead.push(piece);
      this.readAheadBytes += Math.max(CHUNK_BYTES_MIN, piece.length);
      this.hold();
      this.updateFlowControl();
    } else {
      this.packets.push(piece);
      this.read();
    }
    if (this.isBehind || this.packets.heldBytes > 0) this.renewSession();
  }

  /** Reports the client as alive, although its pings wait behind other input. */
  private renewSession(): void {
    const nowMs = this.host.nowMs();
    if (this.phase !== 'live' || nowMs - this.renewedAtMs < RENEWAL_INTERVAL_MS) return;
    this.renewedAtMs = nowMs;
    this.stream?.receive(new Uint8Array(0));
  }

  private nextPacket(): boolean {
    while (!this.packets.next()) {
      const piece = this.packets.failed ? undefined : this.readAhead.shift();
      if (piece === undefined) return false;
      this.readAheadBytes -= Math.max(CHUNK_BYTES_MIN, piece.length);
      this.packets.push(piece);
    }
    return true;
  }

  /** Processes packets until the input is exhausted or a flow control limit is reached. */
  private read(): void {
    this.isReading = true;
    this.isBehind = false;
    if (this.phase === 'new') {
      if (this.packets.next()) this.connect();
    }
    if (this.phase === 'starting' || this.phase === 'live') this.readRequests();
    this.isReading = false;
    if (this.packets.failed) {
      this.onInvalidLength();
      return;
    }
    this.hold();
    this.flush();
    this.updateFlowControl();
  }

  /**
   * Counts this connection's unprocessed input against the memory limit that all connections share, and closes the connection if
   * the limit is exceeded.
   */
  private hold(): void {
    const { packets } = this;
    const { held, heldBytesMax } = this.host;
    const bytes = this.isOver ? 0 : packets.heldBytes + this.readAheadBytes + (this.isHeld ? packets.end - packets.start : 0);
    held.bytes += bytes - this.heldBytes;
    this.heldBytes = bytes;
    if (bytes > PARTIAL_PACKET_ALLOWANCE_BYTES && held.bytes > heldBytesMax) this.disconnect();
  }

  /**
   * Handles an invalid packet length, after which the stream cannot be parsed. At the start of a connection, the four length bytes may
   * instead be a four-letter-word command.
   */
  private onInvalidLength(): void {
    const { refusedLength } = this.packets;
    // Before the connect request, an invalid length is usually another protocol, such as TLS or HTTP.
    if (refusedLength > 0 && (this.phase === 'starting' || this.phase === 'live')) {
      this.host.reportOversized?.(refusedLength, this.socket.remoteAddress ?? '');
      countLocalRequest(0, ErrorCode.DATATOOLARGE);
    }
    const word = String.fromCharCode(...[24, 16, 8, 0].map((bits) => (refusedLength >>> bits) & 0xff));
    const response = this.phase === 'new' ? this.host.runFourLetterWord(word) : null;
    if (response === null && this.phase === 'new') this.statistics.all.refused('protocol');
    if (response === null) this.disconnect();
    else if (typeof response === 'string') this.sendWordResponse(response);
    else void response.then(inActiveScope((text) => this.sendWordResponse(text)));
  }

  private sendWordResponse(text: string): void {
    if (this.phase === 'ended') return;
    this.backlog.write(Buffer.from(text));
    this.end();
  }

  private readRequests(): void {
    const { packets, pending, host } = this;
    let writer: ByteWriter | null = null;
    let pings = 0;
    let count = 0;
    let isMalformed = false;
    const nowMs = host.nowMs();
    const isFull = (): boolean =>
      pending.length >= host.outstandingMax || pending.bytes >= OUTSTANDING_BYTES_MAX || this.isUnread || this.admission.change !== null;
    let full = this.isDraining || isFull();
    while (!full && (this.isHeld || this.nextPacket())) {
      const size = packets.end - packets.start;
      isMalformed = !this.requests.begin(packets.buffer, packets.start, packets.end);
      full = !isMalformed && this.waitsForCapacity(nowMs);
      if (full) break;
      count += 1;
      if (isMalformed) break;
      const { view } = this.requests;
      if (view.type === OpCode.ping) {
        pings += 1;
        continue;
      }
      writer ??= new ByteWriter(packets.leftBytes + size + REQUEST_GROWTH_BYTES * (1 + Math.floor(packets.leftBytes / 64)));
      isMalformed = !this.admission.admit(writer, size, nowMs, this.isReadOnly, !this.isReadOnly || this.sessionId !== 0);
      if (isMalformed) break;
      if (pending.headSource() >= ReplySource.here) this.sendLocalReplies();
      if (this.isOver) return;
      full = isFull();
    }
    this.isBehind = full;
    this.statistics.received(count, nowMs);
    if (pings > 0) {
      // Combine the client's pings into a single ping to the engine. The ID of the combined ping is the number of client pings.
      const bytes = pingFrame(pings);
      if (writer === null) this.stream?.receive(bytes);
      else writer.append(bytes);
    }
    if (writer !== null && writer.byteLength > 0) this.stream?.receive(writer.view());
    // Disconnect after a malformed request. As in ZooKeeper, the requests before it are still executed, and any of their responses that are
    // ready are sent.
    if (!isMalformed) return;
    countLocalRequest(0, ErrorCode.MARSHALLINGERROR);
    this.disconnect();
  }

  /** Returns true if the current request must wait because of backpressure. */
  private waitsForCapacity(nowMs: number): boolean {
    const waits = !this.isReadOnly && this.admission.lacksCapacity;
    if (waits) this.backpressure.wait(nowMs, Math.max(this.timeoutMs, this.host.startMs));
    else if (this.isHeld) this.backpressure.end();
    this.isHeld = waits;
    return waits;
  }

  private get isOver(): boolean {
    return this.phase === 'ended';
  }

  private changeMembers(): void {
    const { pending, host } = this;
    const { change } = this.admission;
    if (change === null || this.changeTimer !== null) return;
    this.changeTimer = setInterval(() => this.stream?.receive(pingFrame(0)), PING_MS);
    this.changeTimer.unref();
    const session = { sessionId: this.sessionId, sessionSecret: this.password, isAttached: !this.isReadOnly };
    const call = { ...session, linearizable: true, minZxid: 0, caller: this.caller };
    host.engine.changeMembers(call, change, (result) => {
      this.endChange();
      countLocalRequest(OpCode.reconfig, result.ok ? ErrorCode.OK : result.code);
      if (this.isOver) return;
      const number = host.engine.status().replica;
      if (result.ok && !result.value.members.some(({ replica }) => replica === number)) {
        // The membership change removed this replica, so this replica's /zookeeper/config will never reflect the change. Build the reply
        // from the result of the change instead.
        const { version } = result.value;
        this.lastZxid = Math.max(this.lastZxid, version);
        writeChange(this.writer, pending.headXid(), result.value, host.reconfigDistance?.() ?? 0);
        pending.pop();
        this.sendLocalReplies();
      } else if (result.ok) {
        // Read the new configuration through the session's queue, so that watch events for the configuration change precede the reply (P6).
        pending.handToEngine(CONFIG_NOTE);
        this.stream?.receive(readConfigFrame(pending.headId()));
      } else {
        const xid = pending.headXid();
        pending.pop();
        writeBareReply(this.writer, xid, this.lastZxid, zooKeeperErrorOf(result.code));
        this.sendLocalReplies();
      }
      if (!this.isReading) {
        this.flush();
        this.updateFlowControl();
      }
    });
  }

  private endChange(): void {
    this.admission.change = null;
    if (this.changeTimer !== null) clearInterval(this.changeTimer);
    this.changeTimer = null;
  }

  private undo(ignored: IgnoredLock): void {
    const { pending, stream } = this;
    if (stream === null) return;
    this.host.reportIgnoredLock?.(ignored, this.caller.address ?? '');
    // No request may be queued behind a membership change. The client's next connection undoes the create.
    if (this.admission.change !== null) return this.disconnect();
    const request = new SessionRequestBuilder();
    request.request(pending.nextId, 0, 0, 0, encodeOperation({ type: 'delete', path: ignored.znode, version: null }));
    pending.push(0, UNDO, ReplySource.engine, 0, 0, this.host.nowMs(), null);
    stream.receive(request.take());
  }

  private release(): void {
    this.flush();
    this.stream?.drained?.();
    this.updateFlowControl();
  }

  private connect(): void {
    const { packets, host } = this;
    const request = readConnectRequest(new JuteReader(packets.buffer, packets.start, packets.end));
    this.clearTimer();
    if (request === null) {
      this.refuse('protocol');
      return;
    }
    this.phase = 'starting';
    this.statistics.all.connectRequests += 1;
    this.knowsReadOnly = request.readOnly !== null;
    this.lastZxidSeen = request.lastZxidSeen;
    if (request.sessionId === 0n) this.requestedTimeoutMs = request.timeoutMs;
    const start = sessionStart(request);
    if (host.isRehearsal && (start === null || start.zookeeperId !== undefined)) {
      // The session may be alive in ZooKeeper. After a disconnection the client tries its next server, but an expiry would be final.
      this.refuse('session');
      return;
    }
    if (start === null) {
      // No session can have this ID and password, so report the session as expired.
      this.statistics.all.refused('session');
      writeSessionExpired(this.writer, this.knowsReadOnly);
      this.end();
      return;
    }
    this.resumedId = request.sessionId;
    if (request.sessionId !== 0n) this.password = new Uint8Array(request.password);
    // Like ZooKeeper, disconnect immediately if there is no leader, unless the client accepts read-only mode.
    const needsLeader = request.readOnly !== true;
    if (needsLeader && !host.engine.isReady) {
      this.refuse('unavailable');
      return;
    }
    let pollsLeft = Math.ceil(Math.max(host.startMs, SESSION_START_MS) / LEADER_POLL_MS);
    this.timer = setInterval(() => {
      pollsLeft -= 1;
      if (pollsLeft === 0 || (needsLeader && !host.engine.isReady)) this.refuse('unavailable');
    }, LEADER_POLL_MS);
    this.timer.unref();
    host.sessionIds.load();
    this.stream = host.engine.openStream(this, this.caller, {
      ...(start.zookeeperId !== undefined && { zookeeperId: start.zookeeperId }),
      quotaWarnsOnly: !host.enforcesQuota,
      waitsForCapacity: true,
      listBytesMax: host.responseBytesMax,
      takesAnyDigest: true,
      checkSasl: (response, secretOf) => this.admission.sasl?.check(response, secretOf) ?? null,
      ...(this.admission.kerberos !== null && { kerberos: this.admission.kerberos }),
    });
    this.stream.receive(start.frame);
  }

  // The following methods handle output from the engine.

  send(frame: Uint8Array): void {
    if (this.phase === 'ended') return;
    if (isMigrating(this.host.engine.importPhase) !== this.host.isRehearsal) {
      // A migration has just begun or ended, and the port is about to close. Only a rehearsal may show a partial tree.
      this.disconnectDeferred();
      return;
    }
    this.writer.expect(frame.length + REPLY_BYTES * Math.min(this.pending.length, Math.floor(frame.length / 4)));
    this.nowMs = this.host.nowMs();
    this.replies.translate(frame);
    if (this.isReading) {
      // Responses produced while an input chunk is being processed are normally flushed after the chunk. Flush earlier if much output has
      // accumulated.
      if (this.writer.position >= FLUSH_BYTES) this.flush();
    } else {
      this.flush();
      if (this.isBehind || this.isPaused) this.updateFlowControl();
    }
  }

  /**
   * Returns the number of unsent bytes. The count includes output that has not been flushed yet, because the engine may respond to many
   * reads before the next flush.
   */
  backlogBytes(): number {
    return this.backlog.bytes + this.writer.position;
  }

  backlogOfAllBytes(): number {
    return this.host.unwritten.bytes;
  }

  end(): void {
    if (this.phase === 'ended') return;
    // Output that waits for a confirmation is never sent, because the session may have expired. AUTHFAILED renews no session.
    this.flush();
    if ((this.awaitsConfirmation || this.locks.holdsOutput) && this.wasRefused) {
      this.writer.take();
      writeBareReply(this.writer, Xid.auth, 0, ErrorCode.AUTHFAILED);
      this.writeOutput();
    }
    this.phase = 'ended';
    this.stream = null;
    this.clearTimer();
    this.backpressure.end();
    this.packets.abort();
    this.readAhead.length = 0;
    this.hold();
    this.socket.end();
    // Keep reading the socket and discard the input. Closing a socket that has unread input resets the connection, which would lose
    // responses in flight.
    if (this.isPaused) this.socket.resume();
    // A client that does not read would keep the socket open forever, so destroy it after a grace period.
    this.timer = setTimeout(() => this.socket.destroy(), END_GRACE_MS);
    this.timer.unref();
  }

  onStarted(session: StartedSession): void {
    if (this.lastZxidSeen > session.zxid) {
      // The client has seen a zxid that is newer than this replica's, either in another cluster or in data that has since been lost.
      // Disconnect the client, as ZooKeeper does, and close the session.
      this.host.reportAhead?.(this.lastZxidSeen, this.socket.remoteAddress ?? '');
      const { stream } = this;
      this.stream = null;
      this.refuse('session');
      if (stream === null) return;
      // Close the session in a later event loop iteration, because the engine is on the call stack and must not be re-entered.
      setImmediate(() => {
        if (session.secret.length > 0) stream.receive(closeFrame());
        stream.disconnected();
      });
      return;
    }
    this.clearTimer();
    this.phase = 'live';
    // This replica may have applied the end of an import while the session was starting.
    this.host.sessionIds.load();
    this.isReadOnly = session.readOnly;
    this.sessionId = session.sessionId;
    this.timeoutMs = session.timeoutMs;
    logClampedTimeout(this.requestedTimeoutMs, session.timeoutMs);
    this.lastZxid = session.zxid;
    const password = session.secret.length === PASSWORD_BYTES ? session.secret.slice() : this.password;
    this.password = password;
    writeConnectResponse(this.writer, {
      protocolVersion: 0,
      timeoutMs: session.timeoutMs,
      sessionId: this.resumedId === 0n ? BigInt(session.sessionId) : this.resumedId,
      password,
      readOnly: this.knowsReadOnly ? session.readOnly : null,
    });
    this.statistics.sent(1);
    if (this.resumedId !== 0n) this.locks.onResumed(session.sessionId);
    // Now that the connect response is written, send the locally generated replies to any requests that the client pipelined after the
    // connect request.
    this.sendLocalReplies();
  }

  onAnswer(response: AnswerHead): void {
    if (this.isOver) return;
    const { pending } = this;
    if (pending.length === 0 || pending.headId() !== response.id)
      throw new Error(`received a response to request ${response.id} out of order; expected a response to the oldest pending request`);
    this.lastZxid = response.zxid;
    const xid = pending.headXid();
    const type = pending.headType();
    const note = pending.headNote();
    if (type !== UNDO) this.statistics.answered(xid, type, response.zxid, this.nowMs - pending.headAtMs());
    pending.pop();
    if (type === UNDO) {
      if (this.locks.onUndone(response.code)) this.sendLocalReplies();
      else this.disconnectDeferred();
      return;
    }
    if ((type === OpCode.auth || type === OpCode.sasl) && response.code !== 0 && response.code !== ErrorCode.AUTHFAILED) {
      // Clients treat any result except AUTHFAILED as successful authentication. For other errors, disconnect instead of replying, so that
      // the client retries.
      this.disconnectDeferred();
      return;
    }
    if (response.code === ErrorCode.THROTTLEDOP) {
      // Disconnect instead of returning the error. Clients retry after a lost connection, but treat an error as final: Curator's TreeCache,
      // for example, skips the znode.
      this.disconnectDeferred();
      return;
    }
    if (response.code === ErrorCode.AUTHFAILED) this.onRefused();
    const start = this.writer.position;
    if (type === OpCode.auth) writeBareReply(this.writer, xid, 0, response.code);
    else if (type === OpCode.sasl) this.writeSaslReply(xid, response.code, this.admission.takeSaslReply());
    else if (!this.replies.reply(xid, type, response, note, this.host.knowsClientBuffer)) {
      // The reply is too large for the client, so disconnect. This matches ZooKeeper, where a response that exceeds the client's buffer
      // also ends the connection.
      this.disconnectDeferred();
      return;
    }
    if (response.code === 0 && (type === OpCode.create || type === OpCode.create2)) this.locks.onCreated(start);
    if (pending.length > 0 && pending.headSource() >= ReplySource.here) this.sendLocalReplies();
  }

  onPong(count: number, zxid: number): void {
    this.lastZxid = Math.max(this.lastZxid, zxid);
    const start = this.writer.position;
    for (let left = count; left > 0; left -= 1) writeBareReply(this.writer, Xid.ping, this.lastZxid, 0);
    this.pingReplyBytes += this.writer.position - start;
    this.statistics.sent(count);
  }

  onEnded(code: number): void {
    if (this.phase === 'starting') this.statistics.all.refused(code === ErrorCode.CONNECTIONLOSS ? 'unavailable' : 'session');
    // A client that has closed its session no longer relies on it.
    if (code === 0) {
      this.awaitsConfirmation = false;
      this.locks.onSessionClosed();
    }
    const isRefused = code === ErrorCode.AUTHFAILED;
    if (this.phase === 'starting') {
      if (code === ErrorCode.BADARGUMENTS) this.host.reportAhead?.(this.lastZxidSeen, this.socket.remoteAddress ?? '');
      // A session that may not be renewed is lost to its client, and expiry is the only refusal that a connect response can express.
      if (isSessionGone(code) || (isRefused && this.resumedId !== 0n)) writeSessionExpired(this.writer, this.knowsReadOnly);
    } else if (isRefused && !this.wasRefused && this.pending.length > 0) {
      // The reply makes clients report AUTH_FAILED. It needs a pending request, because an unsolicited reply kills kazoo's connection
      // thread. An idle client is disconnected instead, and its session is reported as expired when it reconnects.
      writeBareReply(this.writer, Xid.auth, 0, code);
      this.wasRefused = true;
    }
  }

  /** Sends the locally generated replies at the head of the queue. */
  private sendLocalReplies(): void {
    const { pending, writer } = this;
    // No reply may precede the connect response.
    if (this.phase !== 'live') return;
    while (pending.length > 0 && pending.headSource() >= ReplySource.here) {
      if (pending.headSource() === ReplySource.members) {
        this.changeMembers();
        return;
      }
      const xid = pending.headXid();
      const type = pending.headType();
      const isLast = pending.headSource() === ReplySource.hereAtLast;
      const error = pending.headError();
      pending.pop();
      if (error === ErrorCode.AUTHFAILED) this.onRefused();
      if (type === OpCode.sasl) this.writeSaslReply(xid, error, this.admission.sasl?.challenge ?? null);
      else writeBareReply(writer, xid, type === OpCode.auth ? 0 : this.lastZxid, zooKeeperErrorOf(error));
      if (isLast) {
        this.disconnectDeferred();
        return;
      }
    }
  }

  private onRefused(): void {
    this.wasRefused = true;
    this.statistics.all.refused('auth_failed');
  }

  private writeSaslReply(xid: number, error: number, token: Uint8Array | null): void {
    const { writer } = this;
    const at = writer.beginPacket();
    writeReplyHeader(writer, xid, 0, error);
    if (error === 0 && token !== null) writer.range(token);
    else writer.null();
    writer.endPacket(at);
  }

  /** Closes the connection after the pending output has been sent. The engine is notified later, because it may be on the call stack. */
  private disconnectDeferred(): void {
    const { stream } = this;
    this.end();
    if (stream !== null) setImmediate(() => stream.disconnected());
  }

  /**
   * Stops processing requests, and closes the connection after those in progress are answered. A client retries every request that has no
   * reply, so each request must be either answered or never executed. Resolves after the client has closed its side too, because an exit
   * before that resets the connection and can lose replies.
   */
  async drain(): Promise<void> {
    if (this.stream === null) return;
    const closed = new Promise((resolve) => this.socket.once('close', resolve));
    this.isDraining = true;
    // Held output would otherwise wait for the client's next ping, which is no longer read.
    if (this.awaitsConfirmation) this.stream.receive(pingFrame(0));
    this.readOn();
    await closed;
  }

  /** Closes the connection after its pending output has been sent, because the replica is shutting down. */
  close(): void {
    this.disconnect();
  }

  /** Detaches from the engine, and closes the connection after the pending output has been sent. */
  private disconnect(): void {
    this.flush();
    this.detach();
    this.end();
  }

  /**
   * Sends the output, unless the leader's last confirmation is older than a third of the session timeout. A ZooKeeper client relies on its
   * session for two thirds of the timeout after any packet, and that period must end before the session can expire (P12).
   */
  private flush(): void {
    if (this.locks.holdsOutput) return;
    const isUrgent = this.writer.position > this.pingReplyBytes;
    if (this.writer.position === 0 || (this.awaitsConfirmation && isUrgent === this.awaitsUrgently)) return;
    this.awaitsUrgently = isUrgent;
    const isOverdue = this.stream?.awaitsConfirmation?.(this.timeoutMs / 3, this.onConfirmed, isUrgent) ?? false;
    // Only `onConfirmed` releases held output, because a stream that is ending reports nothing as overdue.
    this.awaitsConfirmation ||= isOverdue;
    if (!this.awaitsConfirmation) this.writeOutput();
    // Flow control may keep the client's pings from being read. Its pending requests show that it is alive.
    else if (this.isBehind && this.backlog.bytes === 0) setImmediate(() => this.stream?.receive(pingFrame(0)));
  }

  private readonly onConfirmed = (): void => {
    // The engine is on the call stack and must not be re-entered.
    setImmediate(
      inActiveScope(() => {
        this.awaitsConfirmation = false;
        this.release();
      }),
    );
  };

  private writeOutput(): void {
    if (this.writer.position === 0 || this.phase === 'ended') return;
    this.statistics.all.bytesSent += this.writer.position;
    this.pingReplyBytes = 0;
    this.backlog.write(this.writer.take());
  }

  /** Pauses or resumes reading according to the flow control limits. */
  private updateFlowControl(): void {
    if (this.phase === 'ended') return;
    const { pending, host } = this;
    if (this.isDraining && pending.length === 0 && this.writer.position === this.pingReplyBytes) {
      this.disconnectDeferred();
      return;
    }
    const hasCapacity =
      !this.isDraining &&
      pending.length <= host.outstandingMax / 2 &&
      pending.bytes <= OUTSTANDING_BYTES_MAX / 2 &&
      !this.isUnread &&
      !this.backpressure.isWaiting &&
      this.admission.change === null;
    if (this.isBehind && hasCapacity && !this.willReadOn) {
      // Always resume reading in a later event loop iteration, because the engine may be on the call stack in the middle of processing a
      // frame.
      this.willReadOn = true;
      setImmediate(this.readOn);
    }
    const mayReadAhead = this.backlog.bytes > 0 && this.readAheadBytes < READ_AHEAD_BYTES_MAX && host.held.bytes < host.heldBytesMax / 2;
    const mustPause = this.isBehind && !mayReadAhead;
    if (mustPause && !this.isPaused) {
      this.isPaused = true;
      this.socket.pause();
    } else if (!mustPause && this.isPaused) {
      this.isPaused = false;
      this.socket.resume();
    }
  }

  private readonly readOn = inActiveScope((): void => {
    this.willReadOn = false;
    if (this.phase === 'starting' || this.phase === 'live') this.read();
  });

  /** True if request processing must pause because the client has too many unread responses. */
  private get isUnread(): boolean {
    return this.backlogBytes() >= UNREAD_BYTES_MAX;
  }

  /** Destroys the connection immediately. Used only if no response has been sent yet. */
  private refuse(reason: ConnectionRefusal): void {
    this.statistics.all.refused(reason);
    this.detach();
    this.phase = 'ended';
    this.socket.destroy();
  }

  private onSocketClosed(): void {
    this.detach();
    this.phase = 'ended';
    this.clearTimer();
    this.backpressure.end();
    this.hold();
    this.backlog.release();
    countSessionStream(-1);
    this.host.closed(this);
  }

  private clearTimer(): void {
    if (this.timer !== null) clearTimeout(this.timer);
    this.timer = null;
  }

  private detach(): void {
    this.endChange();
    const { stream } = this;
    this.stream = null;
    stream?.disconnected();
  }
}

function pingFrame(id: number): Uint8Array {
  const ping = new SessionRequestBuilder();
  ping.ping(id);
  return ping.take();
}

function readConfigFrame(id: number): Uint8Array {
  const read = new SessionRequestBuilder();
  read.request(id, 0, 0, 0, encodeOperation({ type: 'getData', path: CONFIG_PATH, watch: false }));
  return read.take();
}
