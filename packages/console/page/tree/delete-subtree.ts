import { batchesOf } from '@grove/subtree';
import { isLockName } from '@grove/recipes/lock-rules';
import type { Json } from '@grove/wire';
import { call } from '../calls';
import { callInOrder } from './in-order';
import { nameOf } from './paths';
import { readLimits } from './transfer/connect-cluster';
import { isEphemeral } from './znode';

/** An upper bound for the encoded size of one deletion, excluding its path. */
const partBytes = 100;

/** The stats of a subtree's znodes, by path. The stat of an unreadable znode is null. */
export type Listing = ReadonlyMap<string, Json.Stat | null>;

export async function listSubtree(root: string, signal: AbortSignal): Promise<Listing> {
  const listing = new Map<string, Json.Stat | null>();
  let pageToken = '';
  do {
    const request = { path: root, withoutData: true, pageToken, call: { consistency: 'CONSISTENCY_LINEARIZABLE' } } as const;
    const page = await call('GetSubtree', request, { signal });
    for (const { path, stat } of page.nodes) listing.set(path, Number(stat?.czxid ?? 0) === 0 ? null : (stat ?? null));
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
  return listing;
}

/** Returns the paths of the readable live lock nodes, for the preview. The server refuses to delete them. */
export function lockNodesIn(listing: Listing): string[] {
  return [...listing].filter(([path, stat]) => stat !== null && isEphemeral(stat) && isLockName(nameOf(path))).map(([path]) => path);
}

/** Returns the paths that were created, or whose data or ACL changed, between two listings. */
export function changedPaths(before: Listing, after: Listing): string[] {
  const stateOf = (stat: Json.Stat | null | undefined): string => `${stat?.mzxid ?? 0} ${stat?.aversion ?? 0}`;
  return [...after].filter(([path, stat]) => !before.has(path) || stateOf(before.get(path)) !== stateOf(stat)).map(([path]) => path);
}

/**
 * Deletes exactly the listed znodes, in one write if they fit. A write fails with BADVERSION, NOTEMPTY or NONODE if one of its znodes has
 * changed since the listing, or is a live lock node; earlier writes remain. `signal` never aborts a write in flight, so `onDeleted` reports every deletion.
 */
export async function deleteListed(
  listing: Listing,
  breakLocks: boolean,
  signal: AbortSignal,
  onDeleted: (count: number) => void,
): Promise<void> {
  const { maxMultiParts, maxFrameBytes } = await readLimits(signal);
  const sizeOf = (path: string): number => Math.max(new TextEncoder().encode(path).length + partBytes, maxFrameBytes / maxMultiParts);
  // In reverse order, every znode precedes its parent.
  for (const paths of batchesOf([...listing.keys()].sort().reverse(), sizeOf, maxFrameBytes)) {
    signal.throwIfAborted();
    const parts = paths.map((path) => {
      const stat = listing.get(path) ?? null;
      const conditions = stat !== null && { expectedMzxid: stat.mzxid, expectedAversion: stat.aversion };
      // The server protects a lock node only against subtree deletions. An ephemeral znode has no children that could be deleted with it.
      return { delete: { path, subtree: stat === null || isEphemeral(stat), breakLocks, ...conditions } };
    });
    const { results } = await callInOrder('Multi', { parts });
    onDeleted(results.reduce((sum, result) => sum + (result.delete?.deleted ?? 1), 0));
  }
}
