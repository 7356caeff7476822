import type { History } from '../history';
import type { ReplayResult } from '../replay';
import type { Report } from '../violation';
import { checkAcknowledgedWrites } from './acknowledged-writes';
import { checkEphemerals } from './ephemerals';
import { checkExactlyOnce } from './exactly-once';
import { checkReads } from './reads';
import { checkSessionClose } from './session-close';
import { checkSessionOrder, checkUnaryOrder } from './session-order';
import { checkWatchEvents } from './watch-events';
import { checkWatchRequests } from './watch-requests';
import { checkWatchStreams } from './watch-streams';

/** Checks everything that the clients observed against the replay of the committed log. */
export function checkClientHistory(history: History, replayed: ReplayResult, report: Report): void {
  checkAcknowledgedWrites(history, replayed, report);
  checkReads(history, replayed, report);
  checkSessionOrder(history, replayed, report);
  checkUnaryOrder(history, report);
  checkExactlyOnce(history, replayed, report);
  checkSessionClose(history, replayed, report);
  checkEphemerals(history, replayed, report);
  checkWatchEvents(history, replayed, report);
  checkWatchRequests(history, report);
  checkWatchStreams(history, replayed, report);
}
