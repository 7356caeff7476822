import type { Duplex } from 'node:stream';
import { ResetStreams } from './reset-streams';
import type { ByteCall, CallEvents } from './call';
import {
  flag,
  FrameReader,
  frameType,
  INITIAL_FRAME_BYTES_MAX,
  INITIAL_WINDOW_BYTES,
  numberFrame,
  PREFACE,
  setting,
  smallFrame,
  WINDOW_BYTES_MAX,
  withoutPadding,
  type FrameEvents,
} from './frame';
import { HeaderBlock } from './header-block';
import { constantHeaders, HeaderDecoder, LIST_BYTES_MAX } from './header-codec';
import type { HeaderField, Headers } from './header-fields';
import { Keepalive } from './keepalive';
import { latin1Bytes } from './latin1';
import { noopEvents, OpenCall } from './open-call';
import { Outbox } from './outbox';
import { errorCode, ProtocolError, INVALID_PREFACE, type ErrorCode } from './protocol-error';
import type { Reader, ReadScheduler } from './read-scheduler';
import { isValidRequest } from './request-fields';
import { SendLimits, SendQueue } from './send-queue';
import { ReassemblyShare, type ReassemblyBudget } from './reassembly-budget';

export interface ConnectionOptions {
  /** Flow-control window, per stream and for the connection, in bytes. At least 65,535. */
  readonly receiveWindowBytes: number;
  /** Maximum size of a received message, in bytes. */
  readonly messageBytesMax: number;
  /**
   * Maximum memory allocated up front for a partially received message, in bytes. Larger buffers grow as data arrives (see
   * `message-reader.ts`).
   */
  readonly preallocatedBytesMax: number;
  /**
   * Memory budget for partial messages and header blocks, shared by all connections that are given the same object. Unlimited by default.
   */
  readonly unfinished?: ReassemblyBudget;
  /**
   * Maximum size of a received frame, from 16,384 to 16,777,215 bytes. Defaults to the largest value, so that messages are rarely split
   * across frames.
   */
  readonly frameBytesMax?: number;
  /** Maximum number of concurrent calls that the peer may start. On a client, this is 0. */
  readonly callsMax: number;
  /** Interval between keepalive pings. The connection closes if nothing arrives within `keepaliveTimeoutMs` of a ping. */
  readonly keepaliveMs: number;
  readonly keepaliveTimeoutMs: number;
  /**
   * The bandwidth of the slowest supported link, in bytes per second. The keepalive timeout is extended by the time that the output ahead
   * of a ping needs at this rate, because a peer that only receives is silent until the ping arrives. By default, it is not extended.
   */
  readonly bandwidthMin?: number;
  /** Scheduler that divides input processing time fairly among untrusted connections. If omitted, all input is processed immediately. */
  readonly turns?: ReadScheduler;
  /**
   * Receives exceptions that are thrown while input is handled; the connection then closes with INTERNAL_ERROR. If this callback is not
   * set, the exceptions propagate.
   */
  readonly onException?: (error: unknown) => void;
}

export interface ConnectionEvents {
  /** Handles an incoming call on a server. `isTruncated` is true if the headers exceeded the size limit and were truncated. */
  onCall(call: ByteCall, headers: Headers, isTruncated: boolean): CallEvents;
  /** Called once when the connection closes, after `onLost` has been called for each open call. */
  onClosed(reason: string): void;
}

/** The largest frame that HTTP/2 allows. */
const FRAME_BYTES_MAX = 2 ** 24 - 1;
/**
 * A server stops reading while more than this many bytes are waiting to be written to the socket, because every received frame can trigger
 * a response.
 */
const UNSENT_BYTES_MAX = 4 * 1024 * 1024;
/** A server first reads this much more input, so that the heartbeats of a client that reads slowly still arrive. */
const BACKLOGGED_INPUT_BYTES_MAX = 64 * 1024;
/** A server refuses new calls while more than this many bytes are blocked by flow control or waiting to be written to the socket. */
const WAITING_BYTES_MAX = 64 * 1024 * 1024;
/**
 * Rate limit for streams that the peer resets or causes to be reset, as a token bucket (burst size and refill rate). Such streams need
 * their own limit because they consume CPU time but do not count toward the limit on concurrent calls.
 */
