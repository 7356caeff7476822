import { PAUSE_INTERVAL } from './query-budget';
import type { QueryState } from './query-state';

/**
 * Returns the IDs of the paths in the subtree of `root`, in pre-order, with siblings in the creation order of the states that `stateOf`
 * returns. Paths without a state are omitted, and so are the descendants of a path for which `mayDescend` returns false.
 */
export async function treeOrder(
  { paths, states, budget }: QueryState,
  root: number,
  stateOf: (path: number) => number,
  mayDescend: (path: number) => boolean,
): Promise<number[]> {
  const firstChild = new Int32Array(paths.limit);
  const nextSibling = new Int32Array(paths.limit);
  for (let path = 1; path < paths.limit; path += 1) {
    if (path % PAUSE_INTERVAL === 0) await budget.pause();
    if (!paths.has(path) || stateOf(path) === 0) continue;
    const parent = paths.parentOf(path);
    nextSibling[path] = firstChild[parent] ?? 0;
    firstChild[parent] = path;
  }
  const order: number[] = [];
  const stack = root === 0 || stateOf(root) === 0 ? [] : [root];
  for (let path = stack.pop(); path !== undefined; path = stack.pop()) {
    if (order.push(path) % PAUSE_INTERVAL === 0) await budget.pause();
    if (firstChild[path] === 0 || !mayDescend(path)) continue;
    const children: number[] = [];
    for (let child = firstChild[path] ?? 0; child !== 0; child = nextSibling[child] ?? 0) children.push(child);
    children.sort((one, other) => states.compareCreation(stateOf(other), stateOf(one)));
    for (const child of children) stack.push(child);
  }
  return order;
}
