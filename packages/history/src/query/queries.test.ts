import { encodeLogin, openerMarkers } from '@grove/tree';
import {
  END_OF_ZXID,
  EntryKind,
  ErrorCode,
  encodeOperation,
  encodeUtf8,
  type Acl,
  type CreateRequest,
  type DiffRequest,
  type ListChangesRequest,
  type Operation,
  type ReadAtRequest,
} from '@grove/wire';
import { POLICY_ACL, POLICY_PATH, decodePolicy, encodePolicy, type AccessPolicy } from '@grove/access-policy';
import type { MissedWatch } from '../history-queries';
import { collect, MemoryHistory, SUPERUSER } from '../testing/memory-history';
import { historyQueries } from './queries';

const HASH = 'c2VjcmV0';
const DIGEST = `${HASH.padEnd(27, 'A')}=`;
const ANN = [`digest:ann:${DIGEST}`];
const ANN_ONLY: readonly Acl[] = [{ rights: 31, identity: { scheme: 'digest', id: `ann:${DIGEST}` } }];
const OPEN: readonly Acl[] = [{ rights: 31, identity: { scheme: 'world', id: 'anyone' } }];
const POLICY: AccessPolicy = { anonymous: true, users: [], roles: [{ name: 'admin', members: ['x509:CN=boss'] }], rules: [] };

const text = (bytes?: Uint8Array): string => Buffer.from(bytes ?? []).toString();
const create = (path: string, data = '', more: Partial<CreateRequest> = {}): CreateRequest => ({
  type: 'create',
  path,
  data: encodeUtf8(data),
  kind: 'persistent',
  sequential: false,
  parents: true,
  ...more,
});
const set = (path: string, data: string): Operation => ({ type: 'setData', path, data: encodeUtf8(data), version: null });
const remove = (path: string): Operation => ({ type: 'delete', path, version: null, subtree: true });
const setPolicy = (policy: Partial<AccessPolicy>): Operation => ({
  type: 'put',
  path: POLICY_PATH,
  data: encodePolicy({ ...POLICY, ...policy }),
  acl: POLICY_ACL,
});
const read = (path: string, more: Partial<ReadAtRequest> = {}): ReadAtRequest => ({
  path,
  at: null,
  depth: -1,
  withoutData: false,
  ...more,
});
const since = (path: string, zxid: number): DiffRequest => ({ path, recursive: true, from: { zxid }, to: null, withoutData: false });
const list = (path: string, more: Partial<ListChangesRequest> = {}): ListChangesRequest => ({
  path,
  recursive: true,
  since: null,
  until: null,
  limit: 0,
  withoutData: false,
  beforeCursor: new Uint8Array(0),
  ...more,
});
const watch = (path: string, more: Partial<MissedWatch> = {}): MissedWatch => ({
  path,
  recursive: true,
  types: 0,
  withData: false,
  withPreviousData: false,
  ...more,
});
const START = { zxid: 1, ordinal: END_OF_ZXID };

function historyOf(...operations: Operation[]): MemoryHistory {
  const history = new MemoryHistory();
  for (const operation of operations) history.write(operation);
  return history;
}

function writeMany(history: MemoryHistory, count: number, operationAt: (index: number) => Operation): void {
  for (let start = 0; start < count; start += 100) {
    const operations = Array.from({ length: Math.min(100, count - start) }, (_, index) => operationAt(start + index));
    history.append(operations.map((operation) => ({ kind: EntryKind.command, payload: encodeOperation(operation) })));
  }
}

async function only<Response>(responses: AsyncIterable<Response>): Promise<Response> {
  const [first, ...others] = await collect(responses);
  if (first === undefined || others.length > 0) throw new Error('expected exactly one response');
  return first;
}

