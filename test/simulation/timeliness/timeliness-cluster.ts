import { defaultEngineOptions, type EngineOptions, type EngineStatus } from '@grove/engine';
import type { SeededRandom } from '@grove/test-kit';
import type { Operation } from '@grove/wire';
import type { UnaryResponse } from '../clients/unary-response';
import type { RunLoop } from '../environment/run-loop';
import { SimulatedCluster } from '../environment/simulated-cluster';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { StateDigests } from '../invariants/state-digests';
import type { ReplicaClockPlan } from '../plan';
import { CommitTimes } from './commit-times';
import type { TimelinessPlan } from './timeliness-plan';

/** The replicas of the timeliness scenario, with the default settings. */
export class TimelinessCluster extends SimulatedCluster<TimelinessPlan> {
  readonly commits = new CommitTimes();
  /** The highest term in which a leader was elected. */
  term = 0;
  private readonly digests = new StateDigests(this.loop.report);

  constructor(
    loop: RunLoop,
    random: SeededRandom,
    plan: TimelinessPlan,
    private readonly onExit: () => void,
  ) {
    super(loop, random, plan);
    for (const id of this.ids) this.createReplica(id);
  }

  override get leader(): SimulatedReplica | undefined {
    return this.replicas.find(({ status }) => status?.role === 'leader' && status.term === this.term);
  }

  get isReady(): boolean {
    return this.leader !== undefined && this.replicas.every(({ status }) => status?.ready === true);
  }

  override call(replica: SimulatedReplica, operation: Operation, done?: (response: UnaryResponse) => void): void {
    super.call(replica, operation, done, { caller: { identities: ['ip:10.0.4.2'] } });
  }

  protected options(id: number): EngineOptions {
    return { ...defaultEngineOptions, form: true, replica: id, initialMembers: this.members };
  }

  protected override clockOf(): ReplicaClockPlan {
    return { rate: this.random.between(0.999, 1.001), wallOffsetMs: 0 };
  }

  override onEnded(replica: SimulatedReplica, reason: string): void {
    super.onEnded(replica, reason);
    this.onExit();
  }

  override onStatus(replica: SimulatedReplica, status: EngineStatus): void {
    super.onStatus(replica, status);
    this.commits.onApplied(status.appliedIndex, this.loop.nowMs);
    if (status.role === 'leader') this.term = Math.max(this.term, status.term);
    if (status.digestZxid > 0) this.digests.onApplied(replica.id, status.digestZxid, status.digest);
  }
}
