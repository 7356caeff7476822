import { WatchTable, type ReadCaller, type Tree } from '@grove/tree';
import { END_OF_ZXID } from '@grove/wire';
import type { ChangePosition } from '../ports';
import { readWork } from '../reads/read-budget';
import { SharedEvents } from './encoded-events';
import { mayReceive } from './event-visibility';
import { EVENT_WORK, RECORD_WORK, type ReplayBudget } from './replay-limits';
import type { WatchToSet } from './watch-requests';

/** A page ends after the change with which it reaches this size. */
const PAGE_BYTES = 512 * 1024;
/** Values of up to this total size are replayed in one step, without backpressure. */
const FEW_VALUES_BYTES = 1024 * 1024;
/** Estimated size of an event without its values. */
const EVENT_BYTES = 128;

/** Returns true if all changes after a position, which must be in memory, have so few values that their events need no backpressure. */
export function hasFewValuesAfter(tree: Tree, { zxid, ordinal }: ChangePosition): boolean {
  const { history } = tree;
  let bytes = 0;
  for (let at = history.positionAfter(zxid, ordinal); at < history.nextPosition && bytes <= FEW_VALUES_BYTES; at += 1) {
    const values = tree.valuesAt(at);
    bytes += EVENT_BYTES + (values === null ? tree.dataLength(history.at(at).path) : (values.data?.length ?? 0));
    bytes += values?.previousData?.length ?? 0;
  }
  return bytes <= FEW_VALUES_BYTES;
}

/** Reads the events of a session's persistent watches from the history in memory, a page at a time. */
export class MemoryReplay {
  private readonly table = new WatchTable<null>();

  add({ kind, path, options }: WatchToSet): void {
    this.table.add(kind, path, null, options);
  }

  /** Returns the next encoded events after a position that is in memory, and the position that they reach. */
  page(tree: Tree, reader: ReadCaller, after: ChangePosition, budget: ReplayBudget): { events: Uint8Array[]; position: ChangePosition } {
    const { history } = tree;
    const events: Uint8Array[] = [];
    let bytes = 0;
    for (let at = history.positionAfter(after.zxid, after.ordinal); at < history.nextPosition; at += 1) {
      const change = history.at(at);
      this.table.onChange(change, (_watcher, type, path, requestedValues) => {
        if (!mayReceive(tree, reader, change, type)) return;
        const event = new SharedEvents(tree, at, change).eventFor(reader, type, path, requestedValues).encoded(true);
        bytes += event.length;
        budget.spend(EVENT_WORK + readWork(0, event.length));
        events.push(event);
      });
      budget.spend(RECORD_WORK);
      if (bytes >= PAGE_BYTES || budget.isSpent) return { events, position: change };
    }
    return { events, position: { zxid: tree.appliedZxid, ordinal: END_OF_ZXID } };
  }
}
