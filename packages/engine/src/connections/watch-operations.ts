import type { ReadCaller, Tree, WatchKind, WatchTable } from '@grove/tree';
import { ErrorCode, OperationField } from '@grove/wire';
import type { Authenticator } from '../authentication/authenticator';
import type { ReadBudget } from '../reads/read-budget';
import type { Emit } from '../watches/change-events';
import { isVisible } from '../watches/event-visibility';
import type { AlreadyReplayed } from '../watches/missed-changes';
import type { WatchBudget } from '../watches/watch-budget';
import { rearm } from '../watches/watch-rearm';
import { decodeAddWatch, decodeSetWatches, decodeWatcher } from '../watches/watch-requests';

const WATCH_OPERATIONS: readonly number[] = [
  OperationField.addWatch,
  OperationField.removeWatches,
  OperationField.setWatches,
  OperationField.checkWatches,
];

export function isWatchOperation(field: number): boolean {
  return WATCH_OPERATIONS.includes(field);
}

/** The state and limits needed to change one session's watches. */
export interface WatchContext<W> {
  readonly tree: Tree;
  readonly watches: WatchTable<W>;
  readonly watcher: W;
  readonly reader: ReadCaller;
  readonly authenticator: Authenticator;
  readonly maxWatches: number;
  readonly budget: WatchBudget;
  /** For a setWatches request: the events that were already replayed from disk. */
  readonly replayed?: AlreadyReplayed | undefined;
}

/** Returns true if one more watch fits within the session's limit and the replica's budget, or if the watch is already set. */
export function hasCapacityFor<W>(
  kind: WatchKind,
  path: string,
  watcher: W,
  watches: WatchTable<W>,
  maxWatches: number,
  budget: WatchBudget,
): boolean {
  const count = watches.countOf(watcher);
  return count < maxWatches ? budget.admits(watches.bytesToAdd(path, watcher), count) : watches.has(kind, path, watcher);
}

/** Returned by `setWatches` if the replica's watch budget is exhausted. It is not an ErrorCode. */
export const OVER_BUDGET = 1;

/**
 * Validates a setWatches request and restores its watches with `rearm`, passing missed events to `emit`. The caller must release the
 * watcher's reservation in the watch budget.
 */
export function* setWatches<W>(
  operation: Uint8Array,
  watching: WatchContext<W>,
  emit: Emit,
  turn: Pick<ReadBudget, 'isSpent' | 'spend'>,
  onAccessChanged: () => void,
): Generator<undefined, number, undefined> {
  const { tree, watches, watcher } = watching;
  const request = decodeSetWatches(operation);
  if (request === null) return ErrorCode.MARSHALLINGERROR;
  if (request.paths.some(({ path }) => !tree.isValidPath(path))) return ErrorCode.BADARGUMENTS;
  if (watches.countOf(watcher) + request.paths.length > watching.maxWatches) return ErrorCode.THROTTLEDOP;
  const bytes = request.paths.reduce((sum, { path }) => sum + watches.bytesToAdd(path, watcher), 0);
  if (!watching.budget.admits(bytes, watches.countOf(watcher))) return OVER_BUDGET;
  watching.budget.reserve(watcher, bytes);
  return yield* rearm(request, tree, watches, watcher, emit, watching.reader, turn, onAccessChanged, watching.replayed);
}

/** Executes addWatch, removeWatches or checkWatches and returns an ErrorCode. */
export function changeWatches<W>(field: number, operation: Uint8Array, watching: WatchContext<W>): number {
  const { tree, watches, watcher } = watching;
  switch (field) {
    case OperationField.addWatch: {
      const request = decodeAddWatch(operation);
      if (request === null) return ErrorCode.MARSHALLINGERROR;
      if (request === 'badMode' || !tree.isValidPath(request.path)) return ErrorCode.BADARGUMENTS;
      if (!isVisible(tree, watching.reader, request.path, false)) {
        watching.authenticator.record('addWatch', watching.reader, ErrorCode.NOAUTH, request.path);
        return ErrorCode.NOAUTH;
      }
      if (!hasCapacityFor(request.kind, request.path, watcher, watches, watching.maxWatches, watching.budget)) return ErrorCode.THROTTLEDOP;
      watches.add(request.kind, request.path, watcher, request.options);
      return 0;
    }
    case OperationField.removeWatches: {
      const request = decodeWatcher(operation);
      if (request === null) return ErrorCode.MARSHALLINGERROR;
      return watches.remove(request.path, watcher, request.kinds) ? 0 : ErrorCode.NOWATCHER;
    }
    case OperationField.checkWatches: {
      const request = decodeWatcher(operation);
      if (request === null) return ErrorCode.MARSHALLINGERROR;
      return request.kinds.some((kind) => watches.has(kind, request.path, watcher)) ? 0 : ErrorCode.NOWATCHER;
    }
    default:
      return 0;
  }
}
