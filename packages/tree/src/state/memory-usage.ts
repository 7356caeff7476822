import { ROW_BYTES } from '../memory/znode-columns';
import type { TreeMemory } from '../types';
import type { TreeState } from './tree-state';

/** Overhead factor for stored responses, whose arrays grow by doubling. */
const RESPONSES_FACTOR = 2;
/** Estimated overhead of a request ID: its share of the index and of unused space in its segment. */
const REQUEST_ID_BYTES = 50;
/** Estimated overhead of an ACL beyond its bytes in the arena: its record and any decoded entries. */
const ACL_BYTES = 100;

/** Estimates the tree's memory usage. `valueBytes` is the size of the cache of recently changed values. */
export function estimateMemory(
  { store, sessions, requestIds, largeResponses, history, queues, quotas }: TreeState,
  valueBytes: number,
): TreeMemory {
  const { columns, arena, index, acls } = store;
  const sessionBytes = sessions.bytes;
  const responseBytes = sessions.storedResponses.bytes * RESPONSES_FACTOR;
  const requestIdBytes = requestIds.heldBytes + largeResponses.heldBytes + requestIds.count * REQUEST_ID_BYTES + largeResponses.columnBytes;
  const overheadBytes =
    index.reservedBytes +
    queues.bytes +
    quotas.heldBytes +
    sessionBytes +
    responseBytes +
    requestIdBytes +
    acls.size * ACL_BYTES +
    history.heldBytes +
    valueBytes;
  return {
    liveBytes: store.znodeCount * ROW_BYTES + arena.usedBytes + overheadBytes,
    heldBytes: columns.reservedBytes + arena.reservedBytes - arena.pooledBytes + overheadBytes,
    largeValuesLeft: arena.slabsLeft,
    historyBytes: history.heldBytes,
    valueBytes,
    sessionBytes,
    responseBytes,
    requestIdBytes,
  };
}
