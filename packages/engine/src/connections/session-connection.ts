import { zxidOfPreviousPage, type Outcome, type ReadCaller } from '@grove/tree';
import {
  END_OF_ZXID,
  EntryKind,
  ErrorCode,
  OperationField,
  encodeCursor,
  visitSessionRequest,
  type RequestView,
  type SessionRequestVisitor,
} from '@grove/wire';
import { isWrite, throttled, type Refusal } from '../admission/admission';
import { withoutUnsetLimits } from '../admission/quota-limits';
import type { Caller, ClientSink, SessionStream, StreamOptions } from '../api';
import type { Context } from '../context';
import { withSessionIdentities } from '../fairness/identity-name';
import type { EntryOwner } from '../log/forwarder';
import { zxidOf } from '../responses/empty-response';
import { THROTTLED_EARLIER, TOO_MANY_STORED_RESPONSES, explained } from '../responses/failed-response';
import type { Activity } from '../sessions/session-reports';
import type { SharedEvent } from '../watches/encoded-events';
import { AddAuthRequests } from './add-auth-requests';
import { ClientBacklog } from './client-backlog';
import { CountedResponses } from './counted-responses';
import { HeldFrames } from './held-frames';
import { OvertakenReads } from './overtaken-reads';
import { FRAME_BYTES_MAX } from './read-executor';
import { RequestGate, wasRejected } from './request-gate';
import { QueuedKind, RequestQueue } from './request-queue';
import { SessionLogin } from './session-login';
import { SessionReads } from './session-reads';
import { SessionReplay, type ReplayDeps } from './session-replay';
import { SessionStart, type StartedSession } from './session-start';
import type { SessionWatcher } from './session-watcher';
import { SessionWrites } from './session-writes';

/** A frame of up to this size, such as a ping, does not wait for the write window, which one large write can fill for seconds. */
const PING_FRAME_BYTES_MAX = 24;

/** Empty frames do not count toward the backlog limit, so their rate is limited instead. */
const ECHO_INTERVAL_MS_MIN = 200;

/** Request ID that stands for "no request". Client request IDs are never negative. */
const NO_REQUEST = -3;

/** Maximum encoded size of an event, including its cursor but not its path and values. */
const EVENT_BYTES_MAX = 128;

const CLIENT_NOT_READING = 'the client is not reading its responses';
const NO_IDENTITIES: readonly string[] = [];
const DEFAULT_OPTIONS: StreamOptions = {};

/** A connection whose output is buffered until the end of the tick. */
export type BufferedConnection = Pick<SessionConnection, 'dirty' | 'endOfTick'>;

/**
 * One client's session stream. Requests take effect and are answered in the order sent (P2), and a watch event precedes any response that
 * shows the change (P6). Both guarantees hold because all output is appended to a single frame builder, in the order in which this replica
 * produces it.
 *
 * Writes are forwarded to the leader immediately. A read waits until this replica has applied the session's earlier writes, and runs before
 * the session's next write is applied.
 */
