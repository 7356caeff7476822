import type { History } from '../history';
import type { ReplayResult } from '../replay';
import type { Report } from '../violation';
import { checkEventValues } from './event-values';
import { show } from './same-value';
import { eventsOf } from './watch-events';

/**
 * Checks that a Watch stream reports every change once and in order (P7), even if the stream is resumed from its cursor on another replica.
 */
export function checkWatchStreams(history: History, replayed: ReplayResult, report: Report): void {
  for (const watcher of history.watchers) {
    const { name, path, recursive, types, identities, runs } = watcher;
    for (const { startZxid, events, endZxid } of runs) {
      const expected = eventsOf(replayed.changes, path, recursive, startZxid, identities, types);
      for (const [at, event] of events.entries()) {
        const next = expected[at];
        const isSame = next !== undefined && next.eventType === event.eventType && next.path === event.path && next.zxid === event.zxid;
        if (!isSame) {
          report(
            'watch streams',
            `${name} on ${path} from zxid ${startZxid} received ${show(event)}, but the next change was ${show(next ?? null)}`,
          );
          return;
        }
        const problem = checkEventValues(event, watcher, next);
        if (problem !== null) {
          report('watch streams', `${name} on ${path} received ${show(event)}, which ${problem}`);
          return;
        }
      }
      const missed = expected[events.length];
      if (missed !== undefined && missed.zxid <= endZxid) {
        report('watch streams', `${name} on ${path} reached zxid ${endZxid} without receiving ${show(missed)}`);
        return;
      }
    }
  }
}
