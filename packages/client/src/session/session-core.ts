import { ErrorCode, SessionRequestBuilder, closeOperation, clusterIdOf, encodeOperation, errorName } from '@grove/wire';
import type {
  AnswerView,
  EventDetails,
  OperationType,
  SessionResponseVisitor,
  SessionStarted,
  SetWatchesOperation,
  WatchEventType,
} from '@grove/wire';
import { ClusterMismatchError, describeMismatch, pinnedCluster } from './cluster-mismatch-error';
import type { ExpectedCluster, ReportedCluster } from './cluster-mismatch-error';
import { ConnectionAttempt } from './connection-attempt';
import { withEventAccessors } from './data-accessors';
import { EndpointRotation } from './endpoint-rotation';
import { ForeignStreak } from './foreign-streak';
import { LEVEL_4_REQUIRED } from './grove-error';
import { Answer, CallbackRequest, PendingRequests } from './pending-requests';
import type { PendingRequest, RequestCallback } from './pending-requests';
import { ReadOnlyLogins } from './read-only-logins';
import type { ClientClock, ClientConnection, ClientRandom, ClientTransport, ConnectionEvents, TimerHandle } from './ports';
import { DeliveryOrder } from './delivery-order';
import type { ResponseHandler } from './delivery-order';
import { Confirmation } from './session-state';
import type { SessionState, StateListener } from './session-state';
import { PLACEHOLDER_WRITE, describeTooLarge, operationBytesMax } from './request-size';
import type { SessionOptions } from './session-options';
import { detachEvent } from './buffer-views';
import { WatchPosition } from './watch-position';
import { WatchRegistry } from './watch-registry';

/** Target size of a frame. A single large request may make a frame exceed this size, up to the server's limit. */
const FRAME_BYTES_SOFT_MAX = 1024 * 1024;
/** The minimum interval between pings while a write is waiting for the leader to confirm that the session is alive. */
const CONFIRMATION_PING_INTERVAL_MS = 50;
/** A tick that is later than this means that the process was paused or its event loop was blocked. */
const LATE_TICK_MS = 250;
const CLOSED_MESSAGE = 'the client was closed';

/**
 * The I/O dependencies of a SessionCore.
 * @internal
 */
export interface SessionPorts {
  readonly clock: ClientClock;
  readonly random: ClientRandom;
  readonly transport: ClientTransport;
}

/**
 * The I/O-free logic of a session: batching, sequence numbers, failover, watches and state. It guarantees that:
 *
 * - Requests are sent and completed in submission order, batched per event loop iteration (P2).
 * - After a lost connection, outstanding requests are resent in the same order. Writes keep their sequence numbers, so each write takes
 *   effect once (P8).
 * - Every attach request (which resumes the session on a new connection) carries `lastZxidSeen`, so the session never sees an older state
 *   (P4).
 * - After a reconnect, watches are restored before any other request is sent (P6, P7).
 * - Once the cluster ID is known, every connection names it, and no frame from another cluster is processed.
 * @internal
 */
export class SessionCore implements SessionResponseVisitor {
  readonly watches = new WatchRegistry();
  /** Listeners that are called whenever the session's permissions may have changed. */
  readonly accessListeners = new Set<() => void>();
  /**
   * True once the cluster is known to be at feature level 4 or higher. A replica reports a cluster ID only from that level on, and every
   * member supports the cluster's level.
   */
  hasLevel4 = false;
  private readonly pending = new PendingRequests();
  private readonly builder = new SessionRequestBuilder();
  private readonly response = new Answer();
  private readonly confirmation = new Confirmation();
  private readonly rotation: EndpointRotation;
  private readonly foreignStreak: ForeignStreak;
  private readonly order: DeliveryOrder;
  private readonly listeners = new Set<StateListener>();
  /** Queue of state changes to report to listeners. The first element is the one currently being reported. */
  private readonly changes: { readonly state: SessionState; readonly previous: SessionState }[] = [];
  private currentState: SessionState = 'CONNECTING';
  private attempt: ConnectionAttempt | null = null;
  private retryTimer: TimerHandle | null = null;
  private tickTimer: TimerHandle | null = null;
  private tickDueMs = 0;
  private flushScheduled = false;
  private sessionId = 0;
  private secret: Uint8Array = new Uint8Array(0);
  /**
   * The session's generation, as returned by the last successful attach. The cluster increments the generation each time it applies an
   * attach request.
   */
  private generation = 0;
  /**
   * The number of attach requests that received no response. The cluster may still apply such a request, even after it has applied a later
   * attach request.
   */
  private unansweredAttaches = 0;
  readonly readOnlyLogins = new ReadOnlyLogins();
  private readonly position = new WatchPosition();
  private lastSequence = 0;
  private acknowledgedSequence = 0;
  private acknowledgedSent = 0;
  private nextId = 1;
  private unusableSinceMs: number;
  private lastFailure = '';
  private expectedCluster: ExpectedCluster | null;
  private fatalMismatch: ClusterMismatchError | null = null;
  private closeRequested = false;
  private end: { readonly code: number; readonly message: string } | null = null;