export class SessionConnection implements SessionStream, EntryOwner, SessionRequestVisitor, SessionWatcher {
  sessionId = 0;
  generation = 0;
  timeoutMs = 0;
  /** True while the connection is queued for a flush. */
  dirty = false;
  /** True if the stream was ended with an error while its session was live. */
  private wasCutOff = false;
  /** True if the client has requested a cursor with every event. */
  hasEventCursors = false;
  /** True if the client accepts read-only service. */
  allowsReadOnly = false;
  private phase: 'new' | 'starting' | 'live' | 'readOnly' | 'ended' = 'new';
  /** Null until the session is live. */
  private activity: Activity | null = null;
  private readonly builder: CountedResponses;
  readonly queue: RequestQueue;
  private readonly gate: RequestGate;
  private readonly writes: SessionWrites;
  /** ID of the latest in-flight close request. The response to that request ends the stream. */
  private closeRequestId = NO_REQUEST;
  private readonly start: SessionStart;
  /** Created by the first addAuth request. */
  private addAuth: AddAuthRequests | null = null;
  private readonly login: SessionLogin;
  /** Frames received before the session started. */
  private early: HeldFrames | null = null;
  /**
   * Received frames that are waiting for the number of in-flight writes to drop below the session's limit, or for the current `sink.send`
   * call to return.
   */
  private readonly held: HeldFrames;
  private readonly backlog: ClientBacklog;
  readonly reads: SessionReads;
  /** Set while missed watch events are replayed with backpressure. It holds all requests meanwhile. */
  private replay: SessionReplay | null = null;
  /** Created by the first resent read that names a later write. */
  overtaken: OvertakenReads | null = null;
  /** Position (zxid and ordinal) of the last event that was sent. */
  private eventZxid = 0;
  private eventOrdinal = 0;
  /** True if the buffered frame may lack further events of `eventZxid`, and its cursors cannot show that because every event has one. */
  private isZxidOpen = false;
  /**
   * True during `sink.send`, which may be called while a request frame is only partly processed. Frames that arrive during that call are
   * queued, so that they do not overtake the remaining requests of the current frame.
   */
  private isSending = false;
  /** True if the sink drained during `sink.send`. */
  private wasDrained = false;
  private hasSentSinceKeepalive = false;
  private echoedAtMs = 0;
  private hasWritten = false;
  private requestsInTick = 0;
  private requestsInLastTick = 0;

  /** The identity used to authorize reads. A session's identities are replicated; a read-only connection has only local identities. */
  reader: ReadCaller;

  constructor(
    private readonly context: Context,
    private readonly sink: ClientSink,
    /** Called once, when the stream ends. */
    private onReleased: (() => void) | null,
    readonly caller?: Caller,
    private readonly options: StreamOptions = DEFAULT_OPTIONS,
  ) {
    this.builder = new CountedResponses(context, caller?.protocol);
    this.queue = new RequestQueue(context.requestMemory);
    this.held = new HeldFrames(context.requestMemory);
    this.reader = this.readerOf(0, NO_IDENTITIES);
    this.login = new SessionLogin(context, this, options);
    this.start = new SessionStart(context, this);
    this.gate = new RequestGate(context, this);
    this.writes = new SessionWrites(context, this, this.queue, this.gate, options.quotaWarnsOnly === true);
    this.backlog = new ClientBacklog(sink, context.options, context.clock);
    this.reads = new SessionReads(context, this, this.queue, this.builder, this.backlog);
  }

  private readerOf(sessionId: number, identities: readonly string[]): ReadCaller {
    const { listBytesMax } = this.options;
    return { sessionId, identities, ...(listBytesMax !== undefined && { listBytesMax }) };
  }

  get isStarting(): boolean {
    return this.phase === 'starting';
  }

  /** The time when the log entry that starts the session was forwarded to the leader. */
  get requestedAtMs(): number {
    return this.start.requestedAtMs;
  }

  /** False for a read-only connection, whose client allows stale reads. */
  get isLive(): boolean {
    return this.phase === 'live';
  }

  /** True if the connection accepts requests. This includes a read-only connection, which accepts only reads. */
  get isServed(): boolean {
    return this.phase === 'live' || this.phase === 'readOnly';
  }

  get isEnded(): boolean {
    return this.phase === 'ended';
  }

  /** The identity to which the connection's requests are charged. */
  get identity(): string {
    return this.gate.share?.name ?? '';
  }

  /** Number of requests that have started but are not answered yet. */
  get outstanding(): number {
    return this.queue.length;
  }

  /** Must be called when the session's identities may have changed. */
  onIdentities(): void {
    this.login.onIdentities();
    this.gate.setShare(this.context.fairness.shareOf(withSessionIdentities(this.context.tree, this.reader)));
  }

  // Methods that handle input from the client.

