import type { EngineOptions, EngineStatus, PeerChannel } from '@grove/engine';
import { SeededRandom } from '@grove/test-kit';
import { EntryKind, ErrorCode, visitBlockBody, type ImportBatch } from '@grove/wire';
import { DurableLog, bodyOfBlock, type DurableBlock, type LogListener } from '../environment/durable-log';
import { durableCopyOf, internalsOf } from '../environment/engine-internals';
import { engineOptionsOf } from '../environment/engine-options';
import { JournalOverlay } from '../environment/journal-overlay';
import { PeerMessages } from '../environment/peer-messages';
import { RunLoop } from '../environment/run-loop';
import { SESSIONLESS, SimulatedCluster } from '../environment/simulated-cluster';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { ResponseAfterCommit } from '../invariants/response-after-commit';
import { CommitRule } from '../invariants/commit-rule';
import { CommittedLog } from '../invariants/committed-log';
import { ElectionSafety } from '../invariants/election-safety';
import { SUPERUSER } from '../invariants/final-state';
import { FrozenSessions } from '../invariants/frozen-sessions';
import { ImportedState } from '../invariants/imported-state';
import { LeaderCompleteness } from '../invariants/leader-completeness';
import { LogMatching } from '../invariants/log-matching';
import { StateDigests } from '../invariants/state-digests';
import { planOf } from '../plan';
import { ImportSource, ZXIDS_PER_EPOCH } from './import-source';

const BATCHES = 40;
const ATTEMPT_MS = 700;
const SETTLED_MS_MAX = 60_000;
const CALL = { ...SESSIONLESS, caller: { identities: [SUPERUSER] } };
const RETRIED_CODES: readonly number[] = [ErrorCode.CONNECTIONLOSS, ErrorCode.OPERATIONTIMEOUT, ErrorCode.OUTCOMEUNKNOWN];

export interface ImportRunStats {
  readonly skips: number;
  /** Number of skips that reached a disk but were never committed. */
  readonly skipsLost: number;
  readonly retries: number;
  readonly elections: number;
  readonly snapshotInstalls: number;
  readonly sessions: number;
  readonly frozenSessions: number;
}

/**
 * Simulates a migration from ZooKeeper. Batches are imported while replicas crash, pause and are partitioned, and the leader is often hit
 * just as it skips indexes. The faults continue through a return to ZooKeeper, and until the imported sessions have expired. Throws if an invariant is violated.
 */
export class ImportRun extends SimulatedCluster implements LogListener {
  private readonly source = new ImportSource(this.random.fork());
  private readonly messages = new PeerMessages({ onVoteGranted: () => {}, onSnapshotInstalled: () => this.snapshotInstalls++ });
  private readonly logs = new Map<number, DurableLog>();
  private readonly durableSkips = new Set<number>();
  /** The checksum of the last skip block that a leader sent. */
  private lastSkipSent = 0;
  private isDisturbing = true;
  private isFinishing = false;
  /** The newest run. A delayed copy of an earlier run's batch is rightly refused. */
  private runId = 1;
  private retries = 0;
  private snapshotInstalls = 0;

  private readonly report = this.loop.report;
  private readonly committed = new CommittedLog(this.report, (block) => this.onCommitted(block));
  private readonly elections = new ElectionSafety(this.report);
  private readonly logMatching = new LogMatching(this.report);
  private readonly completeness = new LeaderCompleteness(this.report, this.committed);
  private readonly commitRule = new CommitRule(this.report);
  private readonly digests = new StateDigests(this.report);
  private readonly answers = new ResponseAfterCommit(this.report, this.logs, () => Math.floor(this.plan.replicas / 2) + 1);
  private readonly frozen = new FrozenSessions(this.report);
  private readonly imported = new ImportedState(this.report, this.source);

  constructor(seed: number, isTraced: boolean) {
    const random = new SeededRandom(seed, 12);
    const log = { snapshotEveryEntries: random.pick([5, 20, 1_000_000]), logKeepEntries: random.below(10) };
    super(new RunLoop(isTraced, { waitMsMax: SETTLED_MS_MAX, pollMs: 10 }), random, { ...planOf(seed), smallBounds: false, ...log });
    for (const id of this.ids) {
      const durable = new DurableLog(id, this);
      this.logs.set(id, durable);
      this.createReplica(id, new JournalOverlay(durable));
    }
  }

