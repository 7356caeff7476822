import { ReleasedFile, releasedProgram } from '../compat/release';
import type { GroveCluster } from './grove-cluster';

/** The release whose newest feature level is 4. */
const LEVEL_4_RELEASE = 'a8e2c236';

export const FEATURE_LEVELS = ['newest', 4] as const;
export type FeatureLevel = (typeof FEATURE_LEVELS)[number];

/**
 * Starts a new cluster of current replicas at a feature level, and waits until it is ready. A new cluster has the newest level that its
 * replicas support, so a cluster at level 4 is bootstrapped by a released program and then upgraded.
 */
export async function startAtLevel(cluster: GroveCluster, level: FeatureLevel, timeoutMs?: number): Promise<void> {
  if (level === 4) {
    for (const id of cluster.ids) cluster.startReplica(id, releasedProgram(LEVEL_4_RELEASE, ReleasedFile.replica));
    await cluster.waitReady(cluster.ids, timeoutMs);
    await cluster.killAll();
  }
  cluster.startAll();
  await cluster.waitReady(cluster.ids, timeoutMs);
}