  constructor(
    private readonly options: SessionOptions,
    private readonly ports: SessionPorts,
  ) {
    this.rotation = new EndpointRotation(
      options.endpoints,
      options.shuffleEndpoints,
      ports.random,
      options.backoffMsMin,
      options.backoffMsMax,
    );
    this.foreignStreak = new ForeignStreak(options.endpoints.length);
    this.expectedCluster = pinnedCluster(options.clusterId);
    this.order = new DeliveryOrder(ports.clock);
    this.unusableSinceMs = ports.clock.nowMs();
  }

  start(): void {
    this.unusableSinceMs = this.ports.clock.nowMs();
    this.dial();
    this.scheduleTick();
  }

  /** The current state, recomputed from the clock because timers fire late after a process pause. Notifies listeners if it has changed. */
  get state(): SessionState {
    this.updateState();
    return this.currentState;
  }

  /** The highest zxid received in any response or event. */
  get lastZxidSeen(): number {
    return this.position.lastZxid;
  }

  get id(): number {
    return this.sessionId;
  }

  get credentials(): { readonly sessionId: number; readonly sessionSecret: Uint8Array } {
    return { sessionId: this.sessionId, sessionSecret: this.secret };
  }

  /** The negotiated session timeout, in milliseconds; 0 until the session is open. */
  get timeoutMs(): number {
    return this.confirmation.timeoutMs;
  }

  get giveUpAfterMs(): number {
    return this.options.giveUpAfterMs;
  }

  /** The reason that the session ended; null while it is alive. */
  get ending(): { readonly code: number; readonly message: string } | null {
    return this.end;
  }

  /** The address of the connected replica, or null. */
  get endpoint(): string | null {
    return this.attempt?.isStarted === true ? this.attempt.endpoint : null;
  }

  /** The session's cluster; null until the options or a replica name it. */
  get cluster(): ExpectedCluster | null {
    return this.expectedCluster;
  }

  /** The cluster mismatch that ended the session, or null. */
  get mismatch(): ClusterMismatchError | null {
    return this.fatalMismatch;
  }

  /** The error of the most recent lost or failed connection. */
  get lastConnectionFailure(): string {
    return this.lastFailure;
  }

  onState(listener: StateListener): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /**
   * Sends an encoded operation. The callback is called once, with the response or a client-side failure, such as SESSIONEXPIRED (the
   * operation was not applied) or OUTCOMEUNKNOWN (a write was in flight when the session ended). `deliveryMode` specifies how the callback
   * delivers the response to the application: directly, through a promise or through a generator.
   */
  submit(
    type: OperationType,
    isWrite: boolean,
    operation: Uint8Array,
    consistency: number,
    minZxid: number,
    callback: RequestCallback,
    deliveryMode: ResponseHandler = 'callback',
  ): void {
    this.request(new CallbackRequest(type, isWrite, consistency, minZxid, deliveryMode, operation, callback));
  }

  /** Like `submit`, for a request object that handles its own response. */
  request(request: PendingRequest): void {
    if (this.end !== null) {
      const { code, message } = this.end;
      this.ports.clock.defer(() => request.answered(new Answer().showFailure(code, message)));
      return;
    }
    this.pending.push(request);
    this.scheduleFlush();
  }

