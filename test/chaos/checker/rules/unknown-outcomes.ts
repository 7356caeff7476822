import { ErrorCode } from '@grove/wire';
import { describe, type History } from '../history';
import type { Report } from '../report';

/**
 * Rule "unknown outcomes": every call on a session's stream gets a response unless the session ends (P8). The outcome of a unary call
 * without a request ID may remain unknown.
 */
export function checkUnknownOutcomes(history: History, report: Report): void {
  for (const { calls, states } of history.clients.values()) {
    // A later response proves that the session was still alive.
    const lost = calls.find(({ answer, unary }) => unary !== true && answer?.code === ErrorCode.OUTCOMEUNKNOWN);
    if (lost !== undefined && calls.some(({ position, answer }) => position > lost.position && answer?.code === ErrorCode.OK))
      report('unknown outcomes', `${describe(lost)}: outcome unknown although a later call succeeded`);
    // Check the session state rather than looking for a close call, because a client that was stopped deliberately is CLOSED without having
    // sent a close.
    const hasEnded = states.some(({ state }) => state === 'EXPIRED' || state === 'CLOSED' || state === 'AUTH_FAILED');
    if (hasEnded) continue;
    const open = calls.find(
      ({ answer, unary, requestId }) =>
        (unary !== true || requestId !== undefined) && (answer === null || answer.code === ErrorCode.OUTCOMEUNKNOWN),
    );
    if (open !== undefined) report('unknown outcomes', `${describe(open)}: outcome unknown although the session is alive`);
  }
}
