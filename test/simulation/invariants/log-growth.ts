import type { Report } from '../violation';

/** Maximum log length: about ten times the number of entries that clients submit in a run, including retries. */
const ENTRIES_MAX = 8_000;

/** Checks that the log does not grow without bound, for example because of a retry loop. */
export function checkLogGrowth(entries: number, report: Report): void {
  if (entries > ENTRIES_MAX) report('log growth', `the log has ${entries} entries, far more than the clients submitted`);
}
