import { parentOf } from './tree/paths';

/** Returns true if `path` is `root` or one of its descendants. */
export function isWithin(path: string, root: string): boolean {
  return root === '/' || path === root || path.startsWith(`${root}/`);
}

/** Returns the root of the smallest subtree that contains both paths. */
export function commonRootOf(one: string, other: string): string {
  let root = one;
  while (!isWithin(other, root)) root = parentOf(root);
  return root;
}
