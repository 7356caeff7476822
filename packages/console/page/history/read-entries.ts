import type { Json } from '@grove/wire';
import { burstChangeOf } from '../json-mapping';
import { isEphemeral } from '../tree/znode';
import { changeReaderOf } from './change-reader';
import { readHistory } from './history-calls';
import { addToEntries, HistoryEntry } from './history-entry';

/** A page ends with the entry that reaches this number of changes, or of base64 characters of data. */
const PAGE_CHANGES = 30;
const PAGE_CHARACTERS = 8_000_000;
/** The limits of the queries that read the rest of a page's last entry, which is first assumed to be small. */
const CONTINUATION_LIMIT_FIRST = 500;
const CONTINUATION_LIMIT = 20_000;

export const filters = { all: 'All changes', deletions: 'Deletions', lasting: 'Deletions, except of ephemeral znodes' } as const;

export interface Selection {
  readonly filter: keyof typeof filters;
  readonly path: string;
  readonly recursive: boolean;
  /** Selects only changes up to this time, in Unix milliseconds. Null for the newest changes. */
  readonly untilMs: number | null;
}

export interface EntriesPage {
  readonly entries: readonly HistoryEntry[];
  /** The beginning of the searched history. */
  readonly first: Json.HistoryPoint;
  /** The cursor of the next page, or null if there are no older changes. */
  readonly next: string | null;
}

/**
 * Reads the page after `newer`, which is null for the first page. An entry is never split between pages: if it is large, its remaining
 * changes are read without their data. `onProgress` receives the number of changes read so far.
 */
export async function readEntries(
  { filter, path, recursive, untilMs }: Selection,
  newer: EntriesPage | null,
  signal: AbortSignal,
  onProgress: (changes: number) => void,
): Promise<EntriesPage> {
  const entries: HistoryEntry[] = [];
  const listedBursts = (newer?.entries ?? []).flatMap(({ burst }) => burst ?? []);
  const read = { first: { zxid: '0', timeMs: '0' }, scanned: 0, changes: 0, characters: 0, cursor: newer?.next ?? '', hasMore: false };
  const isFull = (): boolean => read.changes >= PAGE_CHANGES || read.characters >= PAGE_CHARACTERS;
  // The replica cannot filter by type, so a filtered list scans the changes in large queries without their data.
  const isFiltered = filter !== 'all';
  const isSelected = ({ type, before }: Json.Change): boolean =>
    !isFiltered || (type === 'CHANGE_TYPE_DELETED' && (filter === 'deletions' || !isEphemeral(before?.stat)));
  /** Runs one query. Returns the change that starts an entry which this query must not add, or null if there is none. */
  const list = async (limit: number, hasData: boolean): Promise<Json.Change | null> => {
    let unread: Json.Change | null = null;
    const until = untilMs === null ? {} : { until: { timeMs: untilMs } };
    const request = { path, recursive, limit, withoutData: !hasData, beforeCursor: read.cursor, ...until };
    await readHistory('ListChanges', request, signal, ({ changes, range, hasMore }) => {
      read.first = range?.first ?? read.first;
      read.hasMore = hasMore;
      for (const change of changes) {
        const burstChange = burstChangeOf(change);
        if (!isSelected(change)) {
          // The change may end a burst.
          for (const { burst } of entries) burst?.add(burstChange);
        } else if (!listedBursts.some((burst) => burst.includes(burstChange))) {
          const listed = { ...change, hasData };
          if (!addToEntries(entries, listed)) {
            if (isFull() || !(hasData || isFiltered)) {
              unread = change;
              return 'stop';
            }
            entries.push(new HistoryEntry(listed));
          }
          read.changes += 1;
          read.characters += (change.before?.data.length ?? 0) + (change.after?.data.length ?? 0);
        }
        read.scanned += 1;
        read.cursor = change.cursor;
      }
      onProgress(read.scanned);
      return 'more';
    });
    return unread;
  };
  for (let query = Number(isFiltered); ;) {
    const { cursor } = read;
    // The first query asks for one more change than a page has, which usually shows that the last entry is complete.
    const unread = await list([PAGE_CHANGES + 1, CONTINUATION_LIMIT_FIRST][query] ?? CONTINUATION_LIMIT, query === 0);
    if (unread !== null && isFull()) {
      if (recursive) await completeBursts(entries, Number(unread.zxid), signal);
      return { entries, first: read.first, next: read.cursor };
    }
    if (unread === null && (!read.hasMore || read.cursor === cursor))
      return { entries, first: read.first, next: read.hasMore ? cursor : null };
    query = unread === null ? query + 1 : 0;
  }
}

/** Adds the deletions that lie beyond the end of the page, because other writes came between them. */
async function completeBursts(entries: readonly HistoryEntry[], untilZxid: number, signal: AbortSignal): Promise<void> {
  for (const entry of entries) {
    await entry.burst?.complete(changeReaderOf(signal), untilZxid, ({ source }) => entry.add({ ...source, hasData: false }));
  }
}
