import {
  Engine,
  beginRecoveredCluster,
  readDataDir,
  type EngineApi,
  type EngineOptions,
  type EnginePorts,
  type EngineStatus,
  type RescuedDataDir,
  type RescuedState,
  type UnaryCall,
} from '@grove/engine';
import type { SeededRandom } from '@grove/test-kit';
import { encodeOperation, type Operation } from '@grove/wire';
import { decodeAnswer, type UnaryResponse } from '../clients/unary-response';
import type { ReplicaClockPlan, SimulationPlan } from '../plan';
import { memberOf } from './engine-options';
import type { RunLoop } from './run-loop';
import { SimulatedDisk, UNOBSERVED, type DurableObserver } from './simulated-disk';
import { SimulatedNetwork, type NetworkObserver } from './simulated-network';
import { SimulatedReplica, type ReplicaListener } from './simulated-replica';

export const SESSIONLESS = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 };

type ClusterPlan = Pick<SimulationPlan, 'replicas' | 'network' | 'disk'> & Partial<Pick<SimulationPlan, 'clocks'>>;

/**
 * The network and replicas of a scenario. It traces the replicas, and reports their fatal errors and exceptions as violations. A subclass
 * calls `createReplica` for each of `ids`. Pinned seeds depend on the order of the random draws here.
 */
export abstract class SimulatedCluster<Plan extends ClusterPlan = SimulationPlan> implements ReplicaListener {
  readonly network: SimulatedNetwork;
  readonly ids: readonly number[];
  /** Replica `id` is at index `id - 1`. */
  readonly replicas: SimulatedReplica[] = [];
  protected readonly members: EngineOptions['initialMembers'];
  private isStopped = false;

  constructor(
    readonly loop: RunLoop,
    readonly random: SeededRandom,
    readonly plan: Plan,
  ) {
    this.network = new SimulatedNetwork(loop.queue, random.fork(), plan.network, { onSend: (...message) => this.onSend?.(...message) });
    this.ids = Array.from({ length: plan.replicas }, (_, at) => at + 1);
    this.members = this.ids.map(memberOf);
    loop.describeState = () => this.describe();
  }

  /** Returns the options for the next start of a replica. */
  protected abstract options(id: number): EngineOptions;

  protected onSend?(...message: Parameters<NetworkObserver['onSend']>): void;

  protected createEngine(options: EngineOptions, ports: EnginePorts): EngineApi {
    return new Engine(options, ports);
  }

  protected clockOf(id: number): ReplicaClockPlan {
    return this.plan.clocks?.[id - 1] ?? { rate: 1, wallOffsetMs: this.random.between(-50, 50) };
  }

  /** Creates a stopped replica with an empty disk, in place of any earlier replica with this ID. */
  createReplica(id: number, observer: DurableObserver = UNOBSERVED): SimulatedReplica {
    const { loop, random, network } = this;
    const disk = new SimulatedDisk(loop.queue, random.fork(), this.plan.disk, observer);
    const clock = this.clockOf(id);
    const options = (): EngineOptions => this.options(id);
    const replica = new SimulatedReplica(id, disk, loop.queue, network, random.fork(), clock, options, this.createEngine.bind(this), this);
    this.replicas[id - 1] = replica;
    return replica;
  }

  replica(id: number): SimulatedReplica {
    const replica = this.replicas[id - 1];
    if (replica === undefined) throw new RangeError(`no replica ${id}`);
    return replica;
  }

  get leader(): SimulatedReplica | undefined {
    return this.replicas.find(({ status }) => status?.role === 'leader');
  }

  start(): void {
    this.isStopped = false;
    for (const replica of this.replicas) replica.start();
  }

  /** Crashes all replicas. Until the next `start`, the end of a fault restarts none of them. */
  stop(isPowerLoss: () => boolean): void {
    this.isStopped = true;
    for (const replica of this.replicas) replica.crash('the whole cluster fails', isPowerLoss());
  }

