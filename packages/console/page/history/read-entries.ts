import { readHistory, type Change, type HistoryPoint, type HistoryRange } from './history-calls';
import { HistoryEntry } from './history-entry';

/** A page ends with the entry that reaches this number of changes, or of base64 characters of data. */
const PAGE_CHANGES = 30;
const PAGE_CHARACTERS = 8_000_000;
/** The limits of the queries that read the rest of a page's last entry, which is first assumed to be small. */
const REST_LIMIT_FIRST = 500;
const REST_LIMIT = 20_000;

export interface Selection {
  readonly path: string;
  readonly recursive: boolean;
  /** Selects only changes up to this time, in Unix milliseconds. Null for the newest changes. */
  readonly untilMs: number | null;
}

export interface EntriesPage {
  readonly entries: readonly HistoryEntry[];
  /** The beginning of the searched history. */
  readonly first: HistoryPoint;
  /** The cursor of the next page, or null if there are no older changes. */
  readonly next: string | null;
}

interface ListChangesResponse {
  readonly changes?: readonly Change[];
  readonly range?: HistoryRange;
  readonly hasMore?: boolean;
}

/**
 * Reads the entries before `cursor`, which is empty for the first page. An entry is never split between pages: if the last one is large,
 * its remaining changes are read without their data. `onProgress` receives the number of changes read so far.
 */
export async function readEntries(
  { path, recursive, untilMs }: Selection,
  cursor: string,
  signal: AbortSignal,
  onProgress: (changes: number) => void,
): Promise<EntriesPage> {
  const entries: HistoryEntry[] = [];
  const read = { first: {} as HistoryPoint, changes: 0, characters: 0, cursor, isFull: false, hasMore: false };
  const receive = ({ changes = [], range, hasMore = false }: ListChangesResponse, hasData: boolean): 'stop' | 'more' => {
    read.first = range?.first ?? read.first;
    read.hasMore = hasMore;
    for (const change of changes) {
      const listed = { ...change, hasData };
      if (entries.at(-1)?.add(listed) !== true) {
        read.isFull = read.changes >= PAGE_CHANGES || read.characters >= PAGE_CHARACTERS;
        if (read.isFull) return 'stop';
        entries.push(new HistoryEntry(listed));
      }
      read.changes += 1;
      read.characters += (change.before?.data?.length ?? 0) + (change.after?.data?.length ?? 0);
      read.cursor = change.cursor;
    }
    onProgress(read.changes);
    return 'more';
  };
  for (let query = 0; ; query += 1) {
    // The first query asks for one more change than a page has, which usually shows that the last entry is complete.
    const limit = [PAGE_CHANGES + 1, REST_LIMIT_FIRST][query] ?? REST_LIMIT;
    const beforeCursor = read.cursor;
    const until = untilMs === null ? {} : { until: { timeMs: String(untilMs) } };
    const request = { path, recursive, limit, withoutData: query > 0, beforeCursor, ...until };
    await readHistory<ListChangesResponse>('ListChanges', request, signal, (response) => receive(response, query === 0));
    const hasOlder = read.isFull || read.hasMore;
    if (read.isFull || !hasOlder || read.cursor === beforeCursor)
      return { entries, first: read.first, next: hasOlder ? read.cursor : null };
  }
}
