import type { MethodName } from '@grove/wire';
import { PingTracker } from './ping-tracker';
import type { CallCallback, ClientClock, ClientConnection } from './ports';
import { operationBytesMax } from './request-size';

/** One connection to a replica, from dialing until it is dropped. */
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
  readonly pings: PingTracker;
  /** For each open unary call, the function that abandons it. */
  readonly calls = new Set<() => void>();
  private hasResponded = false;

  constructor(
    readonly endpoint: string,
    readonly connection: ClientConnection,
    readonly startedAtMs: number,
    /** The time allowed for the session to start. */
    readonly limitMs: number,
  ) {
    this.pings = new PingTracker(startedAtMs);
  }

  /** Makes a unary call, and returns a function that abandons it. `done` receives null after that, the timeout or `close`. */
  call(clock: ClientClock, method: MethodName, request: Uint8Array, timeoutMs: number, done: CallCallback): () => void {
    const finish: CallCallback = (outcome) => {
      if (!this.calls.delete(abandon)) return;
      clock.clearTimer(timer);
      if (outcome === null) cancel?.();
      done(outcome);
    };
    const abandon = (): void => finish(null);
    const timer = clock.setTimer(timeoutMs, abandon);
    const cancel = this.connection.call?.(method, request, finish);
    this.calls.add(abandon);
    return abandon;
  }

  close(): void {
    this.connection.close();
    for (const abandon of this.calls) abandon();
  }

  /** Returns `limitMs`, but at most `silentMsMax` until the replica has sent something, which a frozen one never does. */
  currentLimitMs(silentMsMax: number): number {
    this.hasResponded ||= this.connection.takeProgress?.() ?? true;
    return this.hasResponded ? this.limitMs : Math.min(this.limitMs, silentMsMax);
  }
}
