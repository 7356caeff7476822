import { timelineName } from '@grove/backup/continuous/format/object-names';
import { beginRecoveredCluster, type EngineOptions, type RescuedState } from '@grove/engine';
import type { SeededRandom } from '@grove/test-kit';
import { engineOptionsOf } from '../environment/engine-options';
import { SimulatedDisk } from '../environment/simulated-disk';
import { SimulatedNetwork } from '../environment/simulated-network';
import { SimulatedReplica, type ReplicaListener } from '../environment/simulated-replica';
import { UNOBSERVED } from '../faults/strays';
import type { SimulationPlan } from '../plan';
import { engineFactory } from '../planted/planted-faults';
import type { AsyncLoop } from './backup-loop';

/** A cluster, from its bootstrap or recovery until all its disks are lost. */
export class BackedUpCluster {
  readonly replicas: readonly SimulatedReplica[];
  readonly network: SimulatedNetwork;
  private readonly ids: readonly number[];
  private isDestroyed = false;

  constructor(
    private readonly loop: AsyncLoop,
    private readonly random: SeededRandom,
    private readonly plan: SimulationPlan,
    listener: ReplicaListener,
  ) {
    const { queue } = loop;
    this.network = new SimulatedNetwork(queue, random.fork(), plan.network, { onSend: () => {} });
    this.ids = Array.from({ length: plan.replicas }, (_, at) => at + 1);
    this.replicas = this.ids.map((id) => {
      const disk = new SimulatedDisk(queue, random.fork(), plan.disk, UNOBSERVED);
      const clock = { rate: 1, wallOffsetMs: random.between(-50, 50) };
      return new SimulatedReplica(
        id,
        disk,
        queue,
        this.network,
        random.fork(),
        clock,
        () => this.options(id),
        engineFactory(null),
        listener,
      );
    });
  }

  get leader(): SimulatedReplica | undefined {
    return this.replicas.find(({ status }) => status?.role === 'leader');
  }

  /** The name of the cluster's timeline, or an empty string if no running replica has a cluster ID yet. */
  get timelineName(): string {
    const statuses = this.replicas.map(({ process }) => process?.engine?.backupFeed?.status() ?? null);
    const status = statuses.find((each) => each !== null && each.clusterId !== '') ?? null;
    return status === null ? '' : timelineName(status.clusterId, status.lineageId);
  }

  start(): void {
    if (!this.isDestroyed) for (const replica of this.replicas) replica.start();
  }

  destroy(): void {
    this.isDestroyed = true;
    for (const replica of this.replicas) replica.crash('all data directories are lost', true);
  }

  /** Writes the first data directory of a recovered cluster. */
  async recover(replica: SimulatedReplica, state: RescuedState): Promise<{ readonly firstZxid: number; readonly wallMs: number }> {
    const result = await new Promise<{ firstZxid: number; wallMs: number }>((resolve, reject) => {
      replica.work((ports) => {
        const wallMs = ports.clock.wallMs();
        beginRecoveredCluster(this.options(replica.id), ports, state, (error, firstZxid) =>
          this.loop.after(0, null, () => (error === null ? resolve({ firstZxid, wallMs }) : reject(error))),
        );
      });
    });
    replica.crash('finished writing the data directory', true);
    return result;
  }

  /** Crashes, pauses or isolates a replica, usually the leader, or hangs its disk. Resolves after the fault has ended. */
  async disturb(durationMs: number): Promise<void> {
    const { random, network } = this;
    const victim = (random.chance(0.7) ? this.leader : undefined) ?? random.pick(this.replicas);
    const links = this.ids.filter((id) => id !== victim.id).flatMap((id) => [[id, victim.id] as const, [victim.id, id] as const]);
    const kind = random.pick(['crash', 'pause', 'isolate', 'hang'] as const);
    if (kind === 'crash') victim.crash('a crash', random.chance(0.5));
    else if (kind === 'pause') victim.pause(durationMs);
    else if (kind === 'hang') victim.disk.hangsUntilMs = this.loop.nowMs + durationMs;
    else for (const [from, to] of links) network.block(from, to);
    await this.loop.pause(durationMs);
    if (kind === 'isolate') for (const [from, to] of links) network.unblock(from, to);
    if (kind === 'crash' && !this.isDestroyed) victim.start();
  }

  private options(id: number): EngineOptions {
    const members = this.ids.map((each) => ({ id: each, peerAddress: `r${each}:7420`, clientAddress: `r${each}:7410` }));
    // The reaper's entries would keep the cluster from being quiet.
    return { ...engineOptionsOf(this.plan, id, members), reapIntervalMs: 60_000 };
  }
}
