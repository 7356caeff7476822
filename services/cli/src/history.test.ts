import { hash } from 'node:crypto';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { ErrorCode, type Change, type Moment, type RestoreAction, type RestoreStep } from '@grove/wire';
import type { Scripts } from '@grove/replica/testing/test-server.testkit';
import { fakeChange, fakePastZnode, fakePoint, fakeRange } from '@grove/typescript/testing/fake-history';
import { commandLine } from './output/command-line';
import { isoTime } from './output/times';
import { newCliFixture, type CliFixture } from './run-grove.testkit';

let cli: CliFixture;
let on: Scripts;

beforeEach(async () => {
  cli = await newCliFixture();
  ({ on } = cli.server);
});
afterEach(() => cli.stop());

const timeOf = (zxid: number): string => isoTime(fakePoint(zxid).timeMs);

describe('log', () => {
  const serve = (changes: readonly Change[], hasMore = false): void => {
    on.ListChanges = () => [{ changes, range: fakeRange(2, 9), hasMore }];
  };
  const set = (before: string | Uint8Array, after: string | Uint8Array): Partial<Change> => ({
    before: fakePastZnode('/a', before),
    after: fakePastZnode('/a', after),
  });
  const readOnly = [{ rights: 1, identity: { scheme: 'user', id: 'bob' } }];

  test('prints the time, zxid, writer and diff, and where the history begins', async () => {
    serve([fakeChange(5, { identities: [{ scheme: 'user', id: 'bob' }] })]);
    expect(await cli.run(['log', '/a'])).toEqual({
      code: 0,
      out: '2026-01-01T00:00:05.000Z  zxid 5  data changed  /a  (session 7, user:bob)\n    -v4\n    +v5\n',
      err: `1 change; the history begins at zxid 2 (${timeOf(2)})\n`,
    });
  });

  test.each<[string, Partial<Change>, string[]]>([
    ['several lines', set('a\nb\nc', 'a\nB\nc'), ['@@ -1,3 +1,3 @@', ' a', '-b', '+B', ' c']],
    ['a final newline', set('a', 'a\n'), ['-a', '\\ No newline at end of file', '+a']],
    ['line endings', set('a\r\n', 'a\n'), ['-a\\r', '+a']],
    ['the same data', set('a', 'a'), ['(same data)']],
    ['binary data', set('a', Uint8Array.of(0, 255)), ['-(text, 1 byte)', '+(binary data, 2 bytes, SHA-256 06eb7d6a)']],
    ['gzip data', set('', gzipSync('')), ['-(empty data)', `+(gzip data, 20 bytes, SHA-256 ${hash('sha256', gzipSync('')).slice(0, 8)})`]],
    ['a deletion', { type: 'deleted', before: fakePastZnode('/a', 'x', { acl: readOnly }), after: null }, ['ACL: user:bob:r', '-x']],
    ['an ACL', { type: 'aclChanged', after: fakePastZnode('/a', '', { acl: readOnly }) }, ['-ACL: world:anyone:cdrwa', '+ACL: user:bob:r']],
  ])('describes %s', async (_name, fields, lines) => {
    serve([fakeChange(5, fields)]);
    const { out } = await cli.run(['log', '/a']);
    expect(out.split('\n').slice(1, -1)).toEqual(lines.map((line) => `    ${line}`));
  });

  test('summarizes values that take too long to compare', async () => {
    const text = (step: number): string => Array.from({ length: 100_000 }, (_, line) => `${(line * step) % 1_009}\n`).join('');
    serve([fakeChange(5, set(text(1), text(389)))]);
    expect((await cli.run(['log', '/a'])).out.slice(0, 500)).toContain('too many differences');
  });

  test('escapes paths, identities and data', async () => {
    serve([fakeChange(5, { ...set('', '\x1b[2J\u202e'), path: '/a\u202eb', identities: [{ scheme: 'x509', id: 'CN=a\nb' }] })]);
    const { out } = await cli.run(['log', '/a'], { person: 'plain' });
    expect(out).toContain('/a\\u202eb  (session 7, x509:CN=a\\nb)\n    +\\x1b[2J\\u202e\n');
  });

  test('reports a list that the limit or the history cuts short', async () => {
    serve([fakeChange(5)], true);
    expect((await cli.run(['log', '/a', '-n', '1'])).err).toContain('there are more');
    serve([fakeChange(5), fakeChange(4)]);
    const { code, out, err } = await cli.run(['log', '/a', '--since', '1', '--json']);
    expect([code, err]).toEqual([1, expect.stringContaining('older changes are missing')]);
    expect(JSON.parse(out)).toMatchObject({ changes: [{ zxid: 5, after: { data: 'v5' } }, { zxid: 4 }], truncated: true, hasMore: false });
  });

  test('fails if it has nothing to show of a znode that the caller may not read', async () => {
    const client = await cli.connect();
    await client.create('/private', '', { acl: [{ rights: 31, identity: { scheme: 'digest', id: `ann:${'a'.repeat(27)}=` } }] });
    await client.close();
    serve([]);
    const { code, err } = await cli.run(['log', '-r', '/private']);
    expect([code, err]).toEqual([1, expect.stringContaining('you may not read /private')]);
    expect((await cli.run(['log', '-r', '/deleted'])).err).toContain('no permission to read are omitted');
    serve([fakeChange(5)]);
    expect((await cli.run(['log', '-r', '/private'])).code).toBe(0);
  });

  test('adds no hint about paths to an error about another argument', async () => {
    on.ListChanges = () => [ErrorCode.BADARGUMENTS];
    const { code, err } = await cli.run(['log', '/a', '--writer', 'ann']);
    expect([code, err.includes('BADARGUMENTS'), err.includes('absolute')]).toEqual([1, true, false]);
  });

  test('fails if no replica retains the end of the period', async () => {
    on.ListChanges = () => [ErrorCode.COMPACTED];
    const { code, out, err } = await cli.run(['log', '/a', '--until', '1', '--json']);
    expect([code, out, err]).toEqual([1, '', expect.stringContaining('grove history status')]);
  });
});

