import { redactSessionNames, type SessionView, type Tree } from '@grove/tree';
import type { SessionDetails, SessionsPage, ListSessionsRequest } from '@grove/wire';
import type { Context } from '../context';
import { ownsSession, type Tenant } from './tenant';

/** Maximum sessions per page. Building a page of this size takes a few milliseconds. */
const LISTED_MAX = 250;
const PATHS_MAX = 100;
/**
 * Maximum numbers of sessions and of ephemeral znodes scanned for one page. The limits are needed because a page is built in a single tick.
 * The last session may cause the scan to exceed the limit on ephemeral znodes.
 */
const SEEN_SESSIONS_MAX = 5_000;
const SEEN_EPHEMERALS_MAX = 10_000;
/** Maximum paths per page. Decoding paths to strings is the main cost. */
const LISTED_PATHS_MAX = 1_000;

/** Returns one page of sessions for diagnostics. `nextAfter` is the cursor for the next page. */
export function listSessions(context: Context, query: ListSessionsRequest, tenant?: Tenant): SessionsPage {
  const { tree } = context;
  const limit = query.limit > 0 ? Math.min(query.limit, LISTED_MAX) : LISTED_MAX;
  const ids = query.sessionId === 0 ? idsAfter(tree, query.afterSessionId, SEEN_SESSIONS_MAX) : [query.sessionId];
  const sessions: SessionDetails[] = [];
  let ephemerals = 0;
  let paths = 0;
  for (const [at, id] of ids.entries()) {
    const session = tree.session(id);
    if (session === undefined || (tenant !== undefined && !ownsSession(tree, tenant, id))) continue;
    const owned = tree.ephemeralsOf(id, query.owningBelow, PATHS_MAX);
    ephemerals += session.ephemeralCount;
    if (owned.count > 0 || query.owningBelow === '') {
      sessions.push(detailsOf(session, owned, context));
      paths += owned.paths.length;
    }
    const isFull = sessions.length >= limit || ephemerals >= SEEN_EPHEMERALS_MAX || paths >= LISTED_PATHS_MAX;
    if (isFull && at < ids.length - 1) return { sessions, nextAfter: id };
  }
  return { sessions, nextAfter: ids.length < SEEN_SESSIONS_MAX ? 0 : (ids[ids.length - 1] ?? 0) };
}

/** Returns the `max` lowest session IDs above `after`, in ascending order. */
function idsAfter(tree: Tree, after: number, max: number): number[] {
  const ids: number[] = [];
  let bound = Infinity;
  const sortAndTrim = (): void => {
    ids.sort((one, other) => one - other);
    ids.length = Math.min(ids.length, max);
  };
  tree.forEachSession(({ id }) => {
    if (id <= after || id > bound) return;
    ids.push(id);
    if (ids.length < 2 * max) return;
    sortAndTrim();
    bound = ids[max - 1] ?? Infinity;
  });
  sortAndTrim();
  return ids;
}

function detailsOf(
  session: SessionView,
  owned: { readonly count: number; readonly paths: readonly string[] },
  { clock, reports, sessions, watches }: Context,
): SessionDetails {
  const connection = sessions.connections.get(session.id);
  const silentMs = reports.silentMs(session.id, clock.nowMs());
  const clientName = connection?.caller?.name ?? reports.clientNameOf(session.id);
  return {
    sessionId: session.id,
    timeoutMs: session.timeoutMs,
    address: connection?.caller?.address ?? hostOf(session),
    ...(clientName !== undefined && { clientName }),
    identities: redactSessionNames(session.identities),
    protocol: connection === undefined ? '' : (connection.caller?.protocol ?? 'grpc'),
    silentMs: silentMs === null ? null : Math.round(silentMs),
    outstandingRequests: connection?.queue.length ?? 0,
    watches: connection === undefined ? 0 : watches.countOf(connection),
    ephemerals: owned.count,
    paths: owned.paths,
  };
}

/** Returns the IP address of the session's last connection. The address is replicated as one of the session's identities. */
function hostOf({ identities }: SessionView): string {
  return identities.find((identity) => identity.startsWith('ip:'))?.slice(3) ?? '';
}
