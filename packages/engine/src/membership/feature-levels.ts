import type { ReplicaId } from '@grove/raft';
import type { Context } from '../context';
import { levelBlockBody } from '../log/cluster-id';
import { levelTooLow } from '../startup/upgrade-gate';

export interface LevelBlocker {
  readonly text: string;
  readonly mayPass: boolean;
}

/** Maximum age of a member's report of the feature level that it supports. Members report at least twice per second. */
const REPORT_MAX_AGE_MS = 2_000;

/**
 * Raises the replicated feature level. That level, not the running version, determines how entries are applied and snapshots are written.
 * Replicas that run different versions therefore keep identical state, and a downgrade is possible until an operator raises the level. A
 * version that does not support the new level cannot read the log block that raises the level, so it stops at that block instead of
 * applying entries incorrectly.
 */
export class FeatureLevels {
  /** The cause and the remedies, while the leader keeps the cluster below the minimum feature level. */
  problem: string | null = null;
  private readonly reported = new Map<ReplicaId, { readonly level: number; readonly atMs: number }>();
  private readonly warned = new Set<ReplicaId>();

  constructor(private readonly context: Context) {}

  recordReport(from: ReplicaId, level: number): void {
    const { context } = this;
    this.reported.set(from, { level, atMs: context.nowMs() });
    if (level >= context.tree.featureLevel) this.warned.delete(from);
    else if (!this.warned.has(from)) {
      this.warned.add(from);
      const fields = { replica: from, supports: level, featureLevel: context.tree.featureLevel };
      context.host.log(
        'warn',
        'a replica cannot replicate because its version does not support the cluster feature level; upgrade it',
        fields,
      );
    }
  }

  private get requiredLevel(): number {
    const { options } = this.context;
    return options.isLocalCluster ? options.featureLevel : options.featureLevelMin;
  }

  /** True once the applied state has reached the required feature level. Until then, this replica serves no client. */
  get isServable(): boolean {
    return this.context.tree.featureLevel >= this.requiredLevel;
  }

  /** Logs once that this replica follows a leader of an older version, which does not raise the level by itself. */
  poll(): void {
    const { apply, host, lease, raft, tree } = this.context;
    const isStuck = !this.isServable && lease.wasValid && raft.leader !== null && apply.unappliedLevel < this.requiredLevel;
    const problem = isStuck ? levelTooLow(tree.featureLevel, this.requiredLevel) : null;
    if (problem !== null && this.problem === null) host.log('warn', problem);
    this.problem = problem;
  }

  /**
   * Called when this replica is elected leader. Raises old data to the required feature level, and a new cluster to the level that its
   * bootstrap decided. That block precedes every other entry of this leader, so none of them is applied at a lower level. The same block
   * closes a new cluster, so no crash can leave it open.
   */
  onElected(): void {
    const { apply, logStore, options, tree } = this.context;
    const isNewCluster = tree.lastTimeMs === 0 && tree.featureLevel === 0 && !apply.hasUnapplied;
    // The data directories of 0.6.0 and earlier have no decision.
    const decision = logStore.bootstrapDecision ?? { featureLevel: 0, isClosed: options.startsClosed };
    const isClosed = isNewCluster && decision.isClosed;
    // This replica may have been downgraded since the bootstrap.
    const firstLevel = isNewCluster ? Math.min(decision.featureLevel, options.featureLevel) : 0;
    const level = Math.max(this.requiredLevel, firstLevel);
    if (level > Math.max(tree.featureLevel, apply.unappliedLevel)) this.propose(level, isClosed);
  }

  /** Leader only: proposes the log block that raises the feature level. */
  propose(level: number, isClosed = false): void {
    this.context.step({ type: 'propose', count: 1, body: levelBlockBody(level, this.context.ports.random, isClosed), blockType: 'level' });
  }

  /**
   * Returns the reason why the feature level cannot be raised now, or null if it can. `mayPass` marks a reason that may be transient, such
   * as a missing report from a member that has just started.
   */
  blockerOf(level: number): LevelBlocker | null {
    const { context } = this;
    if (level > context.options.featureLevel) {
      return {
        text: `the leader, replica ${context.replica}, supports feature levels up to ${context.options.featureLevel}; choose a lower level, or upgrade all replicas`,
        mayPass: false,
      };
    }
    for (const { id } of context.raft.config.members) {
      const supports = this.levelOf(id);
      if (supports === null) {
        return {
          text: `replica ${id} is unreachable; every member must report support for feature level ${level}, so start it or remove it`,
          mayPass: true,
        };
      }
      if (supports < level) {
        return {
          text: `replica ${id} does not support feature level ${level}; upgrade it first`,
          mayPass: true,
        };
      }
    }
    return null;
  }

  private levelOf(id: ReplicaId): number | null {
    if (id === this.context.replica) return this.context.options.featureLevel;
    const reported = this.reported.get(id);
    return reported === undefined || this.context.nowMs() - reported.atMs > REPORT_MAX_AGE_MS ? null : reported.level;
  }
}
