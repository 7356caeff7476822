import { encodeOperation } from '@grove/wire';
import type { ReferenceResponse } from '@grove/tree/testing/reference-tree';
import { textOf, type History, type RequestRecord, type ObservedResponse } from '../history';
import { writeKey, type ReplayResult } from '../replay';
import type { Report } from '../violation';
import { sameValue, show } from './same-value';

/**
 * Checks that every acknowledged write is in the committed log (P5) exactly once (P8), and that its response matches the reference tree at
 * that position. Also checks linearizability (P1): a write sent after another was acknowledged is ordered after it.
 */
export function checkAcknowledgedWrites(history: History, replayed: ReplayResult, report: Report): void {
  for (const request of history.requests) {
    if (request.answer === null || !request.isWrite) continue;
    if (![request.answer, ...request.repeats].every((response) => checkWrite(request, response, replayed, report))) return;
  }
}

function checkWrite(request: RequestRecord, response: ObservedResponse, replayed: ReplayResult, report: Report): boolean {
  const name = `the write of ${request.client} in session ${request.sessionId} (${describe(request)}), sent at ${request.sentMs} ms,`;
  const applied = effectOf(request, response, replayed);
  if (applied === undefined) {
    report('acknowledged writes', `${name} returned code ${response.code} at zxid ${response.zxid} but is not in the committed log`);
  } else if (applied.zxid !== response.zxid) {
    report('acknowledged writes', `${name} returned zxid ${response.zxid} but was applied at zxid ${applied.zxid}`);
  } else if (applied.code !== response.code || !sameValue(applied.result, response.result)) {
    report(
      'acknowledged writes',
      `${name} returned ${response.code} ${show(response.result)} at zxid ${response.zxid}; expected ${applied.code} ${show(applied.result)}`,
    );
  } else if (response.zxid <= request.floorZxid) {
    report(
      'linearizable writes',
      `${name} was applied at zxid ${response.zxid}, although zxid ${request.floorZxid} was acknowledged before it was sent`,
    );
  } else return true;
  return false;
}

/** Returns the reference tree's result for this write, which may differ from the response that the client received. */
function effectOf(request: RequestRecord, response: ObservedResponse, replayed: ReplayResult): ReferenceResponse | undefined {
  if (request.sequence > 0) return replayed.numbered.get(writeKey(request.sessionId, request.sequence));
  if (request.requestId !== '') {
    const effects = replayed.identified.get(request.requestId);
    return effects?.get(response.zxid) ?? [...(effects?.values() ?? [])][0];
  }
  const entry = replayed.plain.get(response.zxid);
  const isIt = entry?.sessionId === request.sessionId && entry.operation === textOf(encodeOperation(request.operation));
  return isIt ? entry.answer : undefined;
}

export function describe(request: RequestRecord): string {
  const { operation } = request;
  return 'path' in operation ? `${operation.type} ${operation.path}` : operation.type;
}