  /** Called after a request has become `isWithdrawn`, so that it does not stay queued while the cluster is down. */
  onWithdrawn(): void {
    this.pending.noteWithdrawn();
    this.scheduleFlush();
  }

  /**
   * Waits for all earlier requests to complete and then closes the session, which deletes its ephemeral znodes. `done` is called once. It
   * receives code 0 even if the session had already ended.
   */
  close(done: (code: number) => void): void {
    if (this.end !== null || this.sessionId === 0) {
      this.finish('CLOSED', ErrorCode.SESSIONEXPIRED, CLOSED_MESSAGE);
      this.ports.clock.defer(() => done(0));
      return;
    }
    this.closeRequested = true;
    this.submit('close', true, closeOperation, 0, 0, (response) => {
      const ended = response.code === ErrorCode.SESSIONEXPIRED || response.code === 0;
      const code = ended ? 0 : response.code;
      this.finish('CLOSED', ErrorCode.SESSIONEXPIRED, CLOSED_MESSAGE);
      done(code);
    });
  }

  /** Disconnects without closing the session, which stays alive until its timeout. */
  abandon(): void {
    const message = this.closeRequested ? `${CLOSED_MESSAGE} before the cluster responded` : 'the client was stopped';
    this.finish('CLOSED', ErrorCode.CONNECTIONLOSS, message);
  }

  // Methods that send requests.

  private scheduleFlush(): void {
    if (this.flushScheduled || this.attempt?.isStarted !== true) return;
    this.flushScheduled = true;
    this.ports.clock.defer(this.flushNow);
  }

  private readonly flushNow = (): void => {
    this.flushScheduled = false;
    this.flush();
  };

  private flush(): void {
    const attempt = this.attempt;
    if (attempt?.isStarted !== true) return;
    const { builder, pending, options } = this;
    const nowMs = this.ports.clock.nowMs();
    // Delay writes if the session may have expired, for example after a process pause. The caller may have lost its locks, and the replica
    // may still accept the writes because it does not know about the expiry yet.
    const isOutdated = !attempt.isReadOnly && this.confirmation.mayHaveExpired(nowMs);
    if (isOutdated) this.updateState(nowMs);
    for (;;) {
      const request = pending.peekUnsent();
      if (request === undefined || pending.inFlight >= options.maxInFlight || this.readOnlyLogins.holds(request)) break;
      const isTooLarge = request.byteLength > attempt.operationBytesMax;
      const isUnsupported = request.needsLevel4 && !this.hasLevel4;
      if (isUnsupported || (isTooLarge && request.sequence === 0)) {
        // Never send an unsupported request: an older replica would ignore its condition, or reject it without consuming its sequence number.
        if (pending.inFlight > 0) break;
        pending.markSent(request);
        pending.pop();
        if (isUnsupported) this.deliver(request, this.response.showFailure(ErrorCode.UNIMPLEMENTED, LEVEL_4_REQUIRED));
        else this.failAsTooLarge(request, attempt);
        continue;
      }
      if (isOutdated && request.isWrite && request.type !== 'close') {
        if (attempt.pingSentAtMs === null && nowMs - attempt.lastPingAtMs >= CONFIRMATION_PING_INTERVAL_MS) this.ping(attempt, nowMs);
        break;
      }
      // A write that already has a sequence number may have been applied, so it must not be resent to a replica without a leader. Stop
      // here, so that the requests after it also wait and stay in order (P2).
      if (attempt.isReadOnly && request.sequence !== 0) break;
      if (pending.inFlight > 0 && pending.inFlightBytes + request.byteLength > options.maxInFlightBytes) break;
      if (builder.byteLength > 0 && builder.byteLength + request.byteLength > FRAME_BYTES_SOFT_MAX) attempt.connection.send(builder.take());
      if (this.acknowledgedSent < this.acknowledgedSequence) {
        builder.acknowledged(this.acknowledgedSequence);
        this.acknowledgedSent = this.acknowledgedSequence;
      }
      request.id = this.nextId++;
      // Assign a sequence number to a new write, unless the replica is read-only. A read-only replica rejects the write, so the write must
      // not consume a sequence number.
      if (request.isWrite && request.sequence === 0 && !attempt.isReadOnly) request.sequence = ++this.lastSequence;
      pending.markSent(request);
      if (isTooLarge) builder.request(request.id, request.sequence, request.consistency, request.minZxid, PLACEHOLDER_WRITE);
      else builder.request(request.id, request.sequence, request.consistency, request.minZxid, request.buffer, request.start, request.end);
    }
    if (builder.byteLength > 0) attempt.connection.send(builder.take());
  }