  async run(): Promise<ImportRunStats> {
    const { loop, random, replicas } = this;
    this.start();
    await loop.until('the cluster is ready', () => replicas.every(({ status }) => status?.ready === true && status.featureLevel >= 5));
    const disturb = (): void => this.disturb((random.chance(0.5) ? this.leader : undefined) ?? random.pick(replicas));
    void loop.repeat(random, this.plan.faultEveryMs, () => this.isDisturbing, disturb);
    for (let sequence = 1; sequence <= BATCHES; sequence += 1) {
      await this.loop.pause(this.random.exponential(150));
      const changes = this.source.advance();
      this.isFinishing = sequence === BATCHES;
      await this.send({ runId: 1, sequence, sourceZxid: this.source.zxid, changes, finish: this.isFinishing });
    }
    await this.loop.pause(this.random.between(0, 5_000));
    if (this.random.chance(0.7)) await this.freezeAndResume();
    this.isDisturbing = false;
    await this.loop.until('the imported sessions have expired on every replica', () => this.isSettled());
    this.replaceDataDirectory();
    await this.loop.until('the replica without data is a voter again', () => this.isSettled());
    const skips = this.committed.blocks.filter(({ type }) => type === 'skip').length;
    const { retries, snapshotInstalls, durableSkips, elections, source } = this;
    return {
      skips,
      skipsLost: durableSkips.size - skips,
      retries,
      elections: elections.elections,
      snapshotInstalls,
      sessions: source.sessions.size,
      frozenSessions: this.frozen.count,
    };
  }

  /** Begins a return to ZooKeeper. Then cancels it, or completes it and switches to Grove again. */
  private async freezeAndResume(): Promise<void> {
    this.runId += 1;
    const batch = { runId: this.runId, sourceZxid: 0, changes: [], finish: false };
    await this.send({ ...batch, sequence: 1, exportStep: 'claim' });
    await this.send({ ...batch, sequence: 2, exportStep: 'freeze' });
    await this.loop.pause(this.random.between(0, 10_000));
    const isCancelled = this.random.chance(0.5);
    await this.send({ ...batch, sequence: 3, exportStep: isCancelled ? 'cancel' : 'handOver' });
    if (!isCancelled) await this.send({ ...batch, sequence: 4, finish: true });
    await this.loop.pause(this.random.between(0, 5_000));
  }

  /** Sends a batch to random replicas until one confirms it. Abandoned attempts may still be applied later. */
  private async send(batch: ImportBatch): Promise<void> {
    this.loop.trace.add('importer', `sends batch ${batch.sequence} of run ${batch.runId}`);
    let isConfirmed = false;
    const attempt = (): void => {
      if (isConfirmed) return;
      const replica = this.random.pick(this.replicas);
      this.withEngine(replica, (engine) => {
        engine.importState(CALL, batch, (result) => {
          if (result.ok) this.onConfirmed(replica, batch, result.value.zxid);
          else if (batch.runId === this.runId && !RETRIED_CODES.includes(result.code))
            this.report('import', `batch ${batch.sequence} failed: ${result.message}`);
          isConfirmed ||= result.ok;
        });
      });
      this.loop.after(ATTEMPT_MS, null, () => {
        if (!isConfirmed) this.retries += 1;
        attempt();
      });
    };
    attempt();
    await this.loop.until(`batch ${batch.sequence} is confirmed`, () => isConfirmed);
  }

  private onConfirmed(replica: SimulatedReplica, { sequence, sourceZxid }: ImportBatch, zxid: number): void {
    const { status } = replica;
    if (zxid <= sourceZxid) this.report('import', `batch ${sequence} got zxid ${zxid}, which is not above ${sourceZxid}`);
    // A response is sent before the rest of its block has been applied.
    if (status !== null) this.answers.onAnswer(replica, { appliedIndex: status.digestZxid, commitIndex: status.commitIndex }, zxid);
  }

  private onCommitted(block: DurableBlock): void {
    if (block.type !== 'entries' || this.isFinishing) return;
    visitBlockBody(bodyOfBlock(block), block.lastIndex - block.firstIndex + 1, {
      onTime: () => {},
      onEntry: (_origin, { kind }) => {
        if (kind === EntryKind.sessionExpire) this.report('import', 'the leader proposed to expire a session during the import');
      },
    });
  }

