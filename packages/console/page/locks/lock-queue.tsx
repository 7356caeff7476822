import { useEffect, useRef, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { formatCount } from '../human';
import { Ago, ErrorNote, PathLink } from '../components';
import { escapeInvisible } from '../invisible-characters';
import { hashOf } from '../route';
import { UserText } from '../user-text';
import type { Holder } from './follow-holders';
import type { BusyLock } from './locks-among';
import { countQueue, queueHeading } from './queue-counts';
import { ReleaseDialog } from './release-dialog';
import { shortPath } from './short-path';
import { useAddresses } from './use-addresses';
import { useHolders } from './use-holders';

/** Live table of a lock's holders and waiters, in queue order. */
export function LockQueue({ path, onCounts }: { readonly path: string; readonly onCounts: (lock: BusyLock) => void }): JSX.Element {
  const { queue, error } = useHolders(path);
  const addressOf = useAddresses(path, queue);
  const known = useRef<ReadonlySet<string> | null>(null);
  const states = new Set((queue?.holders ?? []).map(stateOf));
  const before = known.current;
  useEffect(() => {
    if (queue !== null) known.current = states;
  });
  const [releasing, setReleasing] = useState<Holder | null>(null);
  useEffect(() => {
    if (queue !== null) onCounts({ path, ...countQueue(queue.holders, queue.count) });
  }, [queue]);
  if (queue === null) return error === null ? <p class="faint">Loading lock holders…</p> : <ErrorNote error={error} />;
  const { holders, count } = queue;
  return (
    <>
      {error !== null && (
        <p class="warning" role="status">
          Connection lost. Showing the last known state while reconnecting…
        </p>
      )}
      <h2 aria-live="polite">
        <UserText text={queueHeading(countQueue(holders, count), holders.find(({ holds }) => holds)?.name ?? '')} />
      </h2>
      {holders.length === 0 ? (
        <p class="faint">
          Clients appear here as soon as they request this lock with Grove's recipes, <code>grove lock</code>, Curator or kazoo.{' '}
          <PathLink path={path} /> shows the znode in the tree.
        </p>
      ) : (
        <table class="cards holders">
          <thead>
            <tr>
              <th scope="col">Position</th>
              <th scope="col">Name</th>
              <th scope="col">Address</th>
              <th scope="col">Since</th>
              <th scope="col">Session</th>
              <th scope="col">Znode</th>
              <th scope="col" aria-label="Actions" />
            </tr>
          </thead>
          <tbody>
            {holders.map((holder, at) => (
              <HolderRow
                key={stateOf(holder)}
                holder={holder}
                position={at + 1}
                address={addressOf(holder.sessionId)}
                isNew={before !== null && !before.has(stateOf(holder))}
                onRelease={() => setReleasing(holder)}
              />
            ))}
          </tbody>
        </table>
      )}
      {count > holders.length && <p class="faint">{`${formatCount(count - holders.length)} more lock nodes are not shown.`}</p>}
      {releasing !== null && <ReleaseDialog path={path} holder={releasing} onClose={() => setReleasing(null)} />}
    </>
  );
}

/** Returns the key of a table row. The key changes when a waiter acquires the lock, so that the row is highlighted. */
function stateOf({ znode, holds }: Holder): string {
  return `${holds ? 'holds' : 'waits'} ${znode}`;
}

interface RowProps {
  readonly holder: Holder;
  readonly position: number;
  /** Null while it is loading, and empty if it is unknown. */
  readonly address: string | null;
  readonly isNew: boolean;
  readonly onRelease: () => void;
}

function HolderRow({ holder, position, address, isNew, onRelease }: RowProps): JSX.Element {
  const { znode, holds, token, name, sinceMs, sessionId } = holder;
  return (
    <tr class={isNew ? 'flash' : ''} data-holds={holds}>
      <td data-label="Position">
        <span>
          <span class="faint">{position}.</span> <span class={`state is-${holds ? 'good' : 'plain'}`}>{holds ? 'holding' : 'waiting'}</span>
        </span>
      </td>
      <td data-label="Name">{name === '' ? <span class="faint">unnamed</span> : <UserText text={name} />}</td>
      <td data-label="Address">{address === null ? <span class="faint">loading…</span> : address || <span class="faint">unknown</span>}</td>
      <td data-label="Since">{sinceMs === 0 ? '–' : <Ago ms={sinceMs} />}</td>
      <td data-label="Session">{sessionId === 0 ? '–' : <a href={hashOf('sessions', `/${sessionId}`)}>{sessionId}</a>}</td>
      <td data-label="Znode">
        <a class="path" href={hashOf('tree', znode)} title={escapeInvisible(znode)}>
          <UserText text={shortPath(znode).slice(znode.lastIndexOf('/') + 1)} />
        </a>
      </td>
      <td>
        {holds && (
          <button
            type="button"
            class="danger"
            disabled={token === 0}
            title={token === 0 ? 'Releasing requires permission to read the lock node' : undefined}
            onClick={onRelease}
          >
            Release
          </button>
        )}
      </td>
    </tr>
  );
}