const RESETS_MAX = 10_000;
const RESETS_PER_SECOND = 1_000;
const PING_BYTES = 8;
/** Payload of the PING that follows the first GOAWAY. Its ACK shows that the client has received the GOAWAY. */
const DRAIN_PING = 'farewell';
/** Maximum time to wait for the ACK of `DRAIN_PING`. */
const DRAIN_PING_TIMEOUT_MS = 1_000;
/** The minimum age of a connection at which `drainPaced` sends GOAWAY. */
const DRAIN_AGE_MS_MIN = 500;
/**
 * Number of parser steps between checks of whether the connection's time slice has ended. Parsing one frame takes two steps, for its header
 * and its data. Most socket reads contain only one frame, so they skip the check.
 */
const STEPS_PER_CLOCK_CHECK = 8;
const PRIORITY_BYTES = 5;
const noBytes = Buffer.alloc(0);

/**
 * One end of an HTTP/2 connection (RFC 9113) that carries gRPC calls as raw byte messages. It interoperates with any implementation, but
 * omits priorities, server push and the HPACK dynamic table for sent headers. Received data is delivered immediately, so flow-control
 * windows are replenished as data arrives.
 */
export class Connection implements FrameEvents, Reader {
  readonly outbox: Outbox;
  readonly reassembly: ReassemblyShare;
  private readonly calls = new Map<number, OpenCall>();
  private readonly resetStreams = new ResetStreams();
  private readonly limits = new SendLimits();
  private readonly reader: FrameReader;
  private readonly decoder = new HeaderDecoder();
  /** A header block that is waiting for CONTINUATION frames. */
  private block: HeaderBlock | null = null;
  private prefaceLeft: Buffer;
  /** Received bytes that have not been processed yet. The socket stays paused until these bytes have been processed. */
  private unread: Buffer | null = null;
  /** Number of active reasons to pause reading: `hold` calls, a full socket buffer, or waiting for the read scheduler. */
  private holds = 0;
  private isWaitingForDrain = false;
  /** The input that has been processed since the unsent output exceeded `UNSENT_BYTES_MAX`. */
  private backloggedInputBytes = 0;
  private isReadScheduled = false;
  /**
   * True if a send window has grown during the current socket read. Data that was blocked by flow control is sent once at the end of the
   * read, instead of after every frame that grows a window.
   */
  private windowGrew = false;
  private resets = RESETS_MAX;
  private resetsMs = performance.now();
  /** Bytes received but not yet credited back to the peer with a WINDOW_UPDATE. */
  private unreturnedBytes = 0;
  private lastCall: number;
  /** The headers of the last call that a client started. The next call reuses their encoding if it can. */
  private lastRequestFields: readonly HeaderField[] | null = null;
  /** On a client: how many concurrent calls the server accepts. 0 after its GOAWAY. */
  private peerCallsMax = Infinity;
  private isClosed = false;
  /**
   * Graceful shutdown state of a server: 'announced' after the server has sent the first GOAWAY, and 'acknowledged' after the client
   * has acknowledged that GOAWAY.
   */
  private drainState: 'no' | 'announced' | 'acknowledged' = 'no';
  /** The last stream ID of the latest GOAWAY. A later GOAWAY must not raise it (RFC 9113, section 6.8). */
  private goawayLast = WINDOW_BYTES_MAX;
  private readonly openedMs = performance.now();
  private drainTimer: NodeJS.Timeout | null = null;
  private readonly whenDrained: (() => void)[] = [];
  private readonly keepalive: Keepalive;