  private disturb(replica: SimulatedReplica): void {
    const { random } = this;
    const kind = random.below(5);
    if (kind === 0) replica.crash('a crash', random.chance(0.5));
    else if (kind === 1) replica.pause(random.between(100, 2_000));
    else if (kind === 2 && replica.process !== null) replica.process.endsAfterEffects = random.below(40);
    else this.isolate(replica);
  }

  /** Sometimes isolates a leader as it sends a new skip block, so that the block reaches only its own disk. */
  private isolateIfSkipping(replica: SimulatedReplica): void {
    const raft = internalsOf(replica)?.raft;
    if (raft?.role !== 'leader' || raft.lastIndex % ZXIDS_PER_EPOCH !== 0) return;
    const { chain } = raft.lastPosition;
    if (chain !== this.lastSkipSent && this.isDisturbing && this.random.chance(0.3)) this.isolate(replica);
    this.lastSkipSent = chain;
  }

  private isolate(replica: SimulatedReplica): void {
    const others = this.replicas.filter((other) => other !== replica).map(({ id }) => id);
    for (const id of others) this.network.swallow(replica.id, id);
    this.loop.after(this.random.between(300, 2_500), null, () => {
      for (const id of others) this.network.endSwallow(replica.id, id);
    });
  }

  private replaceDataDirectory(): void {
    const replica = this.random.pick(this.replicas);
    replica.crash('a crash before data loss', true);
    replica.disk.wipe();
  }

  private isSettled(): boolean {
    for (const { process } of this.replicas) if (process !== null) process.endsAfterEffects = null;
    const states = this.replicas.map(({ status }) => status);
    const isVoter = (replica: SimulatedReplica): boolean => internalsOf(replica)?.raft.canVote === true;
    return (
      this.replicas.every(isVoter) &&
      states.every((state) => state?.ready === true && state.importPhase === 'finished' && state.sessions === 0) &&
      states.every((state) => state?.appliedIndex === states[0]?.appliedIndex)
    );
  }

  protected options(id: number): EngineOptions {
    return engineOptionsOf(this.plan, id, this.members);
  }

  protected override onSend(from: number, to: number, channel: PeerChannel, bytes: Uint8Array): void {
    this.messages.onSend(from, to, channel, bytes);
    if (channel === 'append') this.isolateIfSkipping(this.replica(from));
  }

  override onStarted(replica: SimulatedReplica): void {
    super.onStarted(replica);
    this.committed.forget(replica.id);
    this.commitRule.forget(replica.id);
  }

  override onEnded(replica: SimulatedReplica, reason: string): void {
    super.onEnded(replica, reason);
    this.loop.after(this.random.between(10, 2_000), null, () => replica.start());
  }

  override onStatus(replica: SimulatedReplica, status: EngineStatus): void {
    super.onStatus(replica, status);
    const { role, term, commitIndex, appliedIndex, digestZxid, digest } = status;
    const { id } = replica;
    const log = this.logs.get(id);
    const tree = internalsOf(replica)?.tree;
    if (log === undefined || tree === undefined) return;
    const applied = durableCopyOf(replica, this.logs, appliedIndex);
    if (applied !== undefined) this.committed.onApplied(id, term, applied, appliedIndex);
    this.commitRule.onState(id, role, term, commitIndex, log);
    if (role === 'leader' && this.elections.onLeader(id, term)) this.completeness.onElected(id, term, log);
    if (digestZxid > 0) this.digests.onApplied(id, digestZxid, digest);
    this.imported.onState(id, tree, this.loop.nowMs);
    this.frozen.onState(id, tree, this.loop.nowMs);
  }

  onDurableLogChanged(id: number, log: DurableLog, added: readonly DurableBlock[]): void {
    this.logMatching.onAdded(id, log, added);
    for (const { type, chain } of added) {
      if (type !== 'skip' || this.durableSkips.has(chain)) continue;
      this.durableSkips.add(chain);
      if (this.isDisturbing && this.random.chance(0.5)) this.loop.after(0, null, () => this.disturb(this.replica(id)));
    }
  }

  onTruncated(): void {}

  override onLog(replica: SimulatedReplica, level: string, message: string, fields: string): void {
    super.onLog(replica, level, message, fields);
    if (level === 'error') this.report('errors', `replica ${replica.id}: ${message} ${fields}`);
  }
}
