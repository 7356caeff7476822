import type { ChangeReader } from '@grove/diagnosis';
import { burstChangeOf, type AdaptedChange } from '../json-mapping';
import { readHistory } from './history-calls';

/** Returns a reader of changes without their data. */
export function changeReaderOf(signal: AbortSignal): ChangeReader<AdaptedChange> {
  return ({ path, recursive, since, untilZxid }, visit) =>
    readHistory(
      'ListChanges',
      { path, recursive, since, withoutData: true, ...(untilZxid !== null && { until: { zxid: untilZxid } }) },
      signal,
      ({ changes }) => (changes.every((change) => visit(burstChangeOf(change))) ? 'more' : 'stop'),
    );
}