  /** Takes ownership of `socket`, which must be connected or connecting. */
  constructor(
    private readonly socket: Duplex,
    private readonly role: 'client' | 'server',
    private readonly options: ConnectionOptions,
    private readonly events: ConnectionEvents,
  ) {
    this.outbox = new Outbox(socket);
    this.reassembly = new ReassemblyShare(options.unfinished ?? null, this.hold);
    this.reader = new FrameReader(this, options.frameBytesMax ?? FRAME_BYTES_MAX);
    this.prefaceLeft = role === 'server' ? PREFACE : PREFACE.subarray(PREFACE.length);
    this.lastCall = role === 'server' ? 0 : -1;
    if (role === 'client') this.outbox.push(PREFACE);
    this.outbox.push(this.settings());
    const more = options.receiveWindowBytes - INITIAL_WINDOW_BYTES;
    if (more > 0) this.outbox.push(numberFrame(frameType.windowUpdate, 0, more));
    socket.on('data', (chunk: Buffer) => this.take(chunk));
    socket.on('error', (error) => this.closed(describeSocketError(error)));
    socket.on('end', () => this.closed('connection closed by the peer'));
    socket.on('close', () => this.closed('connection closed'));
    const { keepaliveMs, keepaliveTimeoutMs, bandwidthMin = Infinity } = options;
    this.keepalive = new Keepalive(
      keepaliveMs,
      keepaliveTimeoutMs,
      () => this.outbox.push(smallFrame(frameType.ping, 0, 0, Buffer.alloc(PING_BYTES))),
      () => this.closed('keepalive ping timed out'),
      () => (1_000 * this.outbox.pushedBytes) / bandwidthMin,
    );
  }

  /** Starts a call on a client. `path` has the form `/package.Service/Method`. */
  call(path: string, authority: string, scheme: 'http' | 'https', events: CallEvents, metadata: readonly HeaderField[] = []): ByteCall {
    this.lastCall += 2;
    const call = this.open(this.lastCall, events);
    const fields = [
      { name: ':method', value: 'POST' },
      { name: ':scheme', value: scheme },
      { name: ':path', value: path },
      { name: ':authority', value: authority },
      { name: 'te', value: 'trailers' },
      { name: 'content-type', value: 'application/grpc' },
      ...metadata,
    ];
    const last = this.lastRequestFields;
    const isRepeated =
      last?.length === fields.length && fields.every(({ name, value }, at) => last[at]?.name === name && last[at].value === value);
    this.lastRequestFields = isRepeated ? last : constantHeaders(fields);
    call.sendHeaders(this.lastRequestFields);
    return call;
  }

  /** On a client: false if the server would refuse another call, or the stream IDs are used up. */
  get canCall(): boolean {
    return !this.isClosed && this.calls.size < this.peerCallsMax && this.lastCall < WINDOW_BYTES_MAX;
  }

  get hasOneCall(): boolean {
    return this.calls.size === 1;
  }

  /** Writes buffered output, and what `produce` sends, to the socket now instead of after the current event loop callback. */
  flush(produce?: () => void): void {
    this.outbox.flushUrgently(produce);
  }

  /**
   * Starts a graceful shutdown on a server (RFC 9113, section 6.8). Sends GOAWAY, still accepts the calls that the client sent before it
   * received the GOAWAY, and closes the connection after the last call ends. `drained` runs once no calls remain and no more can start.
   */
  drain(drained?: () => void): void {
    if (drained !== undefined) this.whenDrained.push(drained);
    if (this.isClosed || this.isDrained) this.notifyDrained();
    if (this.isClosed || this.drainState !== 'no') return;
    this.drainState = 'announced';
    this.sendGoaway(errorCode.noError, WINDOW_BYTES_MAX);
    this.outbox.push(smallFrame(frameType.ping, 0, 0, latin1Bytes(DRAIN_PING)));
    this.drainTimer = setTimeout(() => this.onDrainAcknowledged(), DRAIN_PING_TIMEOUT_MS);
    this.drainTimer.unref();
  }

  /**
   * Like `drain`, but postponed on a new connection. gRPC clients reconnect without backoff after a GOAWAY, so a client that can reach no
   * other server would otherwise open a connection for every call.
   */
  drainPaced(): void {
    const waitMs = this.openedMs + DRAIN_AGE_MS_MIN - performance.now();
    if (waitMs <= 0) this.drain();
    else this.drainTimer ??= setTimeout(() => this.drain(), waitMs).unref();
  }