test.each([
  [['get', '/a'], 'old'],
  [['ls', '/a'], 'b\nc\n'],
  [['tree', '/a', '--data'], '/a = old\n├── b\n└── c = x\n'],
  [['acl', 'get', '/a'], 'world:anyone:cdrwa\n'],
])('%j reads a past state with --at', async (args, out) => {
  const root = fakePastZnode('/a', 'old');
  const znodes = [{ ...root, stat: root.stat && { ...root.stat, numChildren: 2 } }, fakePastZnode('/a/c', 'x'), fakePastZnode('/a/b')];
  on.ReadAt = () => [{ at: fakePoint(3), znodes }];
  expect(await cli.run([...args, '--at', timeOf(4)])).toEqual({ code: 0, out, err: `as of ${timeOf(4)} (zxid 3)\n` });
});

test.each([
  [['get', '/a', '--at', 'tomorrow']],
  [['diff', '/a']],
  [['diff', '/a', '--from', '5', '--to', '4']],
  [['log', '/a', '-n', '-1']],
  [['restore', '/a']],
  [['restore', '/zookeeper', '--at', '1']],
  [['restore', '/a', '--at', '1', '--overwrite', '--missing-only']],
  [['history', 'purge']],
])('%j is a usage error', async (args) => {
  expect(await cli.run(args)).toMatchObject({ code: 2, out: '' });
  expect(cli.server.historyCalls).toEqual([]);
});

