import type { Json } from '@grove/wire';
import { useRef, useState } from 'preact/hooks';
import { LOW_DUTY_CYCLE, usePolling } from '../../cluster/use-polling';
import { callInOrder } from '../in-order';
import { compareNames } from '../natural-order';
import { childOf } from '../paths';
import { readStats } from '../read-stats';
import type { Child } from './child-order';

const pollIntervalMs = 1_000;
const namesPerPage = 10_000;
/** Listing children with their stats is about ten times slower. A list that needs more than one such page is not refreshed by polling. */
const statsPerPage = 2_000;
export const listedChildrenMax = 400_000;

export interface Listing {
  /** In name order. */
  readonly children: readonly Child[];
  readonly hasStats: boolean;
  readonly isTruncated: boolean;
  /** If the listing is too expensive to keep current, the time at which it was read. */
  readonly frozenAtMs: number | null;
}

export interface ChildrenState {
  readonly listing: Listing | null;
  /** The progress of a listing that the user is waiting for. */
  readonly progress: { readonly done: number; readonly total: number } | null;
  readonly error: unknown;
}

/** Lists the children of a znode and follows changes. A new `generation` forces a reload. */
export function useChildren(path: string, withStat: boolean, generation: number): ChildrenState {
  const [state, setState] = useState<ChildrenState>({ listing: null, progress: null, error: null });
  const last = useRef<{ readonly signal: AbortSignal; readonly stamp: string; readonly isFrozen: boolean } | null>(null);
  const poll = async (signal: AbortSignal): Promise<void> => {
    const known = last.current?.signal === signal ? last.current : null;
    const { stat } = await callInOrder('Exists', { path }, signal);
    const stamp = `${stat?.pzxid ?? 0} ${stat?.numChildren ?? 0}`;
    if (known !== null && (known.isFrozen || (!withStat && known.stamp === stamp))) return;
    const listing = await list(path, withStat, signal, (done) => {
      if (known === null) setState((before) => ({ ...before, progress: { done, total: stat?.numChildren ?? 0 } }));
    });
    last.current = { signal, stamp, isFrozen: listing.frozenAtMs !== null };
    setState({ listing, progress: null, error: null });
  };
  usePolling(
    pollIntervalMs,
    (signal) =>
      poll(signal).catch((error: unknown) => {
        if (signal.aborted) return;
        last.current = null;
        setState({ listing: null, progress: null, error });
      }),
    [path, withStat, generation],
    LOW_DUTY_CYCLE,
  );
  return state;
}

async function list(path: string, withStat: boolean, signal: AbortSignal, onProgress: (done: number) => void): Promise<Listing> {
  const startedAtMs = Date.now();
  // A child that is deleted and recreated during the listing can be returned twice.
  const found = new Map<string, Child>();
  let pageToken = '';
  do {
    const request = { path, withStat, pageSize: withStat ? statsPerPage : namesPerPage, pageToken };
    const page = await callInOrder('GetChildren', request, signal);
    signal.throwIfAborted();
    for (const child of [...page.entries, ...page.children.map((name) => ({ name }))]) found.set(child.name, child);
    pageToken = page.nextPageToken;
    if (pageToken !== '') onProgress(found.size);
  } while (pageToken !== '' && found.size < listedChildrenMax);
  return {
    children: [...found.values()].sort((one, other) => compareNames(one.name, other.name)),
    hasStats: withStat,
    isTruncated: pageToken !== '',
    frozenAtMs: withStat && found.size > statsPerPage ? startedAtMs : null,
  };
}

/** Polls the stats of a few children, by name. The value is null for a child that the caller may not read. */
export function useChildStats(path: string, names: readonly string[]): ReadonlyMap<string, Json.Stat | null> {
  const [stats, setStats] = useState<ReadonlyMap<string, Json.Stat | null>>(new Map());
  const poll = async (signal: AbortSignal): Promise<void> => {
    const results = await readStats(
      names.map((name) => childOf(path, name)),
      signal,
    );
    const entries = names.flatMap((name, index): [string, Json.Stat | null][] => {
      const result = results[index] ?? 'missing';
      return result === 'missing' ? [] : [[name, result === 'unreadable' ? null : result]];
    });
    if (!signal.aborted) setStats(new Map(entries));
  };
  // The next poll retries after a failure, and the page header reports connection failures.
  usePolling(pollIntervalMs, (signal) => poll(signal).catch(() => undefined), [path, names.join('/')]);
  return stats;
}
