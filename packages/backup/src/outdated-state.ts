import { SnapshotScanner, type Tree } from '@grove/tree';

/** The root, /zookeeper, /zookeeper/config and /zookeeper/quota. */
const BUILT_IN_ZNODES = 4;

/** Explains that a state of this size has only the built-in znodes, or returns null. */
export function whyEmpty(znodes: number): string | null {
  return znodes > BUILT_IN_ZNODES
    ? null
    : 'the backup is empty: the cluster had only the built-in znodes. If it was bootstrapped by mistake after a loss of data, use an earlier backup or timeline. If it was awaiting a migration, the data is in ZooKeeper';
}

/** Returns true if `whyOutdated` would give a reason for the snapshot that begins with this chunk. */
export function beginsOutdatedState(chunk: Uint8Array): boolean {
  const scanner = new SnapshotScanner({ selects: () => false });
  try {
    scanner.add(chunk);
  } catch {
    // A replica of a later release may use a format that this release can save but not read.
    return false;
  }
  return scanner.imports.phase === 'importing';
}

/** Returns why a saved state is not what clients saw at its time, or null if it is. */
export function whyOutdated({ imports }: Tree): string | null {
  if (imports.phase !== 'importing') return null;
  return imports.lastSourceZxid === 0
    ? "ZooKeeper was authoritative: the import had not finished, so the backup has only an incomplete copy of ZooKeeper's data"
    : "ZooKeeper was authoritative: the cluster had returned to ZooKeeper (grove migrate back), so the backup lacks ZooKeeper's writes";
}