describe('moments', () => {
  const history = historyOf(create('/a', 'dropped'), set('/a', 'first'));
  history.snapshot();
  history.compact();
  history.write(set('/a', 'second'));
  const { queries, timeMs } = history;
  const context = history.context();

  test.each([
    [{ zxid: 3 }, 'first'],
    [{ timeMs: timeMs - 1 }, 'first'],
    [{ timeMs }, 'second'],
    [{ timeMs: timeMs + 1_000_000 }, 'second'],
  ])('%j selects the last state at or before it', async (at, data) => {
    expect(text((await only(queries.readAt(read('/a', { at }), context))).znodes[0]?.data)).toBe(data);
  });

  test.each([{ zxid: 2 }, { timeMs: 0 }, { timeMs: -Number.MAX_SAFE_INTEGER }])(
    '%j is COMPACTED, and the error names the range',
    async (at) => {
      const range = 'from 2023-11-14T22:13:20.020Z (zxid 3) to 2023-11-14T22:13:20.030Z (zxid 4)';
      const error = { code: ErrorCode.COMPACTED, message: expect.stringContaining(range) as unknown };
      await expect(collect(queries.readAt(read('/a', { at }), context))).rejects.toMatchObject(error);
    },
  );

  test('a list that starts before the history shows where the history begins', async () => {
    for (const moment of [{ zxid: 0 }, { timeMs: 0 }]) {
      const { changes, range } = await only(queries.listChanges(list('/a', { since: moment }), context));
      expect([changes.length, range.first.zxid, range.last.zxid]).toEqual([1, 3, 4]);
    }
  });

  test('changes after the current state of the context are not seen', async () => {
    const earlier = { ...context, nowZxid: 3 };
    expect((await only(queries.readAt(read('/a', { at: { timeMs } }), earlier))).at.zxid).toBe(3);
    expect((await only(queries.listChanges(list('/a'), earlier))).changes).toEqual([]);
  });

  test('a diff or a resumed watch does not cross a gap, and a list ends at it', async () => {
    const gapped = historyOf(create('/a'), set('/a', '1'), set('/a', '2'));
    gapped.snapshot();
    gapped.write(set('/a', '3'));
    const source = gapped.source();
    const point = (zxid: number): { zxid: number; timeMs: number } => ({ zxid, timeMs: 0 });
    const ranges = [1, 4].map((zxid) => ({ first: point(zxid), last: point(zxid + 1) }));
    const across = historyQueries({ ...source, changes: { ...source.changes, ranges } });
    const compacted = { code: ErrorCode.COMPACTED };
    await expect(collect(across.diff(since('/a', 2), gapped.context()))).rejects.toMatchObject(compacted);
    await expect(collect(across.missedEvents({ watches: [watch('/a')], after: START }, gapped.context()))).rejects.toMatchObject(compacted);
    expect((await only(across.listChanges(list('/a'), gapped.context()))).changes.map(({ zxid }) => zxid)).toEqual([5]);
  });

  test.each<[string, () => AsyncIterable<unknown>]>([
    ['invalid path', () => queries.readAt(read('/a/'), context)],
    ['depth', () => queries.readAt(read('/a', { depth: -2 }), context)],
    ['zxid 5 is in the future', () => queries.readAt(read('/a', { at: { zxid: 5 } }), context)],
    ['is in the future', () => queries.readAt(read('/a', { at: { timeMs: Number.MAX_SAFE_INTEGER } }), context)],
    ['after the second', () => queries.diff({ ...since('/a', 4), to: { zxid: 3 } }, context)],
    ['after its end', () => queries.listChanges(list('/a', { since: { zxid: 4 }, until: { zxid: 3 } }), context)],
    ['limit', () => queries.listChanges(list('/a', { limit: -1 }), context)],
    ['cursor', () => queries.listChanges(list('/a', { beforeCursor: Uint8Array.of(9) }), context)],
  ])('rejects a request with BADARGUMENTS: %s', async (words, query) => {
    const error = { code: ErrorCode.BADARGUMENTS, message: expect.stringContaining(words) as unknown };
    await expect(collect(query())).rejects.toMatchObject(error);
  });
});

