import { defaultEngineOptions, type EngineOptions } from '@grove/engine';
import type { Block } from '@grove/raft';
import { SeededRandom } from '@grove/test-kit';
import { internalsOf } from '../environment/engine-internals';
import { EventQueue, Phase } from '../environment/event-queue';
import { SimulatedNetwork } from '../environment/simulated-network';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { planOf, type SimulationPlan } from '../plan';
import { Trace } from '../trace';
import { ViolationError } from '../violation';
import { HistoryChecks, type CheckedRun } from './history-checks';
import { recoverFrom } from './history-recovery';
import { HistoryReplica, type HistoryWorld } from './history-replica';
import { Timeline } from './history-timeline';
import { HistoryWriters } from './history-writers';

const IDS = [1, 2, 3] as const;
const FAULTS_PER_RUN = 4;
/** A history that fails repeatedly waits up to a minute before it tries again. */
const SETTLED_MS_MAX = 90_000;
const UNLIMITED = { retentionMs: 86_400_000, maxBytes: 2 ** 30 };
/** The time by which a replica's polls and file operations may shift an expiry. */
const RETENTION_SLACK_MS = 600;

const FAULTS = [
  'crash',
  'crash',
  'crashAll',
  'isolateLeader',
  'logHangs',
  'outage',
  'outage',
  'replaceDisk',
  'purge',
  'purge',
  'recover',
] as const;
type Fault = (typeof FAULTS)[number];
export type HistoryRunCounts = Record<Fault | keyof HistoryChecks['counts'], number>;

/** Resolves after all promise continuations that are due. */
const continuations = (): Promise<void> => new Promise((resolve) => process.nextTick(resolve));

/**
 * Runs three replicas that record their history with the real store, under competing writers and overlapping faults, and queries random
 * replicas throughout. Rejects if an invariant is violated.
 */
export class HistoryRun implements HistoryWorld, CheckedRun {
  readonly queue = new EventQueue();
  readonly timeline = new Timeline();
  readonly trace: Trace;
  readonly random: SeededRandom;
  readonly network: SimulatedNetwork;
  readonly plan: SimulationPlan;
  readonly limits: HistoryWorld['limits'];
  private readonly replicas: HistoryReplica[];
  private readonly writers: HistoryWriters;
  private readonly checks = new HistoryChecks(this);
  private readonly logLimits: Pick<EngineOptions, 'snapshotEveryEntries' | 'logKeepEntries' | 'historyMaxBytes'>;
  private pendingRepairs = 0;
  private failure: Error | null = null;

  constructor(seed: number, isTraced = false) {
    this.trace = new Trace(isTraced, () => this.queue.nowMs);
    const random = new SeededRandom(seed, 17);
    this.random = random;
    this.plan = planOf(seed);
    this.limits = { ...UNLIMITED, ...random.pick([{}, {}, { retentionMs: 1_500 }, { maxBytes: 25_000 }]) };
    this.logLimits = {
      snapshotEveryEntries: 10 + random.below(40),
      logKeepEntries: random.pick([5, 100]),
      historyMaxBytes: random.pick([2_500, 1 << 20]),
    };
    this.network = new SimulatedNetwork(this.queue, random.fork(), this.plan.network, {
      onSend: (_from, to, channel) => {
        if (channel === 'snapshot') for (const each of this.replicas) each.wasSentSnapshot ||= each.id === to;
      },
    });
    this.replicas = IDS.map((id) => new HistoryReplica(id, this));
    this.writers = new HistoryWriters(this.queue, random.fork(), () => random.pick(this.replicas).replica);
  }

  get nowMs(): number {
    return this.queue.nowMs;
  }

  async run(): Promise<Partial<HistoryRunCounts>> {
    const faults: Partial<Record<Fault, number>> = {};
    await this.startAll();
    this.writers.start();
    for (let count = 0; count < FAULTS_PER_RUN; count += 1) {
      for (const replica of this.replicas) replica.requireContinuity();
      await this.advance(this.random.between(20, 500));
      for (const replica of this.replicas) replica.requireContinuity();
      const fault = this.random.pick(FAULTS);
      faults[fault] = (faults[fault] ?? 0) + 1;
      const victim = this.random.pick(this.replicas);
      this.trace.add('world', `fault ${fault}, victim r${victim.id}`);
      await this.inject(fault, victim);
      await this.advance(this.random.between(20, 500));
      await this.checks.check(this.random.chance(0.5) ? (this.replicas[victim.id - 1] ?? victim) : this.random.pick(this.replicas));
    }
    await this.finish();
    return { ...faults, ...this.checks.counts };
  }

