import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupHeader } from './backup-header';
import { PART_SUFFIX } from './atomic-file';
import { openBackup, type OpenedBackup } from './open-backup';

/** Matches the names that `backupName` generates. */
const NAME = /-\d{8}T\d{6}Z-\d+\.backup$/;
const ABANDONED_PART = new RegExp(`${NAME.source.slice(0, -1)}\\.[0-9a-f]{8}\\${PART_SUFFIX}$`);
/** A partial file that has not been modified for this long is considered abandoned. */
const ABANDONED_AFTER_MS = 24 * 3_600_000;

/**
 * Returns a name such as `grove-20261222T043000Z-4711.backup`, which consists of the cluster name, the save time and the last zxid. The
 * backup names of one cluster sort chronologically.
 */
export function backupName({ cluster, zxid }: Pick<BackupHeader, 'cluster' | 'zxid'>, nowMs: number): string {
  const time = new Date(nowMs).toISOString().replace(/\.\d+|[-:]/g, '');
  return `${cluster.replace(/[^A-Za-z0-9._-]/g, '_').replace(/^\./, '_')}-${time}-${zxid}.backup`;
}

type BackupOrigin = Pick<BackupHeader, 'cluster' | 'clusterId' | 'clusterUuid'>;

/** A backup without a cluster ID may predate the cluster's feature level 4, so only its name and lineage are compared. */
function isOfCluster(backup: BackupOrigin, of: BackupOrigin): boolean {
  const isIdCompatible = backup.clusterUuid === undefined || backup.clusterUuid === of.clusterUuid;
  return isIdCompatible && backup.cluster === of.cluster && backup.clusterId === of.clusterId;
}

interface BackupFile {
  readonly name: string;
  readonly backup: OpenedBackup;
}

export interface RetentionResult {
  /** Names of the deleted files. */
  readonly deleted: readonly string[];
  /** One error message per unreadable or corrupted backup. These files are kept but do not count toward the limit. */
  readonly damaged: readonly string[];
}

/**
 * Keeps the newest `keep` intact backups of this cluster in a directory and deletes the older ones. A backup counts only after it has been
 * fully verified, so a corrupted one never displaces a valid one. Other files and backups of other clusters are left alone. `justSaved`
 * names the backup that the caller has just written; it is never deleted.
 */
export async function keepNewest(directory: string, keep: number, of: BackupOrigin, justSaved?: string): Promise<RetentionResult> {
  const deleted: string[] = [];
  const damaged: string[] = [];
  const found: BackupFile[] = [];
  const note = (error: unknown): void => void damaged.push(error instanceof Error ? error.message : String(error));
  const names = await readdir(directory);
  for (const name of names.filter((each) => NAME.test(each))) {
    try {
      const backup = await openBackup(join(directory, name));
      if (isOfCluster(backup.header, of)) found.push({ name, backup });
    } catch (error) {
      note(error);
    }
  }
  let intact = 0;
  for (const { name, backup } of newestFirst(found, justSaved)) {
    if (intact >= keep) {
      await rm(join(directory, name));
      deleted.push(name);
      continue;
    }
    await backup.check().then(() => (intact += 1), note);
  }
  for (const name of names.filter((each) => ABANDONED_PART.test(each))) {
    const path = join(directory, name);
    const part = await stat(path).catch(() => null);
    if (part === null || Date.now() - part.mtimeMs < ABANDONED_AFTER_MS) continue;
    await rm(path, { force: true });
    deleted.push(name);
  }
  return { deleted, damaged };
}

/**
 * Sorts backups newest first by zxid, because clocks can be wrong; the save time only breaks ties.
 * A backup with a higher zxid than `justSaved` is a special case. If that backup was saved after `justSaved`, it comes from a concurrent
 * run and is omitted, so that two runs do not delete each other's backups. If it was saved before `justSaved`, it comes from an earlier
 * cluster with the same name, and is sorted as the oldest.
 */
function newestFirst(found: readonly BackupFile[], justSaved: string | undefined): BackupFile[] {
  const sorted = found.toSorted(
    ({ backup: one }, { backup: other }) => other.header.zxid - one.header.zxid || other.header.savedMs - one.header.savedMs,
  );
  const current = sorted.find(({ name }) => name === justSaved);
  if (current === undefined) return sorted;
  const { zxid, savedMs } = current.backup.header;
  return [
    current,
    ...sorted.filter((each) => each !== current && each.backup.header.zxid <= zxid),
    ...sorted.filter(({ backup: { header } }) => header.zxid > zxid && header.savedMs < savedMs),
  ];
}