  receive(frame: Uint8Array): void {
    if (this.phase === 'ended') return;
    if (frame.length > this.context.options.maxFrameBytes) {
      this.end(
        ErrorCode.BADARGUMENTS,
        `the frame has ${frame.length} bytes, which exceeds the limit of ${this.context.options.maxFrameBytes} (--frame-max-bytes)`,
      );
      return;
    }
    if (this.phase === 'starting') {
      const { maxOutstandingRequests, maxClientBacklogBytes } = this.context.options;
      this.early ??= new HeldFrames(this.context.requestMemory);
      const hasCapacity =
        this.early.bytes + frame.length <= maxClientBacklogBytes && this.context.requestMemory.admits(this.early.bytes, frame.length);
      if (this.early.length >= maxOutstandingRequests || !hasCapacity) {
        this.end(ErrorCode.THROTTLEDOP, 'the client sent too many frames before the session started');
        return;
      }
      this.early.push(frame);
      return;
    }
    if (this.activity !== null) this.context.reports.markActive(this.activity);
    if (this.isSending) {
      this.held.push(frame);
      this.context.frames.markDirty(this);
    } else if (frame.length === 0 && this.isServed) {
      this.echoEmptyFrame();
    } else if (this.held.length > 0 || (frame.length > PING_FRAME_BYTES_MAX && this.writes.isWindowFull)) {
      this.held.push(frame);
      // If the queued frames use too much memory, process the oldest ones anyway. Admission control then rejects excess requests
      // individually.
      this.takeHeld(
        () => this.held.bytes > this.context.options.maxClientBacklogBytes || !this.context.requestMemory.admits(this.held.bytes, 0),
      );
    } else this.take(frame);
  }

  /** A front end passes in empty frames while a large frame is arriving. The echo stands in for the pongs that this frame delays. */
  private echoEmptyFrame(): void {
    const nowMs = this.context.nowMs();
    if (this.dirty || nowMs - this.echoedAtMs < ECHO_INTERVAL_MS_MIN) return;
    this.echoedAtMs = nowMs;
    this.sendBuffered();
  }

  /** Processes queued frames, oldest first, while `canTake` returns true. */
  private takeHeld(canTake: () => boolean): void {
    this.held.takeWhile(
      () => !this.isEnded && canTake(),
      (frame) => {
        this.take(frame);
      },
    );
  }

  private take(frame: Uint8Array): void {
    if (!this.visit(frame, this)) return;
    this.startOrRefuse();
    // Check the number of unacknowledged responses only after the frame is processed, because the frame may acknowledge some of them.
    if (this.isLive && this.hasWritten) this.stopWithoutAcknowledgements();
  }

  private visit(frame: Uint8Array, visitor: SessionRequestVisitor): boolean {
    if (this.isServed) this.login.evaluateIfChanged();
    const isValid = visitSessionRequest(frame, visitor);
    if (!isValid) this.end(ErrorCode.MARSHALLINGERROR, 'the frame is not a valid SessionRequest message');
    return isValid;
  }

  /**
   * Disconnects a client that has too many unacknowledged responses. Disconnecting is the only way to limit the number of these responses,
   * because the session never drops a stored response before it is acknowledged.
   */
  private stopWithoutAcknowledgements(): void {
    if (this.writes.keepsTooManyResponses)
      this.end(
        ErrorCode.THROTTLEDOP,
        'too many unacknowledged responses in this session: acknowledge them by sending `acknowledged_sequence`',
      );
  }

  /**
   * Ends the stream if its first frame did not start a session. This is a separate method because decoding the frame may change `phase`,
   * and TypeScript's type narrowing in the caller would miss that change.
   */
  private startOrRefuse(): void {
    if (this.phase === 'new') this.end(ErrorCode.BADARGUMENTS, 'the first frame must carry `open` or `attach`');
  }

  disconnected(): void {
    this.release();
  }

