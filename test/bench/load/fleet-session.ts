import { ErrorCode, SessionRequestBuilder, encodeOperation, visitSessionResponse } from '@grove/wire';
import type { AnswerView, Operation, SessionResponseVisitor, SessionStarted } from '@grove/wire';
import type { ByteCall } from '@grove/http2';
import type { MultiplexedConnections } from './multiplexed-connections';

export const SESSION_TIMEOUT_MS = 30_000;
const RETRY_MS_MAX = 1_000;
const builder = new SessionRequestBuilder();

/**
 * A minimal session with persistent watches, which reconnects like a client library and counts its events. One process could not run
 * 100,000 sessions of the real client.
 */
export class FleetSession implements SessionResponseVisitor {
  events = 0;
  /** Events that arrived twice or out of order, and requests that failed. */
  faults = 0;
  isExpired = false;
  private call: ByteCall | null = null;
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
    this.dial();
  }

  /** True if the session is connected and has no outstanding request, or has expired. */
  get isSettled(): boolean {
    return this.isExpired || (this.isStarted && this.unanswered === 0);
  }

  ping(): void {
    if (!this.isStarted) return;
    builder.ping(1);
    this.call?.sendMessage(builder.take());
  }

  /** Once the session is settled again, it has received the events of all earlier writes. */
  sync(): void {
    if (this.isStarted) this.send([{ type: 'sync', path: '/' }]);
  }

  onStarted({ sessionId, sessionSecret }: SessionStarted): void {
    this.started ??= { sessionId, sessionSecret: new Uint8Array(sessionSecret) };
    this.isStarted = true;
    const { paths, watchedZxid: relativeZxid } = this;
    const none = { dataPaths: [], existsPaths: [], childPaths: [], persistentRecursivePaths: [] };
    if (relativeZxid === 0) this.send(paths.map((path) => ({ type: 'addWatch', path, mode: 'persistent' })));
    else this.send([{ type: 'setWatches', relativeZxid, ...none, persistentPaths: paths }]);
  }

  onAnswer(_frame: Uint8Array, { code, zxid }: AnswerView): void {
    if (code !== 0) this.faults += 1;
    this.unanswered -= 1;
    this.observe(zxid);
  }

  onEvent(_type: unknown, _path: string, zxid: number): void {
    if (zxid > this.lastEventZxid) this.events += 1;
    else this.faults += 1;
    this.lastEventZxid = Math.max(this.lastEventZxid, zxid);
    this.watchedZxid = Math.max(this.watchedZxid, zxid);
  }

  onPong(_id: number, zxid: number): void {
    this.observe(zxid);
  }

  onBookmark(zxid: number): void {
    this.observe(zxid);
  }

  onEnded(code: number): void {
    this.isExpired = code === ErrorCode.SESSIONEXPIRED;
  }

  private observe(zxid: number): void {
    if (this.unanswered === 0) this.watchedZxid = Math.max(this.watchedZxid, zxid);
  }

  private send(operations: readonly Operation[]): void {
    for (const operation of operations) builder.request(this.nextId++, 0, 0, 0, encodeOperation(operation));
    this.unanswered += operations.length;
    this.call?.sendMessage(builder.take());
  }

  private dial(): void {
    const onLost = (): void => {
      if (this.call !== call) return;
      call.cancel();
      this.call = null;
      this.isStarted = false;
      this.unanswered = 0;
      if (!this.isExpired) setTimeout(() => this.dial(), Math.random() * RETRY_MS_MAX);
    };
    const call = this.connections.openStream({ onMessage: (frame) => void visitSessionResponse(frame, this), onEnd: onLost, onLost });
    this.call = call;
    if (this.started === null) builder.open(SESSION_TIMEOUT_MS, false);
    else builder.attach(this.started.sessionId, this.started.sessionSecret, this.watchedZxid, false);
    call.sendMessage(builder.take());
  }
}
