import {
  ErrorCode,
  closeOperation,
  clusterIdOf,
  decodeOperation,
  errorName,
  isKnownEvent,
  type AnswerView,
  type KnownEvent,
  type MethodName,
  type MultiPart,
  type Operation,
  type OperationType,
  type SessionResponseVisitor,
  type SessionStarted,
} from '@grove/wire';
import { detachEvent } from './buffer-views';
import { Chroot } from './chroot';
import {
  ClusterMismatchError,
  describeMismatch,
  pinnedCluster,
  type ExpectedCluster,
  type ReportedCluster,
} from './cluster-mismatch-error';
import { ConnectionAttempt } from './connection-attempt';
import { ConnectionMonitor } from './connection-monitor';
import { withEventAccessors } from './data-accessors';
import { DeliveryOrder, type ResponseHandler } from './delivery-order';
import { EndpointRotation } from './endpoint-rotation';
import { ForeignStreak } from './foreign-streak';
import { guard, throwLater } from './listener-errors';
import { OvertakenReads } from './overtaken-reads';
import { Answer, CallbackRequest, PendingRequests, type PendingRequest, type RequestCallback } from './pending-requests';
import type { CallCallback, ClientClock, ClientConnection, ClientRandom, ClientTransport, ConnectionEvents, TimerHandle } from './ports';
import { ReadOnlyLogins } from './read-only-logins';
import { operationBytesMax } from './request-size';
import { RequestWriter } from './request-writer';
import type { SessionOptions } from './session-options';
import { Confirmation, type SessionState, type StateListener } from './session-state';
import { StateNotifier } from './state-notifier';
import { OpenTransactions, TransactionListener } from './transactions';
import { WatchPosition } from './watch-position';
import { WatchRegistry, type PersistentTarget, type SessionWatchEvent, type WatchListener } from './watch-registry';
import { beginWatchReplay } from './watch-replay';

const CLOSED_MESSAGE = 'the client was closed';

function createsEphemeral(operation: Operation | MultiPart | null): boolean {
  if (operation?.type === 'multi') return operation.parts.some(createsEphemeral);
  return operation?.type === 'create' && operation.kind === 'ephemeral';
}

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
 * The I/O-free logic of a session: it connects, fails over and handles responses and events. It guarantees that:
 *
 * - Requests are sent and completed in submission order, batched per event loop iteration (P2).
 * - After a lost connection, outstanding requests are resent in the same order. Writes keep their sequence numbers, so each write takes
 *   effect once (P8). A resent read never shows a later write (P2).
 * - Every attach request (which resumes the session on a new connection) carries `lastZxidSeen`, so the session never sees an older state
 *   (P4).
 * - After a reconnect, watches are restored before any other request is sent (P6, P7).
 * - Once the cluster ID is known, every connection names it, and no frame from another cluster is processed.
 * @internal
 */
export class SessionCore implements SessionResponseVisitor {
  /** Results, events and `watches` have the client's paths. Whoever encodes an operation must translate its paths. */
  readonly chroot: Chroot | null;
  readonly watches = new WatchRegistry();
  /** Listeners that are called whenever the session's permissions may have changed. */
  readonly accessListeners = new Set<() => void>();
  private readonly pending = new PendingRequests();
  private readonly response: Answer;
  private readonly overtaken = new OvertakenReads();
  private readonly confirmation = new Confirmation();
  private readonly rotation: EndpointRotation;
  private readonly foreignStreak: ForeignStreak;
  private readonly order: DeliveryOrder;
  private readonly transactions: OpenTransactions;
  private readonly notifier: StateNotifier;
  private readonly writer: RequestWriter;
  private readonly monitor: ConnectionMonitor;
  private attempt: ConnectionAttempt | null = null;
  private retryTimer: TimerHandle | null = null;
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
  private unusableSinceMs: number;
  private lastFailure = '';
  private expectedCluster: ExpectedCluster | null;
  private fatalMismatch: ClusterMismatchError | null = null;
  private closeRequested = false;
  /** True once the session has requested an ephemeral znode. Deletions are not tracked, because other clients can make them too. */
  private mayOwnZnodes = false;
  private isClosedByOperator = false;
  private end: { readonly code: number; readonly message: string; readonly cause: string } | null = null;