  drained(): void {
    this.backlog.drained();
    this.wasDrained = this.isSending;
    if (this.isSending) this.context.frames.markDirty(this);
    else this.reads.drain();
    this.replay?.wake();
  }

  /** Called periodically. Disconnects the client if its unread responses hold scarce memory, or if its login has expired. */
  checkClient(nowMs: number): void {
    if (this.backlog.isUnreadFor(this.timeoutMs, nowMs)) this.end(ErrorCode.THROTTLEDOP, CLIENT_NOT_READING);
    else this.login.evaluateIfChanged();
    this.replay?.checkProgress(nowMs);
    this.overtaken?.checkProgress(nowMs);
    if (this.isLive) this.writes.logAcknowledgement();
  }

  onOpen(timeoutMs: number, allowReadOnly: boolean): void {
    if (this.phase !== 'new') {
      this.end(ErrorCode.BADARGUMENTS, '`open` is allowed only in the first frame');
      return;
    }
    this.phase = 'starting';
    this.logIn(allowReadOnly, (identities) => {
      const refusal = this.context.sessionAdmission.openRefusal(identities);
      if (refusal === null) this.start.open(timeoutMs, identities);
      else this.end(ErrorCode.THROTTLEDOP, refusal);
    });
  }

  onAttach(sessionId: number, secret: Uint8Array, lastZxidSeen: number, allowReadOnly: boolean): void {
    if (this.phase !== 'new') {
      this.end(ErrorCode.BADARGUMENTS, '`attach` is allowed only in the first frame');
      return;
    }
    const refusal = this.context.admission.startRefusal('attach');
    if (refusal !== null) {
      this.end(ErrorCode.THROTTLEDOP, refusal);
      return;
    }
    this.phase = 'starting';
    const { zookeeperId } = this.options;
    this.logIn(allowReadOnly, (identities) => {
      const overLimit = this.context.sessionAdmission.growthRefusal(sessionId, identities);
      if (overLimit !== null) this.end(ErrorCode.THROTTLEDOP, overLimit);
      else if (zookeeperId === undefined) this.start.attach(sessionId, secret, lastZxidSeen, identities);
      else this.start.attachImported(zookeeperId, lastZxidSeen, identities);
    });
  }

  private logIn(allowReadOnly: boolean, start: (identities: readonly string[]) => void): void {
    this.login.begin((identities) => {
      this.reader = this.readerOf(0, identities);
      this.allowsReadOnly = allowReadOnly;
      this.context.sessions.starts(this);
      start(identities);
    });
  }

  /** Starts read-only service while there is no leader. Returns false if the start request does not allow it. */
  startReadOnly(): boolean {
    const started = this.isStarting ? this.start.readOnly(this.reader.identities) : null;
    if (started !== null) this.begin(started, this.reader.identities);
    return started !== null;
  }

  private begin(started: StartedSession, identities: readonly string[]): void {
    this.phase = started.readOnly ? 'readOnly' : 'live';
    this.sessionId = started.sessionId;
    this.generation = started.generation;
    this.timeoutMs = started.timeoutMs;
    this.reader = this.readerOf(started.sessionId, identities);
    this.onIdentities();
    this.builder.started({ ...started, ordersResentReads: true });
    this.context.reports.setClientName(started.sessionId, this.caller?.name);
    if (started.readOnly) {
      this.context.sessions.hostsReadOnly(this);
    } else {
      this.activity = this.context.reports.activityOf(started.sessionId);
      this.context.sessions.hosts(this);
      this.context.reports.markActive(this.activity);
    }
    this.context.frames.markDirty(this);
    this.takeEarly();
  }

  onAcknowledged(sequence: number): void {
    this.writes.acknowledge(sequence);
  }

  onEventCursors(): void {
    this.hasEventCursors = true;
  }

