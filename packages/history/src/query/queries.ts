import type { HistoryQueries } from '../history-queries';
import type { HistorySource } from '../history-source';
import { crossingWrites } from './crossing-writes';
import { diff } from './diff';
import { listChanges } from './list-changes';
import { missedEvents } from './missed-events';
import { readAt } from './read-at';

/** Returns the queries on a source. They share no state, and do not close the source. */
export function historyQueries(source: HistorySource): HistoryQueries {
  return {
    listChanges: (request, context) => listChanges(source, request, context),
    readAt: (request, context) => readAt(source, request, context),
    diff: (request, context) => diff(source, request, context, 'client'),
    diffForRestore: (request, context) => diff(source, request, context, 'restore'),
    crossingWrites: (request, context) => crossingWrites(source, request, context),
    missedEvents: (request, context) => missedEvents(source, request, context),
  };
}
