import type { EngineOptions, EngineStatus } from '@grove/engine';
import { Phase, type EventQueue } from '../environment/event-queue';
import type { SimulationPlan } from '../plan';
import { engineFactory } from '../planted/planted-faults';
import type { SeededRandom } from '@grove/test-kit';
import { SimulatedDisk, UNOBSERVED } from '../environment/simulated-disk';
import type { SimulatedNetwork } from '../environment/simulated-network';
import { SimulatedReplica, type ReplicaListener } from '../environment/simulated-replica';
import type { Trace } from '../trace';
import type { Report } from '../violation';

const AT_ONCE_MAX = 2;
const FIRST_PORT = 8_000;

/**
 * Starts replicas from copies of a live replica's data directory, as an operator who tests a backup might do. Each fault makes one or two
 * copies, which start either immediately or after a delay. The original may be running, down or partitioned at that time, and faults on the
 * original do not affect a copy. A copy must never serve clients, and must exit once it finds that the original is running at the replica's
 * registered address.
 */
export class ClonedReplicas implements ReplicaListener {
  started = 0;
  endedThemselves = 0;
  private copies = 0;
  private readonly running = new Set<SimulatedReplica>();

  constructor(
    private readonly plan: SimulationPlan,
    private readonly queue: EventQueue,
    private readonly random: SeededRandom,
    private readonly network: SimulatedNetwork,
    private readonly optionsOf: (id: number) => EngineOptions,
    private readonly replicas: readonly SimulatedReplica[],
    private readonly report: Report,
    private readonly trace: Trace,
  ) {}

  start(original: SimulatedReplica): boolean {
    const { random, queue } = this;
    const { disk } = original;
    if (
      this.running.size >= AT_ONCE_MAX ||
      disk.damaged ||
      disk.hangsUntilMs > queue.nowMs ||
      (original.process?.incarnation ?? '') === ''
    ) {
      return false;
    }
    const times = random.chance(0.3) ? 2 : 1;
    const laterMs = random.chance(0.5) ? 0 : random.between(300, 10_000);
    for (let n = 0; n < times; n++) {
      const copy = this.createClone(original);
      queue.after(laterMs + n * random.between(0, 1_000), null, Phase.io, () => this.run(copy));
    }
    return true;
  }

  /**
   * The name of a cloned replica that is still running alongside its original even though it should have exited, or null if there is none.
   */
  get lingering(): string | null {
    for (const copy of this.running) {
      const incarnation = copy.process?.incarnation ?? '';
      if (incarnation === '' || this.replicas[copy.id - 1]?.process?.incarnation !== incarnation) continue;
      if (this.knowsAnyPeerAddress(copy)) return nameOf(copy);
    }
    return null;
  }

  /**
   * Whether the cloned replica knows the current address of any peer. If all peers have moved to new addresses, the clone cannot find out
   * that it is a copy.
   */
  private knowsAnyPeerAddress({ id, status }: SimulatedReplica): boolean {
    return (
      status?.config.members.some((member) => member.id !== id && this.replicas[member.id - 1]?.peerAddress === member.peerAddress) === true
    );
  }

  onStarted(): void {}

  onEnded(copy: SimulatedReplica, reason: string): void {
    if (this.trace.enabled) this.trace.add(nameOf(copy), `exited: ${reason}`);
    this.running.delete(copy);
  }

  onStatus(copy: SimulatedReplica, status: EngineStatus): void {
    if (status.ready || status.role === 'leader')
      this.report('copies', `${nameOf(copy)} is serving as ${status.role} in term ${status.term}`);
  }

  onFatal(copy: SimulatedReplica, reason: string, error: Error | null): void {
    if (reason.startsWith('this data directory is a copy') || reason.startsWith('this data directory is older')) this.endedThemselves++;
    else this.report('fatal', `${nameOf(copy)} exited with a fatal error: ${reason} ${error?.stack ?? ''}`);
  }

  onThrown(copy: SimulatedReplica, error: unknown): void {
    this.report('exception', `${nameOf(copy)}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  }

  onLog(copy: SimulatedReplica, level: string, message: string, fields: string): void {
    if (this.trace.enabled) this.trace.add(nameOf(copy), `${level}: ${message} ${fields}`);
  }

  private run(copy: SimulatedReplica): void {
    this.started++;
    this.running.add(copy);
    if (this.trace.enabled) this.trace.add('operator', `starts a copy of the data directory of replica ${copy.id} at ${copy.peerAddress}`);
    copy.start();
  }

  private createClone({ id, disk }: SimulatedReplica): SimulatedReplica {
    const { plan, queue, random, network } = this;
    const copied = new SimulatedDisk(queue, random.fork(), plan.disk, UNOBSERVED);
    copied.copyFrom(disk);
    const clock = { rate: 1, wallOffsetMs: 0 };
    const options = (): EngineOptions => this.optionsOf(id);
    const clone = new SimulatedReplica(id, copied, queue, network, random.fork(), clock, options, engineFactory(plan.planted), this);
    clone.peerAddress = `copy${id}:${FIRST_PORT + this.copies}`;
    clone.isOnSeparateMachine = true;
    this.copies++;
    return clone;
  }
}

function nameOf({ id, peerAddress }: SimulatedReplica): string {
  return `r${id} at ${peerAddress}`;
}