  private failAsTooLarge(request: PendingRequest, attempt: ConnectionAttempt): void {
    const message = describeTooLarge(request.byteLength, attempt.operationBytesMax);
    this.deliver(request, this.response.showFailure(ErrorCode.DATATOOLARGE, message));
  }

  // Methods that open and close connections.

  private dial(): void {
    this.retryTimer = null;
    const nowMs = this.ports.clock.nowMs();
    const endpoint = this.rotation.take();
    let isCurrent = true;
    const expected = this.expectedCluster;
    const events: ConnectionEvents = {
      onFrame: (frame) => {
        if (isCurrent && this.attempt?.connection === connection) this.onFrame(frame, this.attempt);
      },
      onClosed: (reason, clusterId) => {
        this.order.inOrder(() => {
          if (isCurrent && this.attempt?.connection === connection) {
            if (expected === null || clusterId === undefined) this.onLost(`${endpoint}: ${reason}`);
            else this.onForeignReplica(expected, { endpoint, clusterId });
          }
          isCurrent = false;
          return true;
        });
      },
    };
    const connection: ClientConnection = this.ports.transport.connect(endpoint, events, expected?.clusterId);
    this.attempt = new ConnectionAttempt(endpoint, connection, nowMs);
    if (this.sessionId === 0) this.builder.open(this.options.sessionTimeoutMs, this.options.allowReadOnly);
    else this.builder.attach(this.sessionId, this.secret, this.position.lastZxid, this.options.allowReadOnly);
    connection.send(this.builder.take());
  }

  /**
   * Handles a replica of another cluster. Before the first session start, this is by default a configuration error. Later, the session moves on to the
   * next endpoint, and ends only if it has reached nothing but other clusters for a whole session timeout.
   */
  private onForeignReplica(expected: ExpectedCluster, actual: ReportedCluster): void {
    const { timeoutMs } = this.confirmation;
    const message = describeMismatch(expected, actual);
    const hasStarted = timeoutMs > 0;
    const isRefused = !hasStarted && !(this.options.skipOtherClusters ?? false);
    if (isRefused || this.foreignStreak.record(this.ports.clock.nowMs(), hasStarted ? timeoutMs : this.options.attemptTimeoutMs)) {
      this.fatalMismatch = new ClusterMismatchError(expected, actual);
      this.finish('CLOSED', ErrorCode.WRONGCLUSTER, message);
    } else this.onLost(message, true);
  }

  /** Drops the current connection and schedules an attempt on the next endpoint. */
  private onLost(reason: string, isForeign = false): void {
    const attempt = this.attempt;
    if (attempt === null) return;
    if (!isForeign) this.foreignStreak.reset();
    this.lastFailure = reason;
    this.attempt = null;
    if (this.sessionId !== 0 && !isForeign && (!attempt.isStarted || attempt.isReadOnly)) this.unansweredAttaches++;
    attempt.connection.close();
    this.builder.take();
    this.pending.rewind();
    this.acknowledgedSent = 0;
    if (this.end !== null) return;
    const nowMs = this.ports.clock.nowMs();
    if (attempt.hasServed) this.unusableSinceMs = nowMs;
    // If the connection was accepted but stayed idle and ended before its first ping, do not count the time that it was open toward
    // `giveUpAfterMs`.
    else if (attempt.isStarted && this.pending.size === 0) this.unusableSinceMs += nowMs - attempt.acceptedAtMs;
    if (!attempt.hasServed && this.giveUpIfOverdue(nowMs)) return;
    this.updateState();
    const delayMs = this.rotation.failed();
    this.retryTimer = this.ports.clock.setTimer(delayMs, () => {
      if (this.end === null) this.dial();
    });
  }

