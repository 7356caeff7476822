import type { MultiPart } from '@grove/wire';
import { parentOf } from '@grove/wire/client/znode-path';
import { absolutePath } from './paths';

/** Limits that keep a multi of temporary children below half of ZooKeeper's request size, and below Grove's default of 10,000 operations. */
const TEMPORARY_CHILDREN_MAX = 4_000;
const TEMPORARY_BYTES_MAX = 500_000;
/** An upper bound for the size of one create and one delete, excluding the parent's path. */
const PAIR_BYTES = 140;

/** Returns true if the path ends like that of a sequential znode. */
export function isSequentialName(path: string): boolean {
  return /\d{10}$/.test(path);
}

/** Returns the counters that continue the numbering of sequential names, by parent, for a source that has no counters. */
export function countersOfNames(paths: Iterable<string>): ReadonlyMap<string, number> {
  const counters = new Map<string, number>();
  for (const path of paths) {
    const [parent, number] = [parentOf(path), Number(/\d{10}$/.exec(path)?.[0])];
    if (number < 2 ** 31 - 1) counters.set(parent, Math.max(counters.get(parent) ?? 0, number + 1));
  }
  return counters;
}

/** Returns the sequence counter modulo 2^31: the number of children ever created. `cversion` counts both creates and deletes. */
export function counterOf({ cversion, numChildren }: { readonly cversion: number; readonly numChildren: number }): number {
  return (cversion + numChildren) >>> 1;
}

/**
 * Returns the paths of at most `by` children. Creating and deleting them in one multi raises the parent's sequence counter on any server,
 * and no read ever sees them.
 */
export function temporaryChildren(parent: string, by: number): string[] {
  const maxChildren = Math.min(TEMPORARY_CHILDREN_MAX, Math.floor(TEMPORARY_BYTES_MAX / (PAIR_BYTES + 6 * parent.length)));
  return Array.from({ length: Math.min(by, Math.max(1, maxChildren)) }, (_, number) => absolutePath(parent, `/passing-child-${number}`));
}

export function raisingParts(parent: string, by: number): MultiPart[] {
  return temporaryChildren(parent, by).flatMap((path): MultiPart[] => [
    { type: 'create', path, data: new Uint8Array(0), kind: 'persistent', sequential: false },
    { type: 'delete', path, version: null },
  ]);
}
