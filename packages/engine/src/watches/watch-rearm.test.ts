import { ErrorCode, decodeCursor, encodeCursor, encodeOperation, isWithin, parentOf } from '@grove/wire';
import { Tree, WatchTable, type Outcome, type WatchKind } from '@grove/tree';
import { eventTypeFor } from './change-events';
import { rearm } from './watch-rearm';

test.each([
  ['/a', '/a', true],
  ['/a/b', '/a', true],
  ['/ab', '/a', false],
  ['/', '/', true],
  ['/x', '/', true],
  ['/a', '/a/b', false],
])('%s at or below %s: %s', (path, root, expected) => {
  expect(isWithin(path, root)).toBe(expected);
});

test('parentOf returns the parent path', () => {
  expect(['/a', '/a/b', '/a/b/c'].map(parentOf)).toEqual(['/', '/a', '/a/b']);
});

test.each([
  ['persistent', '/p', 'created', '/p/n', 4],
  ['persistent', '/p', 'dataChanged', '/p/n', null],
  ['persistent', '/p', 'deleted', '/p', 2],
  ['persistentRecursive', '/p', 'created', '/p/n', 1],
  ['persistentRecursive', '/p', 'dataChanged', '/p/n', 3],
  ['persistentRecursive', '/p', 'deleted', '/p', 2],
  ['persistentRecursive', '/p', 'aclChanged', '/p', null],
  ['persistentRecursive', '/p', 'sequenceAdvanced', '/p', null],
] as const)('a missed change for a %s watch on %s: %s %s', (kind, watched, change, path, expected) => {
  const watch = { path: watched, recursive: kind === 'persistentRecursive' };
  expect(eventTypeFor(watch, { zxid: 1, ordinal: 0, kind: change, path, acl: 0, parentAcl: 0 })).toBe(expected);
});

test('a cursor round-trips, and invalid bytes decode to null', () => {
  expect(decodeCursor(encodeCursor(2 ** 52, 17))).toEqual({ zxid: 2 ** 52, ordinal: 17 });
  expect(decodeCursor(new Uint8Array([9, 1, 1]))).toBeNull();
  expect(decodeCursor(new Uint8Array([1, 0x80]))).toBeNull();
  expect(decodeCursor(new Uint8Array(0))).toBeNull();
});

test('replays each change once, even if several watches match', () => {
  const { tree, table } = treeWithChanges('/a/b');
  const events: string[] = [];
  const generator = rearm(
    {
      relativeZxid: 1,
      paths: [
        { kind: 'persistentRecursive', path: '/' },
        { kind: 'persistentRecursive', path: '/a' },
        { kind: 'persistent', path: '/a/b' },
      ],
    },
    tree,
    table,
    'watcher',
    (type, path, zxid) => events.push(`${type} ${path} ${zxid}`),
    { sessionId: 0, identities: [] },
    { isSpent: false, spend: () => undefined },
  );
  expect(generator.next()).toEqual({ done: true, value: 0 });
  expect(events).toEqual(['1 /a 2', '1 /a/b 3']);
});

test('S38 if the history is too short, persistent watches fail the request and one-shot watches use the current state', () => {
  // The change history has room for only one change, so it begins at zxid 3.
  const { tree, table } = treeWithChanges('/a/b', 40);
  expect(tree.history.firstZxid).toBe(3);
  const set = (relativeZxid: number, kinds: readonly WatchKind[]): [number, string[]] => {
    const events: string[] = [];
    const paths = kinds.map((kind) => ({ kind, path: '/a' }));
    const emit: Parameters<typeof rearm>[4] = (type, path, zxid) => events.push(`${type} ${path} ${zxid}`);
    const reader = { sessionId: 0, identities: [] };
    const generator = rearm({ relativeZxid, paths }, tree, table, 'watcher', emit, reader, { isSpent: false, spend: () => undefined });
    const { done, value: code } = generator.next();
    if (done !== true) throw new Error('nothing is spent');
    return [code, events];
  };
  for (const kind of ['persistent', 'persistentRecursive'] as const) {
    expect(set(1, ['data', kind])).toEqual([ErrorCode.COMPACTED, []]);
    expect(table.size).toBe(0);
  }
  expect(set(1, ['exists'])).toEqual([0, ['1 /a 2']]);
  // Resuming works from the first zxid that the change history covers completely.
  expect(set(2, ['persistentRecursive'])).toEqual([0, ['1 /a/b 3']]);
});

