import { existsSync, readdirSync, statfsSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';

const OTHER_PRODUCTS: readonly (readonly [product: string, markers: readonly string[], transfer: string])[] = [
  ['ZooKeeper', ['version-2', 'myid'], 'copy the znodes with `grove migrate` (see `grove migrate --help`)'],
  ['etcd', ['member/snap'], 'copy the keys with a client'],
  ['Consul', ['raft/raft.db'], 'copy the keys with a client'],
];

/** The `statfs` types of tmpfs and ramfs on Linux. */
const MEMORY_FILE_SYSTEMS = [0x01021994, 0x858458f6];

/** Describes why the replica may not serve the data that the operator expects. Must be called before the stores are opened. */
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
  else if (!isAbsolute(dataDir) && !existsSync(dataDir))
    warnings.push(
      `--data-dir is a relative path, so this replica starts empty in the new directory ${resolve(dataDir)}. If it has run before, stop it and give the full path of its data`,
    );
  if (isInMemory(resolve(dataDir)))
    warnings.push(`--data-dir ${dataDir} is in memory (tmpfs), so a reboot erases it. To keep the data, use a directory on a disk`);
  return warnings;
}

function isInMemory(path: string): boolean {
  try {
    return MEMORY_FILE_SYSTEMS.includes(statfsSync(path).type);
  } catch {
    return path !== dirname(path) && isInMemory(dirname(path));
  }
}

export function isDataDirectory(directory: string): boolean {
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
