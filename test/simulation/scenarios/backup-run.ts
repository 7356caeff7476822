import { ApplyLoop } from '@grove/engine/internal/log/apply-loop';
import type { Block } from '@grove/raft';
import { SeededRandom } from '@grove/test-kit';
import { ErrorCode, encodeUtf8, lineageOf, type Operation } from '@grove/wire';
import { readBlockHeader } from '../environment/durable-log';
import { RunLoop } from '../environment/run-loop';
import type { ReplicaProcess } from '../environment/simulated-replica';
import { Purges } from '../faults/purges';
import { stepClock } from '../faults/wrong-clock';
import { planOf, type SimulationPlan } from '../plan';
import { defaultTimeouts } from '../settings';
import { BackupChecks, type BackupResponse, type BackupReport } from './backup-checks';
import { BackedUpCluster } from './backup-cluster';
import { ReferenceTimeline } from './backup-reference';
import { startShipper, type ShipperPlan } from './backup-shipper';
import { LATE_MS_MAX, SimulatedBucket } from './backup-storage';

const DAY_MS = 86_400_000;
const WRITE_EVERY_MS = 150;
const READ_EVERY_MS = 1_500;
const FAULT_EVERY_MS = 1_200;
const PURGE_EVERY_MS = 4_000;
const QUEUES = 4;
/** Stands in for more sequential names than a run can create, and than a recovery skips by default. */
const SEQUENCE_JUMP = 20_000_000;
const SEQUENCE_SKIP = 1_000_000;

interface BackupPlan extends ShipperPlan {
  /** If true, the storage never fails, the log is not compacted for its size, and replicas have one short fault at a time. */
  readonly isHealthy: boolean;
  readonly hasWrongClock: boolean;
  readonly hasPurges: boolean;
  /** If true, sequence counters jump, and a recovery reads the counters of all timelines. */
  readonly hasBusyQueues: boolean;
  readonly recoveries: number;
}

/** Runs a cluster with its continuous backup under faults, destroys it, and recovers it, repeatedly. See "The backup scenario" in DESIGN.md. */
export class BackupRun {
  readonly loop: RunLoop;
  private readonly report: BackupReport;
  private readonly counts = { writes: 0, recoveries: 0, purges: 0 };
  private readonly random: SeededRandom;
  private readonly plan: BackupPlan;
  private readonly clusterPlan: SimulationPlan;
  private readonly bucket: SimulatedBucket;
  private readonly checks: BackupChecks;
  private timeline = new ReferenceTimeline(null);
  private readonly timelines = [this.timeline];
  /** The acknowledged sequential names and fencing tokens of all timelines. */
  private readonly issued = new Set<string | number>();
  private readonly names: {
    readonly timeline: ReferenceTimeline;
    readonly parent: string;
    readonly number: number;
    readonly atMs: number;
  }[] = [];
  private values = 0;

  constructor(seed: number, isTraced = false) {
    this.loop = new RunLoop(isTraced, { pollMs: 100, continuesAfterViolation: true });
    this.report = this.loop.report;
    const random = (this.random = new SeededRandom(seed, 31));
    const isHealthy = random.chance(0.4);
    this.plan = {
      isHealthy,
      hasWrongClock: random.chance(0.3),
      hasPurges: random.chance(0.5),
      hasBusyQueues: seed % 2 === 0,
      recoveries: random.pick([1, 1, 2, 3]),
      intervalMs: random.pick([300, 700, 2_000]),
      retentionMs: random.pick([4_000, 8_000, DAY_MS]),
      isEncrypted: random.chance(0.5),
    };
    this.clusterPlan = {
      ...planOf(seed),
      // Heartbeats are most of the cost of a run.
      timeouts: { ...defaultTimeouts(200), electionTimeoutMsMin: 500, electionTimeoutMsMax: 700 },
      smallBounds: false,
      clocks: [],
      preferredLeaders: [],
      snapshotEveryEntries: isHealthy ? 1_000_000 : random.pick([15, 60, 1_000_000]),
    };
    const storagePlan = { latencyMs: random.pick([2, 10, 30]), pageNames: random.pick([3, 1_000]) };
    this.bucket = new SimulatedBucket(this.loop, random.fork(), storagePlan, (key) =>
      this.report('head-rate', `${key} is written twice in a second`),
    );
    this.checks = new BackupChecks(this.bucket, random.fork(), this.report);
  }

