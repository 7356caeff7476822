import { describe, type History } from '../history';
import { difference, writeStatusOf } from '../outcome';
import type { Report } from '../report';

/**
 * Rule "request ids": a unary write that is retried with the same request ID returns the original result and is not applied again. No write
 * is needlessly refused as delayed.
 */
export function checkRequestIds(history: History, report: Report): void {
  for (const line of history.lines)
    if (line.type === 'refusal') report('request ids', `call ${line.id} of client ${line.client} was needlessly refused as delayed`);
  for (const { call, first: before } of history.repeats) {
    const [again, first] = [call.answer, before.answer];
    if (again === null || first === null || writeStatusOf(call) !== 'applied' || writeStatusOf(before) !== 'applied') continue;
    const isSame = again.zxid === first.zxid && again.code === first.code;
    const problem = isSame
      ? (difference(first.outcome, again.outcome) ?? difference(again.outcome, first.outcome))
      : 'the response differs';
    if (problem !== null) report('request ids', `${describe(call)} is a retry of ${describe(before)}: ${problem}`);
  }
}
