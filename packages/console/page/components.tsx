import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { CallError } from './calls';
import { ago, bytes, formatCount, localTimeText } from './human';
import { hashOf, type ViewName } from './route';
import { PathText, UserText } from './user-text';

/** Components shared by several views. */

/** A numeric value. It can be a string, because JSON responses encode 64-bit integers as strings. */
type Figure = number | string;

/** A relative time, with the exact time as a tooltip. `ms` is in Unix milliseconds. */
export function Ago({ ms }: { readonly ms: Figure }) {
  const [nowMs, setNowMs] = useState(() => Date.now());
  const atMs = Number(ms);
  const isRecent = nowMs - atMs < 60_000;
  useEffect(() => {
    const timer = setInterval(() => setNowMs(Date.now()), isRecent ? 1_000 : 20_000);
    return () => clearInterval(timer);
  }, [isRecent]);
  const exact = new Date(atMs);
  return (
    <time dateTime={exact.toISOString()} title={`${localTimeText(atMs)} (${exact.toISOString()})`}>
      {ago(atMs, Math.max(nowMs, atMs))}
    </time>
  );
}

/** A rounded size, with the exact byte count as a tooltip. */
export function Bytes({ count }: { readonly count: Figure }) {
  return <span title={`${formatCount(Number(count))} bytes`}>{bytes(Number(count))}</span>;
}

/** Headlines for the errors that arrive with only a name and a path. Any other error states its own cause. */
const bareErrorMeanings: Readonly<Record<string, string>> = {
  NONODE: 'This znode does not exist.',
  BADVERSION: 'Another client modified this znode in the meantime.',
  NODEEXISTS: 'A znode with this name already exists.',
  NOTEMPTY: 'This znode has children.',
  NOCHILDRENFOREPHEMERALS: 'An ephemeral znode cannot have children.',
  QUOTAEXCEEDED: 'The quota on this subtree is exhausted.',
};

/** Headlines that hold for every cause of their error. */
const errorMeanings: Readonly<Record<string, string>> = {
  NOAUTH: 'Permission denied.',
  OUTCOMEUNKNOWN: 'The write may have been applied, or may be applied later, even if a reload shows no change.',
};

function meaningOf({ reason, message }: CallError): string | undefined {
  const isBare = /^[A-Z]+(?:: \/(?!.*: ).*)?$/.test(message);
  return (isBare ? bareErrorMeanings[reason] : undefined) ?? errorMeanings[reason];
}

/** Remedies, which follow the error's own message because that names the cause. */
const errorRemedies: Readonly<Record<string, string>> = {
  NOAUTH: 'Restart the console with --auth and credentials that have access.',
  CONNECTIONLOSS: 'The console tries the other replicas by itself. The Cluster view shows what is wrong.',
};

/** Renders an error with its explanation, or nothing if there is no error. */
export function ErrorNote({ error }: { readonly error: unknown }) {
  if (error === null || error === undefined) return null;
  const meaning = error instanceof CallError ? meaningOf(error) : undefined;
  const remedy = error instanceof CallError ? errorRemedies[error.reason] : undefined;
  const message = error instanceof Error ? error.message : 'unknown error';
  return (
    <p class="error" role="alert">
      {meaning !== undefined && <strong>{meaning} </strong>}
      <span class={meaning === undefined || remedy !== undefined ? '' : 'faint'}>
        <UserText text={message} />
      </span>
      {remedy !== undefined && `${message.endsWith('.') ? '' : '.'} ${remedy}`}
    </p>
  );
}

/** A link to a znode in the Tree view, or in another `view`. */
export function PathLink({ path, view = 'tree' }: { readonly path: string; readonly view?: ViewName }) {
  return (
    <a class="path" href={hashOf(view, path)}>
      <PathText path={path} />
    </a>
  );
}

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => ComponentChildren;
  /** If true, the column is aligned for numbers. */
  readonly isNumber?: boolean;
}

export interface TableProps<Row> {
  /** Accessible name for screen readers. */
  readonly label: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly keyOf: (row: Row) => string | number;
  /** Text shown if there are no rows. */
  readonly empty: string;
  /** If true, each row becomes a card on narrow screens. */
  readonly hasCards?: boolean;
}

/** A table that scrolls horizontally on narrow screens, unless it has cards. */
export function Table<Row>({ label, columns, rows, keyOf, empty, hasCards = false }: TableProps<Row>) {
  if (rows.length === 0) return <p class="faint">{empty}</p>;
  return (
    <div class="table-frame">
      <table aria-label={label} class={hasCards ? 'cards' : ''}>
        <thead>
          <tr>
            {columns.map(({ title, isNumber }) => (
              <th key={title} scope="col" class={isNumber === true ? 'number' : ''}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={keyOf(row)}>
              {columns.map(({ title, cell, isNumber }) => (
                <td key={title} data-label={title} class={isNumber === true ? 'number' : ''}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
