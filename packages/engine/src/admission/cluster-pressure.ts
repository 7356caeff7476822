import { electorateOf, isQuorum, votersOf, type ReplicaId } from '@grove/raft';
import { PressureFlag } from '@grove/wire';
import type { Context } from '../context';

/** The cluster-wide resource pressure that the leader announces. */
export interface PressureDecision {
  /** Bit set of exhausted resources. While it is nonzero, every replica rejects writes that grow the tree. */
  readonly flags: number;
  readonly shortReplicas: readonly number[];
}

interface Report {
  readonly flags: number;
  readonly atMs: number;
}

const NONE: PressureDecision = { flags: 0, shortReplicas: [] };

/** Members report at least twice per second. A member that is silent for this long counts as down, regardless of its free space. */
const SILENT_MS = 5_000;
/** Time for a decision to reach the members, in the replies to their reports. */
const ANNOUNCE_MS = 500;

/**
 * Tracks memory and disk pressure across the cluster. Members report their state to the leader, which replies with the cluster-wide
 * decision. Every replica enforces that decision when it admits a write, so the result of applying a log entry never depends on resource
 * pressure.
 *
 * - **Memory**: writes are rejected as soon as one voter reaches its limit. All voters hold the same data, so identically sized voters
 *   would run out of memory together. Learners are ignored because no quorum needs them.
 * - **Disk**: writes continue, through any replica, while a quorum of voters has disk space. A replica that is low on space can stop
 *   accepting log entries for a while (`log-intake.ts`). If no quorum has space, writes are rejected. They would otherwise fill a disk that
 *   the cluster needs in order to commit anything, including deletions.
 */
export class ClusterPressure {
  /** Bit set of the exhausted resources that cause this replica to reject writes that grow the tree. */
  refused = 0;
  /** When `refused` last changed. */
  changedMs = -Infinity;
  private decision = NONE;
  private readonly reports = new Map<ReplicaId, Report>();
  /** The resource pressure that the previous leader announced. It stays in effect until the members have reported to this leader. */
  private inherited = NONE;
  private leaderSinceMs: number | null = null;

  constructor(private readonly context: Context) {}

  /** Bit set of the resources that are exhausted on this replica. */
  get own(): number {
    const { memory, disk } = this.context;
    return (memory.isReached ? PressureFlag.memory : 0) | (disk.isReached ? PressureFlag.disk : 0);
  }

  /** The replicas whose resource pressure causes writes to be rejected. */
  get shortReplicas(): readonly number[] {
    return this.decision.shortReplicas.length > 0 ? this.decision.shortReplicas : [this.context.replica];
  }

  /** Records a member's resource pressure, which arrives with its session report. */
  recordReport(from: ReplicaId, exhausted: number): void {
    this.reports.set(from, { flags: exhausted, atMs: this.context.nowMs() });
  }

  /** Computes the cluster-wide resource pressure, which the leader sends in reply to each member's report. */
  decide(): PressureDecision {
    const { clock, raft, replica } = this.context;
    const { config } = raft;
    const shortOfMemory: ReplicaId[] = [];
    const shortOfDisk: ReplicaId[] = [];
    const silent: ReplicaId[] = [];
    for (const id of votersOf(config)) {
      const reported = id === replica ? this.own : this.reportOf(id, clock.nowMs());
      if (reported === null) {
        silent.push(id);
        continue;
      }
      if ((reported & PressureFlag.memory) !== 0) shortOfMemory.push(id);
      if ((reported & PressureFlag.disk) !== 0) shortOfDisk.push(id);
    }
    // A newly elected leader has not received reports yet, so it does not treat silent members as down.
    const isNew = silent.length > 0 && this.leaderSinceMs !== null && clock.nowMs() - this.leaderSinceMs < SILENT_MS;
    const hasSpace = (id: ReplicaId): boolean => !shortOfDisk.includes(id) && (isNew || !silent.includes(id));
    const lacksDisk = shortOfDisk.length > 0 && !isQuorum(electorateOf(config), hasSpace);
    const before = isNew ? this.inherited : NONE;
    const exhausted = (shortOfMemory.length > 0 ? PressureFlag.memory : 0) | (lacksDisk ? PressureFlag.disk : 0) | before.flags;
    if (exhausted === 0) return NONE;
    const short = new Set([...shortOfMemory, ...(lacksDisk ? shortOfDisk : []), ...before.shortReplicas]);
    return { flags: exhausted, shortReplicas: [...short].sort((a, b) => a - b) };
  }

  private reportOf(id: ReplicaId, nowMs: number): number | null {
    const report = this.reports.get(id);
    return report === undefined || nowMs - report.atMs >= SILENT_MS ? null : report.flags;
  }

  /** Applies the cluster-wide resource pressure that the leader announced. */
  onDecision(decision: PressureDecision): void {
    this.decision = decision;
    this.updateRefused();
  }

  beginLeading(): void {
    this.leaderSinceMs = this.context.nowMs();
    this.inherited = this.decision;
  }

  endLeading(): void {
    this.leaderSinceMs = null;
    this.reports.clear();
  }

  /** Refreshes the resource pressure state. Must be called several times per second. */
  poll(): void {
    if (this.leaderSinceMs !== null) this.decision = this.decide();
    this.updateRefused();
  }

  /** If this leader is low on disk space, returns the most up-to-date voter that has space. Otherwise returns null. */
  successor(): ReplicaId | null {
    const { clock, disk, raft, replica } = this.context;
    // A successor that has not received the decision cannot inherit it, and would let writes in again.
    if (!disk.isReached || clock.nowMs() - this.changedMs < ANNOUNCE_MS) return null;
    const able = raft.config.members.filter(({ id, voter }) => {
      const reported = voter && id !== replica ? this.reportOf(id, clock.nowMs()) : null;
      return reported !== null && (reported & PressureFlag.disk) === 0;
    });
    return able.sort((a, b) => raft.matchIndexOf(b.id) - raft.matchIndexOf(a.id))[0]?.id ?? null;
  }

  /** Updates `refused`. Local memory pressure takes effect immediately, before the leader has announced it. */
  private updateRefused(): void {
    const { host, memory, replica, voters } = this.context;
    const isVoter = memory.isReached && voters.includes(replica);
    const refused = this.decision.flags | (isVoter ? PressureFlag.memory : 0);
    if (refused === this.refused) return;
    const grew = refused > this.refused;
    this.refused = refused;
    this.changedMs = this.context.nowMs();
    if (refused === 0) host.log('info', 'resource pressure cleared; accepting all writes again');
    else host.log(grew ? 'error' : 'warn', this.reason, { replicas: this.shortReplicas.join(', ') });
  }

  /** The error message for a rejected write, with the cause and the remedy. */
  get reason(): string {
    const { refused } = this;
    const causes = [
      ...((refused & PressureFlag.memory) === 0 ? [] : [`the data has reached the memory limit, with ${this.context.memory.usage}`]),
      ...((refused & PressureFlag.disk) === 0 ? [] : ['the disk is nearly full']),
    ];
    const remedy = [
      'delete data',
      ...((refused & PressureFlag.memory) === 0 ? [] : ['give the replicas more memory (or raise --memory-max-bytes, if it is set)']),
      ...((refused & PressureFlag.disk) === 0 ? [] : ['free up disk space']),
    ];
    return `${causes.join(' and ')} (${formatReplicas(this.shortReplicas)}): writes that add data are rejected; ${remedy.join(', or ')}`;
  }
}

function formatReplicas(ids: readonly number[]): string {
  return `${ids.length === 1 ? 'replica' : 'replicas'} ${ids.join(', ')}`;
}
