import type { ClusterConfig, Input, Raft } from '@grove/raft';
import type { TreeApi } from '@grove/tree';
import type { SimulatedReplica } from './simulated-replica';

/**
 * Private engine state that the simulation uses to change the membership directly, to check whether a corrupted log has been repaired, and
 * to compare an imported tree with its source.
 */
export interface EngineInternals {
  readonly live: {
    readonly consensus: { readonly raft: Raft; step(input: Input): void };
    /** The cluster configuration at the applied index. */
    readonly committedConfig: ClusterConfig;
    tree(): TreeApi;
  } | null;
  readonly recovered: {
    readonly incarnation: string;
    readonly log: { readonly damaged: boolean; readonly purgedZxid: number; readonly logStart: { readonly index: number } };
  } | null;
}

/** Returns a replica's private engine state, or null if its process is down. */
export function internalsOf(replica: SimulatedReplica): EngineInternals | null {
  const engine = replica.process?.engine ?? null;
  return engine === null ? null : (engine as unknown as EngineInternals);
}