describe("with ZooKeeper's rules", () => {
  const set = (
    historyMaxBytes: number,
    relativeZxid: number,
    paths: readonly { readonly kind: WatchKind; readonly path: string }[],
  ): { code: number; events: string[]; left: readonly boolean[] } => {
    const { tree, table } = treeWithChanges('/a/b', historyMaxBytes);
    const events: string[] = [];
    const emit: Parameters<typeof rearm>[4] = (type, path, zxid) => events.push(`${type} ${path} ${zxid}`);
    const reader = { sessionId: 0, identities: [] };
    const turn = { isSpent: false, spend: () => undefined };
    const { done, value: code } = rearm({ relativeZxid, paths, asZooKeeper: true }, tree, table, 'watcher', emit, reader, turn).next();
    if (done !== true) throw new Error('nothing is spent');
    return { code, events, left: paths.map(({ kind, path }) => table.has(kind, path, 'watcher')) };
  };

  test('an exists watch fires if the znode exists, whenever it was created, and is restored otherwise', () => {
    const paths = [
      { kind: 'exists', path: '/a' },
      { kind: 'exists', path: '/c' },
    ] as const;
    for (const since of [1, 2, 3]) expect(set(65536, since, paths)).toEqual({ code: 0, events: ['1 /a 2'], left: [false, true] });
  });

  test('data and child watches fire for changes after the last zxid seen', () => {
    const paths = [
      { kind: 'data', path: '/a' },
      { kind: 'child', path: '/a' },
      { kind: 'data', path: '/gone' },
    ] as const;
    expect(set(65536, 2, paths)).toEqual({ code: 0, events: ['4 /a 3', '2 /gone 3'], left: [true, false, false] });
  });

  test('persistent watches receive missed events, and are restored silently if the history is too short', () => {
    const paths = [{ kind: 'persistentRecursive', path: '/a' }] as const;
    expect(set(65536, 1, paths)).toEqual({ code: 0, events: ['1 /a 2', '1 /a/b 3'], left: [true] });
    expect(set(40, 1, paths)).toEqual({ code: 0, events: [], left: [true] });
  });
});

/** Creates a tree in which the path and its ancestors were created at consecutive zxids, starting at zxid 2. */
function treeWithChanges(path: string, historyMaxBytes = 65536): { tree: Tree; table: WatchTable<string> } {
  const tree = new Tree({ maxDataBytes: 1024, maxMultiParts: 10, historyMaxBytes });
  const outcome: Outcome = { disposition: 'applied', code: 0, answer: new Uint8Array(0), repeated: false };
  tree.applyNoop(1);
  let createdPath = '';
  let zxid = 2;
  for (const name of path.split('/').slice(1)) {
    createdPath += `/${name}`;
    const buffer = encodeOperation({ type: 'create', path: createdPath, data: new Uint8Array(0), kind: 'persistent', sequential: false });
    const entry = {
      kind: 0,
      sessionId: 0,
      generation: 0,
      sequence: 0,
      acknowledgedSequence: 0,
      refusalCode: 0,
      requestId: new Uint8Array(0),
      caller: [],
      buffer,
      operationStart: 0,
      operationEnd: buffer.length,
    };
    tree.apply(zxid, 1, { replica: 0, epoch: 0, number: 0 }, entry, outcome);
    zxid += 1;
  }
  return { tree, table: new WatchTable<string>() };
}
