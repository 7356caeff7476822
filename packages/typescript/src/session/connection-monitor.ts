import type { ConnectionAttempt } from './connection-attempt';
import type { EndpointRotation } from './endpoint-rotation';
import { livenessLimits, type LivenessLimits } from './liveness-limits';
import type { PendingRequests } from './pending-requests';
import { STALL_MS } from './ping-tracker';
import type { ClientClock, ClientTransport, TimerHandle } from './ports';
import type { RequestWriter } from './request-writer';
import type { SessionOptions } from './session-options';
import { SessionRenewer, type RenewedSession } from './session-renewer';
import type { Confirmation } from './session-state';
import type { WatchRegistry } from './watch-registry';

/** A tick that is later than this means that the process was paused or its event loop was blocked. */
const LATE_TICK_MS = 250;
/** The maximum time between ticks while the session is renewed on a separate connection. */
const RENEWAL_TICK_MS = 100;
const NO_RENEWERS: readonly SessionRenewer[] = [];

export interface ConnectionMonitorDeps {
  readonly session: Omit<RenewedSession, 'onRenewed'>;
  readonly transport: ClientTransport;
  readonly confirmation: Confirmation;
  readonly rotation: EndpointRotation;
  readonly pending: PendingRequests;
  readonly watches: WatchRegistry;
  readonly writer: RequestWriter;
  /** Returns the current connection, or null between attempts. */
  attempt(): ConnectionAttempt | null;
  /** Returns true if the session may hold a lock, and is not being closed. */
  isHolder(): boolean;
  updateState(): void;
  scheduleFlush(): void;
  /** Ends the session and returns true if no replica has been usable for `giveUpAfterMs`. */
  giveUpIfOverdue(nowMs: number): boolean;
  onLost(reason: string): void;
}

/** Applies the failover rules (docs/reference/failover-rules.md): sends pings, keeps the session confirmed, and drops a faulty connection. */
export class ConnectionMonitor {
  private tickTimer: TimerHandle | null = null;
  private tickDueMs = Infinity;
  private stall = { durationMs: 0, endedAtMs: 0 };
  private isStopped = false;
  private renewers: readonly SessionRenewer[] = NO_RENEWERS;
  /** One renewer for each endpoint while a holder's confirmation is old. Unlike `renewers`, they never cut an attempt short. */
  private holderRenewers: readonly SessionRenewer[] = NO_RENEWERS;
  /** The most recent confirmation that a renewer has received. */
  private renewed: { readonly endpoint: string; readonly atMs: number } | null = null;
  /** Why the renewers outlast a lost connection: to renew over a slow link, or only to find a replica that responds. */
  private purpose: 'renewal' | 'search' = 'renewal';

  constructor(
    private readonly options: SessionOptions,
    private readonly clock: ClientClock,
    private readonly deps: ConnectionMonitorDeps,
  ) {}

  private get limits(): LivenessLimits {
    return livenessLimits(this.options.silenceMsMax, this.deps.confirmation.timeoutMs, this.deps.isHolder());
  }

  private get isInUse(): boolean {
    return !this.deps.watches.isEmpty || this.deps.pending.inFlight > 0 || (this.deps.attempt()?.calls.size ?? 0) > 0;
  }

  /** How long this process was stalled, if that explains why the session is unconfirmed, and otherwise 0. */
  get stalledMs(): number {
    this.noteStall(this.clock.nowMs());
    const { durationMs, endedAtMs } = this.stall;
    return this.deps.confirmation.isNewerThan(endedAtMs) ? 0 : durationMs;
  }

  /** Records an overdue tick. After a shorter stall, the cluster still has time to confirm the session. */
  private noteStall(nowMs: number): void {
    const durationMs = nowMs - this.tickDueMs;
    const { timeoutMs } = this.deps.confirmation;
    if (!this.isStopped && timeoutMs > 0 && durationMs >= timeoutMs / 4) this.stall = { durationMs, endedAtMs: nowMs };
  }

  /** After a late tick, waits a full interval, so that the connection can send and receive before it is checked again. */
  scheduleTick(wasLate = false): void {
    if (this.isStopped) return;
    const { clock } = this;
    const attempt = this.deps.attempt();
    if (this.tickTimer !== null) clock.clearTimer(this.tickTimer);
    const nowMs = clock.nowMs();
    this.noteStall(nowMs);
    const timeoutMs = this.deps.confirmation.timeoutMs > 0 ? this.deps.confirmation.timeoutMs : 4_000;
    let delayMs = Math.min(500, Math.max(50, timeoutMs / 12));
    if (!wasLate && attempt?.isStarted === true) {
      // Do not round deadlines up to the next regular tick, which would add up to two intervals to a failover.
      const { limits } = this;
      const dueMs = Math.min(attempt.pings.nextPingAtMs(limits, this.isInUse), attempt.pings.silentAtMs(limits));
      delayMs = Math.min(delayMs, Math.max(10, Math.ceil(dueMs - nowMs) + 1));
    } else if (!wasLate && attempt !== null) {
      const dueMs = attempt.startedAtMs + attempt.currentLimitMs(this.options.attemptTimeoutMs);
      delayMs = Math.min(delayMs, Math.max(10, Math.ceil(dueMs - nowMs)));
    }
    if (this.renewers.length + this.holderRenewers.length > 0) delayMs = Math.min(delayMs, RENEWAL_TICK_MS);
    this.tickDueMs = nowMs + delayMs;
    this.tickTimer = clock.setTimer(delayMs, () => {
      this.tickTimer = null;
      const isLate = clock.nowMs() - this.tickDueMs > LATE_TICK_MS;
      this.tick(isLate);
      this.scheduleTick(isLate);
    });
  }

