import { SeededRandom, startCpuTimer } from '@grove/test-kit';
import { ErrorCode, type CreateRequest, type MultiPart, type Operation, type Quota } from '@grove/wire';
import { utf8Bytes } from '../memory/utf8';
import { ReferenceTree } from '../testing/reference-tree';
import { loadSnapshot, TEST_LIMITS, TreeDriver } from '../testing/tree-driver';
import { limitsOf, limitsText, quotaZnodeOf } from './quota-znodes';

const NONE: Quota = { countHard: -1, countSoft: -1, bytesHard: -1, bytesSoft: -1 };
const LIMITS = '/zookeeper/quota/a/zookeeper_limits';
const STATS = '/zookeeper/quota/a/zookeeper_stats';

const create = (path: string, data = '', more: Partial<CreateRequest> = {}): CreateRequest => ({
  type: 'create',
  path,
  data: utf8Bytes(data),
  kind: 'persistent',
  sequential: false,
  ...more,
});
const withParents = (path: string, data = ''): CreateRequest => create(path, data, { parents: true });
const setData = (path: string, data: string, version: number | null = null) =>
  ({ type: 'setData', path, data: utf8Bytes(data), version }) as const;
const remove = (path: string, subtree = false) => ({ type: 'delete', path, version: null, subtree }) as const;
const multi = (...parts: MultiPart[]): Operation => ({ type: 'multi', parts });
const setQuota = (path: string, limits: Partial<Quota>): Operation => ({ type: 'setQuota', path, quota: { ...NONE, ...limits } });
const removeQuota = (path: string): Operation => ({ type: 'removeQuota', path });
const hard = (count: number): string => `count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=${count}`;

/** Returns a tree with /a and its child /a/b, which has 5 bytes of data. */
function populatedTree(): TreeDriver {
  const driver = new TreeDriver();
  for (const operation of [create('/a'), create('/a/b', '12345')]) expect(driver.write(operation).code).toBe(0);
  return driver;
}

function audit(driver: TreeDriver): void {
  expect(driver.tree.recomputeDigest()).toBe(driver.tree.digest());
}

/** Returns the path, hard count limit and znode count of each quota. */
function quotas(driver: TreeDriver): [string, number, number][] {
  const { result } = driver.read({ type: 'listQuotas', path: '/' });
  return result?.type === 'listQuotas' ? result.quotas.map(({ path, quota, count }) => [path, quota.countHard, count]) : [];
}

function textOf(driver: TreeDriver, path: string): string | null {
  const { result } = driver.read({ type: 'getData', path, watch: false });
  return result?.type === 'getData' ? String.fromCharCode(...result.data) : null;
}

test.each([
  [LIMITS, { kind: 'limits', path: '/a' }],
  ['/zookeeper/quota/a/b/zookeeper_stats', { kind: 'stats', path: '/a/b' }],
  ['/zookeeper/quota/zookeeper_limits', { kind: 'limits', path: '/' }],
  ['/zookeeper/quota/zookeeper/zookeeper_limits', null],
  ['/zookeeper/quota/zookeeper/a/zookeeper_limits', null],
  ['/zookeeper/quota/zookeepers/zookeeper_limits', { kind: 'limits', path: '/zookeepers' }],
  ['/zookeeper/quota/a', null],
  ['/zookeeper/quotaa/zookeeper_limits', null],
  ['/zookeeper/quota/azookeeper_limits', null],
  ['/zookeeper/quota/a/zookeeper_limits/b', null],
  ['/a/zookeeper/quota/a/zookeeper_limits', null],
])('classifies the path %s', (path, znode) => {
  const bytes = utf8Bytes(`.${path}.`);
  expect(quotaZnodeOf(bytes, 1, bytes.length - 1)).toEqual(znode);
});

test('a limits znode with more than 1 KiB of data sets no limits', () => {
  const bytes = utf8Bytes(`count=1,${' '.repeat(1024)}`);
  expect(limitsOf(bytes, 0, bytes.length)).toEqual(NONE);
});

