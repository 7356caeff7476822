import { Right } from '@grove/wire';
import { parentEndOf } from './path-scope';
import type { QueryState } from './query-state';

/**
 * The rule by which every query reveals paths. As in a walk of the live tree, a path below the query's root is revealed only if the caller
 * may list each znode from the root down to the path's parent, at each moment that the result describes.
 */

/** Returns true if a znode's ACL hides the paths below it. The state 0, of a znode that does not exist, hides nothing. */
export function hidesDescendants(query: QueryState, state: number): boolean {
  return state !== 0 && !query.aclsGrant(state, Right.read);
}

/** Returns true if the current state of an ancestor hides a path. Only the ancestors that `listAncestors` has added count. */
export function isHiddenByAncestor(query: QueryState, path: number): boolean {
  const { paths } = query;
  for (let ancestor = paths.parentOf(path); ancestor !== 0; ancestor = paths.parentOf(ancestor)) {
    if (hidesDescendants(query, paths.stateOf(ancestor))) return true;
  }
  return false;
}

/** Adds the ancestors of a path to the path table, up to `root`. It stops at a listed ancestor, so call it for every listed path. */
export function listAncestors({ paths }: QueryState, path: number, root: Uint8Array): void {
  const bytes = paths.bytesOf(path);
  for (let end = bytes.length; end > root.length;) {
    end = parentEndOf(bytes, 0, end);
    if (paths.find(bytes, 0, end) !== 0) break;
    paths.add(bytes, 0, end);
  }
}
