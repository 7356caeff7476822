import { SeededRandom } from '@grove/test-kit';
import { ErrorCode, KEEP_LIMIT, type Operation, type Quota } from '@grove/wire';
import { Feature } from '../feature-level';
import { ZnodeColumns } from '../memory/znode-columns';
import { QuotaTable } from '../state/quota-table';
import { loadSnapshot, TreeDriver } from '../testing/tree-driver';

const NONE: Quota = { countHard: -1, countSoft: -1, bytesHard: -1, bytesSoft: -1 };
const bytes = (length: number): Uint8Array => new Uint8Array(length).fill(120);
const limit = (path: string, quota: Partial<Quota>): Operation => ({ type: 'setQuota', path, quota: { ...NONE, ...quota } });
const lift = (path: string): Operation => ({ type: 'removeQuota', path });
const remove = (path: string): Operation => ({ type: 'delete', path, version: null });
const data = (path: string, length: number, version: number | null = null): Operation => ({
  type: 'setData',
  path,
  data: bytes(length),
  version,
});
const create = (path: string, length = 0) =>
  ({ type: 'create', path, data: bytes(length), kind: 'persistent', sequential: false }) as const;

function audit(driver: TreeDriver): void {
  expect(driver.tree.recomputeDigest()).toBe(driver.tree.digest());
}

/** Returns the path, znode count and bytes of each listed quota. */
function usage(driver: TreeDriver, path = '/'): [string, number, number][] {
  const { result } = driver.read({ type: 'listQuotas', path });
  if (result?.type !== 'listQuotas') throw new Error('no quotas');
  return result.quotas.map((use) => [use.path, use.count, use.bytes]);
}

/** Returns a tree with /q, /q/a and /q/a/b, which hold 30 bytes of data in total, plus /qq and /r. */
function populatedTree(): TreeDriver {
  const driver = new TreeDriver();
  for (const operation of [create('/q', 5), create('/q/a', 10), create('/q/a/b', 15), create('/qq', 100), create('/r', 100)]) {
    expect(driver.write(operation).code).toBe(0);
  }
  return driver;
}

