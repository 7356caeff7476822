import type { TreeApi } from '@grove/tree';

/** Returns why a saved state is not what clients saw at its time, or null if it is. */
export function whyOutdated({ imports }: TreeApi): string | null {
  if (imports.phase !== 'importing') return null;
  return imports.lastSourceZxid === 0
    ? "ZooKeeper was authoritative: the import had not finished, so the backup has only an incomplete copy of ZooKeeper's data"
    : "ZooKeeper was authoritative: the cluster had returned to ZooKeeper (grove migrate back), so the backup lacks ZooKeeper's writes";
}