  onPing(id: number): void {
    if (!this.isServed) return;
    const isAlone = !this.dirty && this.builder.byteLength === 0;
    const nowMs = this.context.nowMs();
    const zxid = this.replay?.deliveredZxid ?? this.context.events.deliveredZxid;
    this.builder.pong(id, zxid, this.confirmedMsAgo(nowMs), this.isLive ? this.context.health.behindMs : 0);
    // A lone pong skips the queue of outgoing frames, because a long queue pauses the apply loop.
    if (isAlone && this.requestsInTick === 0) this.flush();
    else this.context.frames.markDirty(this);
  }

  /** Milliseconds since the leader last confirmed the session, rounded up. */
  confirmedMsAgo(nowMs = this.context.nowMs()): number {
    const { activity } = this;
    if (activity === null || activity.isForgotten) return this.timeoutMs;
    return Math.max(0, Math.ceil(nowMs - activity.confirmedAtMs));
  }

  awaitsConfirmation(ageMs: number, onConfirmed: () => void, isUrgent?: boolean): boolean {
    if (!(this.isLive || this.wasCutOff) || this.confirmedMsAgo() <= ageMs) return false;
    if (this.isLive) this.context.reports.whenConfirmed(this.sessionId, onConfirmed, isUrgent);
    return true;
  }

  onRequest(frame: Uint8Array, request: RequestView): void {
    if (this.phase === 'starting') {
      // Requests in the same frame as `open` or `attach` wait until the session has started.
      this.early ??= new HeldFrames(this.context.requestMemory);
      if (!this.early.endsWith(frame)) this.early.push(frame);
      return;
    }
    if (!this.isServed) return;
    this.requestsInTick += 1;
    this.builder.expect(request.operationField);
    if (this.queue.length + this.gate.length >= 2 * this.context.options.maxOutstandingRequests) {
      this.end(ErrorCode.THROTTLEDOP, `too many outstanding requests: the limit is ${2 * this.context.options.maxOutstandingRequests}`);
      return;
    }
    this.gate.take(frame, request);
  }

  /** Starts a request that has passed the gate. */
  takeRequest(frame: Uint8Array, request: RequestView): void {
    if (!this.isServed) return;
    if (this.login.isChecking) {
      this.login.hold(frame, request);
      return;
    }
    if (request.nextWriteSequence !== 0) this.overtaken ??= new OvertakenReads(this.context, this);
    if (this.replay === null && this.overtaken?.admits(frame, request) === false) return;
    if (request.operationField === OperationField.setWatches && !this.reads.wasReplayed(request.id))
      this.replay ??= SessionReplay.ifNeeded(this.replayDeps(), frame, request);
    if (this.replay !== null) {
      this.replay.hold(frame, request);
      return;
    }
    if (wasRejected(frame)) {
      const refusal = throttled(this.gate.refusal);
      if (this.isLive && isWrite(request.operationField)) this.forward(EntryKind.command, refusal, request, frame, 0, 0);
      else this.reads.fail(request.id, refusal.code, refusal.message);
      return;
    }
    this.context.trafficSampler.count(
      request.operationField,
      frame,
      request.operationStart,
      request.operationEnd,
      this.sessionId,
      this.caller,
      this.identity,
    );
    if (request.operationField === OperationField.getSubtree) {
      // The previous page may have been read on another replica.
      request.minZxid = Math.max(request.minZxid, zxidOfPreviousPage(frame, request.operationStart, request.operationEnd));
    }
    if (this.phase === 'readOnly') this.takeReadOnly(frame, request);
    else if (request.operationField === OperationField.addAuth) this.takeCredential(frame, request);
    else if (isWrite(request.operationField)) this.takeWrite(frame, request);
    else this.reads.take(frame, request);
  }

  private replayDeps(): ReplayDeps {
    const { context, queue, builder, backlog } = this;
    const onFinished: ReplayDeps['onFinished'] = (requestIds, replayed) => {
      this.replay = null;
      this.reads.onReplayed(requestIds, replayed);
    };
    return { context, connection: this, queue, builder, backlog, onFinished };
  }

