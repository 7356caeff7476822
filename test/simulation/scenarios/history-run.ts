import { defaultEngineOptions, type EngineApi, type EngineOptions, type EnginePorts, type PeerChannel } from '@grove/engine';
import { ApplyLoop } from '@grove/engine/internal/log/apply-loop';
import type { Block } from '@grove/raft';
import { SeededRandom } from '@grove/test-kit';
import { internalsOf } from '../environment/engine-internals';
import { RunLoop } from '../environment/run-loop';
import { SimulatedCluster } from '../environment/simulated-cluster';
import { planOf } from '../plan';
import { ViolationError } from '../violation';
import { HistoryChecks, type CheckedRun } from './history-checks';
import { HistoryReplica, type HistoryWorld } from './history-replica';
import { Timeline } from './history-timeline';
import { HistoryWriters } from './history-writers';

const FAULTS_PER_RUN = 4;
/** A history that fails repeatedly waits up to a minute before it tries again. */
const SETTLED_MS_MAX = 90_000;
const UNLIMITED = { retentionMs: 86_400_000, maxBytes: 2 ** 30 };
/** The time by which a replica's polls and file operations may shift an expiry. */
const RETENTION_SLACK_MS = 600;

const { commitTo } = ApplyLoop.prototype;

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

/**
 * Runs three replicas that record their history with the real store, under competing writers and overlapping faults, and queries random
 * replicas throughout. Rejects if an invariant is violated.
 */
export class HistoryRun extends SimulatedCluster implements HistoryWorld, CheckedRun {
  readonly timeline = new Timeline();
  readonly limits = { ...UNLIMITED, ...this.random.pick([{}, {}, { retentionMs: 1_500 }, { maxBytes: 25_000 }]) };
  private readonly logLimits = {
    snapshotEveryEntries: 10 + this.random.below(40),
    logKeepEntries: this.random.pick([5, 100]),
    historyMaxBytes: this.random.pick([2_500, 1 << 20]),
  };
  private readonly recorders = this.ids.map((id) => new HistoryReplica(id, this));
  private readonly writers = new HistoryWriters(this, this.random.fork());
  private readonly checks = new HistoryChecks(this);
  private pendingRepairs = 0;

  constructor(seed: number, isTraced: boolean) {
    // The history store runs in the engine's process, so its promises are continued after every event.
    const loop = new RunLoop(isTraced, { waitMsMax: SETTLED_MS_MAX, settleEveryMs: 0 });
    super(loop, new SeededRandom(seed, 17), { ...planOf(seed), replicas: 3, clocks: [] });
    // An earlier run may have ended during `recoverInPlace`.
    ApplyLoop.prototype.commitTo = commitTo;
  }

  async run(): Promise<Partial<HistoryRunCounts>> {
    const faults: Partial<Record<Fault, number>> = {};
    await this.startAll();
    this.writers.start();
    for (let count = 0; count < FAULTS_PER_RUN; count += 1) {
      for (const replica of this.recorders) replica.requireContinuity();
      await this.loop.pause(this.random.between(20, 500));
      for (const replica of this.recorders) replica.requireContinuity();
      const fault = this.random.pick(FAULTS);
      faults[fault] = (faults[fault] ?? 0) + 1;
      const victim = this.random.pick(this.recorders);
      this.loop.trace.add('world', `fault ${fault}, victim r${victim.id}`);
      await this.inject(fault, victim);
      await this.loop.pause(this.random.between(20, 500));
      await this.checks.check(this.random.chance(0.5) ? (this.recorders[victim.id - 1] ?? victim) : this.random.pick(this.recorders));
    }
    await this.finish();
    return { ...faults, ...this.checks.counts };
  }

  /** Most faults heal in the background, so that they overlap with the next ones. */
  private async inject(fault: Fault, victim: HistoryReplica): Promise<void> {
    const { random, recorders } = this;
    switch (fault) {
      case 'crash':
      case 'crashAll':
        for (const replica of fault === 'crash' ? [victim] : recorders) {
          replica.crash(random.chance(0.7));
          const downMs = random.exponential(fault === 'crash' ? 500 : 50);
          this.trackRepair(this.loop.pause(downMs).then(() => this.recorders[replica.id - 1]?.start()));
        }
        return;
      case 'isolateLeader':
        return this.trackRepair(this.impair(this.leader ?? victim.replica, 'isolate', random.between(400, 1_200)));
      case 'logHangs':
        // The replica applies and records what its log loses in the power loss.
        victim.replica.disk.hangsUntilMs = this.loop.nowMs + 2_000;
        if (random.chance(0.5)) return;
        await this.loop.pause(random.between(100, 2_000));
        return this.inject('crash', victim);
      case 'outage':
        return victim.beginOutage(random.pick(['failing', 'failing', 'hung'] as const), random.between(100, 1_500));
      case 'purge':
        return this.writers.purgeSecret();
      case 'replaceDisk':
        await this.startAll();
        victim.crash(true);
        recorders[victim.id - 1] = new HistoryReplica(victim.id, this);
        return this.startAll();
      case 'recover':
        return this.recover(victim);
    }
  }

