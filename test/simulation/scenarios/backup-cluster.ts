import { timelineName } from '@grove/backup/continuous/format/object-names';
import type { EngineOptions } from '@grove/engine';
import type { SeededRandom } from '@grove/test-kit';
import { engineOptionsOf } from '../environment/engine-options';
import type { RunLoop } from '../environment/run-loop';
import { SimulatedCluster } from '../environment/simulated-cluster';
import type { ReplicaProcess, SimulatedReplica } from '../environment/simulated-replica';
import type { SimulationPlan } from '../plan';

/** A cluster, from its bootstrap or recovery until all its disks are lost. */
export class BackedUpCluster extends SimulatedCluster {
  constructor(
    loop: RunLoop,
    random: SeededRandom,
    plan: SimulationPlan,
    private readonly startShipper: (process: ReplicaProcess) => void,
  ) {
    super(loop, random, plan);
    for (const id of this.ids) this.createReplica(id);
  }

  /** The name of the cluster's timeline, or an empty string if no running replica has a cluster ID yet. */
  get timelineName(): string {
    const statuses = this.replicas.map(({ process }) => process?.engine?.backupFeed?.status() ?? null);
    const status = statuses.find((each) => each !== null && each.clusterId !== '') ?? null;
    return status === null ? '' : timelineName(status.clusterId, status.lineageId);
  }

  /** Impairs a replica, usually the leader. Resolves after the fault has ended. */
  disturb(durationMs: number): Promise<void> {
    const { random } = this;
    const victim = (random.chance(0.7) ? this.leader : undefined) ?? random.pick(this.replicas);
    return this.impair(victim, random.pick(['crash', 'pause', 'isolate', 'hang'] as const), durationMs);
  }

  protected options(id: number): EngineOptions {
    // The reaper's entries would keep the cluster from being quiet.
    return { ...engineOptionsOf(this.plan, id, this.members), reapIntervalMs: 60_000 };
  }

  override onStarted(replica: SimulatedReplica): void {
    super.onStarted(replica);
    if (replica.process !== null) this.startShipper(replica.process);
  }
}
