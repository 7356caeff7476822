/** Each fault returns a function that ends it. */
import type { GroveCluster } from '../../cluster/grove-cluster';

export async function kill(cluster: GroveCluster, id: number): Promise<() => void> {
  await cluster.kill(id);
  return () => cluster.startReplica(id);
}

export function freeze(cluster: GroveCluster, id: number): () => void {
  cluster.pause(id);
  return () => cluster.resume(id);
}

/** Kills and freezes a leader and a follower in turn. Each fault lasts until `recovered` resolves. */
export async function killAndFreeze(cluster: GroveCluster, recovered: () => Promise<void>): Promise<void> {
  for (const role of ['leader', 'follower'] as const) {
    for (const fault of [kill, freeze]) {
      const end = await fault(cluster, await cluster[role]());
      await recovered();
      end();
      await cluster.waitReady();
    }
  }
}