  get stats(): Readonly<Record<string, number>> {
    return { ...this.counts, ...this.checks.counts };
  }

  async run(): Promise<void> {
    const prototype = ApplyLoop.prototype as unknown as { applyBlock: (this: ApplyLoop, block: Block) => boolean };
    const { applyBlock } = prototype;
    const onApply = (block: Block): void => {
      // Outside an event, the block is replayed from the backup.
      const header = this.loop.isInEvent ? readBlockHeader('', block.bytes) : null;
      if (header !== null) this.timeline.onApplied(header);
    };
    prototype.applyBlock = function (block) {
      onApply(block);
      return applyBlock.call(this, block);
    };
    try {
      await this.loop.run(this.script());
    } catch (error) {
      this.report('error', String((error as Error).stack));
    } finally {
      prototype.applyBlock = applyBlock;
    }
  }

  private async script(): Promise<void> {
    const { loop, random, plan } = this;
    let cluster = this.newCluster();
    for (;;) {
      const isFirst = this.counts.recoveries === 0;
      await this.live(cluster, isFirst);
      cluster.stop(() => true);
      if (this.counts.recoveries === plan.recoveries) return;
      await loop.pause(LATE_MS_MAX + random.between(0, 60_000));
      cluster = await this.recover();
    }
  }

  private newCluster(): BackedUpCluster {
    // A single replica costs a fraction of three.
    const replicas = this.random.chance(0.4) ? 3 : 1;
    return new BackedUpCluster(this.loop, this.random.fork(), { ...this.clusterPlan, replicas }, (process) => this.startShipper(process));
  }

  /** Runs a cluster under load and faults. It then either returns at once, in the middle of the faults, or after a quiet period. */
  private async live(cluster: BackedUpCluster, isFirst: boolean): Promise<void> {
    const { loop, random, plan, bucket, timeline } = this;
    // A recovered cluster may be lost before it has stored anything.
    if (!isFirst && !plan.isHealthy && random.chance(0.25)) bucket.downUntilMs = Infinity;
    cluster.start();
    await this.loop.until('the cluster has an ID', () => (timeline.name = cluster.timelineName) !== '');
    if (isFirst || plan.isHealthy) await this.untilBackedUp();

    const untilMs = loop.nowMs + random.between(2_500, 6_000);
    const repeat = (everyMs: number, action: () => unknown): Promise<void> =>
      loop.repeat(random, everyMs, () => loop.nowMs < untilMs, action);
    const purges = new Purges(
      loop.queue,
      random.fork(),
      cluster.replicas,
      new Map(),
      (_, message) => this.report('purge', message),
      loop.trace,
    );
    if (plan.hasPurges) purges.start(PURGE_EVERY_MS, untilMs);
    if (plan.hasWrongClock) {
      const victim = cluster.leader ?? random.pick(cluster.replicas);
      if (random.chance(0.5)) victim.clockErrorMs = random.between(-DAY_MS, DAY_MS);
      stepClock(victim, loop.queue, random.fork(), untilMs, loop.trace);
    }
    if (!plan.isHealthy) {
      bucket.faultChance = random.pick([0, 0.01, 0.05]);
      void repeat(4 * FAULT_EVERY_MS, () => (bucket.downUntilMs = Math.max(bucket.downUntilMs, loop.nowMs + random.exponential(2_000))));
    }
    void repeat(WRITE_EVERY_MS, () => this.write(cluster));
    void repeat(FAULT_EVERY_MS, () =>
      plan.isHealthy ? cluster.disturb(random.between(0, 1_200)) : void cluster.disturb(random.between(0, 3_000)),
    );
    void repeat(READ_EVERY_MS, () => void this.readSomething());
    await loop.pause(untilMs - loop.nowMs);

    bucket.faultChance = bucket.downUntilMs = 0;
    for (const replica of cluster.replicas) replica.clockErrorMs = 0;
    if (random.chance(0.3)) {
      await this.checkQuietPeriod(cluster);
      await this.loop.until('all purges are complete', () => purges.areComplete);
    }
    purges.checkAll();
    this.counts.purges += purges.confirmed;
  }

