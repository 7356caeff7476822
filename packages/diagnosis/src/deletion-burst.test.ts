import { findEarlierDeletions, type BurstChange, type ChangeReader } from './deletion-burst';

const types = { '+': 'created', '-': 'deleted', '=': 'dataChanged' } as const;

/**
 * Parses writes such as `-/a/b`, oldest first. `@2` selects another session, and a name that starts with `e` is ephemeral. Writes are 4 s
 * apart, `pause` adds a minute, and `|` marks the moment.
 */
function historyOf(script: string): { readonly read: ChangeReader; readonly moment: { zxid: number; timeMs: number } } {
  const changes: BurstChange[] = [];
  const now = { zxid: 100, timeMs: 1_000_000 };
  let moment = { ...now };
  for (const word of script.split(' ')) {
    if (word === '|') moment = { ...now };
    else if (word === 'pause') now.timeMs += 60_000;
    else {
      const [path = '', session = '1'] = word.slice(1).split('@');
      now.zxid += 1;
      now.timeMs += 4_000;
      const czxid = changes.find((change) => change.path === path && change.type === 'created')?.zxid ?? 1;
      const before = { stat: { czxid, kind: path.includes('/e') ? 'ephemeral' : 'persistent' } } as const;
      const type = types[word[0] as keyof typeof types];
      changes.unshift({ ...now, type, path, cause: 'write', sessionId: Number(session), identities: [], before });
    }
  }
  const read: ChangeReader = ({ path, recursive, since, untilZxid }, visit) => {
    changes
      .filter((change) => change.path === path || (recursive && change.path.startsWith(path === '/' ? path : `${path}/`)))
      .filter(({ zxid, timeMs }) => zxid <= (untilZxid ?? zxid) && ('zxid' in since ? zxid > since.zxid : timeMs > since.timeMs))
      .every(visit);
    return Promise.resolve();
  };
  return { read, moment };
}

test.each<[string, string, string | null, number, string]>([
  ['a burst that is longer than one query', '-/a/1 -/a/2 -/a/3 -/a/4 -/a/5 | -/a', '/a', 100, '/a/1 /a/2 /a/3 /a/4 /a/5'],
  ['a moment inside a nested subtree', '-/a/b/1 -/a/b -/a/c/1 | -/a/c/2 -/a/c -/a', '/a', 100, '/a/b /a/b/1 /a/c/1'],
  ['a burst with unrelated writes', '-/a/1 =/x -/a/2 =/a/3@2 -/a/3 -/y@2 | -/a', '/a', 100, '/a/1 /a/2 /a/3'],
  ['a burst whose root was recreated', '-/a/1 | -/a +/a@2 pause -/a@2', '/a', 100, '/a/1'],
  ['a burst after a pause', '-/a/1 pause -/a/2 | -/a', '/a', 101, '/a/2'],
  ['a burst after other work by its writer', '-/a/1 =/a -/a/2 | -/a', '/a', 102, '/a/2'],
  ['a burst after the work of a consumer', '-/a/1@2 -/a/2 | -/a', '/a', 101, '/a/2'],
  ['a burst with znodes that cannot come back', '-/a/1 +/a/2@2 -/a/2 -/a/e | -/a', '/a', 100, '/a/1'],
  ['deletions by several sessions', '-/a/1@2 -/a/2@3 -/a/3@4 -/a/4@5 | -/a', null, 100, '/a/1 /a/2 /a/3 /a/4'],
  ['deletions whose parent remains', '-/a/1 -/a/2 | -/a/3', null, 100, '/a/1 /a/2'],
  ['deletions that were partly undone', '-/a/1@2 -/a/2@3 +/a/1@4 |', null, 101, '/a/2'],
  ['a queue', '+/a/1@2 -/a/1 +/a/2@2 -/a/2 | +/a/3@2 -/a/3', null, 103, '/a/2'],
])('finds %s', async (_name, script, burstRoot, zxid, paths) => {
  const { read, moment } = historyOf(script);
  expect(await findEarlierDeletions(read, '/', moment)).toMatchObject({ burstRoot, zxid, paths: paths.split(' ') });
});

test.each([
  ['before a burst', '=/a | -/a/1 -/a'],
  ['long after a deletion', '-/a/1 pause =/x | -/a'],
  ['after deletions in another subtree', '-/ab/1 | -/ab -/a'],
  ['after a restore', '-/a/1 -/a +/a@2 +/a/1@2 | -/a/1 -/a'],
  ['after the release of a lock', '-/a/e | -/a'],
])('finds nothing for a moment %s', async (_name, script) => {
  const { read, moment } = historyOf(script);
  expect(await findEarlierDeletions(read, '/a', moment)).toBeNull();
});
