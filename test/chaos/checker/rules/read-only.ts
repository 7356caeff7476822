import { ErrorCode } from '@grove/wire';
import { describe, isWrite, type ClientHistory, type History } from '../history';
import { writeStatusOf } from '../outcome';
import type { Report } from '../report';

const READ_ONLY = 'CONNECTED_READ_ONLY';

/**
 * Rule "read-only": a replica without a leader serves no writes, and no reads that need a leader. Only read-only sessions get NOTREADONLY.
 * Other rules check that reads match their zxid and never go back in time.
 */
export function checkReadOnly(history: History, report: Report): void {
  for (const client of history.clients.values()) {
    const maySee = client.states.some(({ state }) => state === READ_ONLY);
    for (const call of client.calls) {
      const { answer, operation } = call;
      if (answer === null || call.unary === true) continue;
      if (answer.code === ErrorCode.NOTREADONLY && !maySee)
        report('read-only', `${describe(call)}: got NOTREADONLY, but its session was never read-only`);
      const needsLeader = isWrite(operation) || call.linearizable || operation.type === 'sync';
      if (needsLeader && writeStatusOf(call) === 'applied' && answer.zxid > 0 && stateAt(client, answer.position) === READ_ONLY) {
        report('read-only', `${describe(call)}: needs a leader, but was served in a read-only session`);
      }
    }
  }
}

function stateAt({ states }: ClientHistory, position: number): string | undefined {
  return states.filter((line) => line.position < position).pop()?.state;
}
