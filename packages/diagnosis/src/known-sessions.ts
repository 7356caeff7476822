import type { SessionDetails } from '@grove/wire';

/** A session, merged from the reports of all replicas. */
export interface KnownSession extends SessionDetails {
  /** The replica that saw the session's most recent activity, or null if no responding replica has seen any activity. */
  readonly replica: number | null;
}

/**
 * Adds one replica's report of a session to `known`. If several replicas report the same session, the report with the most recent activity
 * is kept. If that report has no client name or no identities, they come from another report.
 */
export function addSession(known: Map<number, KnownSession>, session: SessionDetails, replica: number | null): void {
  const other = known.get(session.sessionId);
  const isNearer = (session.silentMs ?? Infinity) < (other?.silentMs ?? Infinity);
  const kept = other === undefined || isNearer ? { ...session, replica: session.silentMs === null ? null : replica } : other;
  const clientName = kept.clientName ?? session.clientName ?? other?.clientName;
  const identities = kept.identities ?? session.identities ?? other?.identities;
  known.set(session.sessionId, {
    ...kept,
    ...(clientName !== undefined && { clientName }),
    ...(identities !== undefined && { identities }),
  });
}

/** Returns the merged sessions, sorted by ID. */
export function mergedSessions(
  lists: readonly { readonly replica: number | null; readonly sessions: readonly SessionDetails[] }[],
): KnownSession[] {
  const known = new Map<number, KnownSession>();
  for (const { replica, sessions } of lists) for (const session of sessions) addSession(known, session, replica);
  return [...known.values()].sort((one, other) => one.sessionId - other.sessionId);
}
