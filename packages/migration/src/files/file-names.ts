import { randomBytes } from 'node:crypto';
import type { ServerFile } from '../server-files';

/** ZooKeeper takes a fence for its newest log. */
const FENCE_NAME = /^log\.7fff[0-9a-f]{12}$/;
const LOG_NAME = /^log\.(?!7fff[0-9a-f]{12}$)([0-9a-f]{1,16})$/;
const SNAPSHOT_NAME = /^snapshot\.([0-9a-f]{1,16})(?:\.gz|\.snappy)?$/;
const NUMBER_FILES: readonly string[] = ['myid', 'currentEpoch', 'acceptedEpoch'];

/** A log or a snapshot. */
export interface ZxidFile extends ServerFile {
  /** For a log, the zxid of its first transaction. For a snapshot, the last zxid that had been applied when the snapshot began. */
  readonly zxid: number;
}

export function newFenceName(): string {
  return `log.7fff${randomBytes(6).toString('hex')}`;
}

export function isFenceName(name: string): boolean {
  return FENCE_NAME.test(name);
}

export function isLogName(name: string): boolean {
  return LOG_NAME.test(name);
}

export function isServerFileName(name: string): boolean {
  return LOG_NAME.test(name) || SNAPSHOT_NAME.test(name) || NUMBER_FILES.includes(name);
}

/** Returns the logs, oldest first. */
export function logsAmong(files: readonly ServerFile[]): ZxidFile[] {
  return matching(files, LOG_NAME);
}

/** Returns the snapshots, oldest first. */
export function snapshotsAmong(files: readonly ServerFile[]): ZxidFile[] {
  return matching(files, SNAPSHOT_NAME);
}

function matching(files: readonly ServerFile[], pattern: RegExp): ZxidFile[] {
  const found = files.flatMap(({ name, bytes }) => {
    const digits = pattern.exec(name)?.[1];
    return digits === undefined ? [] : [{ name, bytes, zxid: Number.parseInt(digits, 16) }];
  });
  return found.sort((a, b) => a.zxid - b.zxid);
}
