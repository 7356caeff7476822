import type { JSX, TargetedSubmitEvent } from 'preact';
import { useState } from 'preact/hooks';
import { countText } from '../count-text';
import { EntryView } from './entry-view';
import { HistoryError } from './history-error';
import { LocalTime } from './local-time';
import { filters, type Selection } from './read-entries';
import { RestoreDialog, type RestoreSubject } from './restore-dialog';
import { useEntries } from './use-entries';

/** The History tab of the znode view. The znode at `path` need not exist. */
export function HistoryTab({ path }: { readonly path: string }): JSX.Element {
  const [filter, setFilter] = useState<Selection['filter']>('all');
  const [recursive, setRecursive] = useState(true);
  const [untilMs, setUntilMs] = useState<number | null>(null);
  const [reloads, setReloads] = useState(0);
  const [subject, setSubject] = useState<RestoreSubject | null>(null);
  const onSubmit = (event: TargetedSubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    // The input has a resolution of one second, and the whole second is included. A time in the future selects the newest changes.
    const endMs = new Date((event.currentTarget.elements.namedItem('until') as HTMLInputElement).value).getTime() + 999;
    setUntilMs(endMs < Date.now() ? endMs : null);
    setReloads(reloads + 1);
  };
  const onClose = (mayHaveWritten: boolean): void => {
    setSubject(null);
    if (mayHaveWritten) setReloads(reloads + 1);
  };
  return (
    <section class="history" aria-label="History">
      <form class="history-controls" onSubmit={onSubmit}>
        <select aria-label="Show" value={filter} onChange={({ currentTarget }) => setFilter(currentTarget.value as Selection['filter'])}>
          {Object.entries(filters).map(([value, label]) => (
            <option key={value} value={value}>
              {label}
            </option>
          ))}
        </select>
        <label class="choice">
          <input type="checkbox" checked={recursive} onChange={(event) => setRecursive(event.currentTarget.checked)} />
          Include descendants
        </label>
        <label class="choice until">
          Up to
          <input type="datetime-local" name="until" step={1} min="1971-01-01T00:00" />
          <span class="faint">{Intl.DateTimeFormat().resolvedOptions().timeZone}</span>
        </label>
        <button type="submit">Refresh</button>
      </form>
      <EntryList key={[filter, path, recursive, reloads].join()} selection={{ filter, path, recursive, untilMs }} onRestore={setSubject} />
      {subject !== null && <RestoreDialog {...subject} onClose={onClose} />}
    </section>
  );
}

interface ListProps {
  readonly selection: Selection;
  readonly onRestore: (subject: RestoreSubject) => void;
}

function EntryList({ selection, onRestore }: ListProps): JSX.Element {
  const { page, progress, error, loadMore } = useEntries(selection);
  const subject = selection.filter === 'all' ? 'changes' : 'deletions';
  return (
    <>
      {page !== null && page.entries.length > 0 && (
        <ol class="history-entries" aria-label="Changes">
          {page.entries.map((entry) => (
            <EntryView key={entry.newest.cursor} entry={entry} onRestore={(moment) => onRestore({ entry, moment })} />
          ))}
        </ol>
      )}
      <HistoryError error={error} />
      <p class="faint" role="status">
        {progress !== null && `Reading the history…${progress === 0 ? '' : ` ${countText(progress, 'change')} so far`}`}
        {page?.next === null && (
          <>
            {page.entries.length === 0 ? `There are no ${subject} that you may read. ` : `No older ${subject}. `}
            The history begins at <LocalTime ms={page.first.timeMs} /> (zxid {page.first.zxid}).
          </>
        )}
      </p>
      {page !== null && page.next !== null && (
        <button type="button" class="show-more" disabled={progress !== null} onClick={loadMore}>
          Show older changes
        </button>
      )}
    </>
  );
}
