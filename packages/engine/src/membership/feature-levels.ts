import type { ClusterConfig, ReplicaId } from '@grove/raft';
import type { TreeApi } from '@grove/tree';

export interface LevelBlocker {
  readonly text: string;
  readonly mayPass: boolean;
}

export interface FeatureLevelsDeps {
  readonly replica: ReplicaId;
  /** The highest feature level that this version supports. */
  readonly supported: number;
  tree(): Pick<TreeApi, 'featureLevel' | 'lastTimeMs'>;
  /** Returns the latest configuration. */
  config(): ClusterConfig;
  /** Returns true if the log has unapplied entries or an unapplied feature level change. */
  hasUnapplied(): boolean;
  nowMs(): number;
  /** Leader only: proposes the feature level. */
  propose(level: number): void;
  warn(message: string, fields: Record<string, number>): void;
}

/** Maximum age of a member's report of the feature level that it supports. Members report at least twice per second. */
const REPORT_MAX_AGE_MS = 2_000;
/** The feature level of a cluster whose level was never raised. */
const INITIAL_LEVEL = 1;

/**
 * Raises the replicated feature level. That level, not the running version, determines how entries are applied and snapshots are written.
 * Replicas that run different versions therefore keep identical state, and a downgrade is possible until an operator raises the level. A
 * version that does not support the new level cannot read the log block that raises the level, so it stops at that block instead of
 * applying entries incorrectly.
 */
export class FeatureLevels {
  private readonly reported = new Map<ReplicaId, { readonly level: number; readonly atMs: number }>();
  private readonly warned = new Set<ReplicaId>();

  constructor(
    private readonly host: FeatureLevelsDeps,
    /** The highest feature level that all initial members support, or 0 if this process did not take part in the bootstrap. */
    private readonly bootstrapLevel: number,
  ) {}

  recordReport(from: ReplicaId, level: number): void {
    const { host } = this;
    this.reported.set(from, { level, atMs: host.nowMs() });
    if (level >= host.tree().featureLevel) this.warned.delete(from);
    else if (!this.warned.has(from)) {
      this.warned.add(from);
      host.warn('a replica cannot replicate because its version does not support the cluster feature level; upgrade it', {
        replica: from,
        supports: level,
        level: host.tree().featureLevel,
      });
    }
  }

  /** Called when this replica is elected leader. If the cluster is new, sets the highest feature level that all initial members support. */
  beginNewCluster(): void {
    const { host, bootstrapLevel } = this;
    const tree = host.tree();
    if (tree.lastTimeMs !== 0 || tree.featureLevel !== 0 || host.hasUnapplied()) return;
    if (bootstrapLevel > INITIAL_LEVEL) host.propose(bootstrapLevel);
  }

  /**
   * Returns the reason why the feature level cannot be raised now, or null if it can. `mayPass` marks a reason that may be transient, such
   * as a missing report from a member that has just started.
   */
  blockerOf(level: number): LevelBlocker | null {
    const { host } = this;
    if (level > host.supported) {
      return {
        text: `the leader, replica ${host.replica}, supports feature levels up to ${host.supported}; choose a lower level, or upgrade all replicas`,
        mayPass: false,
      };
    }
    for (const { id } of host.config().members) {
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
    if (id === this.host.replica) return this.host.supported;
    const reported = this.reported.get(id);
    return reported === undefined || this.host.nowMs() - reported.atMs > REPORT_MAX_AGE_MS ? null : reported.level;
  }
}
