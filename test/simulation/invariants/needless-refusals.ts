import type { History } from '../history';
import type { ReplayResult } from '../replay';
import type { CommitTimes } from '../timeliness/commit-times';
import type { Report } from '../violation';
import { describe } from './acknowledged-writes';

/** A replica notices a pause only by its periodic tasks, so it assumes that the pause began when they last ran. */
const POLL_MS = 200;

/**
 * Checks that a write is refused as delayed beyond the retention only if it was. The cluster must have forgotten a request ID that is newer
 * than the zxid that the write names, or else than the state of a replica that received the write.
 */
export function checkRefusals(
  history: History,
  { executions, storedRefusals }: ReplayResult,
  commitTimes: CommitTimes,
  report: Report,
): void {
  const recorded = [...executions.values(), storedRefusals].flat();
  for (const { request, zxid } of history.refusals) {
    const stateZxid = request.zxidBeforeFirstAttempt || Math.min(...request.arrivals.map(({ replicaZxid }) => replicaZxid));
    const sinceMs = Math.min(commitTimes.appliedMs(stateZxid + 1), ...request.arrivals.map(({ pauseStartMs }) => pauseStartMs)) - POLL_MS;
    if (recorded.some((each) => each.forgottenZxid <= zxid && commitTimes.appliedMs(each.zxid) >= sinceMs)) continue;
    report(
      'needless refusal',
      `the write of ${request.client} (${describe(request)}), sent at ${request.sentMs} ms, was refused as delayed at zxid ${zxid}, although every request ID after its replica's zxid ${stateZxid} was retained`,
    );
    return;
  }
}
