import type { ChangeType } from './history-calls';
import { CHANGES_KEPT, HistoryEntry, type ListedChange } from './history-entry';

const types: Readonly<Record<string, ChangeType>> = { '+': 'CHANGE_TYPE_CREATED', '-': 'CHANGE_TYPE_DELETED' };

/** Parses `ZXID SIGN PATH [SESSION]`. Each zxid is 100 ms after the previous one. */
function changeOf(text: string): ListedChange {
  const [zxid = '', sign = '', path = '', sessionId = '1'] = text.split(' ');
  const type = types[sign] ?? 'CHANGE_TYPE_DATA_CHANGED';
  return { zxid, timeMs: `${zxid}00`, type, path, sessionId, cause: 'CHANGE_CAUSE_WRITE', cursor: '', hasData: true };
}

function entriesOf(changes: readonly string[]): readonly HistoryEntry[] {
  const entries: HistoryEntry[] = [];
  for (const change of changes.map(changeOf)) if (entries.at(-1)?.add(change) !== true) entries.push(new HistoryEntry(change));
  return entries;
}

test.each([
  ['separate writes', ['3 = /a', '2 + /a'], ['Set data of /a', 'Created /a']],
  ['a subtree deletion', ['3 - /a', '3 - /a/b', '3 - /a/b/c'], ['Deleted /a and 2 descendants']],
  ['a creation with parents', ['3 + /a/b', '3 + /a'], ['Created /a and 1 descendant']],
  ['the deletion of siblings', ['3 - /a/b', '3 - /a/bc'], ['Deleted 2 znodes below /a']],
  ['a mixed write', ['3 - /a/b', '3 = /c'], ['2 changes in /']],
  ['a deletion in several writes', ['5 - /a', '4 - /a/b', '3 - /a/c', '2 - /d'], ['Deleted /a and 2 descendants', 'Deleted /d']],
  ['deletions by two sessions', ['5 - /a', '4 - /a/b 2'], ['Deleted /a', 'Deleted /a/b']],
  ['deletions with a pause', ['50 - /a', '4 - /a/b'], ['Deleted /a', 'Deleted /a/b']],
])('summarizes %s', (_, changes, summaries) => {
  expect(entriesOf(changes).map(({ summary: [before, after], root }) => `${before} ${root} ${after}`.trim())).toEqual(summaries);
});

test('counts all changes of a large deletion, but keeps only the first', () => {
  const [entry] = entriesOf(['9 - /a', ...Array.from({ length: 9_999 }, (_, at) => `8 - /a/${at}`)]);
  expect([entry?.count, entry?.writes, entry?.kept.length, entry?.oldest.zxid]).toEqual([10_000, 2, CHANGES_KEPT, '8']);
});
