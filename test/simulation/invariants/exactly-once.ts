import { NO_DATA } from '@grove/tree/testing/reference-tree';
import type { History } from '../history';
import type { ReplayResult } from '../replay';
import type { Report } from '../violation';
import { describe } from './acknowledged-writes';

/** Checks that a write that is retried with the same sequence number or request ID takes effect once (P8). */
export function checkExactlyOnce(history: History, replayed: ReplayResult, report: Report): void {
  checkRequestIds(history, replayed, report);
  checkEvents(history, replayed, report);
}

/**
 * A write with a request ID may be executed again only for an attempt that reached its replica after the ID had been forgotten, and
 * that names no zxid. No replica can distinguish such an attempt from a new write.
 * An attempt that arrived earlier must have no effect, however long it then waits.
 */
function checkRequestIds(history: History, { executions }: ReplayResult, report: Report): void {
  for (const request of history.requests) {
    const [first, ...later] = executions.get(request.requestId) ?? [];
    let previous = first;
    for (const execution of later) {
      const forgottenZxid = previous?.forgottenZxid ?? Infinity;
      const isLate = request.arrivals.some(
        ({ replica, zxid }) => replica === execution.origin && zxid >= forgottenZxid && zxid < execution.zxid,
      );
      if (!isLate || (request.zxidBeforeFirstAttempt ?? 0) !== 0) {
        report(
          'exactly once',
          `the write of ${request.client} (${describe(request)}), sent at ${request.sentMs} ms, was executed at zxid ${previous?.zxid} and again at zxid ${execution.zxid}, although it named an earlier zxid or reached replica ${execution.origin} before its ID was forgotten at zxid ${forgottenZxid}`,
        );
        return;
      }
      previous = execution;
    }
  }
}

/** Written data is unique, so a duplicate appears to a watcher as two changes to one path with the same data. */
function checkEvents(history: History, { identified }: ReplayResult, report: Report): void {
  const isCheckedByRequestId = (before: number, zxid: number): boolean =>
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
        if (before !== undefined && before !== zxid && !isCheckedByRequestId(before, zxid)) {
          report('exactly once', `${path} was set to ${data.slice(0, 40)} at zxid ${before} and again at zxid ${zxid}`);
          return;
        }
        zxidByWrite.set(key, zxid);
      }
    }
  }
}