  /**
   * Continues a graceful shutdown after the client has acknowledged the first GOAWAY. Every call that the client sent before it received
   * that GOAWAY has now arrived. The client must retry any later calls on another connection.
   */
  private onDrainAcknowledged(): void {
    if (this.drainState !== 'announced' || this.isClosed) return;
    this.drainState = 'acknowledged';
    if (this.drainTimer !== null) clearTimeout(this.drainTimer);
    this.sendGoaway(errorCode.noError);
    this.endIfDrained();
  }

  private notifyDrained(): void {
    for (const drained of this.whenDrained.splice(0)) drained();
  }

  /** Closes the connection immediately. `onClosed` runs before this returns. */
  destroy(): void {
    this.closed('connection closed locally');
  }

  onDataHead(stream: number, bytes: number): void {
    this.refuseWithinBlock();
    this.refuseIdle(stream, 'DATA');
    if (this.unreturnedBytes + bytes > this.options.receiveWindowBytes)
      throw new ProtocolError(errorCode.flowControlError, 'flow-control window exceeded');
    this.unreturnedBytes = this.received(0, this.unreturnedBytes + bytes);
    const call = this.calls.get(stream);
    if (call === undefined) return;
    if (call.unreturnedBytes + bytes > this.options.receiveWindowBytes) this.resetCall(call, errorCode.flowControlError);
    else call.unreturnedBytes = this.received(stream, call.unreturnedBytes + bytes);
  }

  onData(stream: number, part: Buffer, isEnd: boolean): void {
    const call = this.calls.get(stream);
    if (call === undefined) {
      if (!this.resetStreams.has(stream)) this.refuse(stream, errorCode.streamClosed);
    } else if (call.isRemoteEnded) {
      this.resetCall(call, errorCode.streamClosed);
    } else {
      call.take(part);
      if (isEnd) this.remoteEnd(call);
    }
  }

  onFrame(type: number, flags: number, stream: number, payload: Buffer): void {
    if (type === frameType.continuation) {
      this.continueBlock(flags, stream, payload);
      return;
    }
    this.refuseWithinBlock();
    if (type === frameType.headers) this.beginBlock(flags, stream, payload);
    else if (type === frameType.windowUpdate) this.onWindowUpdate(stream, fourBytes(payload) & WINDOW_BYTES_MAX);
    else if (type === frameType.ping) this.onPing(flags, stream, payload);
    else if (type === frameType.settings) this.onSettings(flags, stream, payload);
    else if (type === frameType.rstStream) this.onReset(stream, payload);
    else if (type === frameType.goaway) this.onGoaway(stream, payload);
    else if (type === frameType.pushPromise) throw new ProtocolError(errorCode.protocolError, 'unexpected PUSH_PROMISE frame');
    else if (type === frameType.priority) this.onPriority(stream, payload);
  }

  /** Validates a PRIORITY frame and otherwise ignores it (RFC 9113, section 5.3.2). */
  private onPriority(stream: number, payload: Buffer): void {
    if (stream === 0) throw new ProtocolError(errorCode.protocolError, 'PRIORITY frame on stream 0');
    // A PRIORITY frame of the wrong size is a stream error. Reset the stream only if it has been opened, because an idle stream cannot be
    // reset.
    if (payload.length !== PRIORITY_BYTES && stream <= this.lastCall) this.resetStream(stream, errorCode.frameSizeError);
  }

  private take(chunk: Buffer): void {
    if (this.isClosed) return;
    this.keepalive.hasReceived = true;
    this.unread = this.unread === null ? chunk : Buffer.concat([this.unread, chunk]);
    const { turns } = this.options;
    if (turns === undefined) this.resumeReading();
    else if (turns.isFree && !this.isReadScheduled) turns.read(this);
    else this.scheduleRead();
  }

