import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const OTHER_PRODUCTS: readonly (readonly [product: string, markers: readonly string[], transfer: string])[] = [
  ['ZooKeeper', ['version-2', 'myid'], 'copy the znodes with `grove migrate` (see `grove migrate --help`)'],
  ['etcd', ['member/snap'], 'copy the keys with a client'],
  ['Consul', ['raft/raft.db'], 'copy the keys with a client'],
];

/** Describes data in `dataDir` that the operator probably expects the replica to serve. Must be called before the stores are opened. */
export function dataDirectoryWarnings(dataDir: string): string[] {
  const warnings = OTHER_PRODUCTS.filter(([, markers]) => markers.some((marker) => existsSync(join(dataDir, marker)))).map(
    ([product, , transfer]) =>
      `--data-dir ${dataDir} contains ${product}'s data, which Grove does not read or change. Give Grove its own empty directory, and ${transfer}`,
  );
  const nested = isDataDirectory(dataDir) ? [] : subdirectoriesOf(dataDir).filter(isDataDirectory);
  if (nested.length > 0)
    warnings.push(
      `--data-dir ${dataDir} has no Grove data, so this replica starts empty, but there is Grove data in ${nested.join(', ')}. To use that data, stop this replica and set --data-dir to its subdirectory`,
    );
  return warnings;
}

function isDataDirectory(directory: string): boolean {
  return existsSync(join(directory, 'log', 'CURRENT'));
}

function subdirectoriesOf(directory: string): string[] {
  try {
    return readdirSync(directory).map((name) => join(directory, name));
  } catch {
    // Opening the stores creates a missing directory, and explains an unreadable one.
    return [];
  }
}
