import type { WatchEventType } from '@grove/wire';
import { grants } from '@grove/tree/testing/reference-access';
import type { ReferenceChange } from '@grove/tree/testing/reference-tree';
import type { History, ObservedEvent, SessionEntry, SessionRecord, WatchName } from '../history';
import type { ReplayResult } from '../replay';
import type { Report } from '../violation';
import { PERSISTENT_WATCH_ROOT, RECURSIVE_WATCH_ROOT } from '../clients/workload';
import { checkEventValues, type RequestedValues } from './event-values';
import { KINDS_OF, oneShotOf } from './watch-requests';

const READ = 1;

function firesWatches(kind: ReferenceChange['kind']): kind is 'created' | 'deleted' | 'dataChanged' {
  return kind !== 'aclChanged' && kind !== 'sequenceAdvanced';
}

/**
 * Checks watch events across all connections of a session (P6, P7). Events must be complete, ordered, not duplicated, caused by a change,
 * and delivered only to clients with READ permission. Each event must arrive before any response that shows its change.
 */
export function checkWatchEvents(history: History, replayed: ReplayResult, report: Report): void {
  for (const session of history.sessions) {
    const problem =
      checkPersistent(session, 'recursive', replayed) ??
      checkPersistent(session, 'persistent', replayed) ??
      checkOneShot(session, replayed.changes);
    if (problem !== null) {
      report('watch events', `session ${session.id} of ${session.client}: ${problem}`);
      return;
    }
  }
}

/** Returns the events that a persistent watch, recursive or not, must report for the changes after a zxid. */
export function eventsOf(
  changes: readonly ReferenceChange[],
  path: string,
  recursive: boolean,
  afterZxid: number,
  identities: readonly string[],
  types: readonly WatchEventType[] = [],
): ObservedEvent[] {
  const events: ObservedEvent[] = [];
  const matchesFilter = (type: WatchEventType): boolean => types.length === 0 || types.includes(type);
  const mayRead = (acl: ReferenceChange['acl']): boolean => grants(acl, READ, { session: identities, call: [] });
  for (const change of changes) {
    if (change.zxid <= afterZxid || !firesWatches(change.kind)) continue;
    const { zxid } = change;
    const isHit = (recursive ? isWithin(change.path, path) : change.path === path) && matchesFilter(change.kind);
    if (isHit && mayRead(change.acl)) {
      const { kind, data, previousData } = change;
      events.push({ eventType: kind, path: change.path, zxid, data, previousData });
    }
    const isBelow = !recursive && change.kind !== 'dataChanged' && parentOf(change.path) === path;
    if (isBelow && matchesFilter('childrenChanged') && mayRead(change.parentAcl)) events.push({ eventType: 'childrenChanged', path, zxid });
  }
  return events;
}

function checkPersistent(session: SessionRecord, watch: 'recursive' | 'persistent', replayed: ReplayResult): string | null {
  const root = watch === 'recursive' ? RECURSIVE_WATCH_ROOT : PERSISTENT_WATCH_ROOT;
  const identities = [...(replayed.identities.get(session.id) ?? []), ...session.identities];
  let expected: ObservedEvent[] | null = null;
  let requested: RequestedValues = {};
  let at = 0;
  let moved = false;
  for (const entry of session.entries) {
    if (entry.type === 'started') {
      moved = true;
    } else if (entry.type === 'lost') {
      if (entry.watch === watch) expected = null;
    } else if (entry.type === 'event') {
      if (entry.watch !== watch) continue;
      at = skipDuplicates(expected, at, entry, moved);
      const next = expected?.[at];
      if (next === undefined || !isSame(next, entry)) {
        return `the ${watch} watch reported ${show(entry)}, but the next change was ${next === undefined ? 'none' : show(next)}`;
      }
      const problem = checkEventValues(entry, requested, next);
      if (problem !== null) return `the ${watch} watch reported ${show(entry)}, which ${problem}`;
      at++;
    } else {
      const { operation } = entry.request;
      if (operation.type === 'addWatch' && operation.path === root && entry.answer.code === 0 && expected === null) {
        requested = operation;
        expected = eventsOf(replayed.changes, root, watch === 'recursive', entry.answer.zxid, identities, operation.types);
        at = 0;
        moved = false;
        continue;
      }
      at = skipDuplicates(expected, at, null, moved);
      const next = expected?.[at];
      if (next !== undefined && next.zxid <= entry.answer.zxid) {
        return `a response at zxid ${entry.answer.zxid} arrived before the event ${show(next)} of the ${watch} watch`;
      }
      if (removes(entry, watch, root)) expected = null;
    }
  }
  return null;
}

