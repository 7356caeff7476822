import type { SessionView } from '@grove/tree';

/**
 * Maximum number of unacknowledged responses per session: several times the limit on outstanding requests. The tree limits their total
 * size.
 */
export const STORED_ANSWERS_MAX = 50_000;

/**
 * Returns true if a session has too many stored responses. Responses up to `acknowledged` are not counted, even though they stay stored
 * until a write carries the acknowledgement into the log. If they were counted, a client that has just reconnected could never send that
 * write.
 */
export function hasTooManyStoredAnswers(session: Pick<SessionView, 'lastSequence' | 'storedAnswerCount'>, acknowledged: number): boolean {
  return Math.min(session.storedAnswerCount, session.lastSequence - acknowledged) > STORED_ANSWERS_MAX;
}
