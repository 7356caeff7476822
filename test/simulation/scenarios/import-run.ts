import type { EngineStatus } from '@grove/engine';
import { SeededRandom } from '@grove/test-kit';
import { EntryKind, ErrorCode, visitBlockBody, type ImportBatch } from '@grove/wire';
import { DurableLog, bodyOfBlock, type DurableBlock, type LogListener } from '../environment/durable-log';
import { durableCopyOf, internalsOf } from '../environment/engine-internals';
import { engineOptionsOf } from '../environment/engine-options';
import { EventQueue, Phase } from '../environment/event-queue';
import { JournalOverlay } from '../environment/journal-overlay';
import { PeerMessages } from '../environment/peer-messages';
import { SimulatedDisk } from '../environment/simulated-disk';
import { SimulatedNetwork } from '../environment/simulated-network';
import { SimulatedReplica, type ReplicaListener } from '../environment/simulated-replica';
import { withTrace } from '../environment/traced-listener';
import { AnswerAfterCommit } from '../invariants/answer-after-commit';
import { CommitRule } from '../invariants/commit-rule';
import { CommittedLog } from '../invariants/committed-log';
import { ElectionSafety } from '../invariants/election-safety';
import { SUPERUSER } from '../invariants/final-state';
import { FrozenSessions } from '../invariants/frozen-sessions';
import { ImportedState } from '../invariants/imported-state';
import { LeaderCompleteness } from '../invariants/leader-completeness';
import { LogMatching } from '../invariants/log-matching';
import { StateDigests } from '../invariants/state-digests';
import { planOf, type SimulationPlan } from '../plan';
import { engineFactory } from '../planted/planted-faults';
import { Trace } from '../trace';
import { ViolationError } from '../violation';
import { ImportSource, ZXIDS_PER_EPOCH } from './import-source';

const BATCHES = 40;
const ATTEMPT_MS = 700;
const SETTLED_MS_MAX = 60_000;
const CALL = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0, caller: { identities: [SUPERUSER] } };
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
export class ImportRun implements ReplicaListener, LogListener {
  readonly trace: Trace;
  private readonly queue = new EventQueue();
  private readonly random: SeededRandom;
  private readonly plan: SimulationPlan;
  private readonly network: SimulatedNetwork;
  private readonly source: ImportSource;
  private readonly replicas: SimulatedReplica[];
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
  private violation: ViolationError | null = null;

  private readonly report = (invariant: string, message: string): void => {
    this.violation ??= new ViolationError(invariant, `at ${Math.round(this.queue.nowMs)} ms: ${message}`);
  };
  private readonly committed = new CommittedLog(this.report, (block) => this.onCommitted(block));
  private readonly elections = new ElectionSafety(this.report);
  private readonly logMatching = new LogMatching(this.report);
  private readonly completeness = new LeaderCompleteness(this.report, this.committed);
  private readonly commitRule = new CommitRule(this.report);
  private readonly digests = new StateDigests(this.report);
  private readonly answers = new AnswerAfterCommit(this.report, this.logs, () => Math.floor(this.plan.replicas / 2) + 1);
  private readonly frozen = new FrozenSessions(this.report);
  private readonly imported: ImportedState;

  constructor(seed: number, isTraced = false) {
    this.trace = new Trace(isTraced, () => this.queue.nowMs);
    this.random = new SeededRandom(seed, 12);
    const snapshotEveryEntries = this.random.pick([5, 20, 1_000_000]);
    this.plan = { ...planOf(seed), smallBounds: false, snapshotEveryEntries, logKeepEntries: this.random.below(10) };
    const messages = new PeerMessages({ onVoteGranted: () => {}, onSnapshotInstalled: () => this.snapshotInstalls++ });
    this.network = new SimulatedNetwork(this.queue, this.random.fork(), this.plan.network, {
      onSend: (from, to, channel, bytes) => {
        messages.onSend(from, to, channel, bytes);
        if (channel === 'append') this.isolateIfSkipping(from);
      },
    });
    this.source = new ImportSource(this.random.fork());
    this.imported = new ImportedState(this.report, this.source);
    this.replicas = Array.from({ length: this.plan.replicas }, (_, at) => this.createReplica(at + 1));
  }

