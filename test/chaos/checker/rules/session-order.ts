import { describe, isWrite, type Call, type History } from '../history';
import { writeStatusOf } from '../outcome';
import type { Report } from '../report';

/**
 * Rule "session order": responses arrive in request order, and their zxids never decrease, even after a reconnect. A session's writes have
 * increasing zxids and are visible to its later reads. The replay checks that they are not visible to its earlier reads.
 *
 * A write that is resent after a reconnect may already have been applied, and keeps its zxid. The reads that were resent before it can have
 * a higher one, so it is compared only with the responses received before it was first sent.
 */
export function checkSessionOrder(history: History, report: Report): void {
  for (const { calls, states } of history.clients.values()) {
    const completed: Call[] = [];
    let lastWriteZxid = 0;
    let unanswered: Call | null = null;
    for (const call of calls) {
      // Skip unary calls, which have no ordering guarantee.
      if (call.unary === true) continue;
      const { answer } = call;
      if (answer === null) {
        // A close does not count as unanswered, because its response is never recorded.
        if (call.operation.type !== 'close') unanswered ??= call;
        continue;
      }
      if (unanswered !== null) report('session order', `${describe(call)} got a response, but the earlier ${describe(unanswered)} did not`);
      const before = completed[completed.length - 1];
      if (before !== undefined && before.answer !== null && answer.position < before.answer.position) {
        report('session order', `${describe(call)} completed before the earlier ${describe(before)}`);
      }
      const { zxid } = answer;
      if (writeStatusOf(call) !== 'applied' || zxid === 0) continue;
      const isAgain = isWrite(call.operation) && states.some(({ position }) => position > call.position && position < answer.position);
      const shown = isAgain ? completed.filter((other) => (other.answer?.position ?? 0) < call.position) : completed;
      // A read at the zxid of a write has seen that write.
      const newer = shown.find((other) => (other.answer?.zxid ?? 0) > zxid - Number(isWrite(call.operation) && !isWrite(other.operation)));
      if (newer !== undefined) report('session order', `zxid decreased: ${describe(call)} followed ${describe(newer)}`);
      if (isWrite(call.operation)) {
        if (zxid <= lastWriteZxid)
          report('session order', `${describe(call)}: zxid is not greater than that of the previous write, ${lastWriteZxid}`);
        lastWriteZxid = zxid;
      }
      completed.push(call);
    }
  }
}
