import { isDeepStrictEqual } from 'node:util';
import { isWrite, type Call, type History, type Outcome } from './history';
import type { Caller, Model } from './model';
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

/**
 * Call this before applying a write to the model, and the returned function afterwards. That function returns the reads that show the
 * write: it has changed their result, or one of their Stats is as recent as the write.
 */
export function observeReads(model: Model, reads: readonly Call[], caller: Caller, zxid: number): () => Call[] {
  const before = reads.map((read) => evaluate(model, read, caller));
  return () =>
    reads.filter(
      (read, at) => hasStatSince(read.answer?.outcome ?? null, zxid) || !isDeepStrictEqual(before[at], evaluate(model, read, caller)),
    );
}

/** Returns the current state of everything that the read returned. */
function evaluate(model: Model, { operation, answer }: Call, caller: Caller): unknown {
  if (isWrite(operation)) return null;
  const { code, outcome } = model.read(operation, caller);
  const entries =
    operation.type === 'getChildren'
      ? answer?.outcome.entries?.map(({ name }) => model.child(`${operation.path.replace(/\/$/, '')}/${name}`, operation, caller))
      : [];
  return { code, outcome: { ...outcome, cursor: null }, entries };
}

function hasStatSince(outcome: Outcome | null, zxid: number): boolean {
  const stats = [outcome?.stat, ...(outcome?.entries ?? []).map(({ stat }) => stat)];
  return (
    stats.some((stat) => Math.max(stat?.mzxid ?? 0, stat?.pzxid ?? 0) >= zxid) ||
    (outcome?.results ?? []).some(({ result }) => hasStatSince(result, zxid))
  );
}