  private giveUpIfOverdue(nowMs: number): boolean {
    const unusableMs = nowMs - this.unusableSinceMs;
    if (!(unusableMs >= this.options.giveUpAfterMs)) return false;
    const message = `no replica was available for ${Math.round(unusableMs / 1000)} s (${this.lastFailure || 'no response'})`;
    this.finish('CLOSED', ErrorCode.CONNECTIONLOSS, message);
    return true;
  }

  // Methods that handle frames received from the replica.

  /** Records the cluster ID that a replica reports. Returns false, after dropping the connection, if it is another cluster's. */
  private acceptsCluster(attempt: ConnectionAttempt, clusterId: string): boolean {
    const expected = this.expectedCluster;
    // A replica that was still catching up when the stream opened had no ID to compare, so the client must compare the IDs.
    if (expected !== null && expected.clusterId !== clusterId) {
      this.onForeignReplica(expected, { endpoint: attempt.endpoint, clusterId });
      return false;
    }
    attempt.clusterId = clusterId;
    if (attempt.isStarted) this.adoptCluster(attempt);
    return true;
  }

  /** Takes the cluster ID from a replica that has accepted the session. A replica that rejected the session could be of any cluster. */
  private adoptCluster({ endpoint, clusterId }: ConnectionAttempt): void {
    if (clusterId === null) return;
    this.expectedCluster ??= { endpoint, clusterId };
    this.hasLevel4 = true;
  }

  private onFrame(frame: Uint8Array, attempt: ConnectionAttempt): void {
    const clusterId = clusterIdOf(frame);
    if (clusterId !== null && !this.acceptsCluster(attempt, clusterId)) return;
    const nowMs = this.ports.clock.nowMs();
    attempt.lastFrameAtMs = nowMs;
    // Update the session state before processing the frame. A frame that was buffered before a process pause does not show that the session
    // is still alive.
    this.updateState(nowMs);
    this.order.read(
      frame,
      this,
      () => this.attempt === attempt,
      (isValid) => {
        if (!isValid && this.attempt === attempt) this.onLost(`${attempt.endpoint} sent a malformed SessionResponse`);
        if (this.pending.peekUnsent() !== undefined) this.scheduleFlush();
      },
    );
  }

  onStarted(started: SessionStarted): void {
    const attempt = this.attempt;
    if (attempt === null || attempt.isStarted) return;
    // If the replica has no leader, check that it is not behind the state that the client has already seen (P4). The client must check this
    // itself, because the request that opens a session does not include `lastZxid`.
    if (started.readOnly && started.zxid < this.position.lastZxid) {
      this.onLost(
        `${attempt.endpoint} has no leader and is at zxid ${started.zxid}, but the client has already seen zxid ${this.position.lastZxid}`,
      );
      return;
    }
    attempt.isStarted = true;
    this.adoptCluster(attempt);
    attempt.acceptedAtMs = this.ports.clock.nowMs();
    attempt.isReadOnly = started.readOnly;
    attempt.operationBytesMax = operationBytesMax(started.maxFrameBytes);
    if (this.sessionId === 0) {
      this.sessionId = started.sessionId;
      // Copy the bytes: Buffer's `slice` returns a view that retains the entire frame.
      this.secret = new Uint8Array(started.sessionSecret);
    }
    if (!started.readOnly) {
      // If the generation advanced by more than one, each extra step is an earlier attach request that was applied although it got no
      // response. Such a request can no longer take over the session, so stop counting it.
      this.unansweredAttaches = Math.max(0, this.unansweredAttaches - Math.max(0, started.generation - this.generation - 1));
      this.generation = started.generation;
    }
    this.confirmation.timeoutMs = started.timeoutMs;
    if (!started.readOnly) this.confirmation.confirm(attempt.startedAtMs, 0);
    // Closing the session needs no identity.
    if (this.closeRequested && this.pending.peekUnsent()?.type === 'close') this.readOnlyLogins.clear();
    const setWatches = this.watches.setWatches(this.position.watchedZxid, this.position.cursor);
    this.position.isReplaying = setWatches.length > 0;
    this.position.observe(started.zxid);
    if (this.position.isReplaying) {
      this.watches.startReplay();
      this.pending.pushFirst(setWatches.map((request, index) => this.newSetWatches(request, index === setWatches.length - 1)));
    }
    const logins = this.readOnlyLogins.begin(started.readOnly, ({ code }) => this.onLoginRepeated(attempt, code));
    if (logins.length > 0) this.pending.pushFirst(logins);
    else this.rotation.succeeded();
    this.updateState();
    if (this.pending.size > 0) this.scheduleFlush();
    this.scheduleTick();
  }

