import { useState } from 'preact/hooks';
import type { JSX } from 'preact';
import type { KnownSession } from '@grove/diagnosis';
import { isLockNode } from '../locks/locks-among';
import { SuperuserNote } from '../cluster/superuser-note';
import { usePolling } from '../cluster/use-polling';
import { duration, formatCount } from '../human';
import { shortPath } from '../locks/short-path';
import { ErrorNote } from '../components';
import { escapeInvisible } from '../invisible-characters';
import { hashOf } from '../route';
import { PathText, UserText } from '../user-text';
import { CloseSessionDialog } from './close-session-dialog';
import { lastSeenText } from './last-seen-text';
import { readSessions, type SessionsRead } from './read-sessions';

const POLL_INTERVAL_MS = 1_000;
/** The maximum number of paths that a replica returns per session. */
const PATHS_MAX = 100;

const protocols: Readonly<Record<string, string>> = {
  grpc: 'gRPC',
  zookeeper: "ZooKeeper's protocol",
  '': 'unary calls, or disconnected and about to expire',
};

interface State {
  readonly session: KnownSession | null;
  /** The result of the latest poll, or null until the first poll completes. */
  readonly read: SessionsRead | null;
  readonly error: unknown;
}

/** Details of one session: its client, its connection and its ephemeral znodes. */
export function SessionDetails({ sessionId }: { readonly sessionId: number }): JSX.Element {
  const [state, setState] = useState<State>({ session: null, read: null, error: null });
  usePolling(
    POLL_INTERVAL_MS,
    async (signal) => {
      try {
        const notify = (read: SessionsRead): void =>
          // Keep the last known state while no replica responds.
          setState((before) => ({
            session: read.hasResponse ? (read.sessions.get(sessionId) ?? null) : before.session,
            read,
            error: null,
          }));
        await readSessions({ sessionId }, signal, notify, PATHS_MAX);
      } catch (error) {
        if (!signal.aborted) setState((before) => ({ ...before, error }));
      }
    },
    [sessionId],
  );
  const { session, read, error } = state;
  const [closing, setClosing] = useState<KnownSession | null>(null);
  return (
    <aside class="session-details" aria-label={`Session ${sessionId}`}>
      <div class="title">
        <h2>Session {sessionId}</h2>
        <a href={hashOf('sessions')}>Hide</a>
      </div>
      {error !== null && <ErrorNote error={error} />}
      {session !== null && <SessionFields session={session} onTerminate={() => setClosing(session)} />}
      {closing !== null && <CloseSessionDialog session={closing} onClose={() => setClosing(null)} />}
      {read?.hasResponse === false && <StateUnavailable missing={read.missing} />}
      {read?.hasResponse === true && session === null && (
        <p>
          {read.isPartial
            ? 'This session has ended, or belongs to another identity.'
            : 'This session has ended. Its ephemeral znodes, including locks and service registrations, were deleted.'}
        </p>
      )}
    </aside>
  );
}

/** Shown if no replica returned the session's state. */
function StateUnavailable({ missing }: Pick<SessionsRead, 'missing'>): JSX.Element {
  if (missing.every(({ silence }) => silence.kind === 'refuses')) return <SuperuserNote subject="session details" />;
  const reasons = missing.map(({ replica, silence }) => `replica ${replica}: ${silence.reason}`);
  return <p class="warning">{`Could not get the session's state from any replica (${reasons.join('; ')}).`}</p>;
}

function SessionFields({ session, onTerminate }: { readonly session: KnownSession; readonly onTerminate: () => void }): JSX.Element {
  const { address, clientName, replica, protocol, timeoutMs, silentMs, outstandingRequests, watches, ephemerals, paths } = session;
  return (
    <>
      <dl>
        <dt>Client name</dt>
        <dd>{clientName === undefined ? <span class="faint">unknown</span> : <UserText text={clientName} />}</dd>
        <dt>Identities</dt>
        <dd>{session.identities === undefined ? <span class="faint">unknown</span> : <UserText text={session.identities.join(', ')} />}</dd>
        <dt>Address</dt>
        <dd>{address || <span class="faint">unknown</span>}</dd>
        <dt>Connected to</dt>
        <dd>{replica === null ? 'no reachable replica' : `replica ${replica}`}</dd>
        <dt>Protocol</dt>
        <dd>{protocols[protocol] ?? protocol}</dd>
        <dt>Last seen</dt>
        <dd>{`${lastSeenText(silentMs)}; session timeout ${duration(timeoutMs)}`}</dd>
        <dt>Activity</dt>
        <dd>{`${outstandingRequests} pending ${outstandingRequests === 1 ? 'request' : 'requests'}, ${watches} ${watches === 1 ? 'watch' : 'watches'}`}</dd>
      </dl>
      <div class="actions">
        <button type="button" class="danger" onClick={onTerminate}>
          Close session
        </button>
      </div>
      <h3>{ephemerals === 0 ? 'No ephemeral znodes' : `${formatCount(ephemerals)} ephemeral ${ephemerals === 1 ? 'znode' : 'znodes'}`}</h3>
      {ephemerals > 0 && <p class="faint">Ephemeral znodes are deleted when the session ends.</p>}
      <ul class="owned">
        {paths.map((path) => (
          <li key={path}>
            <a class="path" href={hashOf('tree', path)} title={escapeInvisible(path)}>
              <PathText path={shortPath(path)} />
            </a>{' '}
            <LockOf path={path} />
          </li>
        ))}
      </ul>
      {ephemerals > paths.length && <p class="faint">{`and ${formatCount(ephemerals - paths.length)} more`}</p>}
    </>
  );
}

/** If the path is a lock node, renders a link to the queue of that lock. */
function LockOf({ path }: { readonly path: string }): JSX.Element | null {
  const slash = path.lastIndexOf('/');
  if (!isLockNode(path.slice(slash + 1))) return null;
  return <a href={hashOf('locks', path.slice(0, slash) || '/')}>view lock queue</a>;
}
