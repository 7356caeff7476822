import { readEphemerals } from '../sessions/read-ephemerals';
import { callInOrder } from '../tree/in-order';
import { isReserved } from '../tree/paths';
import { isEphemeral } from '../tree/znode';
import { locksAmong } from './locks-among';

/** A scan of the tree stops after this many results or pages. */
const ZNODES_MAX = 20_000;
const PAGES_MAX = 100;
/** Small pages keep the replica responsive while it converts them to JSON. */
const PAGE_SIZE = 500;

export interface FoundLocks {
  /** The paths of the locks that have a holder or waiter, in the order of the Tree view. */
  readonly paths: readonly string[];
  /** False if there may be more locks, because there is too much to scan or because the caller may not read everything. */
  readonly isComplete: boolean;
}

/**
 * Finds the locks at or below `root`. The session list is the cheapest source, because its size does not depend on the size of the tree.
 * But it can be restricted to the superuser, and has at most 100 paths per session. In those cases, the subtree is scanned as well.
 */
export async function findLocks(root: string, signal: AbortSignal): Promise<FoundLocks> {
  const owned = await readEphemerals(root, signal).catch(() => null);
  if (owned?.isComplete === true) return { paths: locksAmong(owned.paths), isComplete: true };
  const scanned = await scanEphemerals(root, signal).catch((error: unknown) => {
    if (owned === null) throw error;
    return { paths: [], isComplete: false };
  });
  return { paths: locksAmong([...(owned?.paths ?? []), ...scanned.paths]), isComplete: scanned.isComplete };
}

/** Returns the znodes of a subtree that are ephemeral, or that may be ephemeral because the caller cannot read them. */
async function scanEphemerals(root: string, signal: AbortSignal): Promise<FoundLocks> {
  const paths: string[] = [];
  let [pages, znodes, pageToken, hasUnreadable] = [0, 0, '', false];
  do {
    const request = { path: root, pageSize: PAGE_SIZE, pageToken, withoutData: true, ephemeralOnly: true };
    const page = await callInOrder('GetSubtree', request, signal);
    for (const { path, stat, unreadable } of page.nodes) {
      if (unreadable || isEphemeral(stat)) paths.push(path);
      hasUnreadable ||= unreadable && !isReserved(path);
      znodes += 1;
    }
    pages += 1;
    pageToken = page.nextPageToken;
  } while (pageToken !== '' && znodes < ZNODES_MAX && pages < PAGES_MAX);
  return { paths, isComplete: pageToken === '' && !hasUnreadable };
}
