import { structuredPatch } from 'diff';
import { countText } from '../count-text';
import { textOf } from '../tree/data-display';
import { formatJson } from '../tree/format-json';

/** Comparing two texts blocks the page for at most this long. After that, all lines between the first and last difference are replaced. */
const DIFF_TIMEOUT_MS = 50;
const CONTEXT_LINES = 3;

export interface DiffLine {
  readonly kind: 'added' | 'removed' | 'context' | 'note';
  readonly text: string;
}

/** Compares two values line by line. JSON is formatted first, and binary data is summarized. Null stands for a znode that did not exist. */
export function dataDifference(before: Uint8Array | null, after: Uint8Array | null, timeoutMs = DIFF_TIMEOUT_MS): readonly DiffLine[] {
  const [one, other] = [before, after].map((bytes) => (bytes === null ? '' : textOf(bytes))) as [string | null, string | null];
  if (one === null || other === null) return binaryDifference(before, after);
  if (one === other) return [note(before === null || after === null ? 'No data.' : 'The data is unchanged.')];
  const [shown, otherShown] = [formatJson(one) ?? one, formatJson(other) ?? other];
  if (shown === otherShown) return [note('Only the whitespace of the JSON changed.')];
  if (shown === '' || otherShown === '') return [...linesOf(shown).map(removed), ...linesOf(otherShown).map(added)];
  const [lines, otherLines] = [linesOf(shown), linesOf(otherShown)];
  const ending =
    shown.endsWith('\n') === otherShown.endsWith('\n')
      ? []
      : [note(`The final line break was ${shown.endsWith('\n') ? 'removed' : 'added'}.`)];
  const patch = structuredPatch('', '', `${lines.join('\n')}\n`, `${otherLines.join('\n')}\n`, '', '', {
    context: CONTEXT_LINES,
    timeout: timeoutMs,
  });
  if (patch === undefined) return [...coarseDifference(lines, otherLines), ...ending];
  const hunks = patch.hunks.flatMap(({ newStart, lines: marked }) => [
    ...(newStart > 1 ? [note(`Line ${newStart}`)] : []),
    ...marked.map(lineOf),
  ]);
  return [...hunks, ...ending];
}

export const added = (text: string): DiffLine => ({ kind: 'added', text });
export const removed = (text: string): DiffLine => ({ kind: 'removed', text });
export const note = (text: string): DiffLine => ({ kind: 'note', text });

function lineOf(marked: string): DiffLine {
  const text = marked.slice(1);
  return marked.startsWith('+') ? added(text) : marked.startsWith('-') ? removed(text) : { kind: 'context', text };
}

function linesOf(text: string): readonly string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n');
}

function coarseDifference(before: readonly string[], after: readonly string[]): readonly DiffLine[] {
  const shortest = Math.min(before.length, after.length);
  let start = 0;
  while (start < shortest && before[start] === after[start]) start += 1;
  let end = 0;
  while (end < shortest - start && before.at(-1 - end) === after.at(-1 - end)) end += 1;
  return [
    note(`There are too many differences to match the lines. Both versions are shown from line ${start + 1}.`),
    ...before.slice(start, before.length - end).map(removed),
    ...after.slice(start, after.length - end).map(added),
  ];
}

function binaryDifference(before: Uint8Array | null, after: Uint8Array | null): readonly DiffLine[] {
  if (before === null || after === null) return [before === null ? added(summaryOf(after)) : removed(summaryOf(before))];
  let offset = 0;
  while (offset < before.length && before[offset] === after[offset]) offset += 1;
  if (offset === before.length && offset === after.length) return [note('The data is unchanged.')];
  return [removed(summaryOf(before)), added(summaryOf(after)), note(`The first difference is at offset ${offset}.`)];
}

/** Describes a value by its size and its first bytes. */
function summaryOf(bytes: Uint8Array | null): string {
  const shown = 16;
  if (bytes === null || bytes.length === 0) return 'no data';
  const hex = Array.from(bytes.subarray(0, shown), (byte) => byte.toString(16).padStart(2, '0')).join(' ');
  return `${textOf(bytes) === null ? 'binary' : 'text'}, ${countText(bytes.length, 'byte')}: ${hex}${bytes.length > shown ? ' …' : ''}`;
}
