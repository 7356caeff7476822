import { LIST_BYTES_MAX, type ReadCaller, type ReadOutcome, type Tree } from '@grove/tree';
import {
  END_OF_ZXID,
  ErrorCode,
  decodeMessage,
  decodeOperation,
  encodeResponse,
  encodeCursor,
  type MultiReadPartResult,
  type ReadAtRequest,
} from '@grove/wire';
import type { PastZnodes } from '../ports';
import { queryOf, resultFrom, scopesOf, type ReadResult, type Scope } from './past-results';

/** The response to a read at an earlier zxid, and the one-shot watch that the read sets at that zxid. */
export type PastResponse = Pick<ReadOutcome, 'code' | 'answer' | 'watch'>;

/** Returns true unless the history in memory shows that nothing in the scope has changed after `zxid`. */
export function mayHaveChanged({ history }: Tree, zxid: number, { path, depth, isStructural = false }: Scope): boolean {
  return zxid + 1 < history.firstZxid || history.hasChangeAfter(zxid, path, depth, isStructural);
}

/**
 * Executes a read as of `zxid`. Whatever has not changed since then comes from the current state. For the rest, the generator yields
 * queries on the disk history, and takes their results. Returns null if the result at that zxid cannot be determined.
 */
export function* readPast(
  tree: Tree,
  caller: ReadCaller,
  operation: Uint8Array,
  zxid: number,
): Generator<ReadAtRequest, PastResponse | null, PastZnodes> {
  const outcome: ReadOutcome = { code: 0, answer: operation, rows: 0, watch: null };
  tree.read(operation, 0, operation.length, outcome, caller);
  // The copy outlives the tree's buffer.
  const bytes = outcome.answer.slice();
  const { code = outcome.code, message = '', result: present = null } = decodeMessage('Answer', bytes) ?? {};
  const read = decodeOperation(operation);
  if (read === null || code === ErrorCode.BADARGUMENTS || code === ErrorCode.MARSHALLINGERROR)
    return { code, answer: encodeResponse({ zxid, code, message }), watch: null };

  const current = { code, result: code === 0 ? present : null };
  const isMulti = read.type === 'multiRead' && current.result?.type === 'multiRead';
  const parts = isMulti ? read.parts : [read];
  const results: ReadResult[] = current.result?.type === 'multiRead' ? [...current.result.results] : [current];
  const isChanged = parts.map((part, at) => scopesOf(part, results[at]?.result ?? null).some((scope) => mayHaveChanged(tree, zxid, scope)));
  for (const [at, part] of parts.entries()) {
    const now = results[at] ?? current;
    if (isChanged[at] !== true || now.code === ErrorCode.BADARGUMENTS) continue;
    const query = queryOf(part, zxid);
    const znodes = query === null ? 'unavailable' : yield query;
    if (znodes === 'denied' && now.code === ErrorCode.NOAUTH) continue;
    const past = typeof znodes === 'string' ? null : resultFrom(part, znodes, now.result, zxid, caller.sessionId);
    if (past === null) return null;
    results[at] = past;
  }

  const past: ReadResult = isMulti
    ? { code, result: { type: 'multiRead', results: results as MultiReadPartResult[] } }
    : (results[0] ?? current);
  // A cursor must continue from the state that was read.
  const result =
    past.result?.type === 'getSubtree' && read.type === 'getSubtree' && (read.pageToken?.length ?? 0) === 0
      ? { ...past.result, cursor: encodeCursor(zxid, END_OF_ZXID) }
      : past.result;
  const answer = encodeResponse({ zxid, code: past.code, message: past === current ? message : '', result });
  if (answer.length > Math.max(bytes.length, LIST_BYTES_MAX) && result?.type !== 'getData') return null;
  const isMissing = read.type === 'exists' && past.code === ErrorCode.NONODE;
  const isWatched = 'watch' in read && read.watch && (past.code === 0 || isMissing);
  const kind = isMissing ? 'exists' : read.type === 'getChildren' ? 'child' : 'data';
  return { code: past.code, answer, watch: isWatched ? { kind, path: read.path } : null };
}
