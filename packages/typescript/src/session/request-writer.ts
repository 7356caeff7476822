import { ErrorCode, SessionRequestBuilder } from '@grove/wire';
import type { ConnectionAttempt } from './connection-attempt';
import type { PendingRequest, PendingRequests } from './pending-requests';
import type { ClientConnection } from './ports';
import type { ReadOnlyLogins } from './read-only-logins';
import { PLACEHOLDER_WRITE, describeTooLarge } from './request-size';
import type { SessionOptions } from './session-options';

/** Target size of a frame. A single large request may make a frame exceed this size, up to the server's limit. */
const FRAME_BYTES_SOFT_MAX = 1024 * 1024;
/** The minimum interval between pings while a write is waiting for the leader to confirm that the session is alive. */
const CONFIRMATION_PING_INTERVAL_MS = 50;

/** Builds and sends a session's frames: numbers the requests, batches them, and enforces the limits on requests in flight. */
export class RequestWriter {
  private readonly builder = new SessionRequestBuilder();
  private lastSequence = 0;
  /** The highest sequence number acknowledged on the current connection. */
  private acknowledgedSent = 0;
  private nextId = 1;

  constructor(
    private readonly options: SessionOptions,
    private readonly pending: PendingRequests,
    private readonly readOnlyLogins: ReadOnlyLogins,
    /** Completes a request with a client-side error. */
    private readonly fail: (request: PendingRequest, code: number, message: string) => void,
  ) {}

  /** Sends the first frame of a connection, which attaches the session, or opens a session if `sessionId` is 0. */
  startSession(connection: ClientConnection, sessionId: number, secret: Uint8Array, lastZxid: number): void {
    if (sessionId === 0) this.builder.open(this.options.sessionTimeoutMs, this.options.allowReadOnly);
    else this.builder.attach(sessionId, secret, lastZxid, this.options.allowReadOnly);
    connection.send(this.builder.take());
  }

  /** Sends queued requests in order, up to the first that must wait. Writes wait if `isOutdated`: the session may have expired. */
  flush(attempt: ConnectionAttempt, nowMs: number, isOutdated: boolean): void {
    const { builder, pending, options } = this;
    for (;;) {
      const request = pending.peekUnsent();
      if (request === undefined || pending.inFlight >= options.maxInFlight || this.readOnlyLogins.holds(request)) break;
      const isTooLarge = request.byteLength > attempt.operationBytesMax;
      if (isTooLarge && request.sequence === 0) {
        if (pending.inFlight > 0) break;
        pending.markSent(request);
        pending.pop();
        this.failAsTooLarge(request, attempt);
        continue;
      }
      if (isOutdated && request.isWrite && request.type !== 'close') {
        if (!attempt.pings.isWaiting && nowMs - attempt.pings.lastPingAtMs >= CONFIRMATION_PING_INTERVAL_MS) this.ping(attempt, nowMs);
        break;
      }
      // A write that already has a sequence number may have been applied, so it must not be resent to a replica without a leader. Stop
      // here, so that the requests after it also wait and stay in order (P2).
      if (attempt.isReadOnly && request.sequence !== 0) break;
      if (pending.inFlight > 0 && pending.inFlightBytes + request.byteLength > options.maxInFlightBytes) break;
      if (builder.byteLength > 0 && builder.byteLength + request.byteLength > FRAME_BYTES_SOFT_MAX) attempt.connection.send(builder.take());
      if (this.acknowledgedSent < pending.acknowledgedSequence) this.acknowledge();
      request.id = this.nextId++;
      attempt.pings.hasSentRequest = true;
      // Assign a sequence number to a new write, unless the replica is read-only. A read-only replica rejects the write, so the write must
      // not consume a sequence number.
      if (request.isWrite && request.sequence === 0 && !attempt.isReadOnly) request.sequence = ++this.lastSequence;
      pending.markSent(request);
      const { id, sequence, consistency, minZxid } = request;
      if (isTooLarge) builder.request(id, sequence, consistency, minZxid, PLACEHOLDER_WRITE);
      else builder.request(id, sequence, consistency, minZxid, request.buffer, request.start, request.end, request.nextWriteSequence);
    }
    if (builder.byteLength > 0) attempt.connection.send(builder.take());
  }

  ping(attempt: ConnectionAttempt, nowMs: number): void {
    if (this.acknowledgedSent < this.pending.acknowledgedSequence) this.acknowledge();
    this.builder.ping(attempt.pings.start(nowMs));
    attempt.connection.send(this.builder.take());
  }

  /** Prepares to resend all outstanding requests after a lost connection. */
  rewind(): void {
    this.builder.take();
    this.pending.rewind();
    this.acknowledgedSent = 0;
  }

  failAsTooLarge(request: PendingRequest, attempt: ConnectionAttempt): void {
    this.fail(request, ErrorCode.DATATOOLARGE, describeTooLarge(request.byteLength, attempt.operationBytesMax));
  }

  private acknowledge(): void {
    this.acknowledgedSent = this.pending.acknowledgedSequence;
    this.builder.acknowledged(this.acknowledgedSent);
  }
}
