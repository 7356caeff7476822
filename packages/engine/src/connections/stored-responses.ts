import type { SessionView } from '@grove/tree';

/**
 * Maximum number of unacknowledged responses per session. It is several times the limit on outstanding requests. The total size of these
 * responses is limited separately, by the tree.
 */
export const STORED_RESPONSES_MAX = 50_000;

/**
 * Returns true if a session has too many stored responses. Responses up to sequence number `acknowledged` are not counted, although they
 * stay stored until a write carries the acknowledgement into the log. If they were counted, a client that has just reconnected could never
 * send such a write.
 */
export function hasTooManyStoredResponses(
  session: Pick<SessionView, 'lastSequence' | 'storedResponseCount'>,
  acknowledged: number,
): boolean {
  return Math.min(session.storedResponseCount, session.lastSequence - acknowledged) > STORED_RESPONSES_MAX;
}