  /** A connection is usable only with all of the session's identities. After AUTHFAILED, the replica ends the stream. */
  private onLoginRepeated(attempt: ConnectionAttempt, code: number): void {
    if (this.attempt !== attempt) return;
    if (this.readOnlyLogins.areAccepted) this.rotation.succeeded();
    else if (code !== 0 && code !== ErrorCode.AUTHFAILED) this.onLost(`${attempt.endpoint} refused a login with ${errorName(code)}`);
    this.updateState();
  }

  private newSetWatches(request: SetWatchesOperation, isLast: boolean): PendingRequest {
    const callback: RequestCallback = (response) => {
      this.watches.answered(request, response.zxid);
      if (isLast) {
        this.watches.endReplay();
        this.position.endReplay();
      }
      if (response.code === 0) return;
      const code = response.code;
      for (const listener of this.watches.lose(request)) this.guard(() => listener.onLost(code));
    };
    return new CallbackRequest('setWatches', false, 0, 0, 'callback', encodeOperation(request), callback, true);
  }

  onAnswer(frame: Uint8Array, view: AnswerView): void {
    const attempt = this.attempt;
    // Ignore the rest of a frame if its connection was dropped while the frame was being processed. The requests that have no response yet
    // will be resent.
    if (attempt === null) return;
    const request = this.pending.peekInFlight();
    if (request === undefined || request.id !== view.id) {
      this.onLost(
        `${attempt.endpoint} responded to request ${view.id}, but the client expected a response to request ${request?.id ?? 'none'}`,
      );
      return;
    }
    if (view.code === ErrorCode.GAP && request.isWrite) {
      // The replica has not received a write with an earlier sequence number. Reconnect and resend all outstanding requests.
      this.onLost(`${attempt.endpoint} has not received a write that precedes sequence number ${request.sequence}`);
      return;
    }
    if (this.order.holds(view.zxid, request.responseHandler)) return;
    this.pending.pop();
    if (!request.isInternal) attempt.hasServed = true;
    this.position.observe(view.zxid);
    if (request.sequence > this.acknowledgedSequence) this.acknowledgedSequence = request.sequence;
    if (request.responseHandler !== 'callback') this.order.markDelivered(view.zxid, request.responseHandler === 'promise');
    if (view.code === ErrorCode.BADARGUMENTS && request.byteLength > attempt.operationBytesMax) this.failAsTooLarge(request, attempt);
    else this.deliver(request, this.response.show(frame, view));
  }

  onEvent(type: WatchEventType, path: string, zxid: number, details?: EventDetails): void {
    if (this.attempt === null || this.order.holds(zxid, 'callback')) return;
    this.position.observeEvent(zxid, details?.cursor);
    const event = { type, path, zxid, ...details };
    const listeners = this.watches.take(event);
    if (listeners.length === 0) return;
    if (details !== undefined) detachEvent(event);
    this.order.markDelivered(zxid, false);
    const delivered = withEventAccessors(event);
    for (const listener of listeners) this.guard(() => listener(delivered));
  }

  onPong(id: number, zxid: number, confirmedMsAgo: number): void {
    const attempt = this.attempt;
    if (attempt === null) return;
    this.position.observe(zxid);
    if (id !== attempt.pingId || attempt.pingSentAtMs === null) return;
    if (!attempt.isReadOnly) this.confirmation.confirm(attempt.pingSentAtMs, confirmedMsAgo);
    attempt.pingSentAtMs = null;
    if (this.pending.size === 0) attempt.hasServed = true;
    this.updateState();
  }

