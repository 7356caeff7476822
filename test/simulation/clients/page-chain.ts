import type { Operation } from '@grove/wire';
import type { RequestRecord } from '../history';

/** Maximum number of pages read from one listing. */
const PAGES_MAX = 8;

/** Returns the request for the page after `record`, or null if there are no more pages or the page limit is reached. */
export function nextPageOf(record: RequestRecord): Operation | null {
  const { operation, answer } = record;
  if (operation.type !== 'getChildren' || answer?.result?.type !== 'getChildren') return null;
  const { nextPageToken } = answer.result;
  let pages = 1;
  for (let page = record.previousPage; page !== null; page = page.previousPage) pages++;
  if (nextPageToken === undefined || pages >= PAGES_MAX) return null;
  return { ...operation, watch: false, pageToken: nextPageToken.slice() };
}