  /** Processes buffered input until reading is paused or the time slice ends. */
  resumeReading(): void {
    this.isReadScheduled = false;
    if (this.isClosed) return;
    const { turns } = this.options;
    let steps = 0;
    const shouldContinue = (): boolean =>
      this.holds === 0 && !this.isClosed && (++steps % STEPS_PER_CLOCK_CHECK !== 0 || turns?.isOver !== true);
    try {
      let unread = this.unread ?? noBytes;
      if (this.prefaceLeft.length > 0) unread = this.takePreface(unread);
      const taken = this.holds === 0 ? this.reader.take(unread, shouldContinue) : 0;
      this.backloggedInputBytes += taken;
      this.unread = taken < unread.length ? unread.subarray(taken) : null;
    } catch (error) {
      if (error instanceof ProtocolError) {
        this.fail(error.code, error.message);
      } else {
        this.report(error);
        this.fail(errorCode.internalError, 'internal error');
      }
    }
    this.sendUnblocked();
    if (this.role === 'client' || this.outbox.waitingBytes <= UNSENT_BYTES_MAX) this.backloggedInputBytes = 0;
    else if (this.backloggedInputBytes > BACKLOGGED_INPUT_BYTES_MAX) this.pauseUntilDrained();
    this.updateReadState();
  }

  private report(error: unknown): void {
    if (this.options.onException === undefined) throw error;
    this.options.onException(error);
  }

  /** Resumes the socket if reading is not paused and no buffered input remains. */
  private updateReadState(): void {
    if (this.isClosed) return;
    if (this.holds > 0 || this.isWaitingForDrain) this.socket.pause();
    else if (this.unread !== null) this.scheduleRead();
    else if (this.socket.isPaused()) this.socket.resume();
  }

  private scheduleRead(): void {
    this.socket.pause();
    if (this.isReadScheduled || this.holds > 0 || this.isWaitingForDrain) return;
    this.isReadScheduled = true;
    const { turns } = this.options;
    if (turns === undefined) setImmediate(() => this.resumeReading());
    else turns.later(this);
  }

  /** Pauses reading until the returned function is called. */
  readonly hold = (): (() => void) => {
    this.holds += 1;
    let isHeld = true;
    return () => {
      if (!isHeld) return;
      isHeld = false;
      this.holds -= 1;
      if (this.holds === 0) this.updateReadState();
    };
  };

  /**
   * Applies backpressure to a peer that is not reading its responses: stops reading from that peer until the socket's write buffer drains.
   */
  private pauseUntilDrained(): void {
    this.outbox.flush();
    if (this.isClosed || this.isWaitingForDrain || !this.socket.writableNeedDrain) return;
    this.isWaitingForDrain = true;
    this.socket.once('drain', () => {
      this.isWaitingForDrain = false;
      this.updateReadState();
    });
  }

  private takePreface(chunk: Buffer): Buffer {
    const received = chunk.subarray(0, this.prefaceLeft.length);
    if (received.some((byte, at) => byte !== this.prefaceLeft[at])) throw new ProtocolError(errorCode.protocolError, INVALID_PREFACE);
    this.prefaceLeft = this.prefaceLeft.subarray(received.length);
    return chunk.subarray(received.length);
  }

  private settings(): Buffer {
    const values: [number, number][] = [
      [setting.enablePush, 0],
      [setting.initialWindowSize, this.options.receiveWindowBytes],
      [setting.maxFrameSize, this.options.frameBytesMax ?? FRAME_BYTES_MAX],
      [setting.maxHeaderListSize, LIST_BYTES_MAX],
    ];
    if (this.role === 'server') values[0] = [setting.maxConcurrentStreams, this.options.callsMax];
    const payload = Buffer.alloc(values.length * 6);
    values.forEach(([id, value], i) => {
      payload.writeUInt16BE(id, i * 6);
      payload.writeUInt32BE(value, i * 6 + 2);
    });
    return smallFrame(frameType.settings, 0, 0, payload);
  }

  /** Sends a WINDOW_UPDATE once half of the window is used. Returns the number of bytes not yet credited back. */
  private received(stream: number, unreturned: number): number {
    if (unreturned * 2 < this.options.receiveWindowBytes) return unreturned;
    this.outbox.push(numberFrame(frameType.windowUpdate, stream, unreturned));
    return 0;
  }

  private open(stream: number, events: CallEvents): OpenCall {
    const { messageBytesMax, preallocatedBytesMax } = this.options;
    const call = new OpenCall(stream, events, new SendQueue(stream, this.limits, this.outbox), this, messageBytesMax, preallocatedBytesMax);
    this.calls.set(stream, call);
    return call;
  }