  /** Handles a request on a read-only connection. A rejected write consumes no sequence number. */
  private takeReadOnly(frame: Uint8Array, request: RequestView): void {
    const { operationField: field, consistency, minZxid, sequence } = request;
    if (field === OperationField.addAuth && sequence === 0) this.takeCredential(frame, request);
    else if (isWrite(field) || field === OperationField.sync || consistency === 2 || minZxid > this.context.tree.appliedZxid) {
      this.reads.fail(
        request.id,
        ErrorCode.NOTREADONLY,
        'this replica has no leader, and serves only reads; `grove check` shows what is missing',
      );
    } else {
      this.reads.take(frame, request);
    }
  }

  private takeCredential(frame: Uint8Array, request: RequestView): void {
    this.addAuth ??= new AddAuthRequests(this.context, this, this.login);
    this.addAuth.take(frame, request);
  }

  /** True if requests wait for capacity instead of being rejected. */
  get waits(): boolean {
    return this.options.waitsForCapacity === true;
  }

  private takeWrite(frame: Uint8Array, request: RequestView): void {
    const { operationField: field, operationStart: start, operationEnd: end } = request;
    const { admission, budget } = this.context;
    const refusal =
      admission.refusal(field, frame, start, end, this.queue.length, this.waits) ??
      budget.charge(field, frame, start, end, this.sessionId, NO_IDENTITIES, this.waits);
    if (field === OperationField.close && refusal === null) this.closeRequestId = request.id;
    if (field === OperationField.setQuota) {
      const operation = withoutUnsetLimits(frame.subarray(start, end));
      this.forward(EntryKind.command, refusal, request, operation, 0, operation.length);
    } else this.forward(EntryKind.command, refusal, request, frame, start, end);
  }

  forward(kind: number, refusal: Refusal | null, request: RequestView, buffer: Uint8Array, start: number, end: number): void {
    this.hasWritten = true;
    this.context.traffic.countWrite();
    if (refusal !== null && request.sequence === 0) this.reads.fail(request.id, refusal.code, refusal.message);
    else this.writes.forward(kind, refusal, request, buffer, start, end);
  }

  /** Ends the stream if `id` identifies the request whose credential was rejected. */
  endAfter(id: number): void {
    if (id === this.addAuth?.rejectedId) this.end(ErrorCode.AUTHFAILED, this.addAuth.failure);
  }

  // Methods that handle notifications from the rest of the replica.

  /** Runs the reads queued before a write that is about to be applied. Returns false if they need another tick. */
  beforeApplied(requestId: number): boolean {
    if (requestId < 0 || this.phase !== 'live' || this.queue.length === 0 || this.queue.headKind() === QueuedKind.write) return true;
    return this.reads.finishBeforeWrite();
  }

  /** If a write was sent, a no-op could leave a gap before the session's later writes. The next attach fences it instead. */
  abandons(requestId: number, wasSent: boolean): boolean {
    return this.isEnded && requestId >= 0 && !wasSent;
  }