  /** Stops `survivor`, lets the others accept more writes, loses them, and recovers from `survivor`. */
  private async recover(survivor: HistoryReplica): Promise<void> {
    await this.startAll();
    // Wait for pending restarts, so that none starts a lost replica.
    await this.loop.until('all faults have healed', () => this.pendingRepairs === 0);
    survivor.crash(this.random.chance(0.5));
    await this.loop.pause(this.random.between(0, 800));
    for (const replica of this.recorders) replica.crash(true);
    await this.loop.pause(5_000);
    this.writers.isPaused = true;
    await this.recoverInPlace(survivor);
    for (const id of this.ids) if (id !== survivor.id) this.recorders[id - 1] = new HistoryReplica(id, this);
    await this.startAll();
    await this.checks.check(survivor);
    this.writers.isPaused = false;
  }

  /** Recovers a new cluster from the data directory of a stopped replica, and continues the timeline from its state. */
  private async recoverInPlace(survivor: HistoryReplica): Promise<void> {
    // A recovery also applies the uncommitted end of the log, which no replica has reported.
    const tail: Block[] = [];
    ApplyLoop.prototype.commitTo = function (index): void {
      this.observer = { beforeEntry: () => undefined, onBlockApplied: (block) => void tail.push(block) };
      commitTo.call(this, index);
    };
    const rescued = await this.readDataDir(survivor.replica).finally(() => (ApplyLoop.prototype.commitTo = commitTo));
    const { tree } = rescued;
    this.timeline.rewind(tree.appliedZxid, tail);

    survivor.replaceStores();
    const { firstZxid, wallMs } = await this.beginRecovered(survivor.replica, rescued);
    const config = Buffer.from(tree.currentValue('/zookeeper/config')?.data ?? []).toString('latin1');
    this.timeline.recover({ zxid: firstZxid, timeMs: wallMs, config, sequenceFloor: tree.sequenceFloor });
  }

  /** After the faults, every replica must record again, answer correctly, and delete what has expired. */
  private async finish(): Promise<void> {
    const { recorders, limits } = this;
    this.writers.isPaused = true;
    await this.startAll();
    await this.loop.until('all replicas are recording and have completed their purges', () =>
      recorders.every(({ store, replica }) => store?.inactiveReason === '' && store.purgedZxid === internalsOf(replica)?.tree.purgeZxid),
    );
    for (const replica of recorders) await this.checks.check(replica);
    if (limits.retentionMs === UNLIMITED.retentionMs) return;
    const zxid = Math.min(...recorders.map(({ replica }) => replica.status?.appliedIndex ?? 0));
    await this.loop.pause(1.25 * limits.retentionMs + 2 * RETENTION_SLACK_MS);
    for (const { id, store } of recorders) {
      const oldest = store?.ranges[0]?.first.zxid ?? zxid;
      if (oldest < zxid)
        throw new ViolationError('retention', `replica ${id} still has zxid ${oldest}, although everything before ${zxid} has expired`);
    }
  }

  private async startAll(): Promise<void> {
    for (const replica of this.recorders) replica.start();
    await this.loop.until('three voters are ready', () =>
      this.recorders.every(({ replica }) => {
        const { status } = replica;
        const incarnations = this.recorders.map((each) => each.replica.process?.incarnation);
        return (
          status?.ready === true &&
          status.config.members.filter(({ voter, incarnation }) => voter && incarnations.includes(incarnation)).length === this.ids.length
        );
      }),
    );
  }

  private trackRepair(repair: Promise<void>): void {
    this.pendingRepairs += 1;
    void repair.then(() => (this.pendingRepairs -= 1));
  }

  oldestRequiredZxid(): number {
    const { retentionMs, maxBytes } = this.limits;
    return maxBytes < UNLIMITED.maxBytes ? Infinity : this.timeline.appliedAt(this.loop.nowMs - retentionMs + RETENTION_SLACK_MS);
  }

  protected options(id: number): EngineOptions {
    return {
      ...defaultEngineOptions,
      form: true,
      ...this.logLimits,
      replica: id,
      initialMembers: this.members,
      heartbeatIntervalMs: 100,
      sessionTimeoutMsMin: 1_000,
      reapIntervalMs: 1_500,
    };
  }

  onBlockApplied(block: Block): void {
    this.timeline.add(block, this.loop.nowMs);
  }

  protected override createEngine(options: EngineOptions, ports: EnginePorts): EngineApi {
    const history = this.recorders[options.replica - 1]?.store ?? null;
    return super.createEngine(options, { ...ports, ...(history !== null && { history }) });
  }

  protected override onSend(_from: number, to: number, channel: PeerChannel): void {
    if (channel === 'snapshot') for (const each of this.recorders) each.wasSentSnapshot ||= each.id === to;
  }
}
