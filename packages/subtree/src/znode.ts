import type { Acl, NodeKind, Stat } from '@grove/wire';
import { counterOf } from './counters';

export interface Lifetime {
  readonly kind: Exclude<NodeKind, 'ephemeral'>;
  /** 0 unless the kind is `ttl`. */
  readonly ttlMs: number;
}

/** Identifies one state of a znode's data and ACL. */
export type Version = Pick<Stat, 'czxid' | 'mzxid' | 'version' | 'aversion'>;

/** A znode as it should be. An unspecified property gets its default in a new znode, and keeps its value in an existing one. */
export interface Znode {
  readonly path: string;
  /** Null for null data, which is distinct from empty data. */
  readonly data: Uint8Array | null | undefined;
  readonly lifetime?: Lifetime | undefined;
  readonly acl?: readonly Acl[] | undefined;
  /** The lowest number that a new sequential child may get. */
  readonly counter?: number;
  /** The number of children in the source. */
  readonly children?: number;
  /** True for empty data whose version must not be 0, by which an export distinguishes an empty file from an empty directory. */
  readonly isEmptyFile?: boolean;
  /** True if `acl` is known to let the caller write. */
  readonly isWritable?: boolean;
  /** The znode that this one is a copy of. */
  readonly origin?: { readonly path: string; readonly stat: Stat };
}

/** Describes the copy of a stored znode that is not ephemeral. */
export function copyOf(path: string, stat: Stat, data: Uint8Array | null, acl: readonly Acl[] | undefined): Znode {
  const { kind, ttlMs, numChildren } = stat;
  if (kind === 'ephemeral' || kind === 'unknown')
    throw new Error(`the source of ${path} has a znode kind that this version cannot copy; upgrade grove`);
  return { path, data, lifetime: { kind, ttlMs }, acl, counter: counterOf(stat), children: numChildren };
}

export function isSameData(one: Uint8Array | null, other: Uint8Array | null): boolean {
  if (one === null || other === null) return one === other;
  return one.length === other.length && one.every((byte, index) => byte === other[index]);
}
