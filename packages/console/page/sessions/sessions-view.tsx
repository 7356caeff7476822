import { useEffect, useMemo, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { whole } from '../human';
import { ErrorNote } from '../parts';
import { SuperuserNote } from '../cluster/superuser-note';
import { PATHS_SHOWN, type SessionsRead } from './read-sessions';
import { SessionDetails } from './session-details';
import { selectSessions, type Order } from './session-order';
import { SessionTable } from './session-table';
import { useSessions } from './use-sessions';

const TYPING_MS = 300;

/** The Sessions view. A `rest` of `/17` opens that session, and `/of/10.0.0.7` searches for that client address. */
export function SessionsView({ rest }: { readonly rest: string }): JSX.Element {
  const opened = /^\/\d+$/.test(rest) ? Number(rest.slice(1)) : 0;
  const [search, setSearch] = useState('');
  useEffect(() => {
    if (rest.startsWith('/of/')) setSearch(rest.slice('/of/'.length));
  }, [rest]);
  const [order, setOrder] = useState<Order>({ by: 'session', isDescending: false });
  const path = pathIn(search);
  const { read, error } = useSessions(useSettled(path));
  const sessions = useMemo(() => selectSessions(read?.sessions.values() ?? [], path === '' ? search : '', order), [read, search, order]);
  return (
    <div class="sessions-view">
      <form class="session-search" role="search" onSubmit={(event) => event.preventDefault()}>
        <label class="field">
          Find a session by its address, its number or a path that it owns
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
      {read !== null && <Missing missing={read.missing} />}
      <div class={`with-details ${opened === 0 ? '' : 'has-details'}`}>
        {sessions.length > 0 && <SessionTable sessions={sessions} order={order} onOrder={setOrder} opened={opened} />}
        {read?.isWhole === true && read.isTold && sessions.length === 0 && <Nobody search={search} hasAll={read.hasAll} />}
        {opened !== 0 && <SessionDetails key={opened} sessionId={opened} />}
      </div>
    </div>
  );
}

/**
 * Returns the search text if it is a path. The replicas evaluate path searches, because the list has only the first few paths of each
 * session.
 */
function pathIn(search: string): string {
  const path = search.trim().replace(/\/+$/, '');
  return path.startsWith('/') ? path : '';
}

/** Returns the text after it has stopped changing. */
function useSettled(text: string): string {
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), TYPING_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return settled;
}

function countText(shown: number, read: SessionsRead | null, search: string): string {
  if (read === null) return 'asking every replica…';
  if (!read.isTold) return '';
  const all = read.sessions.size;
  const found = search === '' || pathIn(search) !== '' ? '' : `${whole(shown)} of `;
  return `${found}${whole(all)} ${all === 1 ? 'session' : 'sessions'}${read.isWhole ? (read.hasAll ? '' : ', and maybe more') : ' so far…'}`;
}

function Missing({ missing }: Pick<SessionsRead, 'missing'>): JSX.Element | null {
  if (missing.length === 0) return null;
  if (missing.every(({ silence }) => silence.kind === 'refuses')) return <SuperuserNote what="who is connected" />;
  return (
    <ul class="warning">
      {missing.map(({ replica, silence }) => (
        <li
          key={replica}
        >{`Replica ${replica} does not tell (${silence.reason}): of clients that are connected there only the host is known.`}</li>
      ))}
    </ul>
  );
}

function Nobody({ search, hasAll }: { readonly search: string; readonly hasAll: boolean }): JSX.Element {
  if (!hasAll) return <p class="faint">None was found, but no replica has told all sessions: the answers stopped.</p>;
  if (search === '')
    return <p class="faint">Nobody is connected. Every client with a session stands here, with its address and what it owns.</p>;
  if (pathIn(search) !== '') return <p class="faint">No session owns anything at or below this path. Znodes that stay belong to nobody.</p>;
  return (
    <p class="faint">
      {`No session has this in its address, its number or the first ${PATHS_SHOWN} znodes that it owns. A text that begins with / is looked for in all of them.`}
    </p>
  );
}
