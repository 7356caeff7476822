import { defaultSessionOptions } from '@grove/typescript';
import { ConnectionAttempt } from '@grove/typescript/internal/session/connection-attempt';
import { EndpointRotation } from '@grove/typescript/internal/session/endpoint-rotation';
import { livenessLimits } from '@grove/typescript/internal/session/liveness-limits';
import {
  ErrorCode,
  SessionRequestBuilder,
  encodeOperation,
  visitSessionResponse,
  type AnswerView,
  type Operation,
  type SessionResponseVisitor,
  type SessionStarted,
} from '@grove/wire';
import type { ByteCall } from '@grove/http2';
import type { MultiplexedConnections } from './multiplexed-connections';

const { sessionTimeoutMs, silenceMsMax, attemptTimeoutMs, backoffMsMin, backoffMsMax } = defaultSessionOptions;
const limits = livenessLimits(silenceMsMax, sessionTimeoutMs, false);
/** A client that has watches pings at this interval. */
const PING_INTERVAL_MS = limits.activeIntervalMs;
export const TICK_MS = PING_INTERVAL_MS / 4;
const random = { next: Math.random };
const builder = new SessionRequestBuilder();

class Stream {
  constructor(private readonly stream: ByteCall) {}

  send(frame: Uint8Array): void {
    this.stream.sendMessage(frame);
  }

  close(): void {
    this.stream.cancel();
  }
}

/**
 * A minimal session with persistent watches, which counts its events. It pings, drops a slow replica and backs off by the rules and the
 * defaults of the TypeScript client. It shares connections, and never renews on a separate one. One process could not run 100,000 instances
 * of that client.
 */
export class FleetSession implements SessionResponseVisitor {
  events = 0;
  /** Events that arrived twice or out of order. */
  repeats = 0;
  failedRequests = 0;
  isExpired = false;
  pings = 0;
  /** Streams that the session dropped because the replica did not respond in time. */
  timeouts = 0;
  /** Established streams that a running replica ended in order to send the client away. A killed replica sends no such message. */
  evictions = 0;
  private attempt: ConnectionAttempt | null = null;
  private readonly rotation: EndpointRotation;
  private started: Pick<SessionStarted, 'sessionId' | 'sessionSecret'> | null = null;
  private isStarted = false;
  private unanswered = 0;
  private nextId = 1;
  private lastEventZxid = 0;
  /** The watches have received every change up to this zxid. 0 until they are set. */
  private watchedZxid = 0;

  constructor(
    private readonly connections: MultiplexedConnections,
    readonly paths: readonly string[],
  ) {
    this.rotation = new EndpointRotation(connections.endpoints, true, random, backoffMsMin, backoffMsMax);
    this.dial();
  }

  /** True if the session is connected and has no outstanding request, or has expired. */
  get isSettled(): boolean {
    return this.isExpired || (this.isStarted && this.unanswered === 0);
  }

  /**
   * Pings or drops the stream if that is due. Returns a time before which no tick is needed. After a late tick, responses may be waiting
   * unread, so no stream is dropped.
   */
  tick(nowMs: number, isLate: boolean): number {
    const { attempt } = this;
    if (attempt === null) return nowMs;
    // Round to the nearest tick, so that the ticks do not lower the ping rate.
    if (this.isStarted && nowMs + TICK_MS / 2 >= attempt.pings.nextPingAtMs(limits, true)) {
      this.pings += 1;
      builder.ping(attempt.pings.start(nowMs));
      attempt.connection.send(builder.take());
    }
    const deadlineMs = this.isStarted ? attempt.pings.silentAtMs(limits) : attempt.startedAtMs + attempt.limitMs;
    if (!isLate && nowMs >= deadlineMs) {
      this.timeouts += 1;
      if (!this.isStarted) this.rotation.timedOut();
      this.onLost(attempt);
    }
    return Math.min(deadlineMs, attempt.pings.nextPingAtMs(limits, true) - TICK_MS / 2);
  }

  /** Once the session is settled again, it has received the events of all earlier writes. */
  sync(): void {
    if (this.isStarted) this.send([{ type: 'sync', path: '/' }]);
  }

  onStarted({ sessionId, sessionSecret }: SessionStarted): void {
    this.started ??= { sessionId, sessionSecret: new Uint8Array(sessionSecret) };
    this.isStarted = true;
    this.rotation.succeeded();
    const { paths, watchedZxid: relativeZxid } = this;
    const none = { dataPaths: [], existsPaths: [], childPaths: [], persistentRecursivePaths: [] };
    if (relativeZxid === 0) this.send(paths.map((path) => ({ type: 'addWatch', path, mode: 'persistent' })));
    else this.send([{ type: 'setWatches', relativeZxid, ...none, persistentPaths: paths }]);
  }

  onAnswer(_frame: Uint8Array, { code, zxid }: AnswerView): void {
    if (code !== 0) this.failedRequests += 1;
    this.unanswered -= 1;
    this.observe(zxid);
  }

  onEvent({ zxid }: { readonly zxid: number }): void {
    if (zxid > this.lastEventZxid) this.events += 1;
    else this.repeats += 1;
    this.lastEventZxid = Math.max(this.lastEventZxid, zxid);
    this.watchedZxid = Math.max(this.watchedZxid, zxid);
  }

  onPong(id: number, zxid: number, confirmedMsAgo: number): void {
    const sentAtMs = this.attempt?.pings.takePing(id) ?? null;
    // The delay of a pong determines the next silence limit. Without a separate connection, the replica never counts as cut off.
    if (sentAtMs !== null) this.attempt?.pings.isCutOff(sentAtMs, confirmedMsAgo, performance.now(), limits);
    this.observe(zxid);
  }

  onBookmark(zxid: number): void {
    this.observe(zxid);
  }

  onEnded(code: number): void {
    this.isExpired = code === ErrorCode.SESSIONEXPIRED;
    if (this.isStarted && code === ErrorCode.CONNECTIONLOSS) this.evictions += 1;
  }

  private observe(zxid: number): void {
    if (this.unanswered === 0) this.watchedZxid = Math.max(this.watchedZxid, zxid);
  }

  private send(operations: readonly Operation[]): void {
    for (const operation of operations) builder.request(this.nextId++, 0, 0, 0, encodeOperation(operation));
    this.unanswered += operations.length;
    this.attempt?.connection.send(builder.take());
  }

  private onLost(attempt: ConnectionAttempt): void {
    if (this.attempt !== attempt) return;
    attempt.connection.close();
    this.attempt = null;
    this.isStarted = false;
    this.unanswered = 0;
    if (!this.isExpired) setTimeout(() => this.dial(), this.rotation.failed());
  }

  private dial(): void {
    const onMessage = (frame: Uint8Array): void => {
      attempt.pings.onProgress(performance.now(), frame.length);
      visitSessionResponse(frame, this);
    };
    const onLost = (): void => this.onLost(attempt);
    const endpoint = this.rotation.take();
    const call = this.connections.openStream(endpoint, { onMessage, onEnd: onLost, onLost });
    const attempt: ConnectionAttempt = new ConnectionAttempt(
      endpoint,
      new Stream(call),
      performance.now(),
      this.rotation.attemptLimitMs(attemptTimeoutMs, this.started === null ? 0 : sessionTimeoutMs),
    );
    this.attempt = attempt;
    if (this.started === null) builder.open(sessionTimeoutMs, false);
    else builder.attach(this.started.sessionId, this.started.sessionSecret, this.watchedZxid, false);
    call.sendMessage(builder.take());
  }
}
