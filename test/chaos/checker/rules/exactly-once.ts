import { describe, type History } from '../history';
import { writeStatusOf } from '../outcome';
import type { Report } from '../report';

/** Znodes under this path are exempt from the rule. The server generates their data from quota limits, so the data is not unique. */
const QUOTAS = '/zookeeper/quota/';

/**
 * Rule "exactly once": every write has unique data. That data appears in the observed changes at most once, and exactly once if the write
 * was acknowledged.
 */
export function checkExactlyOnce(history: History, report: Report): void {
  const seen = new Map<string, number>();
  /** Zxids of the changes that were reported without data, because the data was no longer retained. */
  const zxidsWithoutData = new Set<number>();
  for (const { data, event, path, zxid } of history.changes) {
    if (path.startsWith(QUOTAS)) continue;
    if (data === null) zxidsWithoutData.add(zxid);
    if (data === null || data === '' || (event !== 'created' && event !== 'dataChanged')) continue;
    const before = seen.get(data);
    if (before !== undefined) report('exactly once', `the data '${data}' was written at zxid ${before} and again at zxid ${zxid}`);
    seen.set(data, zxid);
  }
  for (const call of history.calls) {
    const { operation } = call;
    if ((operation.type !== 'create' && operation.type !== 'setData') || operation.data === '') continue;
    if (call.answer?.code !== 0) {
      if (writeStatusOf(call) === 'refused' && seen.has(operation.data))
        report('exactly once', `a rejected write was applied: ${describe(call)}`);
    } else if (!seen.has(operation.data) && !zxidsWithoutData.has(call.answer.zxid))
      report('exactly once', `an acknowledged write was never observed: ${describe(call)}`);
  }
}