test.each([
  ['count=5,bytes=10', { ...NONE, countSoft: 5, bytesSoft: 10 }],
  ['count=-1,bytes=-1=;byteHardLimit=7;countHardLimit=3', { ...NONE, bytesHard: 7, countHard: 3 }],
  ['count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=0', { ...NONE, countHard: 0 }],
  ['count=-7,bytes=3', { ...NONE, bytesSoft: 3 }],
  ['', NONE],
  ['count=many', NONE],
  ['count=9223372036854775807,bytes=9007199254740991', { ...NONE, bytesSoft: Number.MAX_SAFE_INTEGER }],
])('parses the limits %s and treats missing values as unlimited', (data, limits) => {
  const bytes = utf8Bytes(data);
  expect(limitsOf(bytes, 0, bytes.length)).toEqual(limits);
  const text = utf8Bytes(limitsText(limits));
  expect(limitsOf(text, 0, text.length)).toEqual(limits);
});

describe('quota znodes', () => {
  it('set, change and remove the quota in the same entry that creates, changes or deletes them', () => {
    const driver = populatedTree();
    driver.write(withParents(LIMITS, hard(2)));
    expect(quotas(driver)).toEqual([['/a', 2, 2]]);
    expect(driver.write(create('/a/c')).code).toBe(ErrorCode.QUOTAEXCEEDED);
    driver.write(setData(LIMITS, hard(3)));
    expect(driver.write(create('/a/c')).code).toBe(0);
    audit(driver);
    driver.write(remove(LIMITS));
    expect(quotas(driver)).toEqual([]);
    expect(driver.write(create('/a/d')).code).toBe(0);
    audit(driver);
  });

  it('restore the stats data that a client wrote if a multi creates the limits znode, performs a read and then fails', () => {
    const driver = populatedTree();
    driver.write(withParents(STATS, 'my own'));
    const failed = multi(create(LIMITS, hard(9)), { type: 'getData', path: STATS }, remove('/none'));
    expect(driver.write(failed).code).toBe(ErrorCode.NONODE);
    audit(driver);
    const read = driver.write(multi({ type: 'getData', path: STATS })).answer?.result;
    expect(read).toMatchObject({ results: [{ result: { data: utf8Bytes('my own') } }] });
    expect(driver.write(multi(create(LIMITS, hard(9)), { type: 'getData', path: STATS })).code).toBe(0);
    audit(driver);
  });

  it('are treated as ordinary znodes if their path exceeds 4,096 bytes, and such paths are checked quickly', () => {
    const driver = populatedTree();
    const long = `/zookeeper/quota/${'x'.repeat(300_000)}${'/zookeeper_stats'.repeat(99)}/y`;
    const cpuMs = startCpuTimer();
    expect(driver.write(withParents(long)).code).toBe(0);
    // This time limit catches code that decodes the entire path once per component, which would take seconds.
    expect(cpuMs()).toBeLessThan(1_000);
    const name = 'n'.repeat(4096);
    driver.write(create(`/${name}`));
    expect(driver.write({ type: 'setQuota', path: `/${name}`, quota: { ...NONE, countHard: 5 } }).code).toBe(ErrorCode.BADARGUMENTS);
    driver.write(withParents(`/zookeeper/quota/${name}/zookeeper_limits`, hard(1)));
    expect(quotas(driver)).toEqual([]);
    audit(driver);
  });

  it('do not change the quota if the write fails', () => {
    const driver = populatedTree();
    driver.write(withParents(LIMITS, hard(2)));
    expect(driver.write(setData(LIMITS, hard(9), 7)).code).toBe(ErrorCode.BADVERSION);
    expect(driver.write(create(LIMITS, hard(9))).code).toBe(ErrorCode.NODEEXISTS);
    expect(driver.write({ ...remove(LIMITS), version: 7 }).code).toBe(ErrorCode.BADVERSION);
    expect(quotas(driver)).toEqual([['/a', 2, 2]]);
  });

  it('take effect for later parts of a multi and are rolled back with it', () => {
    const driver = populatedTree();
    expect(driver.write(multi(withParents(LIMITS, hard(3)), create('/a/c'), create('/a/d'))).code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(quotas(driver)).toEqual([]);
    expect(driver.write(multi(withParents(LIMITS, hard(3)), create('/a/c'))).code).toBe(0);
    const failing: MultiPart[][] = [
      [setData(LIMITS, hard(9)), create('/a/d')],
      [remove(LIMITS), create('/a/d'), withParents('/zookeeper/quota/a/b/zookeeper_limits', hard(1))],
      [remove('/zookeeper/quota/a', true), create('/a/d'), withParents(LIMITS, hard(8)), setData(LIMITS, hard(7))],
    ];
    for (const parts of failing) {
      expect(driver.write(multi(...parts, remove('/none'))).code).toBe(ErrorCode.NONODE);
      expect(quotas(driver)).toEqual([['/a', 3, 3]]);
      audit(driver);
    }
    expect(driver.write(create('/a/d')).code).toBe(ErrorCode.QUOTAEXCEEDED);
    expect(textOf(driver, LIMITS)).toBe(hard(3));
    expect(driver.write(multi(setData(LIMITS, hard(4)), create('/a/d'), remove(LIMITS))).code).toBe(0);
    expect(quotas(driver)).toEqual([]);
    audit(driver);
  });

  it('remove the quota when deleted with a subtree, with a session or by TTL', () => {
    const driver = populatedTree();
    const sessionId = driver.open();
    driver.write(withParents(LIMITS, hard(2)));
    driver.write(remove('/zookeeper/quota/a', true));
    expect(quotas(driver)).toEqual([]);
    driver.write(create('/zookeeper/quota/a'));
    driver.write(create(LIMITS, hard(2), { kind: 'ephemeral' }), { sessionId });
    expect(quotas(driver)).toEqual([['/a', 2, 2]]);
    driver.expire(sessionId);
    expect(quotas(driver)).toEqual([]);
    driver.write(create(LIMITS, hard(2), { kind: 'ttl', ttlMs: 10 }));
    expect(quotas(driver)).toEqual([['/a', 2, 2]]);
    driver.timeMs += 1_000;
    driver.reap(driver.reapable());
    expect(quotas(driver)).toEqual([]);
    audit(driver);
  });

  it('keep the stats data current without changing a version or timestamp or triggering a watch', () => {
    const driver = populatedTree();
    driver.write(withParents(LIMITS, hard(9)));
    driver.write(create(STATS, 'count=0,bytes=0'));
    expect(textOf(driver, STATS)).toBe('count=2,bytes=5');
    const changes = driver.changes().length;
    const { zxid } = driver.write(create('/a/c', '12'));
    expect(textOf(driver, STATS)).toBe('count=3,bytes=7');
    expect(driver.changes().length).toBe(changes + 1);
    const stat = driver.read({ type: 'exists', path: STATS, watch: false }).result;
    expect(stat).toMatchObject({ stat: { version: 0, mzxid: zxid - 1, dataLength: 15 } });
    driver.write(setData(STATS, 'count=77,bytes=77'));
    expect(textOf(driver, STATS)).toBe('count=3,bytes=7');
    audit(driver);
    driver.write(multi(create('/a/d', '123'), remove('/none')));
    expect(textOf(driver, STATS)).toBe('count=3,bytes=7');
    const read = driver.write(multi(create('/a/d', '123'), { type: 'getData', path: STATS })).answer?.result;
    expect(read).toMatchObject({ results: [{ code: 0 }, { result: { data: utf8Bytes('count=4,bytes=10') } }] });
    driver.write(setData('/a/d', '1'));
    driver.write(remove('/a', true));
    expect(textOf(driver, STATS)).toBe('count=0,bytes=0');
    driver.write(setData(LIMITS, 'nothing'));
    driver.write(create('/a'));
    expect(textOf(driver, STATS)).toBe('count=1,bytes=0');
    audit(driver);
    driver.write(remove(LIMITS));
    driver.write(setData(STATS, 'mine'));
    expect(textOf(driver, STATS)).toBe('mine');
    audit(driver);
  });

  it('cannot be created above or below another quota, or as an implicit parent', () => {
    const driver = populatedTree();
    driver.write(withParents('/zookeeper/quota/a/b/zookeeper_limits', hard(9)));
    const limitsOn = (path: string): string => `/zookeeper/quota${path}/zookeeper_limits`;
    for (const path of [limitsOn('/a'), limitsOn('/a/b/c'), limitsOn(''), `${limitsOn('/x')}/y`, `${limitsOn('/x')}/y/zookeeper_limits`]) {
      expect(driver.write(withParents(path, hard(1))).code).toBe(ErrorCode.BADARGUMENTS);
    }
    const sequential = driver.write(create('/zookeeper/quota/a/zookeeper_limits', hard(1), { sequential: true }));
    expect(sequential.code).toBe(0);
    expect(quotas(driver)).toEqual([['/a/b', 9, 1]]);
    audit(driver);
  });

  it('may exist before their subtree, and have no effect for paths under /zookeeper', () => {
    const driver = populatedTree();
    expect(driver.write(withParents('/zookeeper/quota/later/zookeeper_limits', hard(1))).code).toBe(0);
    expect(driver.write(withParents('/zookeeper/quota/zookeeper/quota/zookeeper_limits', hard(1))).code).toBe(0);
    expect(quotas(driver)).toEqual([['/later', 1, 0]]);
    expect(driver.write(create('/later')).code).toBe(0);
    expect(driver.write(create('/later/a')).code).toBe(ErrorCode.QUOTAEXCEEDED);
  });
});

describe('setQuota and removeQuota', () => {
  it('create, change and delete the same quota znodes as direct writes', () => {
    const driver = populatedTree();
    const before = driver.tree.znodeCount;
    expect(driver.write(setQuota('/a/b', { countHard: 3, bytesSoft: 7 })).code).toBe(0);
    const [limits, stats] = ['/zookeeper/quota/a/b/zookeeper_limits', '/zookeeper/quota/a/b/zookeeper_stats'];
    expect(textOf(driver, limits)).toBe('count=-1,bytes=7=;byteHardLimit=-1;countHardLimit=3');
    expect(textOf(driver, stats)).toBe('count=1,bytes=5');
    driver.write(setQuota('/a/b', { countHard: 4 }));
    expect(textOf(driver, limits)).toBe(hard(4));
    driver.write(setData(limits, hard(6)));
    expect(quotas(driver)).toEqual([['/a/b', 6, 1]]);
    expect(driver.changes().map(({ kind, path }) => `${kind} ${path}`)).toEqual([
      'created /a',
      'created /a/b',
      'created /zookeeper/quota/a',
      'created /zookeeper/quota/a/b',
      `created ${limits}`,
      `created ${stats}`,
      `dataChanged ${limits}`,
      `dataChanged ${limits}`,
    ]);
    audit(driver);
    expect(driver.write(removeQuota('/a/b')).code).toBe(0);
    expect(driver.tree.znodeCount).toBe(before);
    expect(quotas(driver)).toEqual([]);
    audit(driver);
  });

  it('leave znodes created by clients in place', () => {
    const driver = populatedTree();
    driver.write(setQuota('/a', { countHard: 3 }));
    driver.write(create('/zookeeper/quota/a/mine'));
    driver.write(create(`${LIMITS}/mine`));
    expect(driver.write(removeQuota('/a')).code).toBe(ErrorCode.BADARGUMENTS);
    driver.write(remove(`${LIMITS}/mine`));
    expect(driver.write(removeQuota('/a')).code).toBe(0);
    expect(driver.read({ type: 'getChildren', path: '/zookeeper/quota/a', watch: false }).result).toMatchObject({ children: ['mine'] });
    audit(driver);
  });

  it('are rejected if the quota znodes cannot be created', () => {
    const driver = populatedTree();
    const sessionId = driver.open();
    driver.write(create('/zookeeper/quota/a', '', { kind: 'ephemeral' }), { sessionId });
    expect(driver.write(setQuota('/a', { countHard: 3 })).code).toBe(ErrorCode.BADARGUMENTS);
    const deep = '/d'.repeat(101);
    driver.write(withParents('/d'.repeat(100)));
    driver.write(withParents(deep));
    expect(driver.write(setQuota(deep, { countHard: 3 })).code).toBe(ErrorCode.BADARGUMENTS);
    driver.write(create('/zookeeper_limits'));
    expect(driver.write(setQuota('/zookeeper_limits', { countHard: 3 })).code).toBe(ErrorCode.BADARGUMENTS);
    expect(quotas(driver)).toEqual([]);
    audit(driver);
  });

  it('create znodes with the ACL of /zookeeper/quota, and need no permission on its descendants', () => {
    const driver = populatedTree();
    const acl = [{ rights: 16 + 4, identity: { scheme: 'world', id: 'anyone' } }];
    driver.write({ type: 'setAcl', path: '/zookeeper/quota', acl, aversion: null });
    expect(driver.write(setQuota('/a', { countHard: 3 })).code).toBe(0);
    expect(driver.write(setData(LIMITS, hard(9))).code).toBe(ErrorCode.NOAUTH);
    expect(driver.write(setQuota('/a', { countHard: 4 })).code).toBe(0);
    audit(driver);
  });
});

/** Returns a random quota operation or a direct write to a quota znode. */
function operation(random: SeededRandom): Operation {
  const top = (): string => random.pick(['/a', '/a/b', '/c', '/']);
  const znode = (): string =>
    `/zookeeper/quota${top()}/${random.pick(['zookeeper_limits', 'zookeeper_limits', 'zookeeper_stats', 'x'])}`.replace('//', '/');
  const text = (): string => random.pick([hard(random.below(7)), `count=1,bytes=${random.below(40)}`, 'byteHardLimit=12', '', 'what?']);
  const path = (): string => `${random.pick(['/a', '/a/b', '/c'])}${random.pick(['', '/d', '/e'])}`;
  const part = (): MultiPart => {
    const roll = random.below(12);
    if (roll < 2) return withParents(path(), 'x'.repeat(random.below(9)));
    if (roll < 3) return setData(path(), 'x'.repeat(random.below(9)));
    if (roll < 4) return remove(path(), true);
    if (roll < 7) return withParents(znode(), text());
    if (roll < 9) return setData(znode(), text());
    if (roll < 10) return remove(random.below(3) === 0 ? `/zookeeper/quota${random.pick(['/a', '/c'])}` : znode(), true);
    return { type: 'getData', path: znode() };
  };
  const operationRoll = random.below(10);
  if (operationRoll < 2) return setQuota(top(), { countHard: random.below(7), bytesHard: random.below(40) });
  if (operationRoll < 3) return removeQuota(top());
  if (operationRoll < 6) return multi(...Array.from({ length: 1 + random.below(4) }, part));
  const alone = part();
  return alone.type === 'create' || alone.type === 'setData' || alone.type === 'delete' ? alone : multi(alone);
}

test('S60 responses, changes, quotas and znodes match the reference model, including after a snapshot', () => {
  const codes = new Set<number>();
  for (let seed = 0; seed < 12; seed += 1) {
    const random = new SeededRandom(seed);
    const driver = new TreeDriver();
    const reference = new ReferenceTree(TEST_LIMITS.maxDataBytes);
    let replica: TreeDriver | null = null;
    for (let step = 0; step < 200; step += 1) {
      const request = operation(random);
      const { code, answer } = driver.write(request);
      const write = { sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, operation: request };
      const expected = reference.write(driver.zxid, driver.timeMs, write);
      expect({ zxid: answer?.zxid, code, result: answer?.result }).toEqual(expected);
      codes.add(code);
      expect(driver.read({ type: 'listQuotas', path: '' }).result).toEqual(reference.read({ type: 'listQuotas', path: '' }, 0).result);
      if (step === 100) replica = new TreeDriver(loadSnapshot(driver.tree.beginSnapshot()));
      else if (replica !== null) {
        replica.timeMs = driver.timeMs - 1;
        replica.write(request);
      }
      if (step % 10 === 0) audit(driver);
    }
    for (const path of reference.znodes.keys()) {
      const read = { type: 'getData', path, watch: false } as const;
      expect(driver.read(read).result).toEqual(reference.read(read, 0).result);
    }
    expect(driver.changes()).toEqual(reference.changes.map(({ zxid, ordinal, kind, path }) => ({ zxid, ordinal, kind, path })));
    expect(replica?.tree.digest()).toBe(driver.tree.digest());
  }
  for (const code of [0, ErrorCode.QUOTAEXCEEDED, ErrorCode.BADARGUMENTS, ErrorCode.NONODE, ErrorCode.NODEEXISTS])
    expect(codes).toContain(code);
});