  onBookmark(zxid: number, _cursor?: Uint8Array, accessChanged = false): void {
    if (this.attempt === null) return;
    this.position.observe(zxid);
    if (accessChanged) this.reportAccessChange();
  }

  reportAccessChange(): void {
    for (const listener of [...this.accessListeners]) this.guard(listener);
  }

  onEnded(code: number, message: string): void {
    const attempt = this.attempt;
    if (attempt === null) return;
    const reason = [errorName(code), message].filter((part) => part !== '').join(': ');
    switch (code) {
      case ErrorCode.SESSIONEXPIRED:
        // If the client has not opened a session yet, there is no session to lose, so try another replica.
        if (this.sessionId === 0) break;
        if (this.closeRequested) this.finish('CLOSED', code, CLOSED_MESSAGE);
        else this.finish('EXPIRED', code, message);
        return;
      case ErrorCode.AUTHFAILED:
        this.finish('AUTH_FAILED', code, message);
        return;
      case ErrorCode.SESSIONMOVED:
        // An attach request that this client abandoned may have been applied late, which would have moved the session away from this
        // connection. Attach again to take the session back.
        if (this.unansweredAttaches > 0) break;
        this.finish('CLOSED', code, 'another connection has taken over the session');
        return;
      case ErrorCode.MARSHALLINGERROR:
      case ErrorCode.UNIMPLEMENTED:
        // Do not reconnect: the server would reject the same bytes again.
        this.finish('CLOSED', code, message);
        return;
      case ErrorCode.BADARGUMENTS:
        if (attempt.isStarted) {
          this.finish('CLOSED', code, message);
          return;
        }
        break;
      default:
    }
    this.onLost(`${attempt.endpoint}: ${reason}`);
  }

  // Methods that run the periodic timer for pings and timeouts.

  private get silenceMs(): number {
    return Math.min(this.options.silenceMsMax, this.confirmation.timeoutMs / 3);
  }

  /** After a late tick, waits a full interval, so that the connection can send and receive before it is checked again. */
  private scheduleTick(wasLate = false): void {
    if (this.end !== null) return;
    const { attempt, ports } = this;
    if (this.tickTimer !== null) ports.clock.clearTimer(this.tickTimer);
    const nowMs = ports.clock.nowMs();
    const timeoutMs = this.confirmation.timeoutMs > 0 ? this.confirmation.timeoutMs : 4_000;
    let delayMs = Math.min(500, Math.max(50, timeoutMs / 12));
    if (!wasLate && attempt?.isStarted === true && !this.watches.isEmpty) {
      // Do not round a watcher's deadlines up to the next regular tick, which would add up to two intervals to its failover.
      const dueMs = attempt.pingSentAtMs === null ? attempt.watchProbeAtMs(this.silenceMs) : attempt.silentAtMs(this.silenceMs);
      delayMs = Math.min(delayMs, Math.max(10, Math.ceil(dueMs - nowMs) + 1));
    }
    this.tickDueMs = nowMs + delayMs;
    this.tickTimer = ports.clock.setTimer(delayMs, () => {
      this.tickTimer = null;
      const isLate = ports.clock.nowMs() - this.tickDueMs > LATE_TICK_MS;
      this.tick(isLate);
      this.scheduleTick(isLate);
    });
  }

