import type { Json } from '@grove/wire';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { Ago, Bytes, ErrorNote } from '../../components';
import { duration, formatCount } from '../../human';
import { hashOf } from '../../route';
import { UserText } from '../../user-text';
import { childOf } from '../paths';
import { znodeTab } from '../znode-tab';
import { childColumns, sortChildren, type ChildColumn, type ChildOrder } from './child-order';
import { listedChildrenMax, useChildren, useChildStats } from './use-children';

const rowsPerPage = 100;

/** A sortable table of a znode's children. It reads the stats of all children only if they determine the order. */
export function ChildrenTab({ path }: { readonly path: string }): JSX.Element {
  const [order, setOrder] = useState<ChildOrder>({ column: 'Name', isDescending: false });
  const [filter, setFilter] = useState('');
  const [requestedPage, setPage] = useState(0);
  const [generation, setGeneration] = useState(0);
  const needsStats = order.column !== 'Name';
  const { listing, progress, error } = useChildren(path, needsStats, generation);
  const sorted = useMemo(() => sortChildren(listing?.children ?? [], order), [listing, order]);
  const matching = useMemo(() => {
    const query = filter.toLowerCase();
    return query === '' ? sorted : sorted.filter(({ name }) => name.toLowerCase().includes(query));
  }, [sorted, filter]);
  const page = Math.max(0, Math.min(requestedPage, Math.ceil(matching.length / rowsPerPage) - 1));
  const rows = matching.slice(page * rowsPerPage, (page + 1) * rowsPerPage);
  const polled = useChildStats(path, listing?.hasStats === true ? [] : rows.map(({ name }) => name));

  const loading = (
    <p class="faint note" role="status">
      Reading children{progress !== null && `: ${formatCount(progress.done)} of ${formatCount(progress.total)}`} …
    </p>
  );
  if (listing === null) return error === null ? loading : <ErrorNote error={error} />;
  if (listing.children.length === 0) return <p class="faint">No children.</p>;
  const sortBy = (column: ChildColumn): void => {
    setOrder({ column, isDescending: column === order.column ? !order.isDescending : column !== 'Name' && column !== 'Kind' });
    setPage(0);
  };
  const isWaiting = progress !== null || (needsStats && !listing.hasStats);
  return (
    <>
      <div class="children-bar">
        <input
          aria-label="Filter children by name"
          placeholder="Filter by name"
          value={filter}
          onInput={({ currentTarget }) => {
            setFilter(currentTarget.value);
            setPage(0);
          }}
        />
        <Pager page={page} count={matching.length} onChange={setPage} />
      </div>
      {isWaiting && loading}
      {!isWaiting && listing.frozenAtMs !== null && (
        <p class="faint note">
          Read <Ago ms={listing.frozenAtMs} />. A list of this size is updated live only if it is sorted by name.{' '}
          <button type="button" class="link" onClick={() => setGeneration(generation + 1)}>
            Refresh
          </button>
        </p>
      )}
      {listing.isTruncated && (
        <p class="warning">
          Only {formatCount(listedChildrenMax)} children are listed and sorted. To list all, use <code>grove ls</code>.
        </p>
      )}
      <div class="table-frame">
        <table class="children" aria-label="Children" aria-busy={isWaiting}>
          <thead>
            <tr>
              {childColumns.map((column) => (
                <SortHeader key={column} column={column} order={order} onSort={() => sortBy(column)} />
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map(({ name, stat }) => (
              <ChildRow key={name} parent={path} name={name} stat={listing.hasStats ? (stat ?? null) : polled.get(name)} />
            ))}
          </tbody>
        </table>
      </div>
    </>
  );
}

function Pager({ page, count, onChange }: { readonly page: number; readonly count: number; readonly onChange: (page: number) => void }) {
  const last = Math.ceil(count / rowsPerPage) - 1;
  const steps = [
    ['First page', '«', 0],
    ['Previous page', '‹', Math.max(0, page - 1)],
    ['Next page', '›', Math.min(last, page + 1)],
    ['Last page', '»', last],
  ] as const;
  const range = `${formatCount(page * rowsPerPage + 1)}–${formatCount(Math.min(count, (page + 1) * rowsPerPage))} of ${formatCount(count)}`;
  return (
    <div class="pager">
      <span class="faint">{count === 0 ? 'No match' : range}</span>
      {/* A button that became disabled would lose the keyboard focus. */}
      {last > 0 &&
        steps.map(([label, symbol, target]) => (
          <button
            key={label}
            type="button"
            class="quiet"
            aria-label={label}
            title={label}
            aria-disabled={target === page}
            onClick={() => onChange(target)}
          >
            {symbol}
          </button>
        ))}
    </div>
  );
}

function SortHeader({ column, order, onSort }: { readonly column: ChildColumn; readonly order: ChildOrder; readonly onSort: () => void }) {
  const direction = column !== order.column ? 'none' : order.isDescending ? 'descending' : 'ascending';
  return (
    <th scope="col" class={column === 'Size' || column === 'Children' ? 'number' : ''} aria-sort={direction}>
      <button type="button" onClick={onSort}>
        {column}
        <span aria-hidden="true">{{ none: '', ascending: ' ▴', descending: ' ▾' }[direction]}</span>
      </button>
    </th>
  );
}

/** `stat` is undefined while it is loading, and null if the caller may not read the child. */
function ChildRow({ parent, name, stat }: { readonly parent: string; readonly name: string; readonly stat: Json.Stat | null | undefined }) {
  const openLeaf = (): void => {
    if ((stat?.numChildren ?? 0) === 0) znodeTab.set('Data');
  };
  return (
    <tr>
      <td>
        <a class="path" href={hashOf('tree', childOf(parent, name))} onClick={openLeaf}>
          <UserText text={name} />
        </a>
      </td>
      {stat === undefined || stat === null ? (
        <td class="faint" colSpan={childColumns.length - 1}>
          {stat === null && 'No permission to read'}
        </td>
      ) : (
        <>
          <td class="number">
            <Bytes count={stat.dataLength} />
          </td>
          <td class="number" data-unit={stat.numChildren === 1 ? 'child' : 'children'}>
            {formatCount(stat.numChildren)}
          </td>
          <td>{Number(stat.mtimeMs) > 0 && <Ago ms={stat.mtimeMs} />}</td>
          <td>
            <Kind stat={stat} />
          </td>
        </>
      )}
    </tr>
  );
}

function Kind({ stat: { kind, ownerSessionId, ttlMs } }: { readonly stat: Json.Stat }) {
  if (kind === 'NODE_KIND_CONTAINER') return <>Container</>;
  if (kind === 'NODE_KIND_TTL') return <>TTL {duration(Number(ttlMs))}</>;
  if (kind !== 'NODE_KIND_EPHEMERAL') return <span class="faint">Persistent</span>;
  return (
    <>
      Ephemeral, <a href={hashOf('sessions', `/${ownerSessionId}`)}>session {ownerSessionId}</a>
    </>
  );
}