  /** Overwrites the secrets, and checks that they expire although nothing else is written. */
  private async checkQuietPeriod(cluster: BackedUpCluster): Promise<void> {
    const { loop, plan, checks, timeline } = this;
    await loop.pause(LATE_MS_MAX);
    const result = { isOverwritten: false };
    await this.loop.until('a write succeeds', () => {
      if (!result.isOverwritten)
        this.send(cluster, { type: 'put', path: '/value', data: encodeUtf8('public') }, () => (result.isOverwritten = true));
      return result.isOverwritten;
    });
    await this.untilBackedUp();
    if (plan.retentionMs < DAY_MS) {
      // Two snapshot intervals, and the time to store a snapshot and to prune.
      await loop.pause(1.5 * plan.retentionMs + 4 * plan.intervalMs + 1_000);
      const key = await checks.find(timeline, /secret/);
      if (key !== null) this.report('expiry', `${key} still has overwritten data`);
      checks.counts.expiries += 1;
    }
    const period = (await checks.verify(timeline, plan.isHealthy))?.periods.at(-1);
    const spanMs = period === undefined ? 0 : period.to.timeMs - period.from.timeMs;
    if (plan.retentionMs < DAY_MS && spanMs < plan.retentionMs) this.report('expiry', `the backup reaches back only ${spanMs} ms`);
  }

  private readSomething(): Promise<unknown> {
    const { random, checks } = this;
    const timeline = random.chance(0.7) ? this.timeline : random.pick(this.timelines);
    return random.chance(0.4) ? checks.verify(timeline, this.plan.isHealthy) : checks.read(timeline, checks.randomMoment(timeline));
  }

  /** Recovers a random moment of a random timeline. */
  private async recover(): Promise<BackedUpCluster> {
    const { random, checks } = this;
    const newest = await checks.verify(this.timeline, this.plan.isHealthy);
    if (newest !== null && (await checks.read(this.timeline, { type: 'latest' })) === null)
      this.report('liveness', `the latest moment of ${this.timeline.name} cannot be recovered`);
    // The last writes are probably lost, and the backup must not claim their time.
    await checks.read(this.timeline, { type: 'time', timeMs: this.timeline.stamps().at(-1)?.timeMs ?? 0 });
    let source = this.timeline;
    let response: BackupResponse | null = null;
    for (let attempts = 0; response === null; attempts += 1) {
      if (attempts === 200) throw new Error('no moment can be recovered');
      source = random.pick(this.timelines);
      response = await checks.read(source, checks.randomMoment(source));
    }
    const { tree, header } = response.state;
    this.loop.trace.add('operator', `recovers zxid ${header.zxid} of ${source.name}`);
    const cluster = this.newCluster();
    const replica = random.pick(cluster.replicas);
    if (this.plan.hasWrongClock && random.chance(0.3)) replica.clockErrorMs = random.between(-DAY_MS, DAY_MS);
    const lineage = lineageOf(header);
    const { reader, catalog } = response;
    const moment = { type: 'zxid', zxid: header.zxid } as const;
    const otherStates = this.plan.hasBusyQueues ? await reader.otherStates(catalog, moment, { onProgress: () => {} }, () => {}) : [];
    const begun = await cluster.beginRecovered(replica, { tree, lineage, term: 0, otherStates, ...(await reader.highWaterMarks(catalog)) });
    replica.clockErrorMs = 0;
    this.timeline = new ReferenceTimeline({ ...begun, source, sourceZxid: header.zxid, sequenceFloor: tree.sequenceFloor });
    this.timelines.push(this.timeline);
    this.counts.recoveries += 1;
    return cluster;
  }