  run(): ImportRunStats {
    for (const replica of this.replicas) replica.start();
    this.await('the cluster is ready', () => this.replicas.every(({ status }) => status?.ready === true && status.featureLevel >= 5));
    this.scheduleFault();
    for (let sequence = 1; sequence <= BATCHES; sequence += 1) {
      this.advance(this.random.exponential(150));
      const changes = this.source.advance();
      this.isFinishing = sequence === BATCHES;
      this.send({ runId: 1, sequence, sourceZxid: this.source.zxid, changes, finish: this.isFinishing });
    }
    this.advance(this.random.between(0, 5_000));
    if (this.random.chance(0.7)) this.freezeAndResume();
    this.isDisturbing = false;
    this.await('the imported sessions have expired on every replica', () => this.isSettled());
    this.replaceDataDirectory();
    this.await('the replica without data is a voter again', () => this.isSettled());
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
  private freezeAndResume(): void {
    this.runId += 1;
    const batch = { runId: this.runId, sourceZxid: 0, changes: [], finish: false };
    this.send({ ...batch, sequence: 1, exportStep: 'claim' });
    this.send({ ...batch, sequence: 2, exportStep: 'freeze' });
    this.advance(this.random.between(0, 10_000));
    const isCancelled = this.random.chance(0.5);
    this.send({ ...batch, sequence: 3, exportStep: isCancelled ? 'cancel' : 'handOver' });
    if (!isCancelled) this.send({ ...batch, sequence: 4, finish: true });
    this.advance(this.random.between(0, 5_000));
  }

  /** Sends a batch to random replicas until one confirms it. Abandoned attempts may still be applied later. */
  private send(batch: ImportBatch): void {
    this.trace.add('importer', `sends batch ${batch.sequence} of run ${batch.runId}`);
    let isConfirmed = false;
    const attempt = (): void => {
      if (isConfirmed) return;
      const replica = this.random.pick(this.replicas);
      const { process } = replica;
      if (process !== null) {
        this.queue.after(0, process, Phase.io, () => {
          process.engine?.importState(CALL, batch, (result) => {
            if (result.ok) this.onConfirmed(replica, batch, result.value.zxid);
            else if (batch.runId === this.runId && !RETRIED_CODES.includes(result.code))
              this.report('import', `batch ${batch.sequence} failed: ${result.message}`);
            isConfirmed ||= result.ok;
          });
        });
      }
      this.queue.after(ATTEMPT_MS, null, Phase.io, () => {
        if (!isConfirmed) this.retries += 1;
        attempt();
      });
    };
    attempt();
    this.await(`batch ${batch.sequence} is confirmed`, () => isConfirmed);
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

  private scheduleFault(): void {
    this.queue.after(this.random.exponential(this.plan.faultEveryMs), null, Phase.io, () => {
      if (!this.isDisturbing) return;
      const leader = this.replicas.find(({ status }) => status?.role === 'leader');
      this.disturb(leader !== undefined && this.random.chance(0.5) ? leader : this.random.pick(this.replicas));
      this.scheduleFault();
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
  private isolateIfSkipping(id: number): void {
    const replica = this.replicas[id - 1];
    const raft = replica === undefined ? undefined : internalsOf(replica)?.raft;
    if (replica === undefined || raft?.role !== 'leader' || raft.lastIndex % ZXIDS_PER_EPOCH !== 0) return;
    const { chain } = raft.lastPosition;
    if (chain !== this.lastSkipSent && this.isDisturbing && this.random.chance(0.3)) this.isolate(replica);
    this.lastSkipSent = chain;
  }

  private isolate(replica: SimulatedReplica): void {
    const others = this.replicas.filter((other) => other !== replica).map(({ id }) => id);
    for (const id of others) this.network.swallow(replica.id, id);
    this.queue.after(this.random.between(300, 2_500), null, Phase.io, () => {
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

  private createReplica(id: number): SimulatedReplica {
    const { plan, queue, random, network } = this;
    const log = new DurableLog(id, this);
    this.logs.set(id, log);
    const disk = new SimulatedDisk(queue, random.fork(), plan.disk, new JournalOverlay(log));
    const members = plan.clocks.map((_, at) => ({ id: at + 1, peerAddress: `r${at + 1}:7420`, clientAddress: `r${at + 1}:7410` }));
    const options = engineOptionsOf(plan, id, members);
    const clock = plan.clocks[id - 1] ?? { rate: 1, wallOffsetMs: 0 };
    return new SimulatedReplica(
      id,
      disk,
      queue,
      network,
      random.fork(),
      clock,
      () => options,
      engineFactory(null),
      withTrace(this, this.trace),
    );
  }

  private advance(forMs: number): void {
    const untilMs = this.queue.nowMs + forMs;
    while (this.violation === null && this.queue.step(untilMs));
    if (this.violation !== null) throw this.violation;
    this.queue.nowMs = untilMs;
  }

  private await(description: string, isSo: () => boolean): void {
    for (const untilMs = this.queue.nowMs + SETTLED_MS_MAX; !isSo(); this.advance(10)) {
      if (this.queue.nowMs < untilMs) continue;
      this.report('liveness', `timed out waiting until ${description}; ${JSON.stringify(this.replicas.map(({ status }) => status))}`);
    }
  }

  onStarted({ id }: SimulatedReplica): void {
    this.committed.forget(id);
    this.commitRule.forget(id);
  }

  onEnded(replica: SimulatedReplica): void {
    this.queue.after(this.random.between(10, 2_000), null, Phase.io, () => replica.start());
  }

  onStatus(replica: SimulatedReplica, { role, term, commitIndex, appliedIndex, digestZxid, digest }: EngineStatus): void {
    const { id } = replica;
    const log = this.logs.get(id);
    const tree = internalsOf(replica)?.tree;
    if (log === undefined || tree === undefined) return;
    const applied = durableCopyOf(replica, this.logs, appliedIndex);
    if (applied !== undefined) this.committed.onApplied(id, term, applied, appliedIndex);
    this.commitRule.onState(id, role, term, commitIndex, log);
    if (role === 'leader' && this.elections.onLeader(id, term)) this.completeness.onElected(id, term, log);
    if (digestZxid > 0) this.digests.onApplied(id, digestZxid, digest);
    this.imported.onState(id, tree, this.queue.nowMs);
    this.frozen.onState(id, tree, this.queue.nowMs);
  }

  onDurableLogChanged(id: number, log: DurableLog, added: readonly DurableBlock[]): void {
    this.logMatching.onAdded(id, log, added);
    for (const { type, chain } of added) {
      if (type !== 'skip' || this.durableSkips.has(chain)) continue;
      this.durableSkips.add(chain);
      const replica = this.replicas[id - 1];
      if (replica !== undefined && this.isDisturbing && this.random.chance(0.5))
        this.queue.after(0, null, Phase.io, () => this.disturb(replica));
    }
  }

  onTruncated(): void {}

  onLog({ id }: SimulatedReplica, level: string, message: string, fields: string): void {
    if (level === 'error') this.report('errors', `replica ${id}: ${message} ${fields}`);
  }

  onFatal({ id }: SimulatedReplica, reason: string, error: Error | null): void {
    this.report('fatal', `replica ${id}: ${reason} ${error?.stack ?? ''}`);
  }

  onThrown({ id }: SimulatedReplica, error: unknown): void {
    this.report('exception', `replica ${id}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  }
}
