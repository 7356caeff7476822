import { EventType, Visibility, WatchTable } from '@grove/tree';
import type { ChangeRecord, EventTypeNumber, ReadCaller, TreeApi, WatchTableApi } from '@grove/tree';
import { ErrorCode, POLICY_PATH, WHOLE_ZXID, decodeCursor } from '@grove/wire';
import type { EncodedEventDetails } from '@grove/wire';
import type { ChangePosition } from '../api';
import { readWork } from '../reads/read-budget';
import type { ReadBudget } from '../reads/read-budget';
import { isInMemory } from './disk-replay';
import { detailsBytes } from './event-details';
import { mayReceive, isVisible, visibleDetails, withoutValues } from './event-visibility';
import type { SetWatches, WatchToSet } from './watch-requests';

export type Emit = (type: EventTypeNumber, path: string, zxid: number, details?: EncodedEventDetails) => void;

/**
 * Limits the total size of the znode values in the events that one setWatches request replays. Beyond the limit, events are still sent but
 * their values are marked absent.
 */
export class Replay {
  private valueBytes = 0;

  constructor(
    private readonly maxValueBytes: number,
    private readonly sink: Emit,
  ) {}

  readonly emit: Emit = (type, path, zxid, details) => {
    this.valueBytes += detailsBytes(details);
    if (details === undefined || this.valueBytes <= this.maxValueBytes) this.sink(type, path, zxid, details);
    else this.sink(type, path, zxid, withoutValues(details));
  };
}

/** The costs, in units of the read budget, of examining a history record, restoring a watch and sending an event. */
const RECORD_WORK = 0.25;
const WATCH_WORK = 0.5;
const EVENT_WORK = 1;

