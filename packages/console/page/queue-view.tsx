import { explainQueue, itemLists, type QueueDescription, type QueueItem } from '@grove/diagnosis';
import { Fragment, type JSX } from 'preact';
import { useState } from 'preact/hooks';
import { CallError, call } from './calls';
import { usePolling } from './cluster/use-polling';
import { ErrorNote, PathLink, Table } from './components';
import { countText } from './count-text';
import { ago, duration, formatCount } from './human';
import { fromJson } from './json-mapping';
import { hashOf } from './route';
import { UserText } from './user-text';

const POLL_INTERVAL_MS = 2_000;

/** Polls the queue at `path`, unless that is empty. After an error other than NONODE, `queue` is the last known state. */
export function useQueue(path: string): { readonly queue?: QueueDescription | undefined; readonly error?: unknown } {
  const [state, setState] = useState<ReturnType<typeof useQueue> & { path?: string }>({});
  const poll = async (signal: AbortSignal): Promise<void> => {
    try {
      const response = path === '' ? undefined : await call('DescribeQueue', { path }, { service: 'RecipeService', signal });
      setState({ path, queue: fromJson(response) as QueueDescription | undefined });
    } catch (error) {
      const isGone = error instanceof CallError && error.reason === 'NONODE';
      if (!signal.aborted) setState((last) => ({ path, queue: isGone || last.path !== path ? undefined : last.queue, error }));
    }
  };
  usePolling(POLL_INTERVAL_MS, poll, [path]);
  return state.path === path ? state : {};
}

/** Stands for a queue in another view. */
export function QueueLink({ path }: { readonly path: string }): JSX.Element {
  return (
    <p>
      <PathLink path={path} view="queue" /> is a queue.
    </p>
  );
}

/** Shows the work queue at `path`. Times are relative to the cluster's clock, because the browser's may differ. */
export function QueueView({ subpath: path }: { readonly subpath: string }): JSX.Element {
  const { queue, error } = useQueue(path || '/');
  if (queue === undefined) return error === undefined ? <p class="faint">Loading…</p> : <ErrorNote error={error} />;
  const { nowMs, waiting, oldestAgeMs } = queue;
  const time = (ms: number): string => (ms > nowMs ? `in ${duration(ms - nowMs)}` : ago(ms, nowMs));
  const data = (it: QueueItem): string => new TextDecoder().decode(it.dataPrefix) + (it.dataLength > it.dataPrefix.length ? '…' : '');
  const counts = (['ready', 'delayed', 'active', 'dead'] as const).map((state) => `${formatCount(queue[state])} ${state}`);
  const oldest = oldestAgeMs === 0 ? '' : `The oldest item is ${duration(oldestAgeMs)} old.`;
  return (
    <div class="queue-view">
      <ErrorNote error={error} />
      {error !== undefined && <p class="warning">Showing the last known state.</p>}
      <h2>{counts.join(', ')}</h2>
      <p>
        The queue <PathLink path={path} /> has {countText(waiting, 'idle worker')}. {oldest} {explainQueue(queue).join(' ')}
      </p>
      {Object.entries(itemLists(queue, time, data)).map(([state, { title, columns, items }]) => {
        const cells = columns.map(([title, textOf]) => ({ title, cell: (it: QueueItem) => <UserText text={textOf(it) || '–'} /> }));
        const link = { title: 'Znode', cell: (it: QueueItem) => <a href={hashOf('tree', `${path}/dead/${it.item}`)}>Open</a> };
        if (state === 'dead') cells.push(link);
        return (
          <Fragment key={state}>
            <h3>{title}</h3>
            <Table label={title} rows={items} columns={cells} keyOf={({ item }) => item} empty="None." hasCards />
          </Fragment>
        );
      })}
    </div>
  );
}