  onApplied(requestId: number, zxid: number, outcome: Outcome): void {
    if (this.phase === 'ended') return;
    if (requestId < 0) {
      const started = this.start.applied(requestId, zxid, outcome);
      if (started !== null) this.begin(started, NO_IDENTITIES);
      return;
    }
    if (this.queue.length === 0 || this.queue.headKind() !== QueuedKind.write) {
      throw new Error(
        `session ${this.sessionId}: expected a write at the head of the queue for the response to request ${requestId}, but found none`,
      );
    }
    const field = this.queue.headField();
    if (field === OperationField.addAuth) this.onIdentities();
    const refusal = this.queue.headRefusal();
    this.writes.popApplied();
    this.context.traffic.countResponse();
    // An empty response means that the client retried a write whose response it had already acknowledged, so the response is no longer
    // stored.
    if (outcome.answer.length === 0)
      this.builder.failure(requestId, zxid, ErrorCode.OUTCOMEUNKNOWN, 'the response was already acknowledged and is no longer stored', 0);
    else if (outcome.code === refusal?.code || outcome.code === ErrorCode.THROTTLEDOP) {
      // The log entry of a rejected write has only the code. If the request is a retry, the response is that of the first attempt.
      const message = outcome.code === refusal?.code ? refusal.message : outcome.repeated ? THROTTLED_EARLIER : TOO_MANY_STORED_RESPONSES;
      const retryAfterMs = outcome.code === ErrorCode.THROTTLEDOP ? this.context.admission.retryAfterMs() : 0;
      this.builder.failure(requestId, zxidOf(outcome.answer), outcome.code, message, retryAfterMs);
    } else this.builder.answer(requestId, explained(outcome, field, this.caller));
    this.context.frames.markDirty(this);
    if (requestId === this.addAuth?.rejectedId) {
      this.endAfter(requestId);
      return;
    }
    if (this.closeRequestId !== NO_REQUEST && this.context.tree.session(this.sessionId) === undefined) {
      // The session is gone. If this request failed, another call closed the session first.
      if (outcome.code === 0) this.end(0, '');
      else this.end(ErrorCode.SESSIONEXPIRED, 'the session was closed');
      return;
    }
    // If this was the close request, it failed (with GAP or THROTTLEDOP) and the session stays open.
    if (requestId === this.closeRequestId) this.closeRequestId = NO_REQUEST;
    this.reads.drain();
  }

  onOutcomeUnknown(): void {
    // End the stream so that the client reattaches and retries its writes. The retries are answered from the session's stored responses.
    this.end(ErrorCode.CONNECTIONLOSS, 'the replica installed a snapshot: reattach the session');
  }

  private takeEarly(): void {
    this.early?.takeWhile(
      () => !this.isEnded,
      (frame) => {
        this.visit(frame, new RequestsOnly(this));
      },
    );
  }

  /**
   * Sends a watch event. If the events of one zxid span several frames or ticks (`inParts`), the last event of each frame carries a cursor.
   * Without the cursor, a client that reconnects would resume after the last zxid that it saw, and would miss that zxid's remaining events.
   */
  event(event: SharedEvent, inParts: boolean): void {
    const { zxid, ordinal } = event.change;
    // One change can produce one event for the znode and another for its parent. The two events share a cursor, so they must stay in the
    // same frame.
    if (this.builder.byteLength >= FRAME_BYTES_MAX && (zxid !== this.eventZxid || ordinal !== this.eventOrdinal)) this.flush();
    if (!this.isServed) return;
    const bytesBefore = this.builder.byteLength;
    const isLast = bytesBefore + event.valueBytes + 3 * event.path.length + EVENT_BYTES_MAX >= FRAME_BYTES_MAX;
    event.appendTo(this.builder, inParts || isLast || this.hasEventCursors);
    this.isZxidOpen = this.hasEventCursors && (inParts || isLast);
    this.eventZxid = zxid;
    this.eventOrdinal = ordinal;
    this.context.frames.markEvent(this, this.builder.byteLength - bytesBefore);
  }

  /** Notifies the client that all events up to `zxid` have been sent. */
  bookmark(zxid: number, cursor: Uint8Array, accessChanged: boolean): void {
    if (!this.isServed) return;
    this.builder.bookmark(zxid, cursor, accessChanged);
    if (zxid >= this.eventZxid) this.isZxidOpen = false;
    this.context.frames.markEvent(this, cursor.length);
  }

  /** Called when an applied entry has closed or expired the session. */
  onSessionEnded(expired: boolean): void {
    // If this connection requested the close, the response to that request ends the stream.
    if (this.closeRequestId !== NO_REQUEST && !expired) return;
    this.end(
      ErrorCode.SESSIONEXPIRED,
      expired ? 'the session expired: no heartbeat was received within its timeout' : 'the session was closed',
    );
  }

