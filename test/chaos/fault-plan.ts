import type { SeededRandom } from '@grove/test-kit';
import { pause } from '../cluster/until';
import { probeLiveness } from './liveness';
import { clockJump } from './nemeses/clock-jump';
import { isolatedClients } from './nemeses/isolated-clients';
import { partition } from './nemeses/partition';
import { slowClients } from './nemeses/slow-clients';
import { transfers } from './nemeses/transfers';
import { shuffled, waitCaughtUp, waitVoting, type Fault, type Nemesis, type NemesisContext, type World } from './nemesis';
import type { Recorder } from './recorder';
import type { RetryWindow } from './retry-window';
import { LONG_KEEPALIVE_TIMEOUT_MS, type Settings } from './settings';
import type { TimelinessCheck } from './timeliness';
import { startTimelinessCheckInThread } from './timeliness-thread';

const STAYS_MS = 5_000;
const STAGGER_MS = 2_000;
/**
 * The faults stay active until the cluster has been probed. The probe waits at most this long for them, because one fault can block another:
 * a leader refuses a membership change that a partition would leave without a quorum.
 */
const INJECTION_MS_MAX = 10_000;
/** How many nemeses take their turn in one episode. */
const EPISODE_SIZES = [1, 2, 2, 3, 3, 4];
const SPARE_MAJORITY_PROBABILITY = 0.4;
const TARGET_LEADER_PROBABILITY = 0.7;
/** These impair no replica, so they do not count as overlapping faults (P13). */
const HARMLESS_TO_REPLICAS = [isolatedClients, slowClients, transfers];

export interface FaultPlanDeps {
  readonly world: World;
  readonly nemeses: readonly Nemesis[];
  readonly settings: Settings;
  readonly random: SeededRandom;
  readonly recorder: Recorder;
  readonly retryWindow: RetryWindow;
  readonly log: (text: string) => void;
  readonly report: (violation: string) => void;
}

/**
 * Injects faults in episodes. The faults of an episode overlap, and start and end independently. The cluster must recover completely after
 * each episode. An episode that spares a majority keeps its faults active until that majority has passed the liveness probe, and checks the
 * clients of an impaired replica from before the first fault until the last one is healed.
 */
export class FaultPlan {
  /** For each nemesis, how often it ran and its total duration in milliseconds, including recovery. */
  readonly faults = new Map<string, { times: number; ms: number }>();
  livenessProbes = 0;
  /** The nemeses that have not had their turn yet. */
  private turn: Nemesis[] = [];
  private episodes = 0;
  /** Until then, a peer connection may still be waiting for TCP to retransmit after a partition. */
  private backoffEndMs = 0;
  private isOver = (): boolean => true;

  constructor(private readonly deps: FaultPlanDeps) {}

  async run(seconds: number, stopped: AbortSignal): Promise<void> {
    const { nemeses, random } = this.deps;
    const endMs = performance.now() + seconds * 1000;
    this.isOver = () => stopped.aborted || performance.now() >= endMs;
    await this.wait(nemeses.length === 0 ? Infinity : 1_000);
    while (!this.isOver()) {
      await this.runEpisode(this.drawNemeses());
      await this.wait(random.between(500, 1_500));
    }
  }

  private drawNemeses(): Nemesis[] {
    const { nemeses, random } = this.deps;
    if (this.turn.length === 0) this.turn = shuffled(nemeses, random);
    return [...new Set([...this.turn.splice(0, random.pick(EPISODE_SIZES)), ...nemeses.filter(({ joins = 0 }) => random.chance(joins))])];
  }