  /** Most faults heal in the background, so that they overlap with the next ones. */
  private async inject(fault: Fault, victim: HistoryReplica): Promise<void> {
    const { random, replicas } = this;
    switch (fault) {
      case 'crash':
      case 'crashAll':
        for (const replica of fault === 'crash' ? [victim] : replicas) {
          replica.crash(random.chance(0.7));
          this.later(random.exponential(fault === 'crash' ? 500 : 50), () => this.replicas[replica.id - 1]?.start());
        }
        return;
      case 'isolateLeader': {
        const { id } = replicas.find(({ replica }) => replica.status?.role === 'leader') ?? victim;
        const links = IDS.flatMap((other) => (other === id ? [] : [[id, other] as const, [other, id] as const]));
        for (const [from, to] of links) this.network.block(from, to);
        this.later(random.between(400, 1_200), () => links.forEach(([from, to]) => this.network.unblock(from, to)));
        return;
      }
      case 'logHangs':
        // The replica applies and records what its log loses in the power loss.
        victim.replica.disk.hangsUntilMs = this.queue.nowMs + 2_000;
        if (random.chance(0.5)) return;
        await this.advance(random.between(100, 2_000));
        return this.inject('crash', victim);
      case 'outage':
        return victim.beginOutage(random.pick(['failing', 'failing', 'hung'] as const), random.between(100, 1_500));
      case 'purge':
        return this.writers.purgeSecret();
      case 'replaceDisk':
        await this.startAll();
        victim.crash(true);
        replicas[victim.id - 1] = new HistoryReplica(victim.id, this);
        return this.startAll();
      case 'recover':
        return this.recover(victim);
    }
  }

  /** Stops `survivor`, lets the others accept more writes, loses them, and recovers from `survivor`. */
  private async recover(survivor: HistoryReplica): Promise<void> {
    await this.startAll();
    // Wait for pending restarts, so that none starts a lost replica.
    await this.until('all faults have healed', () => this.pendingRepairs === 0);
    survivor.crash(this.random.chance(0.5));
    await this.advance(this.random.between(0, 800));
    for (const replica of this.replicas) replica.crash(true);
    await this.advance(5_000);
    this.writers.isPaused = true;
    await recoverFrom(survivor, this);
    for (const id of IDS) if (id !== survivor.id) this.replicas[id - 1] = new HistoryReplica(id, this);
    await this.startAll();
    await this.checks.check(survivor);
    this.writers.isPaused = false;
  }

  /** After the faults, every replica must record again, answer correctly, and delete what has expired. */
  private async finish(): Promise<void> {
    const { replicas, limits } = this;
    this.writers.isPaused = true;
    await this.startAll();
    await this.until('all replicas are recording and have completed their purges', () =>
      replicas.every(({ store, replica }) => store?.inactiveReason === '' && store.purgedZxid === internalsOf(replica)?.tree.purgeZxid),
    );
    for (const replica of replicas) await this.checks.check(replica);
    if (limits.retentionMs === UNLIMITED.retentionMs) return;
    const zxid = Math.min(...replicas.map(({ replica }) => replica.status?.appliedIndex ?? 0));
    await this.advance(1.25 * limits.retentionMs + 2 * RETENTION_SLACK_MS);
    for (const { id, store } of replicas) {
      const oldest = store?.ranges[0]?.first.zxid ?? zxid;
      if (oldest < zxid)
        throw new ViolationError('retention', `replica ${id} still has zxid ${oldest}, although everything before ${zxid} has expired`);
    }
  }

  private async startAll(): Promise<void> {
    for (const replica of this.replicas) replica.start();
    await this.until('three voters are ready', () =>
      this.replicas.every(({ replica }) => {
        const { status } = replica;
        const incarnations = this.replicas.map((each) => each.replica.process?.incarnation);
        return (
          status?.ready === true &&
          status.config.members.filter(({ voter, incarnation }) => voter && incarnations.includes(incarnation)).length === IDS.length
        );
      }),
    );
  }

  private later(delayMs: number, repair: () => void): void {
    this.pendingRepairs += 1;
    this.queue.after(delayMs, null, Phase.io, () => {
      this.pendingRepairs -= 1;
      repair();
    });
  }

  oldestRequiredZxid(): number {
    const { retentionMs, maxBytes } = this.limits;
    return maxBytes < UNLIMITED.maxBytes ? Infinity : this.timeline.appliedAt(this.nowMs - retentionMs + RETENTION_SLACK_MS);
  }

  async advance(forMs: number): Promise<void> {
    const untilMs = this.nowMs + forMs;
    do {
      await continuations();
      if (this.failure !== null) throw this.failure;
    } while (this.queue.step(untilMs));
    this.queue.nowMs = untilMs;
  }

  async until(description: string, isSo: () => boolean): Promise<void> {
    const untilMs = this.nowMs + SETTLED_MS_MAX;
    while (!isSo()) {
      if (this.nowMs >= untilMs) throw new ViolationError('liveness', `timed out waiting until ${description}`);
      await this.advance(20);
    }
  }

  options(id: number): EngineOptions {
    const initialMembers = IDS.map((each) => ({ id: each, peerAddress: `r${each}:7420`, clientAddress: `r${each}:7410` }));
    return {
      ...defaultEngineOptions,
      form: true,
      ...this.logLimits,
      replica: id,
      initialMembers,
      heartbeatIntervalMs: 100,
      sessionTimeoutMsMin: 1_000,
      reapIntervalMs: 1_500,
    };
  }

  onBlockApplied(block: Block): void {
    this.timeline.add(block, this.nowMs);
  }

  onStarted(): void {}
  onEnded(): void {}
  onStatus(): void {}
  onLog(): void {}

  onFatal({ id }: SimulatedReplica, reason: string, error: Error | null): void {
    this.failure ??= new ViolationError('fatal', `replica ${id} exited: ${reason} ${error?.stack ?? ''}`);
  }

  onThrown({ id }: SimulatedReplica, error: unknown): void {
    this.failure ??= new ViolationError('exception', `replica ${id} threw ${error instanceof Error ? (error.stack ?? '') : String(error)}`);
  }
}
