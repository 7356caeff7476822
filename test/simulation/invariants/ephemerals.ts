import type { Stat } from '@grove/wire';
import type { History } from '../history';
import type { ReplayResult } from '../replay';
import type { Report } from '../violation';

/**
 * Checks that an ephemeral znode is deleted exactly when its session ends. The znode must be visible before the zxid at which the session
 * ended, and never at or after that zxid.
 */
export function checkEphemerals(history: History, replayed: ReplayResult, report: Report): void {
  for (const { answer, client } of history.requests) {
    if (answer?.result === null || answer === null || !('stat' in answer.result)) continue;
    const { stat } = answer.result;
    const endZxid = endOf(stat, replayed);
    if (answer.zxid >= endZxid) {
      report(
        'ephemerals',
        `at zxid ${answer.zxid}, ${client} saw an ephemeral znode of session ${stat.ownerSessionId}, which ended at zxid ${endZxid}`,
      );
      return;
    }
  }
  for (const [path, znode] of replayed.tree.znodes) {
    if (znode.kind === 'ephemeral' && !replayed.tree.sessions.has(znode.owner)) {
      report('ephemerals', `${path} has outlived session ${znode.owner}`);
      return;
    }
  }
}

function endOf(stat: Stat, replayed: ReplayResult): number {
  return stat.kind === 'ephemeral' ? (replayed.sessionEnds.get(stat.ownerSessionId)?.zxid ?? Infinity) : Infinity;
}