  private async runEpisode(nemeses: readonly Nemesis[]): Promise<void> {
    const { world, random, retryWindow, log } = this.deps;
    const { cluster } = world;
    const targets = await this.drawTargets();
    const sparesMajority = random.chance(SPARE_MAJORITY_PROBABILITY) && targets.length > 0;
    if (sparesMajority) await pause(Math.max(0, this.backoffEndMs - performance.now()));
    const healthy = cluster.ids.filter((id) => !targets.includes(id));
    log(sparesMajority ? `  episode that spares replicas ${healthy.join(', ')}` : '  episode');
    const mayLogTimeJump = nemeses.includes(clockJump) && (nemeses.length > 1 || retryWindow.isShortened);
    const resumeRetries = mayLogTimeJump ? retryWindow.suspend() : null;
    const episode = { ...world, targets, sparesMajority, faultyDisks: new Set<number>() };
    const hasStopped = healthy.map((id) => world.supervisor.watchStop(id));
    const timeliness = sparesMajority ? await this.startClients(targets, healthy, nemeses) : null;
    const started = nemeses.map((nemesis) => {
      const context = { ...episode, random: random.fork() };
      return { nemesis, context, injected: this.inject(nemesis, context) };
    });
    const violations: string[] = [];
    const allInjected = Promise.allSettled(started.map(({ injected }) => injected));
    const probed =
      timeliness &&
      Promise.race([allInjected, pause(INJECTION_MS_MAX)]).then(async () => {
        const [violation] = await Promise.all([this.probe(healthy), this.wait(timeliness.observeMs)]);
        if (violation !== null) violations.push(`liveness: ${violation}`);
      });
    let replicaFaults = 0;
    // Wait for all nemeses even if one fails, so that none is left running.
    const outcomes = await Promise.allSettled([
      probed,
      ...started.map(async ({ nemesis, context, injected }) => {
        const fault = await injected;
        if (fault === null) return;
        if (!HARMLESS_TO_REPLICAS.includes(nemesis)) replicaFaults += 1;
        await this.keepAndHeal(nemesis, fault, context.random, probed);
      }),
    ]);
    for (const violation of (await timeliness?.finish(replicaFaults)) ?? []) violations.push(`timeliness: ${violation}`);
    // A replica that was corrupted in an earlier episode can exit at any time. The majority was then not healthy.
    if (timeliness !== null && !hasStopped.some((check) => check())) this.conclude(violations, healthy);
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    for (const id of cluster.ids) await waitVoting(world, id);
    await waitCaughtUp(world);
    resumeRetries?.();
  }

  private async drawTargets(): Promise<number[]> {
    const { world, random } = this.deps;
    const { ids } = world.cluster;
    const order = shuffled(ids, random);
    const statuses = random.chance(TARGET_LEADER_PROBABILITY) ? await world.cluster.statuses() : [];
    const leaders = statuses.filter(({ role }) => role === 'leader').map(({ replica }) => replica);
    return [...new Set([...leaders, ...order])].slice(0, Math.floor((ids.length - 1) / 2));
  }

  private async inject(nemesis: Nemesis, context: NemesisContext): Promise<Fault | null> {
    const { random } = context;
    if (random.chance(0.5)) await this.wait(random.between(0, STAGGER_MS));
    const fault = await nemesis.inject(context);
    if (fault !== null) {
      this.deps.recorder.note(fault.description);
      this.deps.log(`    ${fault.description}`);
    }
    return fault;
  }

  private async keepAndHeal(nemesis: Nemesis, fault: Fault, random: SeededRandom, probed: Promise<void> | null): Promise<void> {
    const startMs = performance.now();
    await Promise.allSettled([this.wait(random.between(500, nemesis.longestMs ?? STAYS_MS)), probed]);
    await fault.heal();
    this.deps.recorder.note(`healed: ${fault.description}`);
    // TCP doubles its delay, so the next retransmission can be as far off as the partition was long. The default timeout ends that wait.
    if (nemesis === partition && this.deps.settings.tuning.peer?.keepaliveTimeoutMs === LONG_KEEPALIVE_TIMEOUT_MS)
      this.backoffEndMs = 2 * performance.now() - startMs;
    const sum = this.faults.get(nemesis.name) ?? { times: 0, ms: 0 };
    this.faults.set(nemesis.name, { times: sum.times + 1, ms: sum.ms + performance.now() - startMs });
  }

  private startClients(targets: readonly number[], healthy: readonly number[], nemeses: readonly Nemesis[]): Promise<TimelinessCheck> {
    const { world, random, settings } = this.deps;
    return startTimelinessCheckInThread({
      episode: ++this.episodes,
      endpoints: world.cluster.endpoints([...targets.slice(0, 1), ...shuffled([...targets.slice(1), ...healthy], random)]),
      healthyEndpoints: world.cluster.endpoints(healthy),
      settings,
      plannedFaults: nemeses.filter((nemesis) => !HARMLESS_TO_REPLICAS.includes(nemesis)).length,
      hasSlowClient: nemeses.includes(slowClients),
    });
  }

  private async probe(healthy: readonly number[]): Promise<string | null> {
    const { world, recorder, settings } = this.deps;
    return this.isOver() ? null : await probeLiveness(world.cluster.endpoints(healthy), recorder, settings);
  }

  private conclude(violations: readonly string[], healthy: readonly number[]): void {
    const { recorder, log, report } = this.deps;
    this.livenessProbes += 1;
    for (const violation of violations) {
      recorder.note(violation);
      log(`    ${violation}`);
      report(`${violation}, although replicas ${healthy.join(', ')} were healthy and connected`);
    }
  }

  /** Waits for `ms`, or until the round is over. */
  private async wait(ms: number): Promise<void> {
    for (const endMs = performance.now() + ms; performance.now() < endMs && !this.isOver();) await pause(25);
  }
}