/** Whether this response confirms the removal of the watch. */
function removes({ request, answer }: Extract<SessionEntry, { type: 'answer' }>, watch: WatchName, path: string): boolean {
  const { operation } = request;
  if (operation.type !== 'removeWatches' || operation.path !== path || answer.code !== 0) return false;
  return KINDS_OF[operation.watcherType ?? 'any'].includes(watch);
}

/**
 * Skips expected events that are identical to the last event received. Skipping is allowed only after a reconnect. If the replay of events
 * was interrupted, identical changes within one multi may be reported only once.
 */
function skipDuplicates(expected: readonly ObservedEvent[] | null, from: number, received: ObservedEvent | null, moved: boolean): number {
  if (expected === null || !moved) return from;
  let at = from;
  for (;;) {
    const before = expected[at - 1];
    const next = expected[at];
    if (before === undefined || next === undefined || !isSame(before, next) || (received !== null && isSame(next, received))) return at;
    at++;
  }
}

/** An active one-shot watch, set by exists or getData on /e/…, or by getChildren on /q or /e. */
interface OneShotWatch {
  readonly watch: WatchName;
  readonly path: string;
  readonly zxid: number;
  due: ObservedEvent | undefined;
  /** True after a reconnect. The event of a restored watch may reflect the current state rather than the first change. */
  isMoved: boolean;
  /** True from a reconnect until the first response, which follows the restoration of the watch. */
  isRestoring: boolean;
}

function checkOneShot(session: SessionRecord, changes: readonly ReferenceChange[]): string | null {
  const armed = new Map<string, OneShotWatch>();
  for (const entry of session.entries) {
    if (entry.type === 'started') {
      for (const watch of armed.values()) watch.isMoved = watch.isRestoring = true;
    } else if (entry.type === 'event') {
      if (entry.watch === 'recursive' || entry.watch === 'persistent') continue;
      const key = `${entry.watch} ${entry.path}`;
      const watch = armed.get(key);
      if (watch === undefined || !isExpectedEvent(watch, entry, changes)) {
        return `a one-shot watch (${key}) reported ${show(entry)}; expected ${watch?.due === undefined ? 'none' : show(watch.due)}`;
      }
      armed.delete(key);
    } else if (entry.type !== 'lost') {
      for (const [key, watch] of armed) {
        if (watch.isRestoring) skipUndoneCreation(watch, entry.seenZxid, changes);
        watch.isRestoring = false;
        const { due } = watch;
        if (due !== undefined && due.zxid <= entry.answer.zxid) {
          return `a response at zxid ${entry.answer.zxid} arrived before the one-shot event ${show(due)} (${key})`;
        }
      }
      for (const [key, { watch, path }] of armed) if (removes(entry, watch, path)) armed.delete(key);
      arm(entry, armed, changes);
    }
  }
  return null;
}

function arm(
  entry: Extract<SessionEntry, { type: 'answer' }>,
  armed: Map<string, OneShotWatch>,
  changes: readonly ReferenceChange[],
): void {
  const { operation } = entry.request;
  const { code, zxid } = entry.answer;
  if (!('watch' in operation) || !operation.watch) return;
  const watch = oneShotOf(operation.type, code);
  if (watch === null) return;
  const { path } = operation;
  const key = `${watch} ${path}`;
  // An overtaken read sets its watch as of an earlier zxid, like a restored watch.
  const isMoved = zxid < entry.seenZxid;
  if (!armed.has(key)) armed.set(key, { watch, path, zxid, due: firstEvent(watch, path, zxid, changes), isMoved, isRestoring: false });
}

