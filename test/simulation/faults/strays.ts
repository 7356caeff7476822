import type { EngineStatus } from '@grove/engine';
import { engineOptionsOf } from '../environment/engine-options';
import { Phase, type EventQueue } from '../environment/event-queue';
import type { SimulationPlan } from '../plan';
import { engineFactory } from '../planted/planted-faults';
import type { SeededRandom } from '@grove/test-kit';
import { SimulatedDisk, UNOBSERVED } from '../environment/simulated-disk';
import type { SimulatedNetwork } from '../environment/simulated-network';
import { SimulatedReplica, type ReplicaListener } from '../environment/simulated-replica';
import type { Trace } from '../trace';
import type { Report } from '../violation';

/**
 * Maximum number of stray processes (replicas started by mistake) that run at once. More would add no test coverage and would cost time,
 * because each one polls the cluster continuously.
 */
const MAX_CONCURRENT_STRAYS = 2;
const FIRST_PORT = 9_000;

/**
 * Starts stray processes: replicas started by mistake on another machine, with an existing replica's ID and an empty data directory. Some
 * are stopped after a while and others run to the end. A stray must never become a member or serve clients (see
 * `invariants/stray-volumes.ts`).
 */
export class Strays implements ReplicaListener {
  started = 0;
  /** Maps each stray process's incarnation (the ID of its data directory) to the replica ID that the process used. */
  readonly volumes = new Map<string, number>();
  private readonly running = new Set<SimulatedReplica>();

  constructor(
    private readonly plan: SimulationPlan,
    private readonly queue: EventQueue,
    private readonly random: SeededRandom,
    private readonly network: SimulatedNetwork,
    private readonly replicas: readonly SimulatedReplica[],
    private readonly report: Report,
    private readonly trace: Trace,
    /**
     * Reports that a replica is impaired until `untilMs`. It is called when a stray process (a replica started by mistake) disconnects,
     * because peers then assume that the real replica with the same ID has disconnected.
     */
    private readonly disturbed: (replica: number, untilMs: number) => void,
  ) {}

  start(original: SimulatedReplica): boolean {
    if (this.running.size >= MAX_CONCURRENT_STRAYS) return false;
    // Allow stray processes for only one replica ID at a time. If strays used the IDs of two initial members and the third member was
    // wiped, there would be a process with an empty data directory for every initial ID. Those processes could legitimately bootstrap a new
    // cluster.
    if ([...this.running].some(({ id }) => id !== original.id)) return false;
    const { queue, random } = this;
    this.started++;
    const stray = this.createStray(original, `x${original.id}:${FIRST_PORT + this.started}`);
    this.running.add(stray);
    if (this.trace.enabled) this.trace.add('operator', `starts a second replica ${original.id} by mistake at ${stray.peerAddress}`);
    this.disturbed(original.id, queue.nowMs);
    stray.start();
    if (random.chance(0.7)) {
      queue.after(random.between(300, 8_000), null, Phase.io, () => {
        this.disturbed(original.id, queue.nowMs);
        stray.crash('stray process stopped by the operator', false);
      });
    }
    return true;
  }

  onStarted(): void {}

  onEnded(stray: SimulatedReplica, reason: string): void {
    if (this.trace.enabled) this.trace.add(nameOf(stray), `exited: ${reason}`);
    this.running.delete(stray);
  }

  onStatus(stray: SimulatedReplica, status: EngineStatus): void {
    const incarnation = stray.process?.incarnation ?? '';
    if (incarnation !== '') this.volumes.set(incarnation, stray.id);
    if (status.ready) this.report('stray volumes', `a stray process with replica ID ${stray.id} is serving`);
  }

  onFatal(stray: SimulatedReplica, reason: string, error: Error | null): void {
    this.report('fatal', `${nameOf(stray)} exited with a fatal error: ${reason} ${error?.stack ?? ''}`);
  }

  onThrown(stray: SimulatedReplica, error: unknown): void {
    this.report('exception', `${nameOf(stray)}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  }

  onLog(stray: SimulatedReplica, level: string, message: string, fields: string): void {
    if (this.trace.enabled) this.trace.add(nameOf(stray), `${level}: ${message} ${fields}`);
  }

  /**
   * Creates a stray process (a replica started by mistake). Its member list has the correct addresses for all other replicas. For its own
   * ID, the list has either its own address or the real replica's address.
   */
  private createStray({ id, peerAddress }: SimulatedReplica, address: string): SimulatedReplica {
    const { plan, queue, random, network, replicas } = this;
    const own = random.chance(0.5) ? address : peerAddress;
    const members = replicas.map((each) => ({
      id: each.id,
      peerAddress: each.id === id ? own : each.peerAddress,
      clientAddress: `r${each.id}:7410`,
    }));
    const options = { ...engineOptionsOf(plan, id, members), joinsOnly: random.chance(0.5) };
    const disk = new SimulatedDisk(queue, random.fork(), plan.disk, UNOBSERVED);
    const clock = { rate: 1, wallOffsetMs: 0 };
    const createStray = new SimulatedReplica(
      id,
      disk,
      queue,
      network,
      random.fork(),
      clock,
      () => options,
      engineFactory(plan.planted),
      this,
    );
    createStray.peerAddress = address;
    return createStray;
  }
}

function nameOf({ id, peerAddress }: SimulatedReplica): string {
  return `r${id} at ${peerAddress}`;
}
