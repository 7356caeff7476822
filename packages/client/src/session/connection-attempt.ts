import type { ClientConnection } from './ports';
import { operationBytesMax } from './request-size';

/** One connection to a replica, from dialing until it is dropped. Also decides when to ping and when the replica counts as silent. */
export class ConnectionAttempt {
  /** The cluster ID that the replica has reported, or null. */
  clusterId: string | null = null;
  isStarted = false;
  /** The time at which the replica accepted the session. Valid only if `isStarted` is true. */
  acceptedAtMs = 0;
  /** True if the replica accepted the session in read-only mode because it has no leader. */
  isReadOnly = false;
  /**
   * True once the replica has responded to a request, or has responded to a ping while no request was pending. The response that accepts
   * the session does not set this flag.
   */
  hasServed = false;
  /** The maximum size of an encoded operation that this replica accepts. */
  operationBytesMax = operationBytesMax();
  lastFrameAtMs: number;
  pingId = 0;
  /** The time at which the outstanding ping was sent; null if no ping is outstanding. */
  pingSentAtMs: number | null = null;
  lastPingAtMs: number;

  constructor(
    readonly endpoint: string,
    readonly connection: ClientConnection,
    readonly startedAtMs: number,
    /** The time allowed for the session to start. */
    readonly limitMs: number,
  ) {
    this.lastFrameAtMs = startedAtMs;
    this.lastPingAtMs = startedAtMs;
  }

  /** Records that a ping is sent, and returns its ID. */
  startPing(nowMs: number): number {
    this.pingSentAtMs = nowMs;
    this.lastPingAtMs = nowMs;
    return ++this.pingId;
  }

  /** Returns the time at which the replica counts as silent, or Infinity if no ping is outstanding. */
  silentAtMs(silenceMs: number): number {
    return this.pingSentAtMs === null ? Infinity : Math.max(this.pingSentAtMs, this.lastFrameAtMs) + silenceMs;
  }

  /**
   * Returns the time at which to ping a replica that owes this session watch events. Only a ping distinguishes a frozen replica from
   * znodes that do not change. With the default options, a frozen replica is dropped after 667 + 2,000 ms.
   */
  watchProbeAtMs(silenceMs: number): number {
    return this.lastFrameAtMs + silenceMs / 3;
  }

  /** Returns true if the session timeout or an overdue response calls for a ping. */
  needsPing(nowMs: number, timeoutMs: number, silenceMs: number, hasRequests: boolean): boolean {
    // Send a ping every sixth of the session timeout rather than every third. A pong reports when the leader last confirmed the session.
    // That confirmation is already up to one ping interval old, and it ages by another interval before the next pong arrives.
    return nowMs - this.lastPingAtMs >= timeoutMs / 6 || (hasRequests && nowMs - this.lastFrameAtMs >= silenceMs / 4);
  }
}