  private forget(stream: number): OpenCall | undefined {
    const call = this.calls.get(stream);
    if (call === undefined) return undefined;
    call.isClosed = true;
    call.drop();
    this.calls.delete(stream);
    this.endIfDrained();
    return call;
  }

  private get isDrained(): boolean {
    return this.drainState === 'acknowledged' && this.calls.size === 0;
  }

  private endIfDrained(): void {
    if (!this.isDrained || this.isClosed) return;
    // Flush and close the outbox before ending the socket. A write after `socket.end()` would destroy the socket and lose its unsent data.
    this.outbox.flush();
    this.outbox.close();
    this.socket.end();
    this.notifyDrained();
  }

  private remoteEnd(call: OpenCall): void {
    if (call.isRemoteEnded || call.isClosed) return;
    call.isRemoteEnded = true;
    if (call.isLocalEnded && !call.queue.isWaiting) this.forget(call.stream);
    call.takeEnd();
  }

  /** Called when this side has half-closed or reset the stream. */
  readonly localEnd = (call: OpenCall): void => {
    if (!call.isRemoteEnded) {
      if (!call.isClosed && this.role === 'client') return;
      this.resetStreams.add(call.stream);
      if (!call.isClosed) this.outbox.push(numberFrame(frameType.rstStream, call.stream, errorCode.noError));
    }
    this.forget(call.stream);
  };

  /** Resets one stream. A stream error does not affect the connection (RFC 9113, section 5.4.2). */
  private resetCall(call: OpenCall, code: ErrorCode): void {
    call.reset(code);
    if (this.role === 'server') this.countReset();
  }

  private resetStream(stream: number, code: ErrorCode): void {
    const call = this.calls.get(stream);
    if (call === undefined) this.refuse(stream, code);
    else this.resetCall(call, code);
  }

  /** Resets a stream that has no open call. */
  private refuse(stream: number, code: ErrorCode): void {
    this.outbox.push(numberFrame(frameType.rstStream, stream, code));
    this.resetStreams.add(stream);
    if (this.role === 'server') this.countReset();
  }

  /** Rejects a frame on stream 0 or on an idle stream. Only HEADERS can open a stream. */
  private refuseIdle(stream: number, frameName: string): void {
    if (stream === 0 || stream > this.lastCall)
      throw new ProtocolError(errorCode.protocolError, `${frameName} frame on a stream that was never opened`);
  }

  private refuseWithinBlock(): void {
    if (this.block !== null) throw new ProtocolError(errorCode.protocolError, 'header block interrupted by another frame');
  }

  private beginBlock(flags: number, stream: number, payload: Buffer): void {
    if (stream === 0) throw new ProtocolError(errorCode.protocolError, 'HEADERS frame on stream 0');
    let bytes = (flags & flag.padded) === 0 ? payload : withoutPadding(payload);
    if ((flags & flag.priority) !== 0) {
      if (bytes.length < PRIORITY_BYTES) throw new ProtocolError(errorCode.frameSizeError, 'truncated priority field in HEADERS frame');
      bytes = bytes.subarray(PRIORITY_BYTES);
    }
    const isEnd = (flags & flag.endStream) !== 0;
    if ((flags & flag.endHeaders) !== 0) this.onHeaders(stream, isEnd, this.decoder.decode(bytes));
    else this.block = new HeaderBlock(stream, isEnd, bytes, this.reassembly);
  }

  private continueBlock(flags: number, stream: number, payload: Buffer): void {
    const { block } = this;
    if (block?.stream !== stream) throw new ProtocolError(errorCode.protocolError, 'unexpected CONTINUATION frame');
    block.add(payload);
    if ((flags & flag.endHeaders) === 0) return;
    this.block = null;
    this.onHeaders(stream, block.isEnd, this.decoder.decode(block.take()));
  }