describe('restore', () => {
  beforeEach(() => {
    on.ListChanges = () => [{ changes: [], range: fakeRange(0, 9), hasMore: false }];
  });
  const stepsOf = (actions: readonly RestoreAction[]): RestoreStep[] =>
    actions.map((action, at) => ({ path: `/a/${at}`, action, reason: '' }));
  const serve = (planned: readonly RestoreAction[], done = planned): void => {
    on.ReadAt = () => [{ at: fakePoint(3), znodes: [fakePastZnode('/a')] }];
    on.Restore = ({ dryRun }) => [{ range: fakeRange(3, dryRun ? 8 : 9), steps: stepsOf(dryRun ? planned : done) }];
  };
  const writes = (): unknown[] => cli.server.requests('Restore').filter(({ dryRun }) => !dryRun);

  test('previews, then restores the same state against the previewed one', async () => {
    serve(['create', 'keepNewer']);
    const { code, out, err } = await cli.run(['restore', '/a', '--at', '10m ago']);
    expect([code, out]).toEqual([0, 'recreated 1 znode\nkept 1 znode created since then\n']);
    expect(err).toContain('(zxid 3):\n  recreate 1 znode:\n    /a/0\n  keep 1 znode created since then (see --delete-newer):\n    /a/1\n');
    expect(writes()).toMatchObject([{ at: { zxid: 3 }, previewedZxid: 8, overwrite: false, deleteNewer: false }]);
  });

  test.each<[RestoreAction[], string[], number]>([
    [['create', 'keepChanged'], [], 1],
    [['keepChanged'], [], 1],
    [['create', 'keepChanged'], ['--missing-only'], 0],
    [['create', 'conflict'], ['--missing-only'], 1],
    [['overwrite', 'failed'], ['--overwrite'], 1],
    [['create', 'skipEphemeral'], [], 0],
    [[], [], 0],
  ])('after %j with %j, exits with %d', async (actions, flags, code) => {
    serve(actions);
    const result = await cli.run(['restore', '/a', '--at', '3', '--json', ...flags]);
    expect([result.code, JSON.parse(result.out)]).toMatchObject([code, { complete: code === 0, steps: stepsOf(actions) }]);
  });

  test('names a conflict that arose after the preview', async () => {
    serve(['create', 'overwrite'], ['create', 'conflict']);
    expect(await cli.run(['restore', '/a', '--at', '3', '--overwrite'])).toMatchObject({
      code: 1,
      out: expect.stringContaining('  /a/1\n') as string,
    });
  });

  test('fails if the path did not exist at the moment', async () => {
    serve([]);
    on.ReadAt = () => [ErrorCode.NONODE];
    expect(await cli.run(['restore', '/a', '--at', '3'])).toMatchObject({
      code: 1,
      err: expect.stringMatching(/NONODE: \/a.*`grove log PATH` shows when it was created/) as string,
    });
  });

  test.each<[string | null, string[], number, number]>([
    ['y', [], 0, 1],
    ['', [], 1, 0],
    [null, [], 1, 0],
    ['n', ['--yes'], 0, 1],
    ['y', ['--dry-run'], 0, 0],
  ])('at a terminal, with the answer %j and %j, exits with %d after %d restores', async (response, flags, code, count) => {
    serve(['create']);
    expect((await cli.run(['restore', '/a', '--at', '3', ...flags], { ask: () => Promise.resolve(response) })).code).toBe(code);
    expect(writes()).toHaveLength(count);
  });

  describe('to a moment after the deletion of children', () => {
    /** The children are deleted at zxids 3 and 4, and their parent at zxid 5. */
    const serveDeletion = (childSession: number): void => {
      const changes = ['/a', '/a/2', '/a/1'].map((path, at) =>
        fakeChange(5 - at, { type: 'deleted', path, after: null, sessionId: at === 0 ? 7 : childSession }),
      );
      const zxidOf = (moment: Moment | null): number => (moment !== null && 'zxid' in moment ? moment.zxid : 9);
      on.ListChanges = ({ recursive, until }) => [
        {
          changes: changes.slice(0, recursive ? 3 : 1).filter(({ zxid }) => zxid <= zxidOf(until)),
          range: fakeRange(0, 9),
          hasMore: false,
        },
      ];
      on.Restore = ({ at }) => [{ range: fakeRange(zxidOf(at), 9), steps: stepsOf(Array<RestoreAction>(5 - zxidOf(at)).fill('create')) }];
    };

    test('fails, and prints the command that undoes the whole recursive deletion', async () => {
      serveDeletion(7);
      const { code, out, err } = await cli.run(['restore', '/a', '--at', '4', '--yes', '--json']);
      const earlier = { burstRoot: '/a', zxid: 2, paths: ['/a/1', '/a/2'] };
      expect([code, JSON.parse(out)]).toMatchObject([1, { complete: false, earlier }]);
      expect(err).toMatch(/the undo is incomplete: 2 znodes were deleted.*\n {2}grove restore \/a --at 2 --endpoints/);
    });

    test.each<[string[], string[], number, number[]]>([
      [['', 'y'], [], 0, [2]],
      [['n', 'y'], [], 0, [4]],
      [['what?'], [], 1, []],
      [['y'], ['--exact'], 0, [4]],
      [[], ['--yes'], 1, [4]],
    ])('at a terminal, with the answers %j and %j, exits with %d after restoring %j', async (responses, flags, code, zxids) => {
      serveDeletion(7);
      const left = [...responses];
      const result = await cli.run(['restore', '/a', '--at', '4', ...flags], { ask: () => Promise.resolve(left.shift() ?? null) });
      expect([result.code, writes(), left]).toMatchObject([code, zxids.map((zxid) => ({ at: { zxid } })), []]);
    });

    test('only lists the children if another session deleted them', async () => {
      serveDeletion(8);
      const { code, err } = await cli.run(['restore', '/a', '--at', '4']);
      expect([code, err]).toEqual([0, expect.stringContaining('--at 2 would also bring back 2 znodes:\n    /a/1\n    /a/2\n')]);
    });
  });

  test('prints the command that continues after Ctrl-C', async () => {
    const interrupted = new Promise<void>((interrupt) => {
      on.Restore = ({ dryRun }) => {
        if (!dryRun) interrupt();
        return dryRun ? [{ range: fakeRange(3, 8), steps: stepsOf(['create']) }] : ['stall'];
      };
    });
    const { code, err } = await cli.run(['restore', '/a b', '--at', '10m', '--overwrite'], { interrupted });
    expect([code, err]).toEqual([130, expect.stringContaining(`  grove restore '/a b' --at 3 --overwrite --endpoints ${cli.endpoint}\n`)]);
  });
});

