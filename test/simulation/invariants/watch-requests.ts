import { ErrorCode, type WatcherType } from '@grove/wire';
import type { History, SessionRecord, WatchName } from '../history';
import type { Report } from '../violation';
import { PERSISTENT_WATCH_ROOT, RECURSIVE_WATCH_ROOT } from '../clients/workload';

/** The kinds of watch that each watcher type matches. */
export const KINDS_OF: Readonly<Record<WatcherType, readonly WatchName[]>> = {
  any: ['data', 'exists', 'child', 'persistent', 'recursive'],
  data: ['data', 'exists'],
  children: ['child'],
  persistent: ['persistent'],
  persistentRecursive: ['recursive'],
};

/**
 * Checks that `checkWatches` and `removeWatches` reflect the session's active watches, across all of its connections. A watch is active
 * until it fires, is removed, or is lost to history compaction.
 */
export function checkWatchRequests(history: History, report: Report): void {
  for (const session of history.sessions) {
    const problem = checkSession(session);
    if (problem === null) continue;
    report('watch requests', `session ${session.id} of ${session.client}: ${problem}`);
    return;
  }
}

function checkSession(session: SessionRecord): string | null {
  const watches = new Set<string>();
  for (const entry of session.entries) {
    if (entry.type === 'lost')
      watches.delete(`${entry.watch} ${entry.watch === 'recursive' ? RECURSIVE_WATCH_ROOT : PERSISTENT_WATCH_ROOT}`);
    if (entry.type === 'event' && entry.watch !== 'recursive' && entry.watch !== 'persistent')
      watches.delete(`${entry.watch} ${entry.path}`);
    if (entry.type !== 'answer') continue;
    const { operation } = entry.request;
    const { code, zxid } = entry.answer;
    if (operation.type === 'addWatch') {
      if (code === 0) watches.add(`${operation.mode === 'persistent' ? 'persistent' : 'recursive'} ${operation.path}`);
    } else if (operation.type === 'checkWatches' || operation.type === 'removeWatches') {
      const { type, path, watcherType = 'any' } = operation;
      const found = KINDS_OF[watcherType].map((kind) => `${kind} ${path}`).filter((key) => watches.has(key));
      const expectedCode = found.length > 0 ? 0 : ErrorCode.NOWATCHER;
      if (code !== expectedCode)
        return `${type} of ${watcherType} on ${path} returned code ${code} at zxid ${zxid}; expected ${expectedCode}`;
      if (type === 'removeWatches') for (const key of found) watches.delete(key);
    } else if ('watch' in operation && operation.watch) {
      const kind = oneShotOf(operation.type, code);
      if (kind !== null) watches.add(`${kind} ${operation.path}`);
    }
  }
  return null;
}

/** Returns the kind of one-shot watch that a response sets, or null for none. Only `exists` can watch a missing znode. */
export function oneShotOf(type: string, code: number): 'data' | 'exists' | 'child' | null {
  if (code !== 0) return type === 'exists' && code === ErrorCode.NONODE ? 'exists' : null;
  return type === 'getChildren' ? 'child' : 'data';
}