  /** Creates a sequential znode, whose czxid is the fencing token that a lock would get, or overwrites a secret. */
  private write(cluster: BackedUpCluster): void {
    const { random, issued } = this;
    if (random.chance(0.3)) {
      this.send(cluster, { type: 'put', path: '/value', data: encodeUtf8(`secret ${(this.values += 1)}`) }, () => undefined);
      return;
    }
    const parent = `/queue-${Math.min(QUEUES, Math.floor(random.exponential(1)))}`;
    const create = { type: 'create', data: new Uint8Array(0), kind: 'persistent', parents: true } as const;
    if (random.chance(0.1)) {
      this.send(cluster, { ...create, path: parent, sequential: false }, () => undefined);
      return;
    }
    const { timeline, names } = this;
    if (this.plan.hasBusyQueues && random.chance(0.1)) {
      const next = Math.max(0, ...names.map(({ number }) => number)) + SEQUENCE_JUMP;
      this.send(cluster, { type: 'advanceSequence', path: parent, next }, () => undefined);
      return;
    }
    const backedUp = names.filter((name) => name.timeline !== timeline && name.parent === parent && name.atMs < name.timeline.completeMs);
    const earlierTokens = this.timelines.slice(0, -1).flatMap(({ writes }) => writes.map(({ zxid }) => zxid));
    this.send(cluster, { ...create, path: `${parent}/item-`, sequential: true }, (path, token) => {
      if (issued.has(path)) this.report('name', `${path} was issued before`);
      const number = Number(path.slice(-10));
      const near = backedUp.find((name) => number < name.number + SEQUENCE_SKIP);
      if (this.plan.hasBusyQueues && near !== undefined) this.report('name', `${path} is not a full skip above ${near.number}`);
      names.push({ timeline, parent, number, atMs: this.loop.nowMs });
      if (issued.has(token)) this.report('token', `the fencing token ${token} was issued before`);
      // Recovery requires a correct clock to pass the zxids that no backup has.
      else if (!this.plan.hasWrongClock && token < Math.max(...earlierTokens))
        this.report('token', `the fencing token ${token} is too low`);
      issued.add(path).add(token);
    });
  }

  private send(cluster: BackedUpCluster, operation: Operation, onSuccess: (path: string, zxid: number) => void): void {
    const { loop, timeline } = this;
    const sentMs = loop.nowMs;
    cluster.call(this.random.pick(cluster.replicas), operation, ({ code, zxid, result }) => {
      if (code !== ErrorCode.OK) return;
      timeline.writes.push({ zxid, sentMs, acknowledgedMs: loop.nowMs });
      this.counts.writes += 1;
      onSuccess(result?.type === 'create' ? result.path : '', zxid);
    });
  }

  private async untilBackedUp(): Promise<void> {
    const { nowMs } = this.loop;
    await this.loop.until('the backup is complete', () => this.timeline.completeMs >= nowMs);
  }

  private startShipper(process: ReplicaProcess): void {
    const { timeline } = this;
    startShipper(process, this.loop, this.bucket, this.plan, {
      onComplete: (sinceMs) => (timeline.completeMs = Math.max(timeline.completeMs, sinceMs)),
      onGap: () => this.plan.isHealthy && this.report('gap', 'the log was compacted before a healthy backup had stored it'),
      // Nothing deletes objects or forks the cluster.
      onFailure: (message) => /are missing from|has not made/.test(message) && this.report('verification', `false alarm: ${message}`),
    });
  }
}