  stop(): void {
    this.noteStall(this.clock.nowMs());
    this.isStopped = true;
    if (this.tickTimer !== null) this.clock.clearTimer(this.tickTimer);
    this.tickTimer = null;
    this.stopRenewing();
    this.stopRenewingEverywhere();
  }

  /** Called when a connection is lost or dropped. The next attempt goes to the replica that has confirmed the session most recently. */
  onDisconnected(attempt: ConnectionAttempt): void {
    const { rotation } = this.deps;
    const { pings, endpoint } = attempt;
    const nowMs = this.clock.nowMs();
    const successor = this.renewed?.endpoint ?? endpoint;
    this.renewed = null;
    if (successor !== endpoint) rotation.prefer(successor);
    if (!attempt.isStarted) {
      if (this.purpose === 'search') this.stopRenewing();
      return;
    }
    rotation.wasReplicaBehind = pings.replicaBehindMs > 0;
    // A slow link also delays the next attach. And after a stall, there is no time to find out that the next replica has stalled too.
    const needsSearch = rotation.candidateCount > 1 && pings.hasStalled(nowMs, this.limits);
    this.purpose = pings.isCongested ? 'renewal' : 'search';
    if (attempt.isReadOnly || !(pings.isCongested || needsSearch)) this.stopRenewing();
    else {
      if (successor === endpoint || this.renewers.length === 0) this.startRenewers(endpoint, true);
      for (const renewer of this.renewers) {
        renewer.callAgain();
        renewer.poll(nowMs, false);
      }
      this.scheduleTick();
    }
  }

  private stopRenewing(): void {
    for (const renewer of this.renewers) renewer.close();
    this.renewers = NO_RENEWERS;
    this.renewed = null;
  }

  private leave(attempt: ConnectionAttempt, reason: string): void {
    this.deps.onLost(`${attempt.endpoint}: ${reason}`);
  }

  /** Handles a pong. Returns false if it answers no outstanding ping, or if the connection was dropped because of it. */
  onPong(attempt: ConnectionAttempt, id: number, confirmedMsAgo: number): boolean {
    const sentAtMs = attempt.pings.takePing(id);
    if (sentAtMs === null) return false;
    if (attempt.isReadOnly) return true;
    const nowMs = this.clock.nowMs();
    this.deps.confirmation.confirm(sentAtMs, confirmedMsAgo);
    if (attempt.pings.isCutOff(sentAtMs, confirmedMsAgo, nowMs, this.limits)) {
      this.leave(attempt, 'the replica cannot reach the leader');
      return false;
    }
    if (this.renewers.length === 0 && attempt.pings.isUnconfirmed) {
      this.renewIfNeeded(attempt, nowMs, false);
      this.scheduleTick();
    }
    return true;
  }

  /** If the tick is late, data from the replica may be waiting unread, so the connection timeouts are left to the next tick. */
  private tick(isLate: boolean): void {
    const nowMs = this.clock.nowMs();
    this.deps.updateState();
    this.renewEverywhereIfNeeded(nowMs, isLate);
    const attempt = this.deps.attempt();
    if (attempt === null || !attempt.isStarted) {
      if (this.deps.giveUpIfOverdue(nowMs)) return;
      for (const renewer of this.renewers) renewer.poll(nowMs, isLate);
      if (attempt !== null && !isLate) this.checkStart(attempt, nowMs);
      return;
    }
    const timeoutMs = this.deps.confirmation.timeoutMs;
    if (
      attempt.isReadOnly &&
      this.deps.pending.inFlight === 0 &&
      nowMs - attempt.startedAtMs >= Math.max(this.options.attemptTimeoutMs, timeoutMs / 3)
    ) {
      // Drop this connection and try another replica, which may have a leader.
      this.leave(attempt, 'the replica has no leader');
      return;
    }
    const { limits } = this;
    const { pings } = attempt;
    if (attempt.connection.takeProgress?.() === true) pings.onProgress(nowMs);
    if (!isLate && nowMs >= pings.silentAtMs(limits)) {
      this.leave(attempt, `no response for ${Math.round(pings.silenceLimitMs(limits))} ms`);
      return;
    }
    // Check after a late tick too, because all ticks of a busy application may be late.
    pings.checkCongestion(nowMs, limits, this.deps.pending.inFlightBytes);
    this.renewIfNeeded(attempt, nowMs, isLate);
    if (nowMs >= pings.nextPingAtMs(limits, this.isInUse)) this.deps.writer.ping(attempt, nowMs);
    if (this.deps.pending.peekUnsent() !== undefined) this.deps.scheduleFlush();
  }

