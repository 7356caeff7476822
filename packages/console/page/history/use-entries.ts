import { useEffect, useState } from 'preact/hooks';
import { readEntries, type EntriesPage, type Selection } from './read-entries';

/** If large writes leave the first page with fewer entries than this, the second page is read without a request from the user. */
const ENTRIES_MIN = 5;

export interface LoadedEntries {
  /** All pages that were read, or null before the first one. */
  readonly page: EntriesPage | null;
  /** The number of changes that the running query has read, or null if no query is running. */
  readonly progress: number | null;
  readonly error: unknown;
  /** Reads the next page, or repeats the query that failed. */
  readonly loadMore: () => void;
}

/** Reads the history of a selection page by page. `selection` must not change. */
export function useEntries(selection: Selection): LoadedEntries {
  const [state, setState] = useState<Omit<LoadedEntries, 'loadMore'>>({ page: null, progress: 0, error: null });
  const [requests, setRequests] = useState(0);
  useEffect(() => {
    const ending = new AbortController();
    const { page } = state;
    const onProgress = (progress: number): void => setState({ page, progress, error: null });
    onProgress(0);
    readEntries(selection, page, ending.signal, onProgress).then(
      (older) => {
        setState({ page: { ...older, entries: [...(page?.entries ?? []), ...older.entries] }, progress: null, error: null });
        if (page === null && older.next !== null && older.entries.length < ENTRIES_MIN) setRequests(requests + 1);
      },
      (error: unknown) => {
        if (!ending.signal.aborted) setState({ page, progress: null, error });
      },
    );
    return () => ending.abort();
  }, [requests]);
  return { ...state, loadMore: () => setRequests(requests + 1) };
}
