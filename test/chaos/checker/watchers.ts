import { ErrorCode } from '@grove/wire';
import type { Answer, Call, ClientHistory, OperationOf } from './history';

/** Returns the path and the watcher type (as used by `removeWatches`) of the watch that a call set, or null if the call set no watch. */
export function watcherOf({
  operation,
  answer,
}: Call): { readonly type: 'children' | 'data' | 'persistent' | 'persistentRecursive'; readonly path: string } | null {
  if (answer === null) return null;
  switch (operation.type) {
    case 'addWatch':
      return answer.code === 0 ? { type: operation.mode, path: operation.path } : null;
    case 'getData':
    case 'exists':
    case 'getChildren': {
      // Only `exists` can set a watch on a missing znode.
      const isSet = answer.code === 0 || (operation.type === 'exists' && answer.code === ErrorCode.NONODE);
      return operation.watch && isSet ? { type: operation.type === 'getChildren' ? 'children' : 'data', path: operation.path } : null;
    }
    default:
      return null;
  }
}

/** Whether a `removeWatches` or `checkWatches` matches the watch that `call` set. */
export function matchesWatch({ path, watcherType = 'any' }: OperationOf<'removeWatches' | 'checkWatches'>, call: Call): boolean {
  const watcher = watcherOf(call);
  return watcher !== null && watcher.path === path && (watcherType === 'any' || watcherType === watcher.type);
}

/** Returns the response that confirmed the removal of this call's watch, or null if there is none. */
export function removalOf({ calls }: ClientHistory, call: Call): Answer | null {
  const removal = calls.find(
    ({ operation, answer }) =>
      operation.type === 'removeWatches' &&
      answer?.code === 0 &&
      call.answer !== null &&
      answer.position > call.answer.position &&
      matchesWatch(operation, call),
  );
  return removal?.answer ?? null;
}