describe('quotas', () => {
  it('keep the largest possible limits across a snapshot', () => {
    const driver = populatedTree();
    const max = Number.MAX_SAFE_INTEGER;
    expect(driver.write(limit('/q', { countHard: max, countSoft: 0, bytesHard: max, bytesSoft: max })).code).toBe(0);
    const loaded = new TreeDriver(loadSnapshot(driver.tree.beginSnapshot()));
    expect(loaded.read({ type: 'listQuotas', path: '/' }).result).toEqual(driver.read({ type: 'listQuotas', path: '/' }).result);
  });

  it('keep a limit that is given as KEEP_LIMIT, from the feature level that defines it', () => {
    const driver = populatedTree();
    const addBytes = limit('/q', { countHard: KEEP_LIMIT, countSoft: KEEP_LIMIT, bytesHard: 500 });
    driver.raiseFeatureLevel(Feature.keptQuotaLimits - 1);
    driver.write(limit('/q', { countHard: 7, bytesSoft: 9 }));
    expect(driver.write(addBytes).code).toBe(ErrorCode.BADARGUMENTS);
    driver.raiseFeatureLevel(Feature.keptQuotaLimits);
    expect(driver.write(addBytes).code).toBe(0);
    const quota = { ...NONE, countHard: 7, bytesHard: 500 };
    expect(driver.read({ type: 'listQuotas', path: '/' }).result).toMatchObject({ quotas: [{ path: '/q', quota }] });
  });

  it('count existing znodes and all later changes', () => {
    const driver = populatedTree();
    expect(driver.write(limit('/q', { countSoft: 100 })).answer?.result).toEqual({ type: 'setQuota' });
    expect(usage(driver)).toEqual([['/q', 3, 30]]);
    driver.create('/q/c', { data: bytes(7) });
    driver.create('/qq/c', { data: bytes(7) });
    driver.write(data('/q/a', 1));
    driver.write(data('/q', 6));
    expect(usage(driver)).toEqual([['/q', 4, 29]]);
    driver.write(remove('/q/a/b'));
    expect(usage(driver)).toEqual([['/q', 3, 14]]);
    const sessionId = driver.open();
    driver.create('/q/e', { kind: 'ephemeral', data: bytes(50) }, { sessionId });
    driver.create('/q/f', { kind: 'ephemeral', data: bytes(50) }, { sessionId });
    expect(usage(driver)).toEqual([['/q', 5, 114]]);
    audit(driver);
    driver.expire(sessionId);
    expect(usage(driver)).toEqual([['/q', 3, 14]]);
    driver.create('/q/x/y/z', { parents: true, data: bytes(3) });
    expect(usage(driver)).toEqual([['/q', 6, 17]]);
    driver.write({ type: 'delete', path: '/q/x', version: null, subtree: true });
    expect(usage(driver)).toEqual([['/q', 3, 14]]);
    audit(driver);
  });

  it('cost the same to set on a large subtree as on a small one', () => {
    const driver = populatedTree();
    for (let n = 0; n < 5_000; n += 1) driver.create(`/q/n${n}`, { data: bytes(2) });
    const rows = jest.spyOn(ZnodeColumns.prototype, 'get');
    driver.write(limit('/q', { bytesHard: 20_000 }));
    expect(rows.mock.calls.length).toBeLessThan(100);
    rows.mockRestore();
    expect(usage(driver)).toEqual([['/q', 5_003, 10_030]]);
    audit(driver);
  });

  it('are examined by a write only if it changes their usage', () => {
    const driver = populatedTree();
    for (let n = 0; n < 500; n += 1) {
      driver.create(`/n${n}`);
      driver.write(limit(`/n${n}`, { bytesSoft: 10 }));
    }
    const used = jest.spyOn(QuotaTable.prototype, 'bytesOf');
    driver.write(data('/n7', 3));
    driver.write(data('/n7', 4));
    driver.write(create('/other'));
    expect(used.mock.calls.map(([{ path }]) => path)).toEqual(['/n7', '/n7']);
    used.mockRestore();
    audit(driver);
  });

  it('reject any create that exceeds a hard count limit, but allow all other writes', () => {
    const driver = populatedTree();
    driver.write(limit('/q', { countHard: 5 }));
    expect(driver.create('/q/x/y/z', { parents: true }).code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(driver.create('/q/x/y', { parents: true }).code).toBe(0);
    expect(driver.create('/q/s-', { sequential: true }).code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(driver.create('/q/a/x', { kind: 'container' }).code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(driver.create('/qq/x').code).toBe(0);
    expect(driver.write(data('/q', 900)).code).toBe(0);
    expect(driver.write(remove('/q/x/y')).code).toBe(0);
    expect(driver.create('/q/s-', { sequential: true }).code).toBe(0);
    audit(driver);
  });

  it('reject growth beyond a hard byte limit, but allow shrinking', () => {
    const driver = populatedTree();
    driver.write(limit('/q', { bytesHard: 40 }));
    expect(driver.create('/q/x', { data: bytes(11) }).code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(driver.write(data('/q/a', 21)).code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(driver.create('/q/x', { data: bytes(10) }).code).toBe(0);
    driver.write(limit('/q', { bytesHard: 10 }));
    expect(driver.write(data('/q/a', 9)).code).toBe(0);
    expect(driver.write(data('/q/a', 9)).code).toBe(0);
    expect(driver.write(data('/q/a', 10)).code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(driver.create('/q/empty').code).toBe(0);
    audit(driver);
  });

  it('are checked after permissions and the ephemeral parent check, and before the version', () => {
    const driver = populatedTree();
    driver.write(limit('/q', { bytesHard: 30, countHard: 3 }));
    expect(driver.write(data('/q', 6, 9)).code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(driver.write(data('/q', 5, 9)).code).toBe(ErrorCode.BADVERSION);
    expect(driver.create('/q/a').code).toBe(ErrorCode.NODEEXISTS);
    driver.write({ type: 'setAcl', path: '/q', acl: [{ rights: 16, identity: { scheme: 'world', id: 'anyone' } }], aversion: null });
    expect(driver.write(data('/q', 6)).code).toBe(ErrorCode.NOAUTH);
    expect(driver.create('/q/x').code).toBe(ErrorCode.NOAUTH);
    const sessionId = driver.open();
    driver.write(lift('/q'));
    driver.create('/r/e', { kind: 'ephemeral' }, { sessionId });
    driver.write(limit('/r', { countHard: 1 }));
    expect(driver.create('/r/e/x').code).toBe(ErrorCode.NOCHILDRENFOREPHEMERALS);
  });

  it('report an exceeded soft limit without rejecting writes', () => {
    const driver = populatedTree();
    driver.write(limit('/q', { countSoft: 3, bytesSoft: 30 }));
    expect(driver.tree.quotaOverruns()).toEqual([]);
    driver.create('/q/x', { data: bytes(1) });
    expect(driver.tree.quotaOverruns()).toEqual([
      { path: '/q', isHard: false, of: 'count', used: 4, limit: 3 },
      { path: '/q', isHard: false, of: 'bytes', used: 31, limit: 30 },
    ]);
    driver.write(remove('/q/x'));
    expect(driver.tree.quotaOverruns()).toEqual([]);
  });

  it('allow a warn-only write beyond a hard limit, and reject the next ordinary write', () => {
    const driver = populatedTree();
    driver.raiseFeatureLevel(Feature.quotaWarnsOnly);
    driver.write(limit('/q', { countHard: 3, bytesHard: 30 }));
    const warned = { quotaWarnsOnly: true };
    expect(driver.create('/q/x', { data: bytes(1) }).code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(driver.create('/q/x', { data: bytes(1) }, warned).code).toBe(0);
    expect(driver.write(data('/q/a', 20), warned).code).toBe(0);
    expect(
      driver.write({ type: 'multi', parts: [create('/q/y'), { type: 'setData', path: '/q/x', data: bytes(2), version: null }] }, warned)
        .code,
    ).toBe(0);
    expect(driver.tree.quotaOverruns()).toEqual([
      { path: '/q', isHard: true, of: 'count', used: 5, limit: 3 },
      { path: '/q', isHard: true, of: 'bytes', used: 42, limit: 30 },
    ]);
    expect(driver.write(data('/q/a', 21)).code).toBe(ErrorCode.QUOTAEXCEEDED);
    audit(driver);
  });

  it('ignore the warn-only flag below its feature level, like the previous version', () => {
    const driver = populatedTree();
    driver.raiseFeatureLevel(Feature.quotaWarnsOnly - 1);
    driver.write(limit('/q', { countHard: 3 }));
    expect(driver.create('/q/x', {}, { quotaWarnsOnly: true }).code).toBe(ErrorCode.QUOTAEXCEEDED);
  });

  it('count the earlier parts of a multi, and restore the counts if it fails', () => {
    const driver = populatedTree();
    driver.write(limit('/q', { countHard: 4, bytesHard: 50 }));
    const multi = (...parts: unknown[]): number =>
      driver.write({ type: 'multi', parts: parts as Extract<Operation, { type: 'multi' }>['parts'] }).code;
    const digest = (): string => {
      audit(driver);
      return JSON.stringify(usage(driver));
    };
    const before = digest();
    expect(multi(create('/q/x'), create('/q/y'))).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(multi(create('/q/x', 10), data('/q', 15), data('/q', 16))).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(multi(remove('/q/a/b'), remove('/q/a'), data('/q', 40), data('/q', 1), create('/q/z', 9), remove('/none'))).toBe(
      ErrorCode.NONODE,
    );
    expect(digest()).toBe(before);
    expect(multi(remove('/q/a/b'), create('/q/x', 20), create('/q/y', 10))).toBe(0);
    expect(usage(driver)).toEqual([['/q', 4, 45]]);
    audit(driver);
  });

  it('can be set, changed, listed and removed, but not nested', () => {
    const driver = populatedTree();
    expect(driver.write(limit('/none', { countHard: 1 })).code).toBe(ErrorCode.NONODE);
    expect(driver.write(limit('bad', { countHard: 1 })).code).toBe(ErrorCode.BADARGUMENTS);
    expect(driver.write(limit('/q', NONE)).code).toBe(ErrorCode.BADARGUMENTS);
    expect(driver.write(limit('/q', { countHard: -3, countSoft: 1 })).code).toBe(ErrorCode.BADARGUMENTS);
    expect(driver.write(limit('/q/a', { countHard: 9, bytesSoft: 8 })).code).toBe(0);
    expect(driver.write(limit('/qq', { countSoft: 7, bytesHard: 6000 })).code).toBe(0);
    for (const nested of ['/', '/q', '/q/a/b']) {
      expect(driver.write(limit(nested, { countHard: 1 })).code).toBe(ErrorCode.BADARGUMENTS);
    }
    expect(driver.read({ type: 'listQuotas', path: '' }).result).toEqual({
      type: 'listQuotas',
      quotas: [
        { path: '/q/a', quota: { ...NONE, countHard: 9, bytesSoft: 8 }, count: 2, bytes: 25 },
        { path: '/qq', quota: { ...NONE, countSoft: 7, bytesHard: 6000 }, count: 1, bytes: 100 },
      ],
    });
    expect(usage(driver, '/q').map(([path]) => path)).toEqual(['/q/a']);
    expect(usage(driver, '/q/a/b').map(([path]) => path)).toEqual(['/q/a']);
    expect(usage(driver, '/r')).toEqual([]);
    driver.write(limit('/q/a', { countHard: 2 }));
    expect(driver.create('/q/a/x').code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(driver.write(lift('/q')).code).toBe(ErrorCode.NONODE);
    expect(driver.write(lift('/q/a')).answer?.result).toEqual({ type: 'removeQuota' });
    expect(driver.write(lift('/q/a')).code).toBe(ErrorCode.NONODE);
    expect(driver.create('/q/a/x').code).toBe(0);
    expect(driver.write(limit('/q', { countHard: 100 })).code).toBe(0);
    audit(driver);
  });

  it('on the root count everything except /zookeeper, which cannot have a quota', () => {
    const driver = populatedTree();
    driver.write(limit('/', { countHard: 7 }));
    expect(usage(driver)).toEqual([['/', 6, 230]]);
    expect(driver.create('/x').code).toBe(0);
    expect(driver.create('/x/y').code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(driver.create('/zookeeper/x', { data: bytes(9) }).code).toBe(0);
    expect(usage(driver)).toEqual([['/', 7, 230]]);
    for (const path of ['/zookeeper', '/zookeeper/x'])
      expect(driver.write(limit(path, { countHard: 9 })).code).toBe(ErrorCode.BADARGUMENTS);
    audit(driver);
  });

  it('stay with the path and apply to a recreated znode', () => {
    const driver = populatedTree();
    driver.write(limit('/qq', { countHard: 2, bytesHard: 10 }));
    driver.write(remove('/qq'));
    expect(usage(driver)).toEqual([['/qq', 0, 0]]);
    expect(driver.create('/qq/a/b', { parents: true }).code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(driver.create('/qq/a', { parents: true, data: bytes(11) }).code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(driver.create('/qq/a', { parents: true, data: bytes(10) }).code).toBe(0);
    expect(usage(driver)).toEqual([['/qq', 2, 10]]);
    expect(driver.create('/qq/b').code).toBe(ErrorCode.QUOTAEXCEEDED);
    audit(driver);
  });

  it('are authorized by the ACL of /zookeeper/quota', () => {
    const driver = populatedTree();
    const grantTo = (permissions: number): Operation => ({
      type: 'setAcl',
      path: '/zookeeper/quota',
      acl: [{ rights: permissions, identity: { scheme: 'world', id: 'anyone' } }],
      aversion: null,
    });
    const attempts = (): number[] => [
      driver.write(limit('/q', { countHard: 9 })).code,
      driver.read({ type: 'listQuotas', path: '' }).code,
      driver.write(limit('/r', { countHard: 9 }), { caller: ['super:'] }).code,
      driver.write(lift('/r')).code,
    ];
    const noAuth = ErrorCode.NOAUTH;
    driver.write(grantTo(16 + 4));
    expect(attempts()).toEqual([0, noAuth, 0, noAuth]);
    driver.write(grantTo(16 + 8));
    expect(attempts()).toEqual([noAuth, noAuth, 0, 0]);
    driver.write(grantTo(16 + 1));
    expect(attempts()).toEqual([noAuth, 0, 0, noAuth]);
  });

  it('S50 are part of the digest and of snapshots, including their usage', () => {
    const driver = populatedTree();
    const digests = new Set([driver.tree.digest()]);
    driver.write(limit('/q', { countHard: 4, countSoft: 3, bytesHard: 2 ** 40, bytesSoft: 0 }));
    digests.add(driver.tree.digest());
    driver.write(limit('/q', { countHard: 4, countSoft: 3, bytesHard: 2 ** 40, bytesSoft: 1 }));
    digests.add(driver.tree.digest());
    expect(digests.size).toBe(3);
    driver.write(limit('/r', { countSoft: 0, bytesHard: 0 }));
    const cursor = driver.tree.beginSnapshot();
    const listed = usage(driver);
    const first = [cursor.next(40)].filter((chunk) => chunk !== null);
    driver.write(lift('/q'));
    driver.write(remove('/q/a/b'));
    const loaded = new TreeDriver(loadSnapshot(cursor, first));
    expect(usage(loaded)).toEqual(listed);
    audit(loaded);
    expect(loaded.create('/q/x').code).toBe(0);
    expect(loaded.create('/q/y').code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(loaded.write(data('/q', 6)).code).toBe(0);
    expect(usage(loaded, '/q')).toEqual([['/q', 4, 31]]);
    audit(loaded);
  });

  it('S60 have counts that match the tree after random writes', () => {
    for (let seed = 0; seed < 10; seed += 1) {
      const random = new SeededRandom(seed);
      const driver = new TreeDriver();
      const sessions = [driver.open(), driver.open()];
      const path = (): string => `/${random.pick(['a', 'b', 'ab'])}${random.pick(['', '/c', '/c/d', '/e'])}`;
      const part = (): unknown =>
        random.pick([create(path(), random.below(9)), data(path(), random.below(9)), remove(path()), data(path(), 0)]);
      for (let step = 0; step < 300; step += 1) {
        const choice = random.below(12);
        if (choice === 0) driver.write(limit(path(), { countHard: random.below(6), bytesHard: random.below(30) - 1 }));
        else if (choice === 1) driver.write(lift(path()));
        else if (choice === 2) driver.write({ type: 'delete', path: path(), version: null, subtree: true });
        else if (choice === 3) driver.create(path(), { parents: true, data: bytes(4) });
        else if (choice === 4) driver.create(path(), { kind: 'ephemeral', data: bytes(3) }, { sessionId: random.pick(sessions) });
        else if (choice === 5 && step % 50 === 5) {
          driver.expire(sessions.splice(0, 1)[0] ?? 0);
          sessions.push(driver.open());
        } else if (choice < 9) {
          driver.write({ type: 'multi', parts: [part(), part(), part()] as Extract<Operation, { type: 'multi' }>['parts'] });
        } else driver.write(part() as Operation);
        audit(driver);
      }
    }
  });
});
