import { bytes, formatCount } from '../../human';
import type { Acl } from '../znode';

/** Limits on one copy, move, export or import, which the page holds in memory. */
export const znodesMax = 100_000;
export const dataBytesMax = 64_000_000;

export const kinds = { persistent: 'NODE_KIND_PERSISTENT', container: 'NODE_KIND_CONTAINER', ttl: 'NODE_KIND_TTL' } as const;

/** The properties of a znode that a plain file cannot represent. */
export interface Lifetime {
  readonly kind: keyof typeof kinds;
  /** 0 unless the kind is `ttl`. */
  readonly ttlMs: number;
}

/** A znode that is read from a subtree or an archive. Unspecified properties get their default, or keep their value in an existing znode. */
export interface ZnodeRecord {
  /** The path below the root of the subtree, such as `/a/b`. Empty for the root itself. */
  readonly path: string;
  /** Base64, null for null data, or undefined for a directory that says nothing about its data. */
  readonly data: string | null | undefined;
  /** True for empty data that `grove export` writes as a file instead of a directory, because the znode's version is not 0. */
  readonly isEmptyFile: boolean;
  readonly lifetime?: Lifetime | undefined;
  readonly acl?: readonly Acl[] | undefined;
  /** The number of the next sequential child. */
  readonly nextSequence: number;
}

/** Returns the absolute path of a record in the subtree at `root`. */
export function pathIn(root: string, path: string): string {
  return root === '/' ? path || '/' : root + path;
}

/** Returns the path of a record's parent. The root must not be passed. */
export function parentRecordOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}

export function sizeOf({ data }: Pick<ZnodeRecord, 'data'>): number {
  return typeof data === 'string' ? (data.length / 4) * 3 - Number(data.endsWith('=')) - Number(data.endsWith('==')) : 0;
}

/** Throws if a subtree or an archive exceeds the limits. */
export function checkLimits(subject: string, znodes: number, dataBytes: number): void {
  if (znodes <= znodesMax && dataBytes <= dataBytesMax) return;
  const limit = znodes > znodesMax ? `${formatCount(znodesMax)} znodes` : bytes(dataBytesMax);
  throw new Error(`${subject} exceeds the console's limit of ${limit}. Use grove cp, mv, export or import instead.`);
}
