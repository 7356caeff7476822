import type { ReadCaller, Tree, WatchTable } from '@grove/tree';
import { END_OF_ZXID, ErrorCode, decodeCursor } from '@grove/wire';
import type { ChangePosition } from '../ports';
import type { Emit } from './change-events';
import { isInMemory } from './disk-replay';
import { emptyMissed, replayMissed, type AlreadyReplayed } from './missed-changes';
import { OneShotWatches } from './one-shot-watches';
import { EVENT_WORK, WATCH_WORK, type ReplayBudget } from './replay-limits';
import type { SetWatches, WatchToSet } from './watch-requests';

/** Returns the position from which the request resumes, or null if its cursor is invalid. */
export function positionOf(request: SetWatches): ChangePosition | null {
  return request.cursor === undefined ? { zxid: request.relativeZxid, ordinal: END_OF_ZXID } : decodeCursor(request.cursor);
}

export function isPersistent({ kind }: WatchToSet): boolean {
  return kind === 'persistent' || kind === 'persistentRecursive';
}

/**
 * Restores a client's watches after it reconnects, and replays the events that it missed since its last zxid or cursor. Returns an
 * ErrorCode.
 *
 * Persistent watches are handled first. They get every missed event in order, or the request fails with COMPACTED. One-shot watches follow
 * ZooKeeper's setWatches rules: a watch that fires is not set again. In addition, an exists watch reports a znode that was created and
 * deleted again, if the change history still has these changes. A one-shot watch counts as fired if its event was replayed for a persistent
 * watch.
 *
 * With `asZooKeeper`, an exists watch fires if and only if the znode exists, and persistent watches are restored even if the history is
 * incomplete.
 *
 * READ permission is checked against the ACL at the time of the change. If the history is too short, a one-shot watch uses the znode's
 * current ACL, or no ACL for a deleted znode, as in ZooKeeper. `onAccessChanged` is called after the last event if a missed policy or ACL
 * change may have hidden events.
 *
 * The generator yields when the tick's budget is spent. The state must not change until the generator finishes.
 */
export function* rearm<W>(
  request: SetWatches,
  tree: Tree,
  table: WatchTable<W>,
  watcher: W,
  emit: Emit,
  reader: ReadCaller,
  turn: ReplayBudget,
  onAccessChanged?: () => void,
  replayed?: AlreadyReplayed,
): Generator<undefined, number, undefined> {
  const { history } = tree;
  const cursor = positionOf(request);
  if (cursor === null || (request.cursor !== undefined && cursor.zxid > tree.appliedZxid)) return ErrorCode.BADARGUMENTS;
  const persistent = request.paths.filter(isPersistent);
  const complete = isInMemory(history, cursor);
  const from = replayed?.position ?? cursor;
  const canReplay = isInMemory(history, from);
  if (persistent.length > 0 && !canReplay && !request.asZooKeeper) return ErrorCode.COMPACTED;

  // One-shot watches and access changes depend on all missed changes, including those that were replayed from disk for their values.
  const first = complete ? cursor : from;
  const missed = canReplay ? yield* replayMissed(request, first, from, tree, emit, reader, turn) : emptyMissed();
  for (const { kind, path, options } of persistent) {
    table.add(kind, path, watcher, options);
    turn.spend(WATCH_WORK);
    if (turn.isSpent) yield;
  }

  const oneShot = new OneShotWatches(request, tree, reader, missed, complete, replayed);
  for (const watch of request.paths) {
    if (isPersistent(watch)) continue;
    turn.spend(WATCH_WORK);
    if (turn.isSpent) yield;
    if (!oneShot.fireIfChanged(watch)) table.add(watch.kind, watch.path, watcher);
  }
  for (const { type, path, zxid } of oneShot.events()) {
    emit(type, path, zxid);
    turn.spend(EVENT_WORK);
    if (turn.isSpent) yield;
  }
  if (missed.accessChanged || !complete) onAccessChanged?.();
  return 0;
}