  constructor(
    private readonly options: SessionOptions,
    private readonly ports: SessionPorts,
  ) {
    this.chroot = Chroot.of(options.chroot);
    this.response = new Answer(this.chroot);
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
    this.transactions = new OpenTransactions(ports.clock, this.order);
    this.notifier = new StateNotifier(ports.clock);
    this.writer = new RequestWriter(options, this.pending, this.readOnlyLogins, (request, code, message) =>
      this.fail(request, code, message),
    );
    this.monitor = new ConnectionMonitor(options, ports.clock, {
      session: this,
      transport: ports.transport,
      confirmation: this.confirmation,
      rotation: this.rotation,
      pending: this.pending,
      watches: this.watches,
      writer: this.writer,
      attempt: () => this.attempt,
      isHolder: () => this.mayOwnZnodes && !this.closeRequested,
      updateState: () => this.updateState(),
      scheduleFlush: () => this.scheduleFlush(),
      giveUpIfOverdue: (nowMs) => this.giveUpIfOverdue(nowMs),
      onLost: (reason) => this.onLost(reason),
    });
    this.unusableSinceMs = ports.clock.nowMs();
  }

  start(): void {
    this.unusableSinceMs = this.ports.clock.nowMs();
    this.dial();
    this.monitor.scheduleTick();
  }

  /** The current state, recomputed from the clock because timers fire late after a process pause. Notifies listeners if it has changed. */
  get state(): SessionState {
    this.updateState();
    return this.notifier.state;
  }

  /** True if the session is connected, and its watches have received the events that they missed. */
  get isCaughtUp(): boolean {
    return this.state === 'CONNECTED' && !this.position.isReplaying;
  }

  /** The highest zxid received in any response or event. */
  get lastZxidSeen(): number {
    return this.position.lastZxid;
  }

