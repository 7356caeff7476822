import { setTimeout as pause } from 'node:timers/promises';
import type { EngineStatus } from '@grove/engine';
import { votersOf } from '@grove/raft';
import type { Logger } from '../telemetry';
import type { Availability } from '../peers/availability';
import { notUpReason } from '../health/readiness';
import { decideExit, type ExitDecision, type MemberState } from './exit-decision';

/** Which replicas the orchestrator intends to keep running. */
export interface Scale {
  /** True if no replica will return after it has exited. */
  readonly isClusterStopping: boolean;
  isScaledAway(replica: number, peerAddress: string): boolean;
}

export interface QuorumGuardDeps {
  /** The limit for all waits together, counted from the first. With 0, the replica never waits. */
  readonly waitMs: number;
  /** Absent if the replica has no orchestrator. */
  readonly readScale?: (() => Promise<Scale>) | undefined;
  readonly logger: Logger;
  status(): EngineStatus;
  /** Returns what the replica at the address reports, or null if it does not respond. */
  availabilityOf(replica: number, peerAddress: string): Promise<Availability | null>;
  nowMs(): number;
}

const POLL_MS = 500;

const descriptions: { readonly [State in MemberState['availability']]: string } = {
  down: 'is down',
  unready: 'is not caught up',
  ready: 'does not vote yet',
  waiting: 'shuts down first',
  leaving: 'is shutting down',
};

/** Postpones a graceful shutdown while the quorum depends on this replica. See DESIGN.md. */
export class QuorumGuard {
  private phase: 'running' | 'waiting' | 'leaving' = 'running';
  private untilMs: number | null = null;
  private readonly cancelled = new AbortController();
  private isChecking = false;
  /** The last reason for waiting that was logged, or empty if the replica is not waiting. */
  private logged = '';
  private leaderlessSinceMs: number | null = null;

  constructor(private readonly deps: QuorumGuardDeps) {}

  /** What this replica reports to its peers. */
  get availability(): Availability {
    if (this.phase === 'leaving') return 'leaving';
    if (notUpReason(this.deps.status()) !== null) return 'unready';
    return this.phase === 'waiting' ? 'waiting' : 'ready';
  }

  /** Resolves once this replica may exit. Call it again before each later step of the shutdown, because a peer may have failed since. */
  async waitUntilSpare(): Promise<void> {
    const { waitMs, logger } = this.deps;
    this.untilMs ??= this.deps.nowMs() + waitMs;
    this.isChecking = true;
    const reason = await this.poll(this.untilMs);
    this.isChecking = false;
    this.phase = 'leaving';
    if (this.logged === '') return;
    this.logged = '';
    if (reason !== null) logger.log('info', `continuing the shutdown: ${reason}`);
    else logger.log('warn', 'stopped waiting for the other voters; the cluster may have no quorum until a voter returns');
  }

  /** Ends the current wait and skips later ones. Returns false if the replica is not waiting. */
  cancel(): boolean {
    if (!this.isChecking || this.cancelled.signal.aborted) return false;
    this.cancelled.abort();
    return true;
  }

  /** Returns the reason why this replica may exit, or null if the wait timed out or was cancelled. */
  private async poll(untilMs: number): Promise<string | null> {
    const { signal } = this.cancelled;
    if (this.phase === 'running') this.phase = 'waiting';
    while (!signal.aborted && this.deps.nowMs() < untilMs) {
      const decision = await this.decide();
      if (decision.type === 'wait') {
        this.phase = 'waiting';
        const leftMs = Math.max(0, Math.round(untilMs - this.deps.nowMs()));
        this.logWait(decision.awaited, leftMs);
        await pause(Math.min(POLL_MS, leftMs), undefined, { signal }).catch(() => undefined);
      } else if (this.phase === 'leaving') return decision.reason;
      // Announce the exit and then check again. If two replicas decide at the same time, at least one sees the other's announcement.
      else this.phase = 'leaving';
    }
    return null;
  }

  private async decide(): Promise<ExitDecision> {
    const { deps } = this;
    const { replica, config } = deps.status();
    const voters = votersOf(config);
    const candidates = config.members.filter(({ id, observer }) => observer !== true || voters.includes(id));
    const [availabilities, scale] = await Promise.all([
      Promise.all(
        candidates.map(async ({ id, peerAddress }) => (id === replica ? this.availability : deps.availabilityOf(id, peerAddress))),
      ),
      deps.readScale?.(),
    ]);
    const members = candidates.map(({ id, peerAddress }, at): MemberState => ({
      replica: id,
      votes: voters.includes(id),
      availability: availabilities[at] ?? 'down',
      isScaledAway: scale?.isScaledAway(id, peerAddress) ?? false,
    }));
    const nowMs = deps.nowMs();
    this.leaderlessSinceMs = deps.status().leader === 0 ? (this.leaderlessSinceMs ?? nowMs) : null;
    return decideExit({
      replica,
      isReady: notUpReason(deps.status()) === null,
      leaderlessMs: this.leaderlessSinceMs === null ? null : nowMs - this.leaderlessSinceMs,
      isClusterStopping: scale?.isClusterStopping ?? false,
      members,
    });
  }

  private logWait(awaited: readonly MemberState[], waitMsMax: number): void {
    const reason = awaited.map(({ replica, availability }) => `replica ${replica} ${descriptions[availability]}`).join(', ');
    const message = `postponing the shutdown because the cluster would lose its quorum: ${reason || 'no other voter would remain'}. Send the signal again to shut down now`;
    if (message !== this.logged) this.deps.logger.log('warn', message, { waitMsMax });
    this.logged = message;
  }
}
