import { ErrorCode } from '@grove/wire';
import { describe, type Call, type ClientHistory, type EventType, type History, type OperationOf } from '../history';
import { writesAheadOf } from '../later-writes';
import type { ModelChange } from '../model';
import { writeStatusOf } from '../outcome';
import { removalOf } from '../watchers';
import type { ReplayResult } from '../replay';
import type { Report } from '../report';

interface ExpectedEvent {
  readonly event: EventType;
  readonly path: string;
  readonly zxid: number;
  readonly data?: string | null;
  readonly previousData?: string | null;
}

/**
 * Rule "watches" (P6, P7): a one-shot watch set at zxid z reports the first change after z, once. A persistent watch reports every matching
 * change after z, once, in order and with the requested data, until the watch is removed. Every event is caused by a change, and arrives
 * before any response in the same session that reflects that change.
 */
export function checkWatches(history: History, replayed: ReplayResult, report: Report): void {
  for (const client of history.clients.values()) {
    for (const call of client.calls) {
      const { operation, answer } = call;
      if (answer === null || writeStatusOf(call) !== 'applied') continue;
      const problem =
        operation.type === 'addWatch'
          ? answer.code === 0
            ? checkPersistent(client, call, operation, replayed.changes)
            : null
          : 'watch' in operation && operation.watch
            ? checkOneShot(client, call, replayed.changes)
            : null;
      if (problem !== null) report('watches', `${describe(call)}: ${problem}`);
    }
  }
}

/**
 * Returns the first call whose response comes after position `after` and reflects the change at `zxid`, or null if there is none. Close
 * calls are skipped, because a session receives no events for the changes caused by its own close.
 */
function firstCallShowing(client: ClientHistory, after: number, zxid: number): Call | null {
  return (
    client.calls.find(
      ({ answer, operation }) => operation.type !== 'close' && answer !== null && answer.position > after && answer.zxid >= zxid,
    ) ?? null
  );
}

function checkPersistent(
  client: ClientHistory,
  call: Call,
  watch: OperationOf<'addWatch'>,
  changes: readonly ModelChange[],
): string | null {
  const { zxid, position } = call.answer ?? { zxid: 0, position: 0 };
  const until = removalOf(client, call)?.zxid ?? Infinity;
  const due = eventsOf(watch, changes).filter((each) => each.zxid > zxid && each.zxid <= until);
  const received = client.events.filter((event) => event.watch === call.id);
  for (const [at, event] of received.entries()) {
    const next = due[at];
    if (next === undefined || next.event !== event.event || next.path !== event.path || next.zxid !== event.zxid) {
      return `reported ${show(event)} (line ${event.position + 1}), but the next change was ${next === undefined ? 'none' : show(next)}`;
    }
    // A null value in these fields means that the server no longer retained the data.
    for (const field of ['data', 'previousData'] as const) {
      if (event[field] !== null && event[field] !== next[field]) {
        return `${show(event)} (line ${event.position + 1}) has ${field} '${event[field]}', expected '${next[field]}'`;
      }
    }
    const early = firstCallShowing(client, position, event.zxid);
    if (early?.answer !== null && early !== null && early.answer.position < event.position) {
      return `${show(event)} arrived after the response to ${describe(early)}`;
    }
  }
  if (client.lost.some((lost) => lost.watch === call.id)) return null;
  const missed = due[received.length];
  const shown = missed === undefined ? null : firstCallShowing(client, position, missed.zxid);
  return missed === undefined || shown === null ? null : `never reported ${show(missed)}, which is visible to ${describe(shown)}`;
}

/** Returns the events that a persistent watch must report, in order. */
function eventsOf(watch: OperationOf<'addWatch'>, changes: readonly ModelChange[]): ExpectedEvent[] {
  const isRecursive = watch.mode === 'persistentRecursive';
  const before = new Map<string, string>();
  const events: ExpectedEvent[] = [];
  for (const { kind, path, zxid, data } of changes) {
    const isOn = path === watch.path;
    if (isOn || (isRecursive && (watch.path === '/' || path.startsWith(`${watch.path}/`)))) {
      events.push({
        event: kind,
        path,
        zxid,
        ...(watch.withData === true && kind !== 'deleted' && { data }),
        ...(watch.withPreviousData === true && kind !== 'created' && { previousData: before.get(path) ?? '' }),
      });
      before.set(path, data);
    }
    if (!isRecursive && kind !== 'dataChanged' && parentOf(path) === watch.path && !isOn) {
      events.push({ event: 'childrenChanged', path: watch.path, zxid });
    }
  }
  const types = watch.types ?? [];
  return types.length === 0 ? events : events.filter(({ event }) => types.includes(event));
}

function checkOneShot(client: ClientHistory, call: Call, changes: readonly ModelChange[]): string | null {
  const { answer, operation } = call;
  if (answer === null || !('watch' in operation)) return null;
  const received = client.events.filter((event) => event.watch === call.id);
  const [event] = received;
  // Only `exists` can set a watch on a missing znode.
  if (answer.code !== 0 && !(operation.type === 'exists' && answer.code === ErrorCode.NONODE)) {
    return event === undefined ? null : `was never set, but reported ${show(event)}`;
  }
  const due = firstEvent(operation.type, operation.path, answer.zxid, changes);
  if (received.length > 1) return `is a one-shot watch, but reported ${received.length} events`;
  const removed = removalOf(client, call);
  if (due === null || (removed !== null && due.zxid > removed.zxid))
    return event === undefined ? null : `reported ${show(event)} without a matching change`;
  const shown = firstCallShowing(client, answer.position, due.zxid);
  if (event === undefined) return shown === null ? null : `never reported ${show(due)}, which is visible to ${describe(shown)}`;
  if (shown?.answer !== null && shown !== null && shown.answer.position < event.position)
    return `${show(event)} arrived after the response to ${describe(shown)}`;
  // If the client reconnected, the event's type and zxid may differ from the original change, because the new replica derives the event
  // from the znode's current state. An overtaken read is answered as of a position before its reconnect.
  const hasMoved =
    client.states.some(({ position }) => position > answer.position && position < event.position) || writesAheadOf(client, call).length > 0;
  const isDue = hasMoved
    ? event.path === due.path && event.zxid >= due.zxid
    : event.path === due.path && event.zxid === due.zxid && event.event === due.event;
  return isDue ? null : `reported ${show(event)}, expected ${show(due)}`;
}

function firstEvent(type: string, path: string, afterZxid: number, changes: readonly ModelChange[]): ExpectedEvent | null {
  for (const change of changes) {
    if (change.zxid <= afterZxid) continue;
    if (change.path === path && (type !== 'getChildren' || change.kind === 'deleted'))
      return { event: change.kind, path, zxid: change.zxid };
    if (type === 'getChildren' && change.kind !== 'dataChanged' && parentOf(change.path) === path) {
      return { event: 'childrenChanged', path, zxid: change.zxid };
    }
  }
  return null;
}

function parentOf(path: string): string {
  const slash = path.lastIndexOf('/');
  return slash <= 0 ? '/' : path.slice(0, slash);
}

function show({ event, path, zxid }: ExpectedEvent): string {
  return `${event} ${path} at ${zxid}`;
}