  /** The sequence number of the last write that was answered. */
  get acknowledgedSequence(): number {
    return this.pending.acknowledgedSequence;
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
  get ending(): { readonly code: number; readonly message: string; readonly cause: string } | null {
    return this.end;
  }

  /** The address of the connected replica, or null. */
  get endpoint(): string | null {
    return this.attempt?.isStarted === true ? this.attempt.endpoint : null;
  }

  /** How long the current replica took to start the session, or null while disconnected. Attempts at other replicas do not count. */
  get startDelayMs(): number | null {
    return this.attempt?.isStarted === true ? this.attempt.acceptedAtMs - this.attempt.startedAtMs : null;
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

  get hasPendingWrites(): boolean {
    return this.pending.hasWrites;
  }

  /** True if the session has expired, or the leader has not confirmed it for its whole timeout. */
  get mayHaveExpired(): boolean {
    const { state } = this;
    return state === 'EXPIRED' || (state === 'SUSPENDED' && this.confirmation.mayHaveExpired(this.ports.clock.nowMs()));
  }

  /** Why the session is unconfirmed or has expired, if the cluster is not at fault; otherwise null. */
  get knownCause(): string | null {
    if (this.isClosedByOperator) return 'the session was closed by an operator';
    const { stalledMs } = this.monitor;
    if (stalledMs === 0) return null;
    return `this process stalled for ${(stalledMs / 1_000).toFixed(1)} s (a blocked event loop, or a freeze) and could not renew its session`;
  }

  onState(listener: StateListener): () => void {
    return this.notifier.subscribe(listener);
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
    if (!this.mayOwnZnodes && (type === 'create' || type === 'multi')) this.noteWrite(decodeOperation(operation));
    this.request(new CallbackRequest(type, isWrite, consistency, minZxid, deliveryMode, operation, callback));
  }

  /** Must be called for each write that is passed to `request`, so that a session that may hold a lock is renewed as such. */
  noteWrite(operation: Operation | null): void {
    this.mayOwnZnodes ||= createsEphemeral(operation);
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

  /**
   * Makes a unary call on the session's connection, so that the failover rules cover it. Returns a function that abandons the call. `done`
   * receives null if the session is not connected, moves or ends. The call is not ordered with the requests.
   */
  call(method: MethodName, request: Uint8Array, timeoutMs: number, done: CallCallback): () => void {
    // The recipes' calls create ephemeral znodes.
    this.mayOwnZnodes = true;
    if (this.attempt?.isStarted === true) return this.attempt.call(this.ports.clock, method, request, timeoutMs, done);
    done(null);
    return () => undefined;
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
    const writes = this.pending.unanswered().filter((request) => request.isWrite && request.type !== 'close' && !request.isWithdrawn());
    const sent = writes.filter(({ sequence }) => sequence !== 0).length;
    const counts = writes.length === 0 ? '' : ` (writes with an unknown outcome: ${sent}; never sent: ${writes.length - sent})`;
    const message = (this.closeRequested ? `${CLOSED_MESSAGE} before the cluster responded` : 'the client was stopped') + counts;
    this.closeRequested = true;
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
    const attempt = this.attempt;
    if (attempt?.isStarted !== true) return;
    const nowMs = this.ports.clock.nowMs();
    // Delay writes if the session may have expired, for example after a process pause. The caller may have lost its locks, and the replica
    // may still accept the writes because it does not know about the expiry yet.
    const isOutdated = !attempt.isReadOnly && this.confirmation.mayHaveExpired(nowMs);
    if (isOutdated) this.updateState(nowMs);
    this.writer.flush(attempt, nowMs, isOutdated);
  };

  private fail(request: PendingRequest, code: number, message: string, cause = ''): void {
    this.deliver(request, this.response.showFailure(code, message, cause));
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
    const limitMs = this.rotation.attemptLimitMs(this.options.attemptTimeoutMs, this.confirmation.timeoutMs);
    this.attempt = new ConnectionAttempt(endpoint, connection, nowMs, limitMs);
    this.writer.startSession(connection, this.sessionId, this.secret, this.position.lastZxid);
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
    attempt.close();
    this.monitor.onDisconnected(attempt);
    this.writer.rewind();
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
    if (clusterId !== null) this.expectedCluster ??= { endpoint, clusterId };
  }

  private onFrame(frame: Uint8Array, attempt: ConnectionAttempt): void {
    const clusterId = clusterIdOf(frame);
    if (clusterId !== null && !this.acceptsCluster(attempt, clusterId)) return;
    const nowMs = this.ports.clock.nowMs();
    attempt.pings.onProgress(nowMs, frame.length);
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
        this.completeTransactions();
        if (this.overtaken.nextEvent(0) !== undefined) this.order.inOrder(() => this.deliverDelayed(0));
        // A full frame can end with a zxid that the replica does not mark as complete. The pong does.
        const isUndecided = !this.transactions.isEmpty && this.position.cursor !== undefined && !this.position.isReplaying;
        if (isUndecided && this.attempt === attempt && !attempt.pings.isWaiting) this.writer.ping(attempt, nowMs);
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
    attempt.operationBytesMax = operationBytesMax(started.maxFrameBytes || undefined);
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
    this.overtaken.onStarted(this.pending.unanswered(), started);
    const setWatches = beginWatchReplay(this.watches, this.position, started.zxid, this.ports.clock, this.chroot);
    if (setWatches.length > 0) this.pending.pushFirst(setWatches);
    const logins = this.readOnlyLogins.begin(started.readOnly, ({ code }) => this.onLoginRepeated(attempt, code));
    if (logins.length > 0) this.pending.pushFirst(logins);
    else this.rotation.succeeded();
    this.updateState();
    if (this.pending.size > 0) this.scheduleFlush();
    this.monitor.scheduleTick();
  }

  /** A connection is usable only with all of the session's identities. After AUTHFAILED, the replica ends the stream. */
  private onLoginRepeated(attempt: ConnectionAttempt, code: number): void {
    if (this.attempt !== attempt) return;
    if (this.readOnlyLogins.areAccepted) this.rotation.succeeded();
    else if (code !== 0 && code !== ErrorCode.AUTHFAILED) this.onLost(`${attempt.endpoint} refused a login with ${errorName(code)}`);
    this.updateState();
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
    // The response to setWatches has the current zxid, but shows no state.
    if (!this.deliverDelayed(request.isInternal ? 0 : view.zxid)) return;
    if (this.attempt !== attempt || this.order.holds(view.zxid, request.responseHandler)) return;
    this.pending.pop();
    if (!request.isInternal) attempt.hasServed = true;
    this.position.observe(view.zxid);
    this.overtaken.onAnswered(request);
    if (request.sequence > this.pending.acknowledgedSequence) this.pending.acknowledgedSequence = request.sequence;
    if (request.responseHandler !== 'callback') this.order.markDelivered(view.zxid, request.responseHandler === 'promise');
    if (view.code === ErrorCode.BADARGUMENTS && request.byteLength > attempt.operationBytesMax)
      this.writer.failAsTooLarge(request, attempt);
    else if (view.code === ErrorCode.READOVERTAKEN && !request.isOrdered) {
      request.nextWriteSequence = 0;
      this.request(request);
    } else if (view.missedEvents === null) this.deliver(request, this.response.show(frame, view));
    else this.deliverWithEvents(request, this.response.show(frame, view), view.missedEvents.filter(isKnownEvent));
  }

  /** Delivers the response to an overtaken request, and queues the events that its watch has had since then. */
  private deliverWithEvents(request: PendingRequest, response: Answer, missed: readonly KnownEvent[]): void {
    const added = this.watches.addedBy(() => this.deliver(request, response));
    for (const received of missed) {
      const { zxid } = received;
      this.position.observe(zxid);
      const event = this.eventOf(received);
      if (event === null) continue;
      detachEvent(event);
      if (request.type !== 'addWatch') this.overtaken.delay({ event, dueZxid: 0, oneShot: this.watches.takeOneShot(event), targets: [] });
      else if (added !== null) this.overtaken.delay({ event, dueZxid: zxid, oneShot: [], targets: [added] });
    }
  }

  /**
   * Delivers the delayed events that are due before a response at `zxid`, and the transactions before `nextEventZxid`. Returns false if
   * some events must wait for continuations.
   */
  private deliverDelayed(zxid: number, nextEventZxid = Infinity): boolean {
    for (;;) {
      this.completeTransactions(nextEventZxid);
      const next = this.overtaken.nextEvent(zxid);
      if (next === undefined) return true;
      if (this.order.holds(next.event.zxid, 'callback')) return false;
      this.overtaken.shiftEvent();
      if (this.end === null) this.dispatch(next.event, next.oneShot, next.targets);
    }
  }

  /** Delivers the transactions of which no event is outstanding. Inside a frame, the next event may belong to the last zxid. */
  private completeTransactions(nextEventZxid = Infinity): void {
    if (this.transactions.isEmpty) return;
    this.transactions.completeUpTo(Math.min(this.position.watchedZxid, nextEventZxid - 1, this.overtaken.delayedZxid - 1));
  }

  onEvent(received: KnownEvent): void {
    const { zxid } = received;
    if (this.attempt === null || !this.deliverDelayed(0, zxid) || this.order.holds(zxid, 'callback')) return;
    this.position.observeEvent(zxid, received.cursor);
    const event = this.eventOf(received);
    if (event === null) return;
    const oneShot = this.watches.takeOneShot(event);
    const targets = this.watches.targetsOf(event);
    if (oneShot.length + targets.length > 0) detachEvent(event);
    if (targets.length > 0 && this.overtaken.delaysEvents) {
      this.overtaken.delay({ event: { ...event }, dueZxid: zxid, oneShot: [], targets });
      this.dispatch(event, oneShot, []);
    } else this.dispatch(event, oneShot, targets);
  }

  /** Returns null for an event outside the chroot. */
  private eventOf(event: KnownEvent): SessionWatchEvent | null {
    if (this.chroot === null) return event;
    const path = this.chroot.toClient(event.path);
    return path === null ? null : { ...event, path };
  }

  /** Calls the listeners of an event. Adds to `listeners`. */
  private dispatch(event: SessionWatchEvent, listeners: WatchListener[], targets: readonly PersistentTarget[]): void {
    for (const target of targets) {
      if (!target.listeners.has(target.listener)) continue;
      const { onEvent } = target.listener;
      if (onEvent instanceof TransactionListener) this.transactions.add(onEvent, target, event);
      else listeners.push(onEvent);
    }
    if (listeners.length === 0) return;
    this.order.markDelivered(event.zxid, false);
    const delivered = withEventAccessors(event);
    for (const listener of listeners) guard(this.ports.clock, () => listener(delivered));
  }

  onPong(id: number, zxid: number, confirmedMsAgo: number, behindMs = 0): void {
    const attempt = this.attempt;
    if (attempt === null) return;
    this.position.observe(zxid);
    attempt.pings.replicaBehindMs = behindMs;
    if (!this.monitor.onPong(attempt, id, confirmedMsAgo)) return;
    if (this.pending.size === 0) attempt.hasServed = true;
    this.updateState();
  }

  onBookmark(zxid: number, _cursor?: Uint8Array, accessChanged = false): void {
    if (this.attempt === null) return;
    this.position.observe(zxid);
    if (accessChanged) this.reportAccessChange();
  }

  reportAccessChange(): void {
    for (const listener of [...this.accessListeners]) guard(this.ports.clock, listener);
  }

  onEnded(code: number, message: string, cause = ''): void {
    const attempt = this.attempt;
    if (attempt === null) return;
    const reason = [errorName(code), message].filter((part) => part !== '').join(': ');
    this.isClosedByOperator ||= cause === 'SESSION_CLOSING';
    switch (code) {
      case ErrorCode.SESSIONEXPIRED:
        // If the client has not opened a session yet, there is no session to lose, so try another replica.
        if (this.sessionId === 0) break;
        if (this.closeRequested) this.finish('CLOSED', code, CLOSED_MESSAGE);
        else this.finish('EXPIRED', code, this.knownCause ?? (attempt.isStarted ? message : 'the session was closed or has expired'));
        return;
      case ErrorCode.AUTHFAILED:
        this.finish('AUTH_FAILED', code, message, cause);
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

  // Methods that update the session state.

  private updateState(nowMs = this.ports.clock.nowMs()): void {
    if (this.end !== null) return;
    if (this.attempt?.isStarted === true && this.attempt.isReadOnly) this.notifier.setState('CONNECTED_READ_ONLY');
    else if (this.confirmation.isSuspended(nowMs)) this.notifier.setState('SUSPENDED');
    else this.notifier.setState(this.attempt?.isStarted === true && this.readOnlyLogins.areAccepted ? 'CONNECTED' : 'CONNECTING');
  }

  /** Enters a terminal state and fails all outstanding requests. */
  private finish(state: 'EXPIRED' | 'CLOSED' | 'AUTH_FAILED', code: number, message: string, cause = ''): void {
    if (this.end !== null) return;
    this.end = { code, message, cause };
    if (this.retryTimer !== null) this.ports.clock.clearTimer(this.retryTimer);
    this.retryTimer = null;
    this.monitor.stop();
    const attempt = this.attempt;
    this.attempt = null;
    attempt?.close();
    const watches = this.watches.clear();
    this.accessListeners.clear();
    this.notifier.setState(state);
    if (!this.closeRequested) for (const watch of watches) guard(this.ports.clock, () => watch.onSessionEnded?.(code));
    for (const request of this.pending.drain()) {
      if (request.isInternal) continue;
      const isUnknown = request.sequence !== 0 && request.type !== 'close';
      this.fail(request, isUnknown ? ErrorCode.OUTCOMEUNKNOWN : code, message, isUnknown ? '' : cause);
    }
  }

  private deliver(request: PendingRequest, response: Answer): void {
    try {
      request.answered(response);
    } catch (error) {
      throwLater(this.ports.clock, error);
    }
  }
}
