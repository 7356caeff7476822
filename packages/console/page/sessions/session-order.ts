import type { KnownSession } from '@grove/diagnosis';

export const sortings = ['session', 'address', 'name', 'replica', 'silent', 'owns'] as const;
export type Sorting = (typeof sortings)[number];

export interface Order {
  readonly by: Sorting;
  readonly isDescending: boolean;
}

/** Filters sessions by a substring of their address, client name, ID, protocol or paths, and sorts them. */
export function selectSessions(sessions: Iterable<KnownSession>, search: string, { by, isDescending }: Order): readonly KnownSession[] {
  const query = search.trim().toLowerCase();
  const selected = [...sessions].filter((session) => query === '' || has(session, query));
  const sign = isDescending ? -1 : 1;
  const compare = comparisons[by];
  // Break ties by session ID so that rows do not move between polls.
  return selected.sort((one, other) => sign * compare(one, other) || one.sessionId - other.sessionId);
}

function has({ address, clientName = '', identities = [], sessionId, protocol, paths }: KnownSession, query: string): boolean {
  return [address, clientName, String(sessionId), protocol, ...identities, ...paths].some((text) => text.toLowerCase().includes(query));
}

const natural = new Intl.Collator('en', { numeric: true });

const comparisons: Readonly<Record<Sorting, (one: KnownSession, other: KnownSession) => number>> = {
  session: (one, other) => one.sessionId - other.sessionId,
  address: (one, other) => natural.compare(one.address, other.address),
  name: (one, other) => natural.compare(one.clientName ?? '', other.clientName ?? ''),
  replica: (one, other) => (one.replica ?? 99) - (other.replica ?? 99),
  silent: (one, other) => silence(one) - silence(other),
  owns: (one, other) => one.ephemerals - other.ephemerals,
};

/** Returns the idle time used for sorting. A session with no known activity sorts as the one that has been idle longest. */
function silence({ silentMs }: KnownSession): number {
  return silentMs ?? Number.MAX_SAFE_INTEGER;
}