/**
 * Skips the expected creation event if the znode was created and then deleted before a reconnect restored the watch. The server reports
 * such a creation only if the creation is still in the watch history.
 *
 * `upToZxid` is at least the zxid at which the watch was restored. A response's own zxid is not enough, because the first responses after a
 * reconnect may belong to resent writes with much older zxids.
 */
function skipUndoneCreation(armed: OneShotWatch, upToZxid: number, changes: readonly ReferenceChange[]): void {
  if (armed.watch !== 'exists') return;
  while (armed.due?.eventType === 'created' && armed.due.zxid <= upToZxid) {
    const createdZxid = armed.due.zxid;
    const undone = changes.find(({ path, zxid, kind }) => path === armed.path && kind === 'deleted' && zxid > createdZxid);
    if (undone === undefined || undone.zxid > upToZxid) return;
    armed.due = firstEvent('exists', armed.path, undone.zxid, changes);
  }
}

function isExpectedEvent(armed: OneShotWatch, event: ObservedEvent, changes: readonly ReferenceChange[]): boolean {
  if (armed.due !== undefined && isSame(armed.due, event)) return true;
  if (!armed.isMoved || armed.due === undefined) return false;
  // For a deletion event, check only that the znode is deleted as of the event's zxid. If the deletion is no longer in the watch history,
  // the server finds it by inspecting the tree, and the event then has the tree's zxid rather than the zxid of the deletion.
  if (event.eventType === 'deleted') {
    const last = changes.filter(({ path, zxid, kind }) => path === armed.path && zxid <= event.zxid && firesWatches(kind)).at(-1);
    if (last?.kind === 'deleted' && last.zxid > armed.zxid) return true;
  }
  // For a creation event, accept any creation of the znode at the event's zxid, because the event may refer to a later creation than the
  // expected one.
  if (armed.watch === 'exists' && event.eventType === 'created') {
    const last = changes.filter(({ path, zxid, kind }) => path === armed.path && zxid <= event.zxid && firesWatches(kind)).at(-1);
    if (last?.kind === 'created' && last.zxid === event.zxid) return true;
  }
  // Any other event reflects the state at the time that the watch was restored: it reports the last change of the znode or of its children.
  return changes.some((change) => {
    if (change.zxid <= armed.zxid || change.zxid !== event.zxid || !firesWatches(change.kind)) return false;
    if (armed.watch === 'child') {
      return event.eventType === 'childrenChanged' && change.kind !== 'dataChanged' && parentOf(change.path) === armed.path;
    }
    if (change.path !== armed.path) return false;
    return event.eventType === 'deleted' ? change.kind === 'deleted' : event.eventType === 'dataChanged' && change.kind !== 'deleted';
  });
}

function firstEvent(watch: WatchName, path: string, afterZxid: number, changes: readonly ReferenceChange[]): ObservedEvent | undefined {
  for (const change of changes) {
    if (change.zxid <= afterZxid || !firesWatches(change.kind)) continue;
    const { zxid } = change;
    if (watch !== 'child' && change.path === path) return { eventType: change.kind, path, zxid };
    if (watch === 'child' && change.kind !== 'dataChanged' && parentOf(change.path) === path) {
      return { eventType: 'childrenChanged', path, zxid };
    }
  }
  return undefined;
}

function isWithin(path: string, top: string): boolean {
  return top === '/' || path === top || path.startsWith(`${top}/`);
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/';
}

function isSame(a: ObservedEvent, b: ObservedEvent): boolean {
  return a.zxid === b.zxid && a.path === b.path && a.eventType === b.eventType;
}

function show(event: ObservedEvent): string {
  return `${event.eventType} ${event.path} at ${event.zxid}`;
}
