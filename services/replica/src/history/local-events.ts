import type { QueryView } from '@grove/engine';
import type { MissedEvents, MissedEventsRequest } from '@grove/history';
import { flushed, type QueryDeps, type RecordedHistory } from './query-deps';

/** Returns the zxid of the oldest change from which this replica's history is continuous to the present, or Infinity. */
export function retainedFrom(history: RecordedHistory): number {
  const { ranges, inactiveReason } = history.info();
  return inactiveReason === '' ? (ranges.at(-1)?.first.zxid ?? Infinity) + 1 : Infinity;
}

/** Reads missed events from this replica's history. The caller must hold a slot. */
export async function* localEvents(
  deps: QueryDeps,
  request: MissedEventsRequest,
  view: QueryView,
  signal: AbortSignal,
): AsyncGenerator<MissedEvents> {
  await flushed(deps.history, view.nowZxid, signal);
  yield* deps.runner.run({ type: 'missedEvents', request }, view, signal);
}
