import { Engine, defaultEngineOptions, type EngineOptions, type EngineStatus } from '@grove/engine';
import type { SeededRandom } from '@grove/test-kit';
import { encodeOperation, type Operation } from '@grove/wire';
import { decodeAnswer } from '../clients/unary-response';
import { Phase, type EventQueue } from '../environment/event-queue';
import { SimulatedDisk, type DurableObserver } from '../environment/simulated-disk';
import { SimulatedNetwork } from '../environment/simulated-network';
import { SimulatedReplica, type EngineFactory, type ReplicaListener } from '../environment/simulated-replica';
import { StateDigests } from '../invariants/state-digests';
import type { Trace } from '../trace';
import type { Report } from '../violation';
import { CommitTimes } from './commit-times';
import type { TimelinessPlan } from './timeliness-plan';

const noop = (): void => {};
const UNOBSERVED: DurableObserver = {
  onDurablePut: noop,
  onDurableDelete: noop,
  onDurableBatch: noop,
  onDurableJournal: noop,
  onWiped: noop,
};
const SESSIONLESS = {
  sessionId: 0,
  sessionSecret: new Uint8Array(0),
  linearizable: false,
  minZxid: 0,
  caller: { identities: ['ip:10.0.4.2'] },
};

/** The replicas of the timeliness scenario, with the default settings. */
export class TimelinessCluster implements ReplicaListener {
  readonly network: SimulatedNetwork;
  readonly replicas: readonly SimulatedReplica[];
  readonly commits = new CommitTimes();
  /** The highest term in which a leader was elected. */
  term = 0;
  private readonly digests: StateDigests;

  constructor(
    plan: TimelinessPlan,
    private readonly queue: EventQueue,
    random: SeededRandom,
    private readonly trace: Trace,
    private readonly report: Report,
    private readonly onExit: () => void,
  ) {
    this.digests = new StateDigests(report);
    this.network = new SimulatedNetwork(queue, random.fork(), plan.network, { onSend: noop });
    const ids = Array.from({ length: plan.replicas }, (_, at) => at + 1);
    const initialMembers = ids.map((id) => ({ id, peerAddress: `r${id}:7420`, clientAddress: `r${id}:7410` }));
    const createEngine: EngineFactory = (options, ports) => new Engine(options, ports);
    this.replicas = ids.map((id) => {
      const disk = new SimulatedDisk(queue, random.fork(), plan.disk, UNOBSERVED);
      const clock = { rate: random.between(0.999, 1.001), wallOffsetMs: 0 };
      const options = (): EngineOptions => ({ ...defaultEngineOptions, form: true, replica: id, initialMembers });
      return new SimulatedReplica(id, disk, queue, this.network, random.fork(), clock, options, createEngine, this);
    });
  }

  get leader(): SimulatedReplica | undefined {
    return this.replicas.find(({ status }) => status?.role === 'leader' && status.term === this.term);
  }

  get isReady(): boolean {
    return this.leader !== undefined && this.replicas.every(({ status }) => status?.ready === true);
  }

  /** Makes a unary call without a session. `done` is not called if the replica is down. */
  call({ process }: SimulatedReplica, operation: Operation, done: (response: ReturnType<typeof decodeAnswer>) => void = noop): void {
    this.queue.after(0, process, Phase.io, () =>
      process?.engine?.call({ ...SESSIONLESS, operation: encodeOperation(operation) }, (bytes) => done(decodeAnswer(bytes))),
    );
  }

  describe(): string {
    const describe = (status: EngineStatus | null): string =>
      status === null ? 'down' : `${status.role} term ${status.term} applied ${status.appliedIndex}${status.ready ? '' : ' not ready'}`;
    return this.replicas.map(({ id, status }) => `r${id} ${describe(status)}`).join('; ');
  }

  onStarted({ id }: SimulatedReplica): void {
    this.trace.add(`r${id}`, 'starts');
  }

  onEnded({ id }: SimulatedReplica, reason: string): void {
    this.trace.add(`r${id}`, `exited: ${reason}`);
    this.onExit();
  }

  onStatus({ id }: SimulatedReplica, { role, term, commitIndex, appliedIndex, digestZxid, digest }: EngineStatus): void {
    if (this.trace.enabled) this.trace.add(`r${id}`, `${role} of term ${term}, commit ${commitIndex}, applied ${appliedIndex}`);
    this.commits.onApplied(appliedIndex, this.queue.nowMs);
    if (role === 'leader') this.term = Math.max(this.term, term);
    if (digestZxid > 0) this.digests.onApplied(id, digestZxid, digest);
  }

  onFatal({ id }: SimulatedReplica, reason: string, error: Error | null): void {
    this.report('fatal', `replica ${id} exited: ${reason}: ${error?.stack ?? ''}`);
  }

  onThrown({ id }: SimulatedReplica, error: unknown): void {
    this.report('exception', `replica ${id}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  }

  onLog({ id }: SimulatedReplica, level: string, message: string, fields: string): void {
    if (this.trace.enabled) this.trace.add(`r${id}`, `${level}: ${message} ${fields}`);
  }
}
