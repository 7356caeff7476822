import type { ClusterConfig, Input, Raft } from '@grove/raft';
import type { SimulatedReplica } from './simulated-replica';

/**
 * Private engine state that the simulation uses to change the membership directly and to check whether a corrupted log has been repaired.
 */
export interface EngineInternals {
  readonly live: {
    readonly consensus: { readonly raft: Raft; step(input: Input): void };
    /** The cluster configuration at the applied index. */
    readonly committedConfig: ClusterConfig;
  } | null;
  readonly recovered: { readonly incarnation: string; readonly log: { readonly damaged: boolean } } | null;
}

/** Returns a replica's private engine state, or null if its process is down. */
export function internalsOf(replica: SimulatedReplica): EngineInternals | null {
  const engine = replica.process?.engine ?? null;
  return engine === null ? null : (engine as unknown as EngineInternals);
}
