import { listMembers } from '@grove/client';
import { ReleasedFile, releasedProgram } from '../compat/release';
import type { GroveCluster } from './grove-cluster';
import { until } from './until';

/** The release whose newest feature level is 4. */
const LEVEL_4_RELEASE = 'a8e2c236';
/** The release does not get the cluster's flags, because it may not support their values. The data directory may be on a small disk. */
const BOOTSTRAP_FLAGS = { 'disk-reserve-bytes': 0 };
const START_MS = 30_000;

export const FEATURE_LEVELS = ['newest', 4] as const;
export type FeatureLevel = (typeof FEATURE_LEVELS)[number];

/**
 * Starts a new cluster of current replicas at a feature level, and waits until it is ready. A new cluster has the newest level that its
 * replicas support, so a cluster at level 4 is bootstrapped by a released program and then upgraded.
 */
export async function startAtLevel(cluster: GroveCluster, level: FeatureLevel, timeoutMs = START_MS): Promise<void> {
  if (level === 4) {
    for (const id of cluster.ids) cluster.startReplica(id, releasedProgram(LEVEL_4_RELEASE, ReleasedFile.replica), BOOTSTRAP_FLAGS);
    await cluster.waitReady(cluster.ids, timeoutMs);
    await until('the feature level is committed', timeoutMs, async () => (await listMembers(cluster.endpoints())).featureLevel === level);
    await cluster.killAll();
  }
  cluster.startAll();
  await cluster.waitReady(cluster.ids, timeoutMs);
}