  private onHeaders(stream: number, isEnd: boolean, headers: Headers): void {
    const call = this.calls.get(stream);
    if (call === undefined) {
      this.onNewCall(stream, isEnd, headers);
    } else if (this.role === 'client') {
      call.events.onHeaders?.(headers);
      if (isEnd) this.remoteEnd(call);
    } else if (call.isRemoteEnded) {
      this.resetCall(call, errorCode.streamClosed);
    } else if (!isEnd || this.decoder.isMalformed || this.decoder.pseudoFields > 0) {
      this.resetCall(call, errorCode.protocolError);
    } else {
      this.remoteEnd(call);
    }
  }

  private onNewCall(stream: number, isEnd: boolean, headers: Headers): void {
    const { decoder } = this;
    if (stream <= this.lastCall) {
      if (this.role === 'client' || this.resetStreams.has(stream)) return;
      throw new ProtocolError(errorCode.streamClosed, `HEADERS frame on closed stream ${stream}`);
    }
    if (this.role === 'client' || stream % 2 === 0)
      throw new ProtocolError(errorCode.protocolError, `the peer may not open stream ${stream}`);
    this.lastCall = stream;
    if (this.drainState === 'acknowledged' || this.calls.size >= this.options.callsMax || this.unsentBytes > WAITING_BYTES_MAX) {
      this.outbox.push(numberFrame(frameType.rstStream, stream, errorCode.refusedStream));
      this.resetStreams.add(stream);
      return;
    }
    if (decoder.isMalformed || (!decoder.isTruncated && !isValidRequest(headers, decoder.pseudoFields))) {
      this.refuse(stream, errorCode.protocolError);
      return;
    }
    const call = this.open(stream, noopEvents);
    call.events = this.events.onCall(call, headers, decoder.isTruncated);
    if (isEnd) this.remoteEnd(call);
  }

  private get unsentBytes(): number {
    return this.limits.waitingBytes + this.outbox.waitingBytes;
  }

  private onReset(stream: number, payload: Buffer): void {
    fourBytes(payload);
    this.refuseIdle(stream, 'RST_STREAM');
    const call = this.forget(stream);
    if (call === undefined) return;
    if (this.role === 'server') this.countReset();
    call.events.onLost();
  }

  private countReset(): void {
    const nowMs = performance.now();
    this.resets = Math.min(RESETS_MAX, this.resets + ((nowMs - this.resetsMs) * RESETS_PER_SECOND) / 1_000) - 1;
    this.resetsMs = nowMs;
    if (this.resets < 0) throw new ProtocolError(errorCode.protocolError, 'too many stream resets');
  }

  private onWindowUpdate(stream: number, bytes: number): void {
    if (stream !== 0) {
      this.refuseIdle(stream, 'WINDOW_UPDATE');
      const call = this.calls.get(stream);
      if (call === undefined) return;
      if (bytes === 0) this.resetCall(call, errorCode.protocolError);
      else if (call.queue.addWindow(bytes)) call.queue.pump();
      else this.resetCall(call, errorCode.flowControlError);
      return;
    }
    if (bytes === 0) throw new ProtocolError(errorCode.protocolError, 'WINDOW_UPDATE with an increment of 0');
    this.limits.windowBytes += bytes;
    if (this.limits.windowBytes > WINDOW_BYTES_MAX)
      throw new ProtocolError(errorCode.flowControlError, 'connection flow-control window overflow');
    this.windowGrew = true;
  }

  private sendUnblocked(): void {
    if (!this.windowGrew || this.isClosed) return;
    this.windowGrew = false;
    this.limits.pump();
  }

  private onSettings(flags: number, stream: number, payload: Buffer): void {
    refuseStream(stream, 'SETTINGS');
    const isAck = (flags & flag.ack) !== 0;
    if (payload.length % 6 !== 0 || (isAck && payload.length > 0))
      throw new ProtocolError(errorCode.frameSizeError, 'invalid SETTINGS frame length');
    if (isAck) return;
    for (let at = 0; at < payload.length; at += 6) this.onSetting(payload.readUInt16BE(at), payload.readUInt32BE(at + 2));
    // The peer applies its new window size only after it receives the ACK, so send the ACK before any data that the new size unblocks.
    this.outbox.push(smallFrame(frameType.settings, flag.ack, 0, noBytes));
    this.windowGrew = true;
  }

