import { useEffect, useRef } from 'preact/hooks';
import type { JSX } from 'preact';
import { formatCount } from '../human';
import { Ago, ErrorNote, PathLink } from '../components';
import { hashOf } from '../route';
import type { Holder } from './follow-holders';
import { shortPath } from './short-path';
import { useAddresses } from './use-addresses';
import { useHolders } from './use-holders';

/** Live table of a lock's holders and waiters, in queue order. */
export function LockQueue({ path }: { readonly path: string }): JSX.Element {
  const { queue, error } = useHolders(path);
  const addresses = useAddresses(path, queue);
  const known = useRef<ReadonlySet<string> | null>(null);
  const states = new Set((queue?.holders ?? []).map(stateOf));
  const before = known.current;
  useEffect(() => {
    if (queue !== null) known.current = states;
  });
  if (queue === null) return error === null ? <p class="faint">Loading lock holders…</p> : <ErrorNote error={error} />;
  const { holders, count } = queue;
  return (
    <>
      {error !== null && (
        <p class="warning" role="status">
          Connection lost. Showing the last known state while reconnecting…
        </p>
      )}
      <h2 aria-live="polite">{summary(holders, count)}</h2>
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
            </tr>
          </thead>
          <tbody>
            {holders.map((holder, at) => (
              <HolderRow
                key={stateOf(holder)}
                holder={holder}
                position={at + 1}
                address={addresses.get(holder.sessionId) ?? ''}
                isNew={before !== null && !before.has(stateOf(holder))}
              />
            ))}
          </tbody>
        </table>
      )}
      {count > holders.length && <p class="faint">{`${formatCount(count - holders.length)} more waiters are not shown.`}</p>}
      {holders.length > 0 && (
        <p class="faint">
          To release a stuck lock, stop the client that holds it. If you delete its lock node or close its session instead, the next waiter
          acquires the lock immediately, and only fencing tokens protect the resource from the previous holder.
        </p>
      )}
    </>
  );
}

/** Returns the key of a table row. The key changes when a waiter acquires the lock, so that the row is highlighted. */
function stateOf({ znode, holds }: Holder): string {
  return `${holds ? 'holds' : 'waits'} ${znode}`;
}

function summary(holders: readonly Holder[], count: number): string {
  const holding = holders.filter(({ holds }) => holds);
  const waiting = count - holding.length;
  if (count === 0) return 'Not held, no waiters';
  const [first] = holding;
  const who = holding.length === 1 && first !== undefined ? `Held by ${first.name || 'one client'}` : `Held by ${holding.length} clients`;
  return `${who}, ${waiting === 0 ? 'no waiters' : `${formatCount(waiting)} ${waiting === 1 ? 'waiter' : 'waiters'}`}`;
}

interface RowProps {
  readonly holder: Holder;
  readonly position: number;
  readonly address: string;
  readonly isNew: boolean;
}

function HolderRow({ holder, position, address, isNew }: RowProps): JSX.Element {
  const { znode, holds, name, sinceMs, sessionId } = holder;
  return (
    <tr class={isNew ? 'flash' : ''} data-holds={holds}>
      <td data-label="Position">
        <span>
          <span class="faint">{position}.</span> <span class={`state is-${holds ? 'good' : 'plain'}`}>{holds ? 'holding' : 'waiting'}</span>
        </span>
      </td>
      <td data-label="Name">{name || <span class="faint">unnamed</span>}</td>
      <td data-label="Address">{address || <span class="faint">unknown</span>}</td>
      <td data-label="Since">{sinceMs === 0 ? '–' : <Ago ms={sinceMs} />}</td>
      <td data-label="Session">{sessionId === 0 ? '–' : <a href={hashOf('sessions', `/${sessionId}`)}>{sessionId}</a>}</td>
      <td data-label="Znode">
        <a class="path" href={hashOf('tree', znode)} title={znode}>
          {shortPath(znode).slice(znode.lastIndexOf('/') + 1)}
        </a>
      </td>
    </tr>
  );
}
