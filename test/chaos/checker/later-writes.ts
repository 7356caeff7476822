import { ErrorCode } from '@grove/wire';
import { isWrite, type Call, type ClientHistory, type History } from './history';
import type { ModelResponse } from './model';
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

/** Returns the writes that a session sent after a read, and before a reconnect that preceded the read's response. */
export function writesAheadOf(client: ClientHistory | undefined, { position, answer }: Call): Call[] {
  const reconnect = client?.states.findLast((state) => state.position < (answer?.position ?? 0))?.position ?? 0;
  return (client?.calls ?? []).filter((call) => call.position > position && call.position < reconnect && isWrite(call.operation));
}

/**
 * Returns true if a read may fail with READOVERTAKEN because of what it reads, as docs/reference/clients.md lists. `expected` is its
 * result at its original position. A history that is too slow or too short cannot be told from a fault, so it stays a violation.
 */
export function mayFailAsOvertaken(history: History, read: Call, { code, outcome }: ModelResponse): boolean {
  const writes = writesAheadOf(history.clients.get(read.client), read);
  const { operation } = read;
  const isUnreadable = code === ErrorCode.NOAUTH || outcome.results?.some((part) => part.code === ErrorCode.NOAUTH) === true;
  const isNotInHistory =
    operation.type === 'listQuotas' ||
    (operation.type === 'getChildren' && operation.pageSize !== undefined) ||
    outcome.acl?.some(({ identity }) => identity.scheme === 'digest') === true;
  return writes.length > 0 && (isUnreadable || isNotInHistory || writes.some((write) => write.operation.type === 'addAuth'));
}
