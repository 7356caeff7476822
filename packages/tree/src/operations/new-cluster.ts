import { Field, RowKind } from '../memory/znode-columns';
import type { TreeState } from '../state/tree-state';
import type { SessionExecutor } from './session-executor';

/**
 * Number of sequence numbers to skip under each parent. The old cluster may have issued these numbers in writes that were lost, and some
 * clients use them as fencing tokens.
 */
const SKIPPED_SEQUENCE_NUMBERS = 1_000_000;
/**
 * When a new cluster starts, only sequence counters up to this value are advanced. The limit exists because sequence numbers must fit in an
 * int32.
 */
const CREATIONS_MAX = 0x7fffffff - 10 * SKIPPED_SEQUENCE_NUMBERS;

/**
 * Turns the state into the initial state of a new cluster. Closes all sessions, clears the change history so that old watch cursors get a
 * COMPACTED error, and skips sequence numbers that the old cluster may have issued. Must be called at a zxid that the old cluster cannot
 * have reached.
 */
export function beginNewCluster(state: TreeState, sessionEntries: SessionExecutor): void {
  for (const session of [...state.sessions.values()]) sessionEntries.end(session, true);
  sessionEntries.takeChanges();
  const { history, store } = state;
  history.clear(state.appliedZxid + 1);
  state.checkpoints.length = 0;
  const { columns } = store;
  for (let row = 1; row < columns.rowLimit; row += 1) {
    if (columns.get(row, Field.kind) === RowKind.free) continue;
    const creations = columns.get(row, Field.creations);
    if (creations <= 0 || creations > CREATIONS_MAX) continue;
    store.beginChange(row);
    columns.set(row, Field.creations, creations + SKIPPED_SEQUENCE_NUMBERS);
    store.endChange(row);
  }
}
