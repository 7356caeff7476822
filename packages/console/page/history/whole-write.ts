import { isReserved } from '../tree/paths';
import { changeReaderOf } from './change-reader';
import type { HistoryEntry } from './history-entry';
import { restoreTargetOf, type RestoreTarget } from './restore-target';
import { TouchedRoots } from './touched-roots';

export interface WholeWrite {
  /** Restores every path of the write to its state before it. */
  readonly target: RestoreTarget;
  /** The topmost paths of the write that the entry does not list. */
  readonly unlisted: readonly string[];
}

/** An entry lists only the changes below the viewed path. Reads the others of its write, and returns null if there are none. */
export async function readWholeWrite(entry: HistoryEntry, signal: AbortSignal): Promise<WholeWrite | null> {
  if (entry.writes > 1) return null;
  const zxid = Number(entry.newest.zxid);
  const touched = new TouchedRoots();
  await changeReaderOf(signal)({ path: '/', recursive: true, since: { zxid: zxid - 1 }, untilZxid: zxid }, ({ source, before }) => {
    if (before?.stat?.kind !== 'ephemeral' && !isReserved(source.path)) touched.add(source);
    return true;
  });
  // An unreadable ancestor of the viewed path hides the entry's own changes from a query of the whole tree.
  for (const root of entry.roots) touched.add(root);
  const listed = new Set(entry.roots.map(({ path }) => path));
  const unlisted = touched.list().flatMap(({ path }) => (listed.has(path) ? [] : [path]));
  return unlisted.length === 0 ? null : { target: restoreTargetOf(entry, 'before', touched.list()), unlisted };
}