  /** If the tick is late, data from the replica may be waiting unread, so the connection timeouts are left to the next tick. */
  private tick(isLate: boolean): void {
    const nowMs = this.ports.clock.nowMs();
    this.updateState();
    const attempt = this.attempt;
    if (attempt === null || !attempt.isStarted) {
      if (this.giveUpIfOverdue(nowMs)) return;
      if (attempt !== null && !isLate && nowMs - attempt.startedAtMs >= this.options.attemptTimeoutMs) {
        this.onLost(`${attempt.endpoint}: could not open a session within ${this.options.attemptTimeoutMs} ms`);
      }
      return;
    }
    const timeoutMs = this.confirmation.timeoutMs;
    if (
      attempt.isReadOnly &&
      this.pending.inFlight === 0 &&
      nowMs - attempt.startedAtMs >= Math.max(this.options.attemptTimeoutMs, timeoutMs / 3)
    ) {
      // Drop this connection and try another replica, which may have a leader.
      this.onLost(`${attempt.endpoint}: the replica has no leader`);
      return;
    }
    const { silenceMs } = this;
    if (attempt.pingSentAtMs !== null) {
      // The ping or its response may be queued behind a large frame.
      if (attempt.connection.takeProgress?.() === true) attempt.lastFrameAtMs = nowMs;
      if (!isLate && nowMs >= attempt.silentAtMs(silenceMs))
        this.onLost(`${attempt.endpoint}: no response for ${Math.round(silenceMs)} ms`);
      return;
    }
    const isProbeDue = !this.watches.isEmpty && nowMs >= attempt.watchProbeAtMs(silenceMs);
    if (isProbeDue || attempt.needsPing(nowMs, timeoutMs, silenceMs, this.pending.inFlight > 0)) this.ping(attempt, nowMs);
    else if (this.pending.peekUnsent() !== undefined) this.scheduleFlush();
  }

  private ping(attempt: ConnectionAttempt, nowMs: number): void {
    if (this.acknowledgedSent < this.acknowledgedSequence) {
      this.builder.acknowledged(this.acknowledgedSequence);
      this.acknowledgedSent = this.acknowledgedSequence;
    }
    this.builder.ping(attempt.startPing(nowMs));
    attempt.connection.send(this.builder.take());
  }

  // Methods that update the session state.

  private updateState(nowMs = this.ports.clock.nowMs()): void {
    if (this.end !== null) return;
    if (this.attempt?.isStarted === true && this.attempt.isReadOnly) this.setState('CONNECTED_READ_ONLY');
    else if (this.confirmation.isSuspended(nowMs)) this.setState('SUSPENDED');
    else this.setState(this.attempt?.isStarted === true && this.readOnlyLogins.areAccepted ? 'CONNECTED' : 'CONNECTING');
  }

  private setState(state: SessionState): void {
    const previous = this.currentState;
    if (state === previous) return;
    this.currentState = state;
    this.changes.push({ state, previous });
    // If this is a re-entrant call from a listener, return. The outer call's loop reports this state change after the change that it is
    // currently reporting.
    if (this.changes.length > 1) return;
    for (let change = this.changes[0]; change !== undefined; change = this.changes[0]) {
      const { state: next, previous: last } = change;
      for (const listener of [...this.listeners]) this.guard(() => listener(next, last));
      this.changes.shift();
    }
  }

  /** Enters a terminal state and fails all outstanding requests. */
  private finish(state: 'EXPIRED' | 'CLOSED' | 'AUTH_FAILED', code: number, message: string): void {
    if (this.end !== null) return;
    this.end = { code, message };
    if (this.retryTimer !== null) this.ports.clock.clearTimer(this.retryTimer);
    if (this.tickTimer !== null) this.ports.clock.clearTimer(this.tickTimer);
    this.retryTimer = null;
    this.tickTimer = null;
    const attempt = this.attempt;
    this.attempt = null;
    attempt?.connection.close();
    this.watches.clear();
    this.accessListeners.clear();
    this.setState(state);
    for (const request of this.pending.drain()) {
      if (request.isInternal) continue;
      const isUnknown = request.sequence !== 0 && request.type !== 'close';
      this.deliver(request, this.response.showFailure(isUnknown ? ErrorCode.OUTCOMEUNKNOWN : code, message));
    }
  }

  private deliver(request: PendingRequest, response: Answer): void {
    try {
      request.answered(response);
    } catch (error) {
      this.throwLater(error);
    }
  }

  private guard(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.throwLater(error);
    }
  }

  /** Rethrows a listener's exception asynchronously, so that the rest of the frame is still processed. */
  private throwLater(error: unknown): void {
    this.ports.clock.defer(() => {
      throw error;
    });
  }
}