  /** Injects a fault, and resolves after it has ended. */
  async impair(victim: SimulatedReplica, fault: 'crash' | 'pause' | 'isolate' | 'hang', durationMs: number): Promise<void> {
    const { loop, network } = this;
    loop.trace.add('world', `fault of r${victim.id} for ${Math.round(durationMs)} ms: ${fault}`);
    const links = this.ids.filter((id) => id !== victim.id).flatMap((id) => [[id, victim.id] as const, [victim.id, id] as const]);
    if (fault === 'crash') victim.crash('a crash', this.random.chance(0.5));
    else if (fault === 'pause') victim.pause(durationMs);
    else if (fault === 'hang') victim.disk.hangsUntilMs = loop.nowMs + durationMs;
    else for (const [from, to] of links) network.block(from, to);
    await loop.pause(durationMs);
    if (fault === 'isolate') for (const [from, to] of links) network.unblock(from, to);
    if (fault === 'crash' && !this.isStopped) victim.start();
  }

  /** Calls `action` in the replica's event loop, unless the replica is down. */
  withEngine({ process }: SimulatedReplica, action: (engine: EngineApi) => void): void {
    this.loop.after(0, process, () => {
      if (process?.engine) action(process.engine);
    });
  }

  /** Makes a unary call, by default without a session. `done` is not called if the replica is down. */
  call(replica: SimulatedReplica, operation: Operation, done?: (response: UnaryResponse) => void, fields: Partial<UnaryCall> = {}): void {
    const call = { ...SESSIONLESS, ...fields, operation: encodeOperation(operation) };
    this.withEngine(replica, (engine) => engine.call(call, (bytes) => done?.(decodeAnswer(bytes))));
  }

  /** Reads the data directory of a stopped replica for a recovery. */
  async readDataDir(replica: SimulatedReplica): Promise<RescuedDataDir> {
    const rescued = await this.work<RescuedDataDir>(replica, (ports, done) => readDataDir(this.options(replica.id), ports, () => {}, done));
    replica.crash('finished reading the data directory', false);
    return rescued;
  }

  /** Writes the first data directory of a recovered cluster. */
  async beginRecovered(replica: SimulatedReplica, state: RescuedState): Promise<{ readonly firstZxid: number; readonly wallMs: number }> {
    let wallMs = 0;
    const firstZxid = await this.work<number>(replica, (ports, done) => {
      wallMs = ports.clock.wallMs();
      beginRecoveredCluster(this.options(replica.id), ports, state, done);
    });
    replica.crash('finished writing the data directory', true);
    return { firstZxid, wallMs };
  }

  private work<T>(replica: SimulatedReplica, step: (ports: EnginePorts, done: (error: Error | null, result: T | null) => void) => void) {
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const done = (error: Error | null, result: T | null): void =>
      this.loop.after(0, null, () => (error === null && result !== null ? resolve(result) : reject(error)));
    replica.work((ports) => step(ports, done));
    return promise;
  }

  describe(): string {
    const describe = (status: EngineStatus | null): string =>
      status === null ? 'down' : `${status.role} term ${status.term} applied ${status.appliedIndex}${status.ready ? '' : ' not ready'}`;
    return this.replicas.map(({ id, status }) => `r${id} ${describe(status)}`).join('; ');
  }

  onStarted({ id }: SimulatedReplica): void {
    this.loop.trace.add(`r${id}`, 'starts');
  }

  onEnded({ id }: SimulatedReplica, reason: string): void {
    this.loop.trace.add(`r${id}`, `exited: ${reason}`);
  }

  onStatus({ id }: SimulatedReplica, { role, term, commitIndex, appliedIndex }: EngineStatus): void {
    const { trace } = this.loop;
    if (trace.enabled) trace.add(`r${id}`, `${role} of term ${term}, commit ${commitIndex}, applied ${appliedIndex}`);
  }

  onLog({ id }: SimulatedReplica, level: string, message: string, fields: string): void {
    this.loop.trace.add(`r${id}`, `${level}: ${message} ${fields}`);
  }

  onFatal({ id }: SimulatedReplica, reason: string, error: Error | null): void {
    this.loop.report('fatal', `replica ${id} exited: ${reason}: ${error?.stack ?? ''}`);
  }

  onThrown({ id }: SimulatedReplica, error: unknown): void {
    this.loop.report('exception', `replica ${id}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  }
}
