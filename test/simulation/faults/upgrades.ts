import type { EngineOptions } from '@grove/engine';
import { FEATURE_LEVEL_MIN, FEATURE_LEVEL_NEWEST } from '@grove/tree';
import { Phase, type EventQueue } from '../environment/event-queue';
import { AS_SUPERUSER } from './membership-requests';
import type { SeededRandom } from '@grove/test-kit';
import type { SimulatedReplica } from '../environment/simulated-replica';
import type { SimulationPlan, UpgradePlan } from '../plan';
import type { Trace } from '../trace';

const RETRY_MS = 700;

/**
 * Simulates a rolling upgrade. Replicas are upgraded and downgraded until an operator raises the feature level. After that, the previous
 * version is still occasionally started by mistake, and must then either refuse to open the data directory or stop applying entries.
 * A cluster below the minimum level is instead restarted all at once, and raises itself. When the faults end, the upgrade is completed.
 */
export class Upgrades {
  /** Number of times that a replica was restarted with a different version. */
  changes = 0;
  /** Number of times that the previous version refused to start because the feature level had been raised. */
  refused = 0;
  private raisedLevel = 0;
  private isRaiseRequested = false;
  private stopped = false;
  private readonly supported = new Map<number, number>();
  private readonly wronglyDowngraded = new Set<number>();
  /** The highest feature level that each replica's running process supports. */
  private readonly running = new Map<number, number>();

  constructor(
    private readonly plan: Pick<SimulationPlan, 'upgrade'>,
    private readonly queue: EventQueue,
    private readonly random: SeededRandom,
    private readonly replicas: readonly SimulatedReplica[],
    private readonly trace: Trace,
    private readonly disturbed: (replica: number, untilMs: number) => void,
  ) {}

  /** Whether the cluster has reached the final feature level. */
  get isRaised(): boolean {
    return this.plan.upgrade === null || this.raisedLevel === this.plan.upgrade.to;
  }

  /** Returns the feature levels of the version that the replica will run after its next start. */
  versionAtStart(replica: number): Pick<EngineOptions, 'featureLevel' | 'featureLevelMin'> {
    const level = (this.wronglyDowngraded.delete(replica) ? this.plan.upgrade?.from : this.supported.get(replica)) ?? FEATURE_LEVEL_NEWEST;
    this.running.set(replica, level);
    return { featureLevel: level, featureLevelMin: Math.min(level, FEATURE_LEVEL_MIN) };
  }

  /** Starts the upgrade scenario, with all replicas on the previous version. */
  begin(firstAfterMs: number): void {
    const { upgrade } = this.plan;
    if (upgrade === null) return;
    for (const { id } of this.replicas) this.supported.set(id, upgrade.from);
    this.later(upgrade, firstAfterMs);
  }

  /** Upgrades all replicas and raises the feature level. */
  finish(): void {
    const { upgrade } = this.plan;
    this.stopped = true;
    if (upgrade === null) return;
    const featureLevel = upgrade.to;
    this.wronglyDowngraded.clear();
    for (const replica of this.replicas) {
      this.restartAtLevel(replica, featureLevel);
      if (this.running.get(replica.id) !== featureLevel) this.restart(replica);
    }
    this.raise(featureLevel);
  }

  /** Whether a fatal error is the previous version's expected refusal to open an upgraded data directory. */
  isRefusal(reason: string, error: Error | null): boolean {
    const isExpectedRefusal = this.isRaiseRequested && reason === 'start failed' && error?.message.includes('feature level') === true;
    if (isExpectedRefusal) this.refused++;
    return isExpectedRefusal;
  }

  private later(upgrade: UpgradePlan, delayMs: number): void {
    this.queue.after(delayMs, null, Phase.io, () => {
      if (this.stopped) return;
      this.step(upgrade);
      this.later(upgrade, this.random.exponential(upgrade.everyMs));
    });
  }

  private step({ from, to }: UpgradePlan): void {
    const { random } = this;
    const replica = random.pick(this.replicas);
    if (this.isRaiseRequested) {
      if (!random.chance(0.3) || replica.process === null) return;
      if (this.trace.enabled) this.trace.add('operator', `starts replica ${replica.id} in the previous version by mistake`);
      this.wronglyDowngraded.add(replica.id);
      this.restart(replica);
      // Restart the replica again later. If its data directory does not contain the raised feature level yet, the previous version starts
      // successfully but cannot apply the entry that raises the level.
      this.queue.after(random.between(500, 2_000), null, Phase.io, () => {
        if (!this.stopped) this.restart(replica);
      });
      return;
    }
    if (from < FEATURE_LEVEL_MIN) {
      if (!random.chance(0.3)) return;
      this.isRaiseRequested = true;
      for (const each of this.replicas) this.restartAtLevel(each, to);
      return;
    }
    const areAllNew = this.replicas.every(({ id }) => this.supported.get(id) === to);
    if (areAllNew && random.chance(0.5)) this.raise(to);
    else this.restartAtLevel(replica, random.chance(0.75) ? to : from);
  }

  private restartAtLevel(replica: SimulatedReplica, level: number): void {
    if (this.supported.get(replica.id) === level) return;
    this.changes++;
    this.supported.set(replica.id, level);
    if (this.trace.enabled) this.trace.add('operator', `starts replica ${replica.id} in the version that supports feature level ${level}`);
    this.restart(replica);
  }

  private restart(replica: SimulatedReplica): void {
    if (replica.process === null) return;
    this.disturbed(replica.id, this.queue.nowMs);
    replica.crash('stopped to change its version', false);
  }

  private raise(featureLevel: number): void {
    this.isRaiseRequested = true;
    if (this.raisedLevel >= featureLevel) return;
    const { process } = this.random.pick(this.replicas);
    this.queue.after(0, process, Phase.io, () => {
      process?.engine?.changeMembers(AS_SUPERUSER, { version: null, joining: [], leaving: [], members: null, featureLevel }, (result) => {
        if (this.trace.enabled) this.trace.add('operator', `raise the feature level: ${result.ok ? 'raised' : result.message}`);
        if (result.ok) this.raisedLevel = Math.max(this.raisedLevel, featureLevel);
      });
    });
    this.queue.after(RETRY_MS, null, Phase.io, () => this.raise(featureLevel));
  }
}
