import type { Json } from '@grove/wire';
import { statWith } from '../tree/stat.testkit';
import { addToEntries, CHANGES_KEPT, HistoryEntry, type ListedChange } from './history-entry';
import { restoreTargetOf, ROOTS_MAX, unrelatedPathsOf } from './restore-target';

const types: Readonly<Record<string, Json.ChangeType>> = { '+': 'CHANGE_TYPE_CREATED', '-': 'CHANGE_TYPE_DELETED' };

/** Parses `ZXID SIGN PATH [SESSION]`. Each zxid is 100 ms after the previous one. */
function changeOf(text: string): ListedChange {
  const [zxid = '', sign = '', path = '', sessionId = '1'] = text.split(' ');
  const type = types[sign] ?? 'CHANGE_TYPE_DATA_CHANGED';
  return {
    zxid,
    timeMs: `${zxid}00`,
    type,
    path,
    sessionId,
    cause: 'CHANGE_CAUSE_WRITE',
    cursor: '',
    identities: [],
    before: { path, data: '', noData: false, acl: [], unreadable: false, stat: statWith({ cversion: 2 }) },
    hasData: true,
  };
}

function entriesOf(changes: readonly string[]): readonly HistoryEntry[] {
  const entries: HistoryEntry[] = [];
  for (const change of changes.map(changeOf)) if (!addToEntries(entries, change)) entries.push(new HistoryEntry(change));
  return entries;
}

test.each([
  ['separate writes', ['3 = /a', '2 + /a'], ['Set data of /a', 'Created /a']],
  ['a subtree deletion', ['3 - /a', '3 - /a/b', '3 - /a/b/c'], ['Deleted /a and 2 descendants']],
  ['a creation with parents', ['3 + /a/b', '3 + /a'], ['Created /a and 1 descendant']],
  ['the deletion of siblings', ['3 - /a/b', '3 - /a/bc'], ['Deleted /a/b, deleted /a/bc']],
  ['the deletion of many siblings', ['3 - /a/b', '3 - /a/c', '3 - /a/d', '3 - /a/e'], ['Deleted 4 znodes below /a']],
  ['a move', ['3 - /r/b', '3 - /r/b/x', '3 + /r/a/x', '3 + /r/a'], ['Deleted /r/b, created /r/a']],
  ['a mixed write', ['3 - /a/b', '3 = /c'], ['Deleted /a/b, set data of /c']],
  ['a large mixed write', ['3 - /a', '3 = /b', '3 = /c', '3 = /d'], ['4 changes in /']],
  ['a deletion in several writes', ['5 - /a', '4 - /a/b', '3 - /a/c', '2 - /d'], ['Deleted /a and 2 descendants', 'Deleted /d']],
  ['deletions by two sessions', ['5 - /a', '4 - /a/b 2'], ['Deleted /a', 'Deleted /a/b']],
  ['deletions with a pause', ['500 - /a', '4 - /a/b'], ['Deleted /a', 'Deleted /a/b']],
  ['a deletion with an unrelated write', ['5 - /a', '4 = /x 2', '3 - /a/c'], ['Deleted /a and 1 descendant', 'Set data of /x']],
])('summarizes %s', (_, changes, summaries) => {
  expect(entriesOf(changes).map(({ summary }) => summary.map((phrase) => phrase.join(' ').trim()).join(', '))).toEqual(summaries);
});

const many = Array.from({ length: ROOTS_MAX + 1 }, (_, at) => `3 + /r/b/${at}`);

test.each([
  ['a move', ['3 - /top', '3 - /top/x', '3 + /new/x', '3 + /new'], ['/top/**', '/new/**'], null],
  ['a move with many children', ['3 - /r/a', ...many, '3 + /r/b'], ['/r/a/**', '/r/b/**'], null],
  ['a changed parent with a new child', ['3 + /a/b', '3 = /a'], ['/a', '/a/b/**'], null],
  ['a move onto an existing znode', ['3 = /new', '3 - /old'], ['/old/**', '/new'], null],
  ['a changed parent with a deleted child', ['3 - /a/b', '3 = /a'], ['/a', '/a/b/**'], null],
  ['a creation followed by a change', ['3 = /a', '3 + /a'], ['/a/**'], null],
  ['too many roots', many, ['/r/b/**'], ROOTS_MAX + 1],
])('chooses the paths to restore for %s', (_, changes, paths, widenedFrom) => {
  const [target] = entriesOf(changes).map((entry) => restoreTargetOf(entry, 'before'));
  expect(target?.roots.map(({ path, isSubtree }) => (isSubtree ? `${path}/**` : path))).toEqual(paths);
  expect([target?.zxid, target?.widenedFrom?.length ?? null]).toEqual([2, widenedFrom]);
});

test('a restore at the common ancestor may write only the paths of the change, and recreate their parents', () => {
  const [isUnrelated] = entriesOf(many).map((entry) => unrelatedPathsOf(restoreTargetOf(entry, 'before')));
  const paths = ['/r/b', '/r/b/0', '/r/b/0/child', '/r/b/later'];
  expect(paths.filter((path) => isUnrelated?.(path, true))).toEqual(['/r/b/later']);
  expect(paths.filter((path) => isUnrelated?.(path, false))).toEqual(['/r/b', '/r/b/later']);
});

test('counts all changes of a large deletion, but keeps only the first', () => {
  const [entry] = entriesOf(['9 - /a', ...Array.from({ length: 9_999 }, (_, at) => `8 - /a/${at}`)]);
  expect([entry?.count, entry?.writes, entry?.kept.length, entry?.oldest.zxid]).toEqual([10_000, 2, CHANGES_KEPT, '8']);
});