/** The changes that a client missed while it was disconnected, for the paths of its one-shot watches. */
interface MissedChanges {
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
  /** True if the access policy or the ACL of a watched znode changed. */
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

/** Returns the position from which the request resumes, or null if its cursor is invalid. */
export function positionOf(request: SetWatches): ChangePosition | null {
  return request.cursor === undefined ? { zxid: request.relativeZxid, ordinal: WHOLE_ZXID } : decodeCursor(request.cursor);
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
  tree: TreeApi,
  table: WatchTableApi<W>,
  watcher: W,
  emit: Emit,
  reader: ReadCaller,
  turn: Pick<ReadBudget, 'isSpent' | 'spend'>,
  onAccessChanged?: () => void,
  replayed?: AlreadyReplayed,
): Generator<undefined, number, undefined> {
  const since = request.relativeZxid;
  const { history } = tree;
  const cursor = positionOf(request);
  if (cursor === null || (request.cursor !== undefined && cursor.zxid > tree.appliedZxid)) return ErrorCode.BADARGUMENTS;
  const persistent = request.paths.filter(isPersistent);
  const complete = isInMemory(history, cursor);
  const from = replayed?.position ?? cursor;
  const canReplay = isInMemory(history, from);
  if (persistent.length > 0 && !canReplay && !request.asZooKeeper) return ErrorCode.COMPACTED;

  const missed = canReplay
    ? yield* replayMissed(request, history.positionAfter(from.zxid, from.ordinal), tree, emit, reader, turn)
    : emptyMissed();
  for (const { kind, path, options } of persistent) {
    table.add(kind, path, watcher, options);
    turn.spend(WATCH_WORK);
    if (turn.isSpent) yield;
  }

  const fired: { readonly type: EventTypeNumber; readonly path: string; readonly zxid: number }[] = [];
  const firedKeys = new Set<string>();
  /** Queues the event for a one-shot watch. `acl` is the ACL at the time of the change, or undefined if it is unknown. */
  const fire = (type: EventTypeNumber, path: string, zxid: number, acl: number | undefined): void => {
    const key = `${type} ${path}`;
    if (firedKeys.has(key) || (acl !== undefined && !tree.mayRead(acl, reader))) return;
    firedKeys.add(key);
    fired.push({ type, path, zxid });
  };
  for (const { kind, path } of request.paths) {
    if (kind === 'persistent' || kind === 'persistentRecursive') continue;
    turn.spend(WATCH_WORK);
    if (turn.isSpent) yield;
    const visibility = tree.callers.visibilityOf(path, reader);
    if (visibility === Visibility.none) {
      table.add(kind, path, watcher);
      continue;
    }
    let stat = tree.lookup(path);
    if (stat !== null && visibility !== Visibility.whole) {
      // The zxids in the Stat also reflect changes that the reader is not allowed to see, so derive the zxids from the visible changes in
      // the change history instead. If the history is incomplete, fire the watch so that the client reads the znode again.
      const pzxid = complete ? (missed.lastBelow.get(path)?.zxid ?? stat.czxid) : tree.appliedZxid;
      stat = { ...stat, pzxid, mzxid: visibility === Visibility.name ? stat.czxid : stat.mzxid };
    }
    const last = missed.last.get(path);
    if (kind === 'child') {
      if (missed.replayedBelow.has(path) || replayed?.below.has(path) === true) continue;
      if (stat === null) fire(EventType.deleted, path, last?.zxid ?? tree.appliedZxid, last?.acl);
      else if (stat.pzxid > since) fire(EventType.childrenChanged, path, stat.pzxid, missed.lastBelow.get(path)?.parentAcl ?? stat.acl);
      else table.add(kind, path, watcher);
      continue;
    }
    if (missed.replayedOwn.has(path) || replayed?.own.has(path) === true) continue;
    const first = missed.first.get(path);
    if (kind === 'exists' && request.asZooKeeper) {
      if (stat === null) table.add(kind, path, watcher);
      else fire(EventType.created, path, stat.czxid, stat.acl);
    } else if (kind === 'exists' && first !== undefined) fire(eventOf(first), path, first.zxid, first.acl);
    else if (stat === null && kind === 'data') fire(EventType.deleted, path, last?.zxid ?? tree.appliedZxid, last?.acl);
    else if (stat !== null && kind === 'exists' && stat.czxid > since) fire(EventType.created, path, stat.czxid, stat.acl);
    else if (stat !== null && (stat.czxid > since || stat.mzxid > since))
      fire(EventType.dataChanged, path, stat.mzxid, last?.acl ?? stat.acl);
    else table.add(kind, path, watcher);
  }
  fired.sort((a, b) => a.zxid - b.zxid);
  for (const { type, path, zxid } of fired) {
    emit(type, path, zxid);
    turn.spend(EVENT_WORK);
    if (turn.isSpent) yield;
  }
  if (missed.accessChanged || !complete) onAccessChanged?.();
  return 0;
}

function emptyMissed(): MissedChanges {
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
 * change even if several watches match, and requires only one pass over the history.
 */
function* replayMissed(
  request: SetWatches,
  from: number,
  tree: TreeApi,
  emit: Emit,
  reader: ReadCaller,
  turn: Pick<ReadBudget, 'isSpent' | 'spend'>,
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
  for (let at = from; at < history.nextPosition; at += 1) {
    turn.spend(RECORD_WORK);
    if (turn.isSpent) yield;
    const change = history.at(at);
    if (change.kind === 'sequenceAdvanced') continue;
    if (change.path === POLICY_PATH) missed.accessChanged = true;
    if (!isVisible(tree, reader, change.path, change.kind === 'dataChanged')) continue;
    const { path, zxid } = change;
    if (change.kind === 'aclChanged') {
      missed.accessChanged ||= own.has(path) || [...persistent.watchersOf(path)].length > 0;
      continue;
    }
    if (own.has(path)) {
      if (!missed.first.has(path)) missed.first.set(path, change);
      missed.last.set(path, change);
    }
    if (below.size > 0 && change.kind !== 'dataChanged' && below.has(parentOf(path))) missed.lastBelow.set(parentOf(path), change);
    persistent.onChange(change, (_watcher, type, eventPath, wanted) => {
      if (!mayReceive(tree, reader, change, type)) return;
      const details = visibleDetails(tree, reader, at, change, type, wanted);
      emit(type, eventPath, zxid, details);
      turn.spend(EVENT_WORK + readWork(0, detailsBytes(details)));
      if (type !== EventType.childrenChanged && own.has(eventPath)) missed.replayedOwn.add(eventPath);
      if ((type === EventType.childrenChanged || type === EventType.deleted) && below.has(eventPath)) missed.replayedBelow.add(eventPath);
    });
  }
  return missed;
}

/** Emits the events that one persistent watch receives for a past change, following ZooKeeper's rules. */
export function replay(kind: string, watched: string, change: ChangeRecord, emit: Emit): void {
  if (change.kind === 'aclChanged' || change.kind === 'sequenceAdvanced') return;
  if (kind === 'persistentRecursive') {
    if (isAtOrBelow(change.path, watched)) emit(eventOf(change), change.path, change.zxid);
    return;
  }
  if (kind !== 'persistent') return;
  if (change.path === watched) emit(eventOf(change), change.path, change.zxid);
  if (change.kind !== 'dataChanged' && parentOf(change.path) === watched) emit(EventType.childrenChanged, watched, change.zxid);
}

export function eventOf(change: ChangeRecord): EventTypeNumber {
  return change.kind === 'created' ? EventType.created : change.kind === 'deleted' ? EventType.deleted : EventType.dataChanged;
}

export function isAtOrBelow(path: string, root: string): boolean {
  return root === '/' || path === root || (path.length > root.length && path.charCodeAt(root.length) === 47 && path.startsWith(root));
}

export function parentOf(path: string): string {
  const at = path.lastIndexOf('/');
  return at <= 0 ? '/' : path.slice(0, at);
}
