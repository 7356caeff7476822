import type { EngineStatus } from '@grove/engine';
import type { DurableLog } from './environment/durable-log';
import { internalsOf } from './environment/engine-internals';
import type { SimulatedReplica } from './environment/simulated-replica';

/** A replica counts as caught up if it is at most this many entries behind. */
const LAG_ENTRIES_MAX = 50;

/** Answers questions about the cluster as a whole. */
export class ClusterStatus {
  constructor(
    private readonly replicas: readonly SimulatedReplica[],
    private readonly logs: ReadonlyMap<number, DurableLog>,
    private readonly committedIndex: () => number,
  ) {}

  /** Returns the leader with the highest term, or null if no replica considers itself the leader. */
  leader(): SimulatedReplica | null {
    let leader: SimulatedReplica | null = null;
    let term = -1;
    for (const replica of this.replicas) {
      const { status } = replica;
      if (status?.role === 'leader' && status.term > term) {
        leader = replica;
        term = status.term;
      }
    }
    return leader;
  }

  /** Whether every replica is a voter, follows the same leader and serves clients. */
  isAvailable(): boolean {
    const statuses = this.statuses();
    const leaders = statuses.filter((status) => status.role === 'leader');
    return (
      statuses.length === this.replicas.length &&
      leaders.length === 1 &&
      statuses.every((status) => this.areAllVoters(status.config) && status.ready && status.leader === leaders[0]?.replica)
    );
  }

  hasConverged(): boolean {
    const statuses = this.statuses();
    const [first] = statuses;
    return (
      first !== undefined &&
      statuses.length === this.replicas.length &&
      statuses.every(
        (status) =>
          status.appliedIndex === first.appliedIndex && status.commitIndex === first.commitIndex && status.digest === first.digest,
      )
    );
  }

  /** Whether a replica is running, is caught up, and may vote in a configuration in which all replicas are voters. */
  isIntact(id: number): boolean {
    const replica = this.replicas[id - 1];
    const status = replica?.status ?? null;
    if (replica === undefined || status === null || !status.ready) return false;
    if (status.appliedIndex < this.committedIndex() - LAG_ENTRIES_MAX) return false;
    // A ready replica has not necessarily recovered, because it cannot vote until its log is durably repaired.
    const inside = internalsOf(replica);
    const raft = inside?.raft;
    if (raft?.damaged !== false || inside?.logStore.damaged !== false) return false;
    return this.areAllVoters(status.config) && this.areAllVoters(raft.config);
  }

  describe(): string {
    return this.replicas
      .map(({ id, status }) => {
        if (status === null) return `r${id} down`;
        const { role, term, leader, commitIndex, appliedIndex, ready, digest } = status;
        return `r${id} ${role} term ${term} leader ${leader} log ${this.logs.get(id)?.lastIndex ?? 0} commit ${commitIndex} applied ${appliedIndex} ${digest}${ready ? '' : ' not ready'}`;
      })
      .join('; ');
  }

  private statuses(): EngineStatus[] {
    return this.replicas.flatMap((replica) => replica.status ?? []);
  }

  private areAllVoters({ members, joint }: EngineStatus['config']): boolean {
    return (
      joint === undefined && members.length === this.replicas.length && members.every(({ voter, replaced }) => voter && replaced !== true)
    );
  }
}
