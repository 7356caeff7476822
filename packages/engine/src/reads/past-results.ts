import { PAGE_BYTES_MAX } from '@grove/tree';
import {
  END_OF_ZXID,
  ErrorCode,
  encodeCursor,
  isWithin,
  parentOf,
  type Operation,
  type OperationResult,
  type PastZnode,
  type ReadAtRequest,
  type ReadPart,
  type Stat,
} from '@grove/wire';

/** For each kind of read: the znodes on which its result depends, and how to build that result from a past state of those znodes. */

export interface ReadResult {
  readonly code: number;
  readonly result: OperationResult | null;
}

/** A znode, its descendants down to `depth` levels, and the existence of those one level further down, which their parents' Stats show. */
export interface Scope {
  readonly path: string;
  readonly depth: number;
  /** True if only creations and deletions matter. */
  readonly isStructural?: boolean;
}

const QUOTA_ROOT = '/zookeeper/quota';
const NO_BYTES = new Uint8Array(0);
/** Upper estimate of the encoded size of a znode, without its path and data. */
const ZNODE_BYTES = 128;

/** Returns the scopes in which a change can alter the result of a read. `current` is its result in the current state. */
export function scopesOf(read: Operation | ReadPart, current: OperationResult | null): Scope[] {
  if (read.type === 'getEphemerals') return [{ path: directoryOf(read.prefix), depth: Infinity, isStructural: true }];
  if (read.type === 'listQuotas') {
    const counted = current?.type === 'listQuotas' ? current.quotas.map(({ path }) => path) : [];
    return [QUOTA_ROOT, ...counted].map((path) => ({ path, depth: Infinity }));
  }
  if (!('path' in read)) return [];
  const { path } = read;
  // Any write can change the usage that these znodes report, without a change record for them.
  if (isWithin(path, QUOTA_ROOT)) return [{ path: '/', depth: Infinity }];
  if (read.type === 'getAllChildrenNumber') return [{ path, depth: Infinity, isStructural: true }];
  if (read.type === 'getSubtree') return [{ path, depth: read.maxDepth || Infinity }];
  return [{ path, depth: hasEntries(read) ? 1 : 0 }];
}

/** Returns the query for the znodes that `resultFrom` needs, or null if the history cannot answer the read. */
export function queryOf(read: Operation | ReadPart, zxid: number): ReadAtRequest | null {
  const at = { zxid };
  if (read.type === 'getEphemerals') return { path: directoryOf(read.prefix), at, depth: -1, withoutData: true };
  // The history lacks the usage of quotas, and redacts the access policy.
  if (!('path' in read) || isWithin(read.path, '/zookeeper') || ('pageToken' in read && (read.pageToken?.length ?? 0) > 0)) return null;
  const { path } = read;
  switch (read.type) {
    case 'exists':
    case 'getAcl':
    case 'getData':
      return { path, at, depth: 0, withoutData: read.type !== 'getData' };
    case 'getChildren':
      return { path, at, depth: 1, withoutData: !('withData' in read && read.withData) };
    case 'getSubtree':
      return { path, at, depth: read.maxDepth || -1, withoutData: read.withoutData === true };
    case 'getAllChildrenNumber':
      return { path, at, depth: -1, withoutData: true };
    default:
      return null;
  }
}

/**
 * Builds the result of a read at `zxid` from the znodes of its query, which are empty if the root did not exist. Returns null if they do
 * not determine the result, or if it needs several pages, because a page token can refer only to the current state.
 */
export function resultFrom(
  read: Operation | ReadPart,
  znodes: readonly PastZnode[],
  current: OperationResult | null,
  zxid: number,
  sessionId: number,
): ReadResult | null {
  const found = (result: OperationResult): ReadResult => ({ code: 0, result });
  const [root, ...below] = znodes;
  if (read.type === 'getEphemerals') {
    // The query also returns the siblings that lack the prefix. They do not affect the result, even if they are unreadable.
    const matching = znodes.filter(({ path }) => path.startsWith(read.prefix));
    const owned = matching.filter(({ stat }) => stat?.ownerSessionId === sessionId);
    return root?.stat === null || hidesSome(matching) ? null : found({ type: read.type, paths: owned.map(({ path }) => path) });
  }
  if (read.type === 'getSubtree') {
    const listed = znodes.filter(({ stat }) => read.ephemeralOnly !== true || stat === null || stat.kind === 'ephemeral');
    if (!fitsOnePage(listed, read.pageSize) || znodes.some(({ path }) => path.startsWith(`${QUOTA_ROOT}/`))) return null;
    const nodes = listed.map((each) => ({
      path: each.path,
      stat: each.stat,
      ...dataOf(each),
      ...(each.stat === null && { unreadable: true as const }),
    }));
    return found({ type: read.type, nodes, cursor: encodeCursor(zxid, END_OF_ZXID) });
  }
  if (root === undefined) return { code: ErrorCode.NONODE, result: null };
  const { stat } = root;
  if (stat === null) return null;
  switch (read.type) {
    case 'exists':
      return found({ type: read.type, stat });
    case 'getData':
      return found({ type: read.type, stat, ...dataOf(root) });
    case 'getAllChildrenNumber':
      return hidesSome(below) ? null : found({ type: read.type, count: below.length });
    case 'getAcl':
      if (current?.type === 'getAcl' && hasSameAcl(current.stat, stat)) return found({ ...current, stat });
      // The history redacts password hashes, even for a caller that may see them.
      return root.acl.some(({ identity }) => identity.scheme === 'digest') ? null : found({ type: read.type, acl: root.acl, stat });
    case 'getChildren': {
      const nameOf = ({ path }: PastZnode): string => path.slice(path.lastIndexOf('/') + 1);
      const pageSize = 'pageSize' in read ? read.pageSize : 0;
      if ((hasEntries(read) || pageSize) && !fitsOnePage(below, pageSize)) return null;
      if (!hasEntries(read)) return found({ type: read.type, stat, children: below.map(nameOf) });
      const withStat = 'withStat' in read && read.withStat;
      const entries = below.map((each) => ({ name: nameOf(each), stat: withStat ? each.stat : null, ...dataOf(each) }));
      return found({ type: read.type, stat, children: [], entries });
    }
    default:
      return null;
  }
}

function hidesSome(znodes: readonly PastZnode[]): boolean {
  return znodes.some(({ stat }) => stat === null);
}

function hasEntries(read: Operation | ReadPart): boolean {
  return read.type === 'getChildren' && (('withData' in read && read.withData) || ('withStat' in read && read.withStat));
}

function hasSameAcl(first: Stat, second: Stat): boolean {
  return first.czxid === second.czxid && first.aversion === second.aversion;
}

/** Returns the znode below which all paths with a string prefix lie. */
function directoryOf(prefix: string): string {
  return prefix.startsWith('/') ? parentOf(`${prefix}x`) : '/';
}

function dataOf({ data, noData }: PastZnode): { data: Uint8Array; noData?: true } {
  return noData ? { data: NO_BYTES, noData } : { data };
}

function fitsOnePage(znodes: readonly PastZnode[], pageSize = 0): boolean {
  const bytes = znodes.reduce((sum, { path, data }) => sum + ZNODE_BYTES + path.length + data.length, 0);
  return znodes.length <= 1 || (bytes <= PAGE_BYTES_MAX && (pageSize === 0 || znodes.length <= pageSize));
}