  /** Drops an attempt that has reached its time limit, or for which a search has found a better replica. */
  private checkStart(attempt: ConnectionAttempt, nowMs: number): void {
    const limitMs = attempt.currentLimitMs(this.options.attemptTimeoutMs);
    if (nowMs - attempt.startedAtMs >= limitMs) {
      this.deps.rotation.timedOut();
      this.leave(attempt, `could not open a session within ${limitMs} ms`);
      return;
    }
    const better = this.purpose === 'search' ? this.findBetterEndpoint(attempt, nowMs) : null;
    if (better === null) return;
    this.deps.rotation.prefer(better);
    this.leave(attempt, 'another replica responded first');
  }

  /** A replica that has responded may still pause, or fail to forward the attach. It is left only for one with a recent confirmation. */
  private findBetterEndpoint({ endpoint, startedAtMs }: ConnectionAttempt, nowMs: number): string | null {
    const hasResponded = this.renewers.some(({ responder }) => responder === endpoint);
    if (nowMs - startedAtMs < (hasResponded ? STALL_MS : RENEWAL_TICK_MS / 2)) return null;
    const others = this.renewers.filter(({ responder }) => responder !== null && responder !== endpoint);
    return others.find((renewer) => !hasResponded || renewer.isConfirming(nowMs))?.responder ?? null;
  }

  /** Renews the session on separate connections for as long as the stream is congested or its replica is suspect. */
  private renewIfNeeded(attempt: ConnectionAttempt, nowMs: number, isLate: boolean): void {
    const { pings, endpoint } = attempt;
    const { limits } = this;
    // If the cluster tolerates several failures, the next endpoint may have failed too, and there is no time to find that out later.
    const isHalfSilent = !isLate && nowMs >= pings.silentAtMs(limits) - pings.silenceLimitMs(limits) / 2;
    const isUrgent = isHalfSilent || (pings.isCongested && this.deps.confirmation.isAging(nowMs));
    const isSuspect = pings.isUnconfirmed || (this.deps.rotation.candidateCount > 1 && isUrgent);
    if (attempt.isReadOnly || !(pings.isCongested || isSuspect)) {
      this.stopRenewing();
      return;
    }
    if (this.renewers.length < (isSuspect ? this.deps.rotation.candidateCount : 1)) this.startRenewers(endpoint, isSuspect);
    for (const renewer of this.renewers) renewer.poll(nowMs, isLate);
  }

  /** Replaces the renewers with one for `endpoint`, or with one for each of the candidates after it if it is suspect. */
  private startRenewers(endpoint: string, isSuspect: boolean): void {
    const { rotation } = this.deps;
    const firsts = isSuspect ? Array.from({ length: rotation.candidateCount }, (_, at) => rotation.after(endpoint, at + 1)) : [endpoint];
    this.stopRenewing();
    this.renewers = firsts.map((first) => this.createRenewer(first, rotation));
  }

  /**
   * Renews a holder at every endpoint, whatever the state of its stream: an attach needs a commit, and may wait at a frozen replica. The
   * calls end once the session may have expired, so that they do not add to the reconnects after a long outage.
   */
  private renewEverywhereIfNeeded(nowMs: number, isLate: boolean): void {
    const { confirmation, rotation } = this.deps;
    if (this.isStopped || !this.deps.isHolder() || confirmation.isRecent(nowMs) || confirmation.mayHaveExpired(nowMs))
      this.stopRenewingEverywhere();
    else if (this.holderRenewers.length === 0 && confirmation.isAging(nowMs))
      this.holderRenewers = rotation.endpoints.map((endpoint) => this.createRenewer(endpoint, null));
    for (const renewer of this.holderRenewers) renewer.poll(nowMs, isLate);
  }

  private stopRenewingEverywhere(): void {
    for (const renewer of this.holderRenewers) renewer.close();
    this.holderRenewers = NO_RENEWERS;
  }

  private createRenewer(endpoint: string, rotation: EndpointRotation | null): SessionRenewer {
    const { session, transport } = this.deps;
    const onRenewed: RenewedSession['onRenewed'] = (...response) => this.onRenewed(...response);
    const renewed = { credentials: session.credentials, cluster: session.cluster, onRenewed };
    return new SessionRenewer(endpoint, renewed, rotation, this.limits, { clock: this.clock, transport });
  }

  private onRenewed(sentAtMs: number, confirmedMsAgo: number, endpoint: string): void {
    const atMs = sentAtMs - confirmedMsAgo;
    if (this.renewed === null || atMs > this.renewed.atMs) this.renewed = { endpoint, atMs };
    this.deps.attempt()?.pings.onConfirmedElsewhere(atMs, this.clock.nowMs());
    // A response that was buffered during a process pause must not hide that the session was in doubt.
    this.deps.updateState();
    this.deps.confirmation.confirm(sentAtMs, confirmedMsAgo);
    this.deps.updateState();
  }
}
