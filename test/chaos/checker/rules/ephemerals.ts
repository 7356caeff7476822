import { isWrite, type History } from '../history';
import { writeStatusOf } from '../outcome';
import { spansOfReliance } from '../reliance';
import type { ReplayResult } from '../replay';
import type { Report } from '../report';

/**
 * Rule "ephemerals": a session does not expire until at least its timeout has passed since the leader last received a request from it,
 * nor while its client still relies on it (P12).
 * Separately, `replay` checks that all of a session's ephemeral znodes are deleted at one zxid, and that none of the session's writes is
 * applied after that zxid.
 */
export function checkExpiries(history: History, replayed: ReplayResult, report: Report): void {
  for (const each of history.clients.values()) {
    const { client, session, timeoutMs, calls, states } = each;
    const end = replayed.sessionEnds.get(session);
    if (end?.isExpiry !== true) continue;
    // The observer (a watch on the whole tree) sees an expiry only after it happens, so `seen.atMs` is an upper bound on the expiry time.
    const seen = history.changes.find(({ zxid }) => zxid === end.zxid);
    if (seen === undefined) continue;
    const hasStream = states.some(({ state }) => state === 'CONNECTED');
    if (hasStream && spansOfReliance(each).some(({ from, to }) => from < seen.position && seen.position < to))
      report(
        'ephemerals',
        `client ${client} still relied on its session at line ${seen.position + 1}, after it expired at zxid ${end.zxid}`,
      );
    // Find a lower bound on the leader's last contact with the session: the send time of the latest applied write. The leader cannot have
    // received that write any earlier.
    const lastContactMs = calls.reduce(
      (latest, call) => (isWrite(call.operation) && writeStatusOf(call) === 'applied' ? Math.max(latest, call.atMs) : latest),
      0,
    );
    if (lastContactMs === 0) continue;
    const silenceMs = seen.atMs - lastContactMs;
    if (silenceMs < timeoutMs)
      report(
        'ephemerals',
        `client ${client} expired at zxid ${end.zxid}, ${Math.round(silenceMs)} ms after a write (timeout ${timeoutMs})`,
      );
  }
}