describe('permissions', () => {
  test('opening an ACL does not reveal earlier data', async () => {
    const history = historyOf(create('/a', 'secret', { acl: ANN_ONLY }), set('/a', 'public'));
    history.write({ type: 'setAcl', path: '/a', acl: OPEN, aversion: null });
    const { queries } = history;
    const anonymous = history.context([]);
    await expect(collect(queries.readAt(read('/a', { at: { zxid: 2 } }), anonymous))).rejects.toMatchObject({ code: ErrorCode.NOAUTH });
    const { changes, hasMore } = await only(queries.listChanges(list('/a', { limit: 1 }), anonymous));
    expect([changes, hasMore]).toMatchObject([[{ type: 'aclChanged', before: { stat: null, acl: [] } }], false]);
    const { differences } = await only(queries.diff(since('/a', 2), anonymous));
    expect(differences).toMatchObject([{ before: { stat: null, data: { length: 0 } }, dataDiffers: false, aclDiffers: true }]);
  });

  const setAcl = (path: string, acl: readonly Acl[]): Operation => ({ type: 'setAcl', path, acl, aversion: null });

  test.each<[string, Operation[], boolean]>([
    ['tightened', [setAcl('/a', ANN_ONLY)], false],
    ['tightened and deleted', [setAcl('/a', ANN_ONLY), remove('/a')], false],
    ['tightened, deleted and recreated open', [setAcl('/a', ANN_ONLY), remove('/a'), create('/a')], false],
    ['recreated closed', [remove('/a'), create('/a', '', { acl: ANN_ONLY })], false],
    ['tightened and opened again', [setAcl('/a', ANN_ONLY), setAcl('/a', OPEN)], true],
    ['deleted', [remove('/a')], true],
  ])('the past of a znode that was %s requires its latest ACL', async (_name, later, isOpen) => {
    const history = historyOf(create('/a', 'secret'), ...later);
    const { queries } = history;
    for (const [identities, isShown] of [[[], isOpen] as const, [ANN, true] as const]) {
      const context = history.context(identities);
      const { znodes } = await only(queries.readAt(read('/', { at: { zxid: 2 } }), context));
      const { changes } = await only(queries.listChanges(list('/a', { until: { zxid: 2 } }), context));
      const { differences } = await only(queries.diff({ ...since('/', 1), to: { zxid: 2 } }, context));
      const values = [znodes.at(-1), changes[0]?.after, differences[0]?.after].map((znode) => text(znode?.data));
      expect(values).toEqual(values.map(() => (isShown ? 'secret' : '')));
    }
    const { events } = await only(queries.missedEvents({ watches: [watch('/a', { withData: true })], after: START }, history.context([])));
    expect(text(events[0]).includes('secret')).toBe(later.length === 1 && isOpen);
  });

  test('an ACL that was tightened in a gap applies, and the past is refused while the present is not recorded', async () => {
    const history = historyOf(create('/a', 'secret'), setAcl('/a', ANN_ONLY), create('/b'));
    history.snapshot();
    const source = history.source();
    const readWith = (zxids: number[], more = {}): Promise<unknown> => {
      const ranges = zxids.map((zxid) => ({ first: { zxid: zxid === 2 ? 1 : zxid, timeMs: 0 }, last: { zxid, timeMs: 0 } }));
      const queries = historyQueries({ ...source, changes: { ...source.changes, ranges } });
      return only(queries.readAt(read('/a', { at: { zxid: 2 } }), { ...history.context([]), ...more }));
    };
    await expect(readWith([2, 4])).rejects.toMatchObject({ code: ErrorCode.NOAUTH });
    await expect(readWith([2])).rejects.toMatchObject({ code: ErrorCode.COMPACTED });
    await expect(readWith([2, 4], { isOvertakenRead: true })).resolves.toMatchObject({ znodes: [{ stat: { dataLength: 6 } }] });
  });

  test('the current policy hides the past of a path, whether or not it existed', async () => {
    const rules = [
      { path: '/a', who: 'world:anyone', allow: ['read'] },
      { path: '/a/hidden', who: 'world:anyone', deny: ['read'] },
    ] as const;
    const history = historyOf(create('/a/hidden/x'), create('/b'), set('/a', 'new'), setPolicy({ rules }));
    const { queries } = history;
    const context = history.context([]);
    for (const path of ['/a/hidden', '/a/hidden/missing', '/b', POLICY_PATH]) {
      const denied = [queries.readAt(read(path), context), queries.diff(since(path, 1), context), queries.listChanges(list(path), context)];
      for (const query of denied) await expect(collect<unknown>(query)).rejects.toMatchObject({ code: ErrorCode.NOAUTH });
    }
    const { changes, hasMore } = await only(queries.listChanges(list('/', { limit: 2 }), context));
    const own = { path: '/a', after: { stat: { numChildren: 0, cversion: 0 } }, identities: [] };
    expect([changes, hasMore]).toMatchObject([[own, own], false]);
    expect((await only(queries.diff(since('/', 1), context))).differences.map(({ path }) => path)).toEqual(['/a']);
  });

  test('hidden znodes do not count towards the memory limit', async () => {
    const history = historyOf(create('/a'));
    writeMany(history, 500, (index) => create(`/hidden/${index}`));
    history.write(setPolicy({ rules: [{ path: '/a', who: 'world:anyone', allow: ['read'] }] }));
    const { znodes } = await only(history.queries.readAt(read('/'), history.context([], 10_000)));
    expect(znodes.map(({ path }) => path)).toEqual(['/', '/zookeeper', '/zookeeper/config', '/a']);
  });

  test('no response contains a credential hash or an internal identity, even for a superuser', async () => {
    const password = `$scrypt$ln=15,r=8,p=3$${HASH.padEnd(22, 'A')}$${HASH.padEnd(43, 'A')}`;
    const user = { name: 'eve', id: '0123456789abcdef', password, sasl: 'fe'.repeat(16) };
    const roles = [...POLICY.roles, { name: 'ops', members: ANN }];
    const history = historyOf(
      setPolicy({ users: [user], roles, rules: ANN.map((subject) => ({ path: '/', who: subject, allow: ['create'] })) }),
    );
    const login = encodeLogin({ identities: ['user:eve'], expiresAtMs: 0, userId: user.id });
    const session = history.openSession([...ANN, ...openerMarkers([login])]);
    history.write(create('/a', '', { acl: ANN_ONLY }), [login], session);
    const { queries } = history;
    const context = history.context();
    const changes = await only(queries.listChanges(list('/'), context));
    const state = await only(queries.readAt(read('/'), context));
    const events = await only(queries.missedEvents({ watches: [watch('/', { withData: true })], after: START }, context));
    const all = JSON.stringify([changes, state, events, await only(queries.diff(since('/', 1), context))], (_, value: unknown) =>
      value instanceof Uint8Array ? text(value) : value,
    );
    for (const secret of [HASH, user.sasl, 'login', 'opened-by']) expect(all).not.toContain(secret);
    expect(changes.changes[0]?.identities).toEqual([
      { scheme: 'digest', id: 'ann:x' },
      { scheme: 'user', id: 'eve' },
    ]);
    const document = state.znodes.find(({ path }) => path === POLICY_PATH)?.data ?? new Uint8Array(0);
    expect(JSON.parse(text(document))).toMatchObject({ users: [{ name: 'eve', password: 'x', sasl: 'x' }] });
    // The redacted document cannot be written back by mistake.
    expect(typeof decodePolicy(document)).toBe('string');
  });
});

