import type { GroveCluster } from '../../cluster/grove-cluster';
import { until } from '../../cluster/until';

const WAIT_MS = 40_000;

/** Returns a replica's value of a metric without labels, or null if it does not report one. */
export async function metricOf(cluster: GroveCluster, id: number, name: string): Promise<number | null> {
  const text = await (await fetch(cluster.httpUrl(id, '/metrics'))).text();
  const value = new RegExp(`^${name} (.+)$`, 'm').exec(text)?.[1];
  return value === undefined ? null : Number(value.replace('Inf', 'Infinity'));
}

/** Waits until the leader's metric says that the backup contains every write that was acknowledged before the call. */
export async function untilBackedUp(cluster: GroveCluster): Promise<void> {
  const startMs = performance.now();
  await until('the backup has caught up', WAIT_MS, async () => {
    const waitedMs = performance.now() - startMs;
    return 1_000 * ((await metricOf(cluster, await cluster.leader(), 'grove_backup_age_seconds')) ?? Infinity) < waitedMs;
  });
}