describe('a recursive delete', () => {
  const info = { replica: 1, ranges: [fakeRange(1, 2)], bytes: 0, maxBytes: 1, retentionMs: 1, inactiveReason: '', purgedZxid: 0 };
  const fill = async (children: number): Promise<void> => {
    await using client = await cli.connect();
    await Promise.all(['/a', ...Array.from({ length: children }, (_, at) => `/a/${at}`)].map((path) => client.create(path, '')));
  };

  test('prints its undo command, without credentials', async () => {
    on.GetHistoryInfo = () => [info];
    await fill(100);
    const { out, err } = await cli.run(['rm', '-r', '/a', '--json', '--auth', 'digest:bob:secret']);
    const [{ undo }] = JSON.parse(out) as [{ readonly undo: string }];
    expect(undo).toMatch(new RegExp(`^grove restore /a --at \\d+ --endpoints ${cli.endpoint}$`));
    expect(err).toBe(`to undo, run with the same credentials:\n  ${undo}\n`);
  });

  test('names the state before its first write if it takes several', async () => {
    on.GetHistoryInfo = () => [info];
    await fill(10_000);
    const filledZxid = cli.server.engine.appliedZxid;
    const { out } = await cli.run(['rm', '-r', '/a', '--json']);
    // Before the first deletion, the command opens a session and tries to delete the whole subtree.
    expect(JSON.parse(out)).toMatchObject([{ deleted: 10_001, undo: expect.stringContaining(`--at ${filledZxid + 2} `) as string }]);
  });

  test('prints one undo command for descendants and their parent', async () => {
    on.GetHistoryInfo = () => [info];
    await fill(100);
    const { err } = await cli.run(['rm', '-r', ...Array.from({ length: 100 }, (_, at) => `/a/${at}`), '/a']);
    expect(err).toBe(`to undo, run:\n  grove restore /a --at ${cli.server.engine.appliedZxid - 102} --endpoints ${cli.endpoint}\n`);
  });

  test.each([
    ['is small', 5, info],
    ['is not recorded', 100, { ...info, inactiveReason: 'disabled' }],
  ])('prints no undo command if it %s', async (_name, children, served) => {
    on.GetHistoryInfo = () => [served];
    await fill(children);
    expect(await cli.run(['rm', '-r', '/a'])).toEqual({ code: 0, out: '', err: '' });
  });
});

(existsSync('/bin/bash') ? test : test.skip)('a printed command passes any path through a shell unchanged (requires bash)', () => {
  const words = ['/a b', "/it's", '/$(id)`id`;*', '/é\u202e\\n', '~'];
  const line = commandLine(words);
  expect(line).not.toContain('\u202e');
  expect(execFileSync('/bin/bash', ['-c', `printf '%s\\n' ${line}`], { encoding: 'utf8' })).toBe(`${words.join('\n')}\n`);
});