  /** Called at the end of a tick in which this connection was marked dirty. */
  endOfTick(): void {
    this.requestsInLastTick = this.requestsInTick;
    this.requestsInTick = 0;
    if (this.wasDrained) this.drained();
    if (this.held.length > 0) this.takeHeld(() => !this.writes.isWindowFull);
    this.flush();
    this.replay?.onOutput();
  }

  /** Stops after a third of the timeout without confirmation, so that a client whose pings never arrive moves before it is suspended. */
  keepAlive(): void {
    if (this.hasSentSinceKeepalive) this.hasSentSinceKeepalive = false;
    else if (this.isLive && !this.dirty && this.confirmedMsAgo() * 3 < this.timeoutMs) this.sendBuffered();
  }

  respondIfAlone(): void {
    if (this.requestsInTick === 1 && this.requestsInLastTick === 1 && this.queue.length === 0 && !this.isSending) this.flush();
    else if (this.context.forwarder.hasSingleWrite && !this.isSending) this.context.writes.forwardNow();
  }

  /** Sends the buffered output without checking the backlog limit. */
  sendBuffered(): void {
    if (this.phase === 'ended') {
      this.discardOutput();
      return;
    }
    if (this.isZxidOpen) this.builder.bookmark(this.eventZxid - 1, encodeCursor(this.eventZxid - 1, END_OF_ZXID), false);
    this.isZxidOpen = false;
    this.isSending = true;
    this.hasSentSinceKeepalive = true;
    this.sendFrame();
    this.isSending = false;
  }

  private sendFrame(): void {
    const frame = this.builder.take();
    this.backlog.onSending(frame.length);
    this.sink.send(frame);
  }

  /** Sends the buffered output, and disconnects the client if its backlog exceeds the limit. */
  flush(): void {
    if (this.builder.byteLength === 0) return;
    this.sendBuffered();
    if (this.phase !== 'ended' && this.backlog.isOverLimit) {
      this.end(ErrorCode.THROTTLEDOP, CLIENT_NOT_READING);
    }
  }

  /**
   * Discards the buffered output. Called if this replica's state has diverged, so that clients never see results from the diverged state.
   */
  discardOutput(): void {
    if (this.builder.byteLength > 0) this.builder.take();
  }

  /** Ends the stream with a reason. This does not close the session. */
  end(code: number, message: string): void {
    if (this.phase === 'ended') return;
    this.wasCutOff = this.isLive && code !== 0;
    this.phase = 'ended';
    this.builder.ended(code, message);
    this.sendFrame();
    this.sink.end();
    this.release();
  }

  private release(): void {
    this.phase = 'ended';
    this.builder.abandon(ErrorCode.CONNECTIONLOSS);
    this.onReleased?.();
    this.onReleased = null;
    this.start.withdraw();
    this.gate.setShare(null);
    this.queue.clear();
    this.early?.clear();
    this.held.clear();
    this.context.watches.removeWatcher(this);
    this.reads.abort();
    this.replay?.abort();
    this.overtaken?.abort();
    this.context.sessions.dropped(this);
  }
}

/** Replays a frame that arrived before the session started, skipping its `open` or `attach`. */
class RequestsOnly implements SessionRequestVisitor {
  constructor(private readonly connection: SessionConnection) {}
  onOpen(): void {
    // The `open` field was already handled when the frame first arrived.
  }
  onAttach(): void {
    // The `attach` field was already handled when the frame first arrived.
  }
  onAcknowledged(sequence: number): void {
    this.connection.onAcknowledged(sequence);
  }
  onRequest(frame: Uint8Array, request: RequestView): void {
    this.connection.onRequest(frame, request);
  }
  onPing(id: number): void {
    this.connection.onPing(id);
  }
  onEventCursors(): void {
    this.connection.onEventCursors();
  }
}
