import type { History, RequestRecord } from '../history';
import type { ReplayResult } from '../replay';
import type { Report } from '../violation';

/** Name prefix of the clients that make unary calls. */
const UNARY_CALLER = 'u';

/**
 * Checks that within a session, across all of its connections, zxids never decrease (P2, P4), and no write follows the end of the session.
 * A read is therefore answered from a state before the session's next write, even if it is resent.
 */
export function checkSessionOrder(history: History, replayed: ReplayResult, report: Report): void {
  for (const { id, entries } of history.sessions) {
    let zxid = 0;
    let writeZxid = 0;
    const endZxid = replayed.sessionEnds.get(id)?.zxid ?? Infinity;
    for (const entry of entries) {
      if (entry.type !== 'answer') continue;
      const { isWrite } = entry.request;
      const { answer } = entry;
      if (isWrite && answer.zxid <= writeZxid) {
        report('session order', `session ${id}: a write at zxid ${answer.zxid} followed a write at zxid ${writeZxid}`);
      } else if (answer.zxid < zxid + Number(isWrite)) {
        report('session order', `session ${id}: a response at zxid ${answer.zxid} followed a response at zxid ${zxid}`);
      } else if (isWrite && answer.zxid > endZxid) {
        report('session order', `session ${id} ended at zxid ${endZxid} but wrote at zxid ${answer.zxid}`);
      } else {
        zxid = Math.max(zxid, answer.zxid);
        if (isWrite) writeZxid = answer.zxid;
        continue;
      }
      return;
    }
  }
}

/**
 * Checks that a session's unary reads never go back in time on any replica, even without a minimum zxid (P4). Overlapping calls are
 * unordered.
 */
export function checkUnaryOrder(history: History, report: Report): void {
  const bySession = new Map<number, RequestRecord[]>();
  for (const request of history.requests) {
    // Check only unary calls within a session. Requests on a session stream are covered by `checkSessionOrder`.
    if (request.sessionId === 0 || request.answer === null || !request.client.startsWith(UNARY_CALLER)) continue;
    bySession.getOrInsert(request.sessionId, []).push(request);
  }
  for (const [id, requests] of bySession) {
    const responses = requests.flatMap(({ answer }) => (answer === null ? [] : [answer])).sort((a, b) => a.atMs - b.atMs);
    let next = 0;
    let seenZxid = 0;
    for (const { answer, isWrite, sentMs, minZxid } of requests.sort((a, b) => a.sentMs - b.sentMs)) {
      for (let seen = responses[next]; seen !== undefined && seen.atMs < sentMs; seen = responses[next]) {
        seenZxid = Math.max(seenZxid, seen.zxid);
        next += 1;
      }
      // A read with an explicit minimum zxid only has to meet that minimum.
      if (isWrite || minZxid > 0 || answer === null || answer.zxid >= seenZxid) continue;
      report(
        'single system image',
        `session ${id}: a unary read sent at ${sentMs} ms returned zxid ${answer.zxid}, after a response at zxid ${seenZxid}`,
      );
      return;
    }
  }
}
