import type { History, RequestRecord, SeenAnswer } from '../history';
import { isListing, type Replayed } from '../replay';
import type { Report } from '../violation';
import { describe } from './acknowledged-writes';
import { listingFlaw } from './pages';
import { sameValue, show } from './same-value';

/** Operations whose responses are checked in `watch-requests.ts`. */
const WATCHING: readonly string[] = ['addWatch', 'removeWatches', 'checkWatches'];

/**
 * Checks that each read returns the state at exactly its zxid, as visible to the caller, and that this state is as recent as requested
 * (P9).
 */
export function checkReads(history: History, replayed: Replayed, report: Report): void {
  for (const request of history.requests) {
    const { answer, operation } = request;
    if (answer === null || request.isWrite) continue;
    const name = `the read of ${request.client} in session ${request.sessionId} (${describe(request)}), sent at ${request.sentMs} ms,`;
    const fresh = request.linearizable || operation.type === 'sync';
    const flaw =
      answer.zxid > replayed.lastZxid ? `is beyond the end of the committed log (${replayed.lastZxid})` : flawOf(request, answer, replayed);
    if (flaw !== null) {
      report('reads', `${name} got a response at zxid ${answer.zxid} that ${flaw}`);
    } else if (fresh && answer.zxid < request.floorZxid) {
      report(
        'linearizable reads',
        `${name} returned zxid ${answer.zxid}, although zxid ${request.floorZxid} was acknowledged before it was sent`,
      );
    } else if (answer.zxid < request.minZxid) {
      report('reads', `${name} required at least zxid ${request.minZxid} but returned zxid ${answer.zxid}`);
    } else continue;
    return;
  }
}

function flawOf(request: RequestRecord, answer: SeenAnswer, replayed: Replayed): string | null {
  const { operation } = request;
  if (WATCHING.includes(operation.type)) return null;
  if (isListing(operation)) return listingFlaw(request, operation, answer, replayed);
  const expected = replayed.reads.get(request);
  if (expected !== undefined && expected.code === answer.code && sameValue(expected.result, answer.result)) return null;
  return `contains ${answer.code} ${show(answer.result)}; expected ${expected?.code} ${show(expected?.result ?? null)}`;
}
