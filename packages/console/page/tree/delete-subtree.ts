import { batchesOf } from '@grove/subtree';
import { isLockName } from '@grove/lock-rules';
import { call } from '../calls';
import { callInOrder } from './in-order';
import { nameOf } from './paths';
import { readLimits } from './transfer/connect-cluster';
import { isEphemeral, type Stat } from './znode';

/** An upper bound for the encoded size of one deletion, excluding its path. */
const partBytes = 100;

/** The stats of a subtree's znodes, by path. The stat of an unreadable znode is null. */
export type Listing = ReadonlyMap<string, Stat | null>;

interface SubtreePage {
  readonly nodes?: readonly { readonly path: string; readonly stat?: Stat }[];
  readonly nextPageToken?: string;
}

interface MultiResponse {
  readonly results?: readonly { readonly delete?: { readonly deleted?: number } }[];
  readonly zxid?: string;
}

export async function listSubtree(root: string, signal: AbortSignal): Promise<Listing> {
  const listing = new Map<string, Stat | null>();
  let pageToken = '';
  do {
    const request = { path: root, withoutData: true, pageToken, call: { consistency: 'CONSISTENCY_LINEARIZABLE' } };
    const page = await call<SubtreePage>('GetSubtree', request, { signal });
    for (const { path, stat } of page.nodes ?? []) listing.set(path, Number(stat?.czxid ?? 0) === 0 ? null : (stat ?? null));
    pageToken = page.nextPageToken ?? '';
  } while (pageToken !== '');
  return listing;
}

/** Returns the sessions that own live lock nodes. The session of an unreadable lock node is given as 0. */
export function lockOwnersIn(listing: Listing): number[] {
  const locks = [...listing].filter(([path, stat]) => isLockName(nameOf(path)) && (stat === null || isEphemeral(stat)));
  return [...new Set(locks.map(([, stat]) => Number(stat?.ownerSessionId ?? 0)))];
}

/** Returns the paths that were created, or whose data or ACL changed, between two listings. */
export function changedPaths(before: Listing, after: Listing): string[] {
  const stateOf = (stat: Stat | null | undefined): string => `${stat?.mzxid ?? 0} ${stat?.aversion ?? 0}`;
  return [...after].filter(([path, stat]) => !before.has(path) || stateOf(before.get(path)) !== stateOf(stat)).map(([path]) => path);
}

/**
 * Deletes exactly the listed znodes, in one write if they fit. A write fails with BADVERSION, NOTEMPTY or NONODE if one of its znodes has
 * changed since the listing; earlier writes remain. `signal` never aborts a write in flight, so `onDeleted` reports every deletion.
 */
export async function deleteListed(listing: Listing, signal: AbortSignal, onDeleted: (count: number) => void): Promise<void> {
  const { maxMultiParts, maxFrameBytes } = await readLimits(signal);
  const sizeOf = (path: string): number => Math.max(new TextEncoder().encode(path).length + partBytes, maxFrameBytes / maxMultiParts);
  // In reverse order, every znode precedes its parent.
  for (const paths of batchesOf([...listing.keys()].sort().reverse(), sizeOf, maxFrameBytes)) {
    signal.throwIfAborted();
    const parts = paths.map((path) => {
      const stat = listing.get(path) ?? null;
      return {
        delete: { path, ...(stat === null ? { subtree: true } : { expectedMzxid: stat.mzxid, expectedAversion: stat.aversion ?? 0 }) },
      };
    });
    const { results = [] } = await callInOrder<MultiResponse>('Multi', { parts });
    onDeleted(results.reduce((sum, result) => sum + (result.delete?.deleted ?? 1), 0));
  }
}