describe('diffForRestore', () => {
  test('begins with the deleted ancestors, with their true Stats, and keeps credential hashes', async () => {
    const history = historyOf(create('/top/a/b/c', 'data', { acl: ANN_ONLY }), create('/top/a/other'), remove('/top/a'));
    const { differences } = await only(history.queries.diffForRestore(since('/top/a/b/c', 3), history.context(ANN)));
    expect(differences).toMatchObject([
      { path: '/top/a', before: { stat: { cversion: 2, numChildren: 2 } }, after: null },
      { path: '/top/a/b', after: null },
      { path: '/top/a/b/c', before: { acl: ANN_ONLY }, after: null },
    ]);
    await expect(collect(history.queries.diffForRestore(since('/top/a/b/c', 3), history.context([])))).rejects.toMatchObject({
      code: ErrorCode.NOAUTH,
    });
  });

  test('includes a recreated znode whose sequence counter is lower', async () => {
    const history = historyOf(create('/q'), { type: 'advanceSequence', path: '/q', next: 7 }, remove('/q'), create('/q'));
    expect((await only(history.queries.diffForRestore(since('/', 3), history.context()))).differences).toMatchObject([
      { path: '/q', before: { stat: { cversion: 14 } }, after: { stat: { cversion: 0 } }, dataDiffers: false },
    ]);
  });

  test('reports an unreadable znode below which something changed, but not what', async () => {
    const history = historyOf(create('/a/b', '', { acl: ANN_ONLY }), remove('/a/b'));
    expect((await only(history.queries.diffForRestore(since('/', 2), history.context([])))).differences).toMatchObject([
      { path: '/a', before: { stat: null }, after: { stat: null } },
    ]);
  });
});

