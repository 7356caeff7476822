import type { ConnectionAttempt } from './connection-attempt';
import type { EndpointRotation } from './endpoint-rotation';
import type { PendingRequests } from './pending-requests';
import type { ClientClock, TimerHandle } from './ports';
import type { RequestWriter } from './request-writer';
import type { SessionOptions } from './session-options';
import type { Confirmation } from './session-state';
import type { WatchRegistry } from './watch-registry';

/** A tick that is later than this means that the process was paused or its event loop was blocked. */
const LATE_TICK_MS = 250;

export interface ConnectionMonitorDeps {
  readonly confirmation: Confirmation;
  readonly rotation: EndpointRotation;
  readonly pending: PendingRequests;
  readonly watches: WatchRegistry;
  readonly writer: RequestWriter;
  /** Returns the current connection, or null between attempts. */
  attempt(): ConnectionAttempt | null;
  updateState(): void;
  scheduleFlush(): void;
  /** Ends the session and returns true if no replica has been usable for `giveUpAfterMs`. */
  giveUpIfOverdue(nowMs: number): boolean;
  onLost(reason: string): void;
}

/** Runs a session's periodic timer, which sends pings and drops a connection that is silent, leaderless or too slow to start. */
export class ConnectionMonitor {
  private tickTimer: TimerHandle | null = null;
  private tickDueMs = 0;
  private isStopped = false;

  constructor(
    private readonly options: SessionOptions,
    private readonly clock: ClientClock,
    private readonly deps: ConnectionMonitorDeps,
  ) {}

  private get silenceMs(): number {
    return Math.min(this.options.silenceMsMax, this.deps.confirmation.timeoutMs / 3);
  }

  /** After a late tick, waits a full interval, so that the connection can send and receive before it is checked again. */
  scheduleTick(wasLate = false): void {
    if (this.isStopped) return;
    const { clock } = this;
    const attempt = this.deps.attempt();
    if (this.tickTimer !== null) clock.clearTimer(this.tickTimer);
    const nowMs = clock.nowMs();
    const timeoutMs = this.deps.confirmation.timeoutMs > 0 ? this.deps.confirmation.timeoutMs : 4_000;
    let delayMs = Math.min(500, Math.max(50, timeoutMs / 12));
    if (!wasLate && attempt?.isStarted === true && !this.deps.watches.isEmpty) {
      // Do not round a watcher's deadlines up to the next regular tick, which would add up to two intervals to its failover.
      const dueMs = attempt.pingSentAtMs === null ? attempt.watchProbeAtMs(this.silenceMs) : attempt.silentAtMs(this.silenceMs);
      delayMs = Math.min(delayMs, Math.max(10, Math.ceil(dueMs - nowMs) + 1));
    }
    this.tickDueMs = nowMs + delayMs;
    this.tickTimer = clock.setTimer(delayMs, () => {
      this.tickTimer = null;
      const isLate = clock.nowMs() - this.tickDueMs > LATE_TICK_MS;
      this.tick(isLate);
      this.scheduleTick(isLate);
    });
  }

  stop(): void {
    this.isStopped = true;
    if (this.tickTimer !== null) this.clock.clearTimer(this.tickTimer);
    this.tickTimer = null;
  }

  /** If the tick is late, data from the replica may be waiting unread, so the connection timeouts are left to the next tick. */
  private tick(isLate: boolean): void {
    const nowMs = this.clock.nowMs();
    this.deps.updateState();
    const attempt = this.deps.attempt();
    if (attempt === null || !attempt.isStarted) {
      if (this.deps.giveUpIfOverdue(nowMs)) return;
      if (attempt !== null && !isLate && nowMs - attempt.startedAtMs >= attempt.limitMs) {
        this.deps.rotation.timedOut();
        this.deps.onLost(`${attempt.endpoint}: could not open a session within ${attempt.limitMs} ms`);
      }
      return;
    }
    const timeoutMs = this.deps.confirmation.timeoutMs;
    if (
      attempt.isReadOnly &&
      this.deps.pending.inFlight === 0 &&
      nowMs - attempt.startedAtMs >= Math.max(this.options.attemptTimeoutMs, timeoutMs / 3)
    ) {
      // Drop this connection and try another replica, which may have a leader.
      this.deps.onLost(`${attempt.endpoint}: the replica has no leader`);
      return;
    }
    const { silenceMs } = this;
    if (attempt.pingSentAtMs !== null) {
      // The ping or its response may be queued behind a large frame.
      if (attempt.connection.takeProgress?.() === true) attempt.lastFrameAtMs = nowMs;
      if (!isLate && nowMs >= attempt.silentAtMs(silenceMs))
        this.deps.onLost(`${attempt.endpoint}: no response for ${Math.round(silenceMs)} ms`);
      return;
    }
    const isProbeDue = !this.deps.watches.isEmpty && nowMs >= attempt.watchProbeAtMs(silenceMs);
    if (isProbeDue || attempt.needsPing(nowMs, timeoutMs, silenceMs, this.deps.pending.inFlight > 0)) this.deps.writer.ping(attempt, nowMs);
    else if (this.deps.pending.peekUnsent() !== undefined) this.deps.scheduleFlush();
  }
}
