import { ErrorCode } from '@grove/wire';
import type { History } from '../history';
import type { ReplayResult } from '../replay';
import type { Report } from '../violation';

/**
 * Checks that a closed session ended at exactly the zxid in the close response, and that a session has really ended if closing it returned
 * SESSIONEXPIRED. Other invariants cover writes that race with the close: they check that later entries are rejected and that no ephemeral
 * znode remains.
 */
export function checkSessionClose(history: History, replayed: ReplayResult, report: Report): void {
  for (const { client, sessionId, code, zxid } of history.closes) {
    if (code !== 0 && code !== ErrorCode.SESSIONEXPIRED) continue;
    const end = replayed.sessionEnds.get(sessionId);
    if (end === undefined) {
      report('session close', `${client} got code ${code} when closing session ${sessionId}, but the session is still open`);
    } else if (zxid !== 0 && (end.zxid !== zxid || end.expired)) {
      report(
        'session close',
        `${client} closed session ${sessionId} at zxid ${zxid}, but it ${end.expired ? 'expired' : 'ended'} at zxid ${end.zxid}`,
      );
    } else continue;
    return;
  }
}