describe('resources', () => {
  const history = historyOf(create('/small'));
  writeMany(history, 1250, (index) => create(`/small/${index}`));
  writeMany(history, 20, (index) => create(`/large/${index}`, String(index).padEnd(100_000)));
  history.snapshot();
  const baseZxid = history.zxid;
  writeMany(history, 20, (index) => set(`/large/${2 * (index % 10)}`, `new ${index}`.padEnd(100_000)));
  writeMany(history, 2500, (index) => set(`/small/${index % 1250}`, String(index)));
  const { queries, reads } = history;
  const readsOf = async (responses: AsyncIterable<unknown>): Promise<typeof reads> => {
    Object.assign(reads, { bases: 0, blocks: 0 });
    await collect(responses);
    return reads;
  };

  test('a response has at most 1,000 items', async () => {
    const context = history.context();
    expect((await collect(queries.readAt(read('/small'), context))).map(({ znodes }) => znodes.length)).toEqual([1000, 251]);
    const responses = await collect(queries.listChanges(list('/small', { limit: 2000 }), context));
    expect(responses.map(({ changes, hasMore }) => [changes.length, hasMore])).toEqual([
      [1000, false],
      [1000, true],
    ]);
  });

  test('a subtree with more data than the memory limit is read in parts of about 512 KiB', async () => {
    const responses = await collect(queries.readAt(read('/large'), history.context(SUPERUSER, 800_000)));
    expect(responses.map(({ znodes }) => znodes.length)).toEqual([7, 6, 6, 2]);
    const expected = Array.from({ length: 20 }, (_, index) => (index % 2 === 0 ? `new ${10 + index / 2}` : String(index)));
    expect(responses.flatMap(({ znodes }) => znodes.map(({ data }) => text(data).trim()))).toEqual(['', ...expected]);
  });

  test('too many znodes fail with LISTTOOLONG, but all their changes can be listed', async () => {
    const context = history.context(SUPERUSER, 200_000);
    const error = { code: ErrorCode.LISTTOOLONG, message: expect.stringContaining('query a smaller subtree') as unknown };
    await expect(collect(queries.readAt(read('/small'), context))).rejects.toMatchObject(error);
    const responses = await collect(queries.listChanges(list('/small', { since: { zxid: history.zxid - 400 } }), context));
    expect(responses.flatMap(({ changes }) => changes.map(({ zxid }) => history.zxid - zxid))).toEqual([...Array(400).keys()]);
  });

  test('only the bases and blocks that determine the result are read', async () => {
    const context = history.context();
    const after = { zxid: baseZxid, ordinal: END_OF_ZXID };
    expect(await readsOf(queries.readAt(read('/small/7'), context))).toEqual({ bases: 1, blocks: 1 });
    expect(await readsOf(queries.missedEvents({ watches: [watch('/')], after }, context))).toEqual({ bases: 0, blocks: 0 });
    expect(await readsOf(queries.missedEvents({ watches: [watch('/x', { withData: true })], after }, context))).toEqual({
      bases: 0,
      blocks: 0,
    });
    expect((await readsOf(queries.listChanges(list('/small'), context))).bases).toBe(1);
  });

  test('the two events of a change are in the same response', async () => {
    const watches = [watch('/small', { types: 0b10 }), watch('/small', { recursive: false, types: 0b10000 })];
    const responses = await collect(queries.missedEvents({ watches, after: START }, history.context()));
    expect(responses.map(({ events, position }) => [events.length, position.zxid])).toEqual([
      [999, 501],
      [1000, 1001],
      [502, history.zxid],
    ]);
  });
});