  private onSetting(id: number, value: number): void {
    if (id === setting.initialWindowSize) {
      if (value > WINDOW_BYTES_MAX) throw new ProtocolError(errorCode.flowControlError, 'SETTINGS_INITIAL_WINDOW_SIZE is too large');
      this.limits.callWindowBytes = value;
    } else if (id === setting.maxFrameSize) {
      if (value < INITIAL_FRAME_BYTES_MAX || value > FRAME_BYTES_MAX)
        throw new ProtocolError(errorCode.protocolError, `invalid SETTINGS_MAX_FRAME_SIZE: ${value}`);
      this.limits.frameBytesMax = value;
    } else if (id === setting.maxConcurrentStreams) {
      this.peerCallsMax = value;
    } else if (id === setting.enablePush && value > 1) {
      throw new ProtocolError(errorCode.protocolError, `invalid SETTINGS_ENABLE_PUSH: ${value}`);
    }
  }

  private onPing(flags: number, stream: number, payload: Buffer): void {
    refuseStream(stream, 'PING');
    if (payload.length !== PING_BYTES) throw new ProtocolError(errorCode.frameSizeError, 'invalid PING frame length');
    if ((flags & flag.ack) !== 0) {
      this.keepalive.onPong();
      if (payload.toString('latin1') === DRAIN_PING) this.onDrainAcknowledged();
      return;
    }
    this.keepalive.onPing();
    this.outbox.push(smallFrame(frameType.ping, flag.ack, 0, payload));
  }

  private onGoaway(stream: number, payload: Buffer): void {
    refuseStream(stream, 'GOAWAY');
    if (payload.length < 8) throw new ProtocolError(errorCode.frameSizeError, 'truncated GOAWAY frame');
    if (this.role === 'server') return;
    this.peerCallsMax = 0;
    const last = payload.readUInt32BE(0) & WINDOW_BYTES_MAX;
    for (const each of [...this.calls.keys()]) if (each > last) this.forget(each)?.events.onLost();
  }

  private fail(code: ErrorCode, reason: string): void {
    if (this.isClosed) return;
    this.sendGoaway(code);
    this.closed(reason);
  }

  /** Sends GOAWAY. `last` is the highest stream ID that has been processed or may still be processed. */
  private sendGoaway(code: ErrorCode, last = this.role === 'server' ? this.lastCall : 0): void {
    const payload = Buffer.alloc(8);
    this.goawayLast = Math.min(this.goawayLast, last);
    payload.writeUInt32BE(this.goawayLast, 0);
    payload.writeUInt32BE(code, 4);
    this.outbox.push(smallFrame(frameType.goaway, 0, 0, payload));
    this.outbox.flush();
  }

  private closed(reason: string): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.unread = null;
    this.outbox.close();
    this.keepalive.stop();
    this.block?.drop();
    if (this.drainTimer !== null) clearTimeout(this.drainTimer);
    this.socket.destroy();
    const lost = [...this.calls.values()];
    this.calls.clear();
    for (const call of lost) {
      call.isClosed = true;
      call.drop();
    }
    for (const call of lost) {
      try {
        call.events.onLost();
      } catch (error) {
        // Report the exception and continue, because the remaining calls must still release their resources.
        this.report(error);
      }
    }
    this.notifyDrained();
    this.events.onClosed(reason);
  }
}

/** If every address of a name fails, the socket's error has no message of its own. */
function describeSocketError(error: Error): string {
  return 'errors' in error ? (error.errors as Error[]).map(({ message }) => message).join(', ') : error.message;
}

function fourBytes(payload: Buffer): number {
  if (payload.length !== 4) throw new ProtocolError(errorCode.frameSizeError, 'invalid frame length: expected 4 bytes');
  return payload.readUInt32BE(0);
}

/** Rejects a connection-level frame that has a stream ID. */
function refuseStream(stream: number, frameName: string): void {
  if (stream !== 0) throw new ProtocolError(errorCode.protocolError, `${frameName} frame with a non-zero stream ID`);
}
