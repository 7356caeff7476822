import { ErrorCode, itemPrefix, itemPriority, queueLayout, type MultiPart, type RecipeRequest } from '@grove/wire';
import type { Participant } from '../participant';
import type { Task } from '../task';

/** The child of a dead letter that holds its last attempt record. */
export const DEAD_RECORD = 'attempts';
const DEAD_LETTER_NAME = /^entry-\d{3}-[^/]+$/;
const persistent = { type: 'create', kind: 'persistent', sequential: false, parents: true } as const;

/**
 * Returns the writes that move an item to `dead`, or the code with which reading it has failed. The name includes the item's czxid, because
 * names are reused after `entries` was deleted.
 */
export function* burial(worker: Participant, path: string, name: string, record: Uint8Array): Task<MultiPart[] | number> {
  const { entries, dead } = queueLayout(path);
  const entry = `${entries}/${name}`;
  const { code, result } = yield* worker.call({ type: 'getData', path: entry, watch: false }, [ErrorCode.NONODE, ErrorCode.NOAUTH]);
  if (result === null) return code;
  const letter = `${dead}/${name}@${result.stat.czxid}`;
  const acl = worker.aclOr([], entry);
  // As a missing parent, the directory would get the ACL of this item.
  const directory = { ...persistent, path: dead, data: new Uint8Array(0), acl: worker.aclOr([], entries) };
  if (worker.peek(dead) === null) yield* worker.call(directory, [ErrorCode.NODEEXISTS, ErrorCode.NOAUTH], { isForTake: true });
  return [
    { type: 'delete', path: entry, version: null, expectedMzxid: result.stat.mzxid },
    { ...persistent, path: letter, data: result.data, acl },
    { ...persistent, path: `${letter}/${DEAD_RECORD}`, data: record, acl },
  ];
}

/** Serves RemoveDeadLetter. A retry adds less than it deletes, so it works when data is refused. */
export function* removeDeadLetter(caller: Participant, { path, item, retry }: RecipeRequest<'RemoveDeadLetter'>): Task<object> {
  if (!DEAD_LETTER_NAME.test(item)) return { found: false };
  const letter = `${queueLayout(path).dead}/${item}`;
  const { result } = yield* caller.call({ type: 'getData', path: letter, watch: false }, [ErrorCode.NONODE], { linearizable: true });
  if (result === null) return { found: false };
  const parts: MultiPart[] = [...(result.stat.numChildren > 0 ? [`${letter}/${DEAD_RECORD}`] : []), letter].map((each) => ({
    type: 'delete',
    path: each,
    version: null,
  }));
  const entry = {
    ...persistent,
    path: itemPrefix(path, itemPriority(item)),
    sequential: true,
    data: result.data,
    acl: caller.aclOr([], letter),
  };
  const { code } = yield* caller.call({ type: 'multi', parts: retry ? [...parts, entry] : parts }, [ErrorCode.NONODE], { isForTake: true });
  return { found: code === ErrorCode.OK };
}