test('every query hides the paths below a znode that the caller may not list', async () => {
  const history = historyOf(create('/private', '', { acl: ANN_ONLY }), create('/private/open/name', '', { acl: OPEN }));
  const { queries } = history;
  const pathsOf = (items: readonly { readonly path: string }[]): string[] =>
    items
      .map(({ path }) => path)
      .filter((path) => path.startsWith('/private/'))
      .sort();
  const revealed = async (root: string, identities: readonly string[]): Promise<string[][]> => {
    const context = history.context(identities);
    return [
      (await only(queries.readAt(read(root), context))).znodes,
      (await only(queries.diff(since(root, 1), context))).differences,
      (await only(queries.listChanges(list(root), context))).changes,
    ].map(pathsOf);
  };
  const both = ['/private/open', '/private/open/name'];
  expect(await revealed('/', [])).toEqual([[], [], []]);
  expect(await revealed('/', ANN)).toEqual([both, both, both]);
  expect(await revealed('/private/open', [])).toEqual([both, both, both]);
});

test('a filter by writer matches only the identities that the caller may see', async () => {
  const history = historyOf(create('/a', '', { acl: [{ rights: 15, identity: { scheme: 'world', id: 'anyone' } }] }));
  const byAnn = history.write(set('/a', '1'), ANN);
  const session = history.openSession([]);
  const bySession = history.write(set('/a', '2'), [], session);
  const zxidsOf = async (writer: string, identities = SUPERUSER): Promise<number[]> =>
    (await only(history.queries.listChanges(list('/a', { writer, limit: 1 }), history.context(identities)))).changes.map(
      ({ zxid }) => zxid,
    );
  expect([await zxidsOf('digest:ann'), await zxidsOf('digest:ann:x'), await zxidsOf(String(session), [])]).toEqual([
    [byAnn],
    [byAnn],
    [bySession],
  ]);
  expect([await zxidsOf('digest:ann', []), await zxidsOf(`digest:ann:${DIGEST}`), await zxidsOf('digest:an')]).toEqual([[], [], []]);
  await expect(zxidsOf('ann')).rejects.toMatchObject({ code: ErrorCode.BADARGUMENTS });
});

test("in a recovered cluster, a past Stat includes the jump of a parent's counter to the sequence floor", async () => {
  const history = new MemoryHistory();
  history.tree['state'].store.sequenceFloor = 5_000_000;
  history.write(create('/queue'));
  history.snapshot();
  history.write(create('/queue/plain'));
  history.write(create('/queue/item-', '', { sequential: true }));
  history.write(create('/queue/item-', '', { sequential: true }));
  const responses = await collect(history.queries.readAt(read('/queue'), history.context()));
  expect(responses.flatMap(({ znodes }) => znodes)).toMatchObject([
    { path: '/queue', stat: { cversion: 2 * 5_000_002 - 3 } },
    { path: '/queue/plain' },
    { path: '/queue/item-0005000000' },
    { path: '/queue/item-0005000001' },
  ]);
});

test("a container's kind at each moment is the one that it had in the tree, before and after the raise to level 9", async () => {
  const history = new MemoryHistory(8);
  const forRecipe = { kind: 'container', forRecipe: true } as const;
  const kinds = async (zxid: number): Promise<unknown[]> => {
    const responses = await collect(history.queries.readAt(read('/a', { at: { zxid } }), history.context()));
    return responses.flatMap(({ znodes }) => znodes.map(({ path, stat }) => `${path} ${stat?.kind}`)).sort();
  };
  history.write(create('/a/old', '', forRecipe));
  const beforeRaise = history.write(set('/a/old', 'lost'));
  history.raiseFeatureLevel(9);
  history.write(create('/a/new/lock', '', forRecipe));
  const afterRaise = history.write(create('/a/own', '', { kind: 'container' }));
  for (const path of ['/a/old', '/a/new', '/a/own']) history.write(set(path, 'data'));
  expect(await kinds(beforeRaise)).toEqual(['/a persistent', '/a/old container']);
  const unchanged = ['/a persistent', '/a/new/lock container', '/a/own container'];
  expect(await kinds(afterRaise)).toEqual([...unchanged, '/a/new container', '/a/old container'].sort());
  expect(await kinds(history.zxid)).toEqual([...unchanged, '/a/new persistent', '/a/old persistent'].sort());
});
