import { isWithin, parentOf } from '@grove/wire/client/znode-path';

/** Returns the root of the smallest subtree that contains both paths. */
export function commonRootOf(one: string, other: string): string {
  let root = one;
  while (!isWithin(other, root)) root = parentOf(root);
  return root;
}
