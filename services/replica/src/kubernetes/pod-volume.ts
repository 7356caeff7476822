import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from '../telemetry';
import type { Configuration } from '../configuration/configuration';
import { listStores } from '../recovery/staging-directory';

/**
 * Name of the marker file in the data directory of a replica that has left the cluster. If the file exists, the data in that directory is
 * obsolete.
 */
const LEFT_CLUSTER_FILE = 'left-the-members';
const SET_ASIDE = 'removed-';

/**
 * Manages the marker file that a pod keeps in its data directory. Data files are moved aside only at startup, before the stores are
 * opened.
 */
export class PodVolume {
  constructor(private readonly dataDir: string) {}

  markLeft(): void {
    writeFileSync(join(this.dataDir, LEFT_CLUSTER_FILE), '');
  }

  /**
   * If this replica has left the cluster, moves its old data aside so that the replica can rejoin with an empty data directory. Earlier
   * copies of old data are deleted. The new copy is deleted too if the free disk space is less than the copy's size plus `reserveBytes`.
   * Returns the copy's location, '' if the copy was deleted, or null if the replica had not left.
   */
  archiveDataIfLeft(reserveBytes: number, nowMs: number): string | null {
    const { dataDir } = this;
    if (!existsSync(join(dataDir, LEFT_CLUSTER_FILE))) return null;
    const kept = join(dataDir, `${SET_ASIDE}${new Date(nowMs).toISOString().replaceAll(/[:.]/g, '-')}`);
    for (const name of readdirSync(dataDir)) {
      if (name.startsWith(SET_ASIDE)) rmSync(join(dataDir, name), { recursive: true, force: true });
    }
    mkdirSync(kept, { recursive: true, mode: 0o700 });
    for (const name of listStores(dataDir)) renameSync(join(dataDir, name), join(kept, name));
    const stats = statfsSync(dataDir);
    const isKept = stats.bavail * stats.frsize >= bytesOf(kept) + reserveBytes;
    if (!isKept) rmSync(kept, { recursive: true, force: true });
    rmSync(join(dataDir, LEFT_CLUSTER_FILE));
    return isKept ? kept : '';
  }
}

function bytesOf(directory: string): number {
  const entries = readdirSync(directory, { recursive: true, withFileTypes: true });
  return entries.reduce((sum, entry) => sum + (entry.isFile() ? statSync(join(entry.parentPath, entry.name)).size : 0), 0);
}

/** Prepares a pod's data directory. Must be called before the stores are opened. */
export function preparePodVolume({ statefulSet, dataDir, engine }: Configuration, logger: Logger): void {
  if (statefulSet === null) return;
  const volume = new PodVolume(dataDir);
  const kept = volume.archiveDataIfLeft(engine.diskReserveBytes, Date.now());
  if (kept !== null) {
    logger.log('info', 'this replica previously left the cluster; rejoining with an empty data directory', {
      earlierData: kept === '' ? 'deleted because of low disk space' : kept,
    });
  }
}
