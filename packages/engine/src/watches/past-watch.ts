import { WatchTable, type ReadCaller, type Tree } from '@grove/tree';
import { ByteWriter, writeWatchEvent } from '@grove/wire';
import { mayHaveChanged } from '../reads/past-read';
import type { Emit } from './change-events';
import { lacksValues } from './event-details';
import type { ReplayBudget } from './replay-limits';
import { isPersistent, rearm } from './watch-rearm';
import type { WatchToSet } from './watch-requests';

/** The events are part of one response, which this limit keeps small. */
const MISSED_BYTES_MAX = 1024 * 1024;

export interface MissedSince {
  /** The encoded `missed_events` field of a response. */
  readonly events: Uint8Array;
  /** False for a one-shot watch that has fired. */
  readonly isActive: boolean;
}

/** Returns the events that a watch would have had if it had been set at `zxid`, or null if memory does not have all of them. */
export function missedSince(tree: Tree, reader: ReadCaller, watch: WatchToSet, zxid: number, budget: ReplayBudget): MissedSince | null {
  const writer = new ByteWriter();
  const scope = { path: watch.path, depth: watch.kind === 'persistentRecursive' ? Infinity : 0 };
  if (!mayHaveChanged(tree, zxid, scope)) return { events: writer.take(), isActive: true };
  let lost = 0;
  const emit: Emit = (type, path, eventZxid, details) => {
    if (lacksValues(details) || writer.byteLength > MISSED_BYTES_MAX) lost += 1;
    if (lost > 0) return;
    const event = writer.beginMessage(6);
    writeWatchEvent(writer, type, path, eventZxid, details);
    writer.endMessage(event);
  };
  const table = new WatchTable<null>();
  const oneTick = { isSpent: false, spend: (work: number) => budget.spend(work) };
  const { value: code } = rearm({ relativeZxid: zxid, paths: [watch] }, tree, table, null, emit, reader, oneTick).next();
  return code === 0 && lost === 0 ? { events: writer.take(), isActive: isPersistent(watch) || table.countOf(null) > 0 } : null;
}
