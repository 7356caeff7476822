import type { ChangeReader } from '@grove/diagnosis';
import { burstChangeOf, type AdaptedChange } from './burst-changes';
import { readHistory, type Change } from './history-calls';

/** Returns a reader of changes without their data. */
export function changeReaderOf(signal: AbortSignal): ChangeReader<AdaptedChange> {
  return ({ path, recursive, since, untilZxid }, visit) =>
    readHistory<{ readonly changes?: readonly Change[] }>(
      'ListChanges',
      { path, recursive, since, withoutData: true, ...(untilZxid !== null && { until: { zxid: untilZxid } }) },
      signal,
      ({ changes = [] }) => (changes.every((change) => visit(burstChangeOf(change))) ? 'more' : 'stop'),
    );
}
