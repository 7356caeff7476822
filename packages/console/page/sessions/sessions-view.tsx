import { useEffect, useMemo, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { formatCount } from '../human';
import { ErrorNote } from '../components';
import { SuperuserNote } from '../cluster/superuser-note';
import { PATHS_SHOWN, type SessionsRead } from './read-sessions';
import { SessionDetails } from './session-details';
import { selectSessions, type Order } from './session-order';
import { SessionTable } from './session-table';
import { useSessions } from './use-sessions';

const DEBOUNCE_MS = 300;

/**
 * The Sessions view. `subpath` is the remainder of the URL fragment: `/17` opens session 17, and `/of/10.0.0.7` searches for that client
 * address.
 */
export function SessionsView({ subpath }: { readonly subpath: string }): JSX.Element {
  const opened = /^\/\d+$/.test(subpath) ? Number(subpath.slice(1)) : 0;
  const [search, setSearch] = useState('');
  useEffect(() => {
    if (subpath.startsWith('/of/')) setSearch(subpath.slice('/of/'.length));
  }, [subpath]);
  const [order, setOrder] = useState<Order>({ by: 'session', isDescending: false });
  const path = pathIn(search);
  const { read, error } = useSessions(useDebounced(path));
  const sessions = useMemo(() => selectSessions(read?.sessions.values() ?? [], path === '' ? search : '', order), [read, search, order]);
  return (
    <div class="sessions-view">
      <form class="session-search" role="search" onSubmit={(event) => event.preventDefault()}>
        <label class="field">
          Search by name, address, session ID or znode path
          <input
            type="search"
            name="search"
            placeholder="10.0.0.7 or /locks/report"
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
            value={search}
            onInput={(event) => setSearch(event.currentTarget.value)}
          />
        </label>
        <output class="faint">{countText(sessions.length, read, search)}</output>
      </form>
      <ErrorNote error={error} />
      {read?.isPartial === true && <SuperuserNote subject="the sessions of other identities" />}
      {read !== null && <Missing missing={read.missing} />}
      <div class={`with-details ${opened === 0 ? '' : 'has-details'}`}>
        {sessions.length > 0 && <SessionTable sessions={sessions} order={order} onOrder={setOrder} opened={opened} />}
        {read?.isComplete === true && read.hasResponse && sessions.length === 0 && <NoSessions search={search} hasAll={read.hasAll} />}
        {opened !== 0 && <SessionDetails key={opened} sessionId={opened} />}
      </div>
    </div>
  );
}

/**
 * Returns the search text if it is a path. A search by path is sent to the replicas, because the browser's copy of the session list has
 * only the first few paths of each session.
 */
function pathIn(search: string): string {
  const path = search.trim().replace(/\/+$/, '');
  return path.startsWith('/') ? path : '';
}

/** Debounces the text: returns a new value only after the text has stopped changing. */
function useDebounced(text: string): string {
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return settled;
}

function countText(shown: number, read: SessionsRead | null, search: string): string {
  if (read === null) return 'Loading…';
  if (!read.hasResponse) return '';
  const all = read.sessions.size;
  const found = search === '' || pathIn(search) !== '' ? '' : `${formatCount(shown)} of `;
  return `${found}${formatCount(all)} ${all === 1 ? 'session' : 'sessions'}${read.isComplete ? (read.hasAll ? '' : ', possibly more') : ' so far…'}`;
}

function Missing({ missing }: Pick<SessionsRead, 'missing'>): JSX.Element | null {
  if (missing.length === 0) return null;
  if (missing.every(({ silence }) => silence.kind === 'refuses')) return <SuperuserNote subject="sessions" />;
  return (
    <ul class="warning">
      {missing.map(({ replica, silence }) => (
        <li
          key={replica}
        >{`Could not query replica ${replica} (${silence.reason}). For clients connected to it, only the host is shown.`}</li>
      ))}
    </ul>
  );
}

function NoSessions({ search, hasAll }: { readonly search: string; readonly hasAll: boolean }): JSX.Element {
  if (!hasAll) return <p class="faint">No sessions found, but the list is incomplete because the replicas stopped responding.</p>;
  if (search === '') return <p class="faint">There are no open sessions.</p>;
  if (pathIn(search) !== '')
    return <p class="faint">No session owns an ephemeral znode at or below this path. Persistent znodes have no owner.</p>;
  return (
    <p class="faint">
      {`No match in any session's client name, address, ID or first ${PATHS_SHOWN} ephemeral znodes. Start the search with / to search all ephemeral znodes by path.`}
    </p>
  );
}
