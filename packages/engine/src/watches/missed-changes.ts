import { EventType, WatchTable, type ChangeRecord, type ReadCaller, type Tree } from '@grove/tree';
import { POLICY_PATH } from '@grove/access-policy';
import { parentOf } from '@grove/wire';
import type { ChangePosition } from '../ports';
import { readWork } from '../reads/read-budget';
import type { Emit } from './change-events';
import { detailsBytes } from './event-details';
import { changesReadAccess, isVisible, mayReceive, visibleDetails } from './event-visibility';
import { EVENT_WORK, RECORD_WORK, WATCH_WORK, type ReplayBudget } from './replay-limits';
import type { SetWatches } from './watch-requests';

/** The changes that a client missed while it was disconnected, for the paths of its one-shot watches. */
export interface MissedChanges {
  /** The first change to each path. */
  readonly first: Map<string, ChangeRecord>;
  /** The last change to each path, and the last change to its children. */
  readonly last: Map<string, ChangeRecord>;
  readonly lastBelow: Map<string, ChangeRecord>;
  /**
   * Paths for which a change was already replayed for a persistent watch. `replayedOwn` is for changes to the znode itself, and
   * `replayedBelow` is for changes to its children.
   */
  readonly replayedOwn: Set<string>;
  readonly replayedBelow: Set<string>;
  /** True if the access policy or the ACL of a watched znode may have changed what the client can read. */
  accessChanged: boolean;
}

/** The result of a replay from disk that preceded a setWatches request. */
export interface AlreadyReplayed {
  /** The persistent watches have received the events up to this position. */
  readonly position: ChangePosition;
  /** As `replayedOwn` and `replayedBelow` in `MissedChanges`. */
  readonly own: ReadonlySet<string>;
  readonly below: ReadonlySet<string>;
}

export function emptyMissed(): MissedChanges {
  return {
    first: new Map(),
    last: new Map(),
    lastBelow: new Map(),
    replayedOwn: new Set(),
    replayedBelow: new Set(),
    accessChanged: false,
  };
}

/**
 * Replays missed events for persistent watches as they would have been delivered live. Using a temporary watch table produces one event per
 * change even if several watches match, and requires only one pass over the history. The changes up to `delivered` are examined, but
 * produce no events.
 */
export function* replayMissed(
  request: SetWatches,
  after: ChangePosition,
  delivered: ChangePosition,
  tree: Tree,
  emit: Emit,
  reader: ReadCaller,
  turn: ReplayBudget,
): Generator<undefined, MissedChanges, undefined> {
  const missed = emptyMissed();
  const { history } = tree;
  const own = new Set<string>();
  const below = new Set<string>();
  const persistent = new WatchTable<null>();
  for (const { kind, path, options } of request.paths) {
    if (kind === 'persistent' || kind === 'persistentRecursive') persistent.add(kind, path, null, options);
    else if (kind === 'child') below.add(path);
    if (kind === 'data' || kind === 'exists' || kind === 'child') own.add(path);
    turn.spend(WATCH_WORK);
    if (turn.isSpent) yield;
  }
  if (own.size + persistent.size === 0) return missed;
  const firstUndelivered = history.positionAfter(delivered.zxid, delivered.ordinal);
  for (let at = history.positionAfter(after.zxid, after.ordinal); at < history.nextPosition; at += 1) {
    turn.spend(RECORD_WORK);
    if (turn.isSpent) yield;
    const change = history.at(at);
    if (change.kind === 'sequenceAdvanced') continue;
    if (change.path === POLICY_PATH) missed.accessChanged ||= changesReadAccess(tree, reader, change);
    if (!isVisible(tree, reader, change.path, change.kind === 'dataChanged')) continue;
    const { path, zxid } = change;
    if (change.kind === 'aclChanged') {
      missed.accessChanged ||= (own.has(path) || [...persistent.watchersOf(path)].length > 0) && changesReadAccess(tree, reader, change);
      continue;
    }
    if (own.has(path)) {
      if (!missed.first.has(path)) missed.first.set(path, change);
      missed.last.set(path, change);
    }
    if (below.size > 0 && change.kind !== 'dataChanged' && below.has(parentOf(path))) missed.lastBelow.set(parentOf(path), change);
    if (at < firstUndelivered) continue;
    persistent.onChange(change, (_watcher, type, eventPath, requestedValues) => {
      if (!mayReceive(tree, reader, change, type)) return;
      const details = visibleDetails(tree, reader, at, change, type, requestedValues);
      emit(type, eventPath, zxid, details, change.ordinal);
      turn.spend(EVENT_WORK + readWork(0, detailsBytes(details)));
      if (type !== EventType.childrenChanged && own.has(eventPath)) missed.replayedOwn.add(eventPath);
      if ((type === EventType.childrenChanged || type === EventType.deleted) && below.has(eventPath)) missed.replayedBelow.add(eventPath);
    });
  }
  return missed;
}
