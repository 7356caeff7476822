import type { SeededRandom } from '@grove/test-kit';
import type { WorkloadClient } from './recorded-client';

/**
 * A pattern of client activity. A step is one call or a few related calls.
 *
 * Workloads follow three rules, so that a write without a response can be identified by its effect: all data is unique within the run, only
 * the owner deletes an ephemeral znode, and each ACL or quota is modified by only one session.
 */
export interface Workload {
  readonly name: string;
  /** The workload's root znode, created before the load starts. */
  readonly root: string;
  /**
   * The kind of client: a session (the default), a session that allows read-only mode, unary calls without a session, or unary calls within
   * a session.
   */
  readonly by?: 'session' | 'readOnly' | 'unary' | 'unarySession';
  readonly setUp?: (user: WorkloadClient) => Promise<void>;
  /** Runs once per client, before its first step. */
  readonly begin?: (user: WorkloadClient) => Promise<void>;
  readonly step: (user: WorkloadClient, random: SeededRandom) => Promise<void>;
}

export const plain = { kind: 'persistent', sequential: false } as const;
export const sequential = { kind: 'persistent', sequential: true } as const;

export async function childrenOf(user: WorkloadClient, path: string, linearizable = false): Promise<readonly string[]> {
  const { outcome } = await user.call({ type: 'getChildren', path, watch: false }, { linearizable });
  return outcome.children ?? [];
}
