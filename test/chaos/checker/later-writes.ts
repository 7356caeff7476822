import { isWrite, type Call, type History } from './history';
import { isAnsweredRead } from './outcome';

/** Requests that return nothing of the tree. */
const STATELESS: readonly string[] = ['sync', 'addWatch', 'removeWatches', 'checkWatches', 'whoAmI'];

/** Returns the reads that a session sent before a write, but that were answered at or after the write's zxid. */
export function readsOvertakenBy(history: History, write: Call, zxid: number): Call[] {
  if (write.unary === true) return [];
  return (history.clients.get(write.client)?.calls ?? []).filter(
    (call) =>
      call.position < write.position &&
      (call.answer?.zxid ?? 0) >= zxid &&
      call.unary !== true &&
      !isWrite(call.operation) &&
      !STATELESS.includes(call.operation.type) &&
      isAnsweredRead(call),
  );
}
