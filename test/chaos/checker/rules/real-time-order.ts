import { describe, isWrite, type Call, type History } from '../history';
import { writeStatusOf, isAnsweredRead } from '../outcome';
import type { Report } from '../report';

/**
 * Rules "real-time order" and "fresh reads": if a write completed before another write was sent, the first write has the lower zxid. A
 * linearizable read or a sync reflects at least every write and every state that any client had seen before the read or sync was sent.
 *
 * States seen through local reads count too: once a local read has returned the effect of a write, no later write or linearizable read may
 * be ordered before that write.
 */
export function checkRealTimeOrder(history: History, report: Report): void {
  const steps: { readonly at: number; readonly call: Call; readonly isResponse: boolean }[] = [];
  for (const call of history.calls) {
    steps.push({ at: call.position, call, isResponse: false });
    if (call.answer !== null) steps.push({ at: call.answer.position, call, isResponse: true });
  }
  steps.sort((a, b) => a.at - b.at);
  let floor: { readonly zxid: number; readonly by: Call } | null = null;
  const floorOf = new Map<Call, { readonly zxid: number; readonly by: Call }>();
  for (const { call, isResponse } of steps) {
    if (!isResponse) {
      if (floor !== null) floorOf.set(call, floor);
      continue;
    }
    if (call.answer === null || writeStatusOf(call) !== 'applied') continue;
    const { zxid } = call.answer;
    const below = floorOf.get(call);
    if (isWrite(call.operation)) {
      if (below !== undefined && zxid <= below.zxid) {
        report('real-time order', `${describe(call)} was sent after the response to ${describe(below.by)}`);
      }
    } else if (call.linearizable || call.operation.type === 'sync') {
      if (below !== undefined && zxid < below.zxid)
        report('fresh reads', `${describe(call)} was sent after the response to ${describe(below.by)}`);
    }
    if (call.minZxid > 0 && zxid < call.minZxid) report('fresh reads', `${describe(call)} required at least zxid ${call.minZxid}`);
    if ((isWrite(call.operation) || isAnsweredRead(call)) && zxid > (floor?.zxid ?? 0)) floor = { zxid, by: call };
  }
}
