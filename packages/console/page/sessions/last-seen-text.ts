import { duration } from '../human';

/**
 * Formats the time since a session's last activity. Replicas sample activity every 100 ms. `silentMs` is null if no reachable replica has
 * seen the session.
 */
export function lastSeenText(silentMs: number | null): string {
  if (silentMs === null) return 'unknown';
  return silentMs < 1_000 ? 'now' : `${duration(silentMs)} ago`;
}
