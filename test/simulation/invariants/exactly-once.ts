import { NO_DATA } from '@grove/tree/dist/testing/reference-tree';
import type { History } from '../history';
import type { ReplayResult } from '../replay';
import type { Report } from '../violation';

/**
 * Checks that a write that is retried with the same sequence number or request ID takes effect once (P8). Written data is unique, so a
 * duplicate appears as two changes to one path with the same data.
 *
 * A duplicate is allowed if the request ID expired between the attempts. This can happen after all replicas were down: the time recorded in
 * the log may then jump from one leader's wall clock to another's by more than the retention period of request IDs.
 */
export function checkExactlyOnce(history: History, { identified }: Pick<ReplayResult, 'identified'>, report: Report): void {
  const wasForgotten = (before: number, zxid: number): boolean =>
    [...identified.values()].some((responses) => responses.has(before) && responses.has(zxid));
  const zxidByWrite = new Map<string, number>();
  for (const watcher of history.watchers) {
    if (!watcher.withData) continue;
    zxidByWrite.clear();
    for (const { events } of watcher.runs) {
      for (const { eventType, path, zxid, data } of events) {
        if (data === null || data === undefined || data === '' || data === NO_DATA || eventType === 'deleted') continue;
        const key = `${path} ${data}`;
        const before = zxidByWrite.get(key);
        if (before !== undefined && before !== zxid && !wasForgotten(before, zxid)) {
          report('exactly once', `${path} was set to ${data.slice(0, 40)} at zxid ${before} and again at zxid ${zxid}`);
          return;
        }
        zxidByWrite.set(key, zxid);
      }
    }
  }
}
