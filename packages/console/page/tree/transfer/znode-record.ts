import type { Znode } from '@grove/subtree';
import { bytes, formatCount } from '../../human';

/** Limits on one copy, move, export or import, which the page holds in memory. */
export const znodesMax = 100_000;
export const dataBytesMax = 64_000_000;

/** A znode in an archive. Its path is relative to the root of the subtree, such as `/a/b`, and is empty for the root itself. */
export type ZnodeRecord = Znode;

/** Returns the path of a record's parent. The root must not be passed. */
export function parentRecordOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}

export function dataBytesOf(znodes: readonly Znode[]): number {
  return znodes.reduce((sum, { data }) => sum + (data?.length ?? 0), 0);
}

/** Throws if a subtree or an archive exceeds the limits. */
export function checkLimits(subject: string, znodes: number, dataBytes: number): void {
  if (znodes <= znodesMax && dataBytes <= dataBytesMax) return;
  const limit = znodes > znodesMax ? `${formatCount(znodesMax)} znodes` : bytes(dataBytesMax);
  throw new Error(`${subject} exceeds the console's limit of ${limit}. Use grove cp, mv, export or import instead.`);
}
