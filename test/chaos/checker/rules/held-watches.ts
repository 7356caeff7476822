import { ErrorCode } from '@grove/wire';
import { describe, type Call, type ClientHistory, type History } from '../history';
import type { Report } from '../report';
import { matchesWatch, watcherOf } from '../watchers';

/**
 * Rule "held watches": `checkWatches` and `removeWatches` find exactly the watches that are active at the point in the session's stream
 * where the call's response appears. A removed watch delivers no further events.
 */
export function checkHeldWatches(history: History, report: Report): void {
  for (const client of history.clients.values()) {
    const held = new Set<Call>();
    /** The watches of overtaken reads, which the replica may have set although the read failed. */
    const orphaned = new Set<string>();
    const byId = new Map(client.calls.map((call) => [call.id, call] as const));
    for (const { call, kind } of inOrder(client, byId)) {
      const { operation, answer } = call;
      if (kind === 'lost') held.delete(call);
      else if (kind === 'event') {
        if (!held.has(call))
          report('held watches', `client ${client.client}: received an event for the watch of call ${call.id}, which was no longer active`);
        if (operation.type !== 'addWatch') held.delete(call);
      } else if (operation.type === 'checkWatches' || operation.type === 'removeWatches') {
        const found = [...held].filter((each) => matchesWatch(operation, each));
        const isFound = answer?.code === 0;
        const { path, watcherType = 'any' } = operation;
        const keys = (watcherType === 'any' ? ['data', 'children'] : [watcherType]).map((type) => `${type} ${path}`);
        const mayBeOrphan = isFound && keys.some((key) => orphaned.has(key));
        if (!isFound || operation.type === 'removeWatches') for (const key of keys) orphaned.delete(key);
        if ((isFound || answer?.code === ErrorCode.NOWATCHER) && isFound !== found.length > 0 && !mayBeOrphan) {
          report('held watches', `${describe(call)}: the session has ${found.length} matching watches`);
        }
        if (isFound && operation.type === 'removeWatches') for (const each of found) held.delete(each);
      } else if (watcherOf(call) !== null) held.add(call);
      else if ('watch' in operation && operation.watch && answer?.code === ErrorCode.CONNECTIONLOSS)
        orphaned.add(`${operation.type === 'getChildren' ? 'children' : 'data'} ${operation.path}`);
    }
  }
}

type Step = { readonly position: number; readonly call: Call; readonly kind: 'answer' | 'event' | 'lost' };

function inOrder({ calls, events, lost }: ClientHistory, byId: ReadonlyMap<number, Call>): Step[] {
  const ofWatches = (lines: readonly { readonly watch: number; readonly position: number }[], kind: Step['kind']): Step[] =>
    lines.flatMap(({ watch, position }) => {
      const call = byId.get(watch);
      return call === undefined ? [] : [{ position, call, kind }];
    });
  const responseSteps = calls.flatMap((call): Step[] =>
    call.answer === null ? [] : [{ position: call.answer.position, call, kind: 'answer' }],
  );
  return [...responseSteps, ...ofWatches(events, 'event'), ...ofWatches(lost, 'lost')].sort((a, b) => a.position - b.position);
}
