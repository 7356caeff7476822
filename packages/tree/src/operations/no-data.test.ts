import { ErrorCode, type MultiPart, type Operation } from '@grove/wire';
import { createHash } from 'node:crypto';
import { Feature } from '../feature-level';
import { utf8Bytes } from '../memory/utf8';
import { SnapshotFormat } from '../snapshot/snapshot-format';
import { TEST_LIMITS, TreeDriver, loadSnapshot } from '../testing/tree-driver';
import { Tree } from '../tree';
import type { ChangeValues } from '../types';

const EMPTY = new Uint8Array(0);
const create = (path: string, noData: boolean) =>
  ({ type: 'create', path, data: EMPTY, kind: 'persistent', sequential: false, ...(noData && { noData }) }) as const;
const set = (path: string, noData: boolean, data: Uint8Array = EMPTY) =>
  ({ type: 'setData', path, data, version: null, ...(noData && { noData }) }) as const;

function driverAt(level: number, limits = TEST_LIMITS): TreeDriver {
  const driver = new TreeDriver(new Tree(limits));
  if (level > 0) driver.raiseFeatureLevel(level);
  return driver;
}

/** Reads a znode and returns its data length, or 'none' for null data. */
function dataOf(driver: TreeDriver, path: string): 'none' | number {
  const { result } = driver.read({ type: 'getData', path, watch: false });
  if (result?.type !== 'getData') throw new Error(`no data of ${path}`);
  expect(result.stat.dataLength).toBe(result.data.length);
  return result.noData === true ? 'none' : result.data.length;
}

function audit({ tree }: TreeDriver): void {
  expect(tree.recomputeDigest()).toBe(tree.digest());
}

describe('null data', () => {
  it('is distinct from empty data in every write, every read and the digest', () => {
    const driver = driverAt(Feature.absentData);
    expect(driver.write(create('/none', true)).code).toBe(0);
    expect(driver.write(create('/empty', false)).code).toBe(0);
    expect([dataOf(driver, '/none'), dataOf(driver, '/empty')]).toEqual(['none', 0]);
    const before = driver.tree.digest();
    audit(driver);

    const { result } = driver.read({ type: 'getChildren', path: '/', watch: false, withData: true });
    const entries = result?.type === 'getChildren' ? (result.entries ?? []) : [];
    expect(entries.map(({ name, noData }) => [name, noData])).toEqual([
      ['empty', undefined],
      ['none', true],
      ['zookeeper', undefined],
    ]);
    const parts = [{ type: 'getData', path: '/none' } as const, { type: 'getData', path: '/empty' } as const];
    for (const response of [driver.read({ type: 'multiRead', parts }), driver.write({ type: 'multi', parts }).answer]) {
      const read = response?.result;
      expect(read?.type === 'multiRead' || read?.type === 'multi' ? read.results : []).toEqual([
        { code: 0, result: expect.objectContaining({ type: 'getData', data: EMPTY, noData: true }) as unknown },
        { code: 0, result: { type: 'getData', data: EMPTY, stat: expect.anything() as unknown } },
      ]);
    }

    expect(driver.write(set('/none', false)).answer?.result).toMatchObject({ stat: { version: 1, dataLength: 0 } });
    expect(driver.write(set('/empty', true)).answer?.result).toMatchObject({ stat: { version: 1, dataLength: 0 } });
    expect([dataOf(driver, '/none'), dataOf(driver, '/empty')]).toEqual([0, 'none']);
    expect(driver.tree.digest()).not.toBe(before);
    driver.write(set('/empty', false, utf8Bytes('x')));
    expect(dataOf(driver, '/empty')).toBe(1);
    audit(driver);
  });

  it('gives a different digest than empty data', () => {
    const [one, other] = [driverAt(Feature.absentData), driverAt(Feature.absentData)];
    one.write(create('/a', true));
    other.write(create('/a', false));
    expect(one.tree.digest()).not.toBe(other.tree.digest());
  });

  it('is BADARGUMENTS if the request also contains data', () => {
    const driver = driverAt(Feature.absentData);
    driver.write(create('/a', true));
    expect(driver.write({ ...create('/b', true), data: utf8Bytes('x') }).code).toBe(ErrorCode.BADARGUMENTS);
    expect(driver.write(set('/a', true, utf8Bytes('x'))).code).toBe(ErrorCode.BADARGUMENTS);
    expect(dataOf(driver, '/a')).toBe('none');
  });

  it('is not used for implicit parents, reserved znodes or quota znodes', () => {
    const driver = driverAt(Feature.absentData);
    driver.write({ ...create('/a/b', true), parents: true });
    driver.write({ type: 'setQuota', path: '/a', quota: { countHard: 5, countSoft: -1, bytesHard: -1, bytesSoft: -1 } });
    expect([dataOf(driver, '/a/b'), dataOf(driver, '/a')]).toEqual(['none', 0]);
    for (const path of ['/', '/zookeeper', '/zookeeper/config', '/zookeeper/quota', '/zookeeper/quota/a']) {
      expect(dataOf(driver, path)).toBe(0);
    }
    // If a quota's limits znode has null data, no limits apply. Data written to the stats znode is overwritten with the actual usage.
    driver.write(set('/zookeeper/quota/a/zookeeper_limits', true));
    driver.write(set('/zookeeper/quota/a/zookeeper_stats', true));
    expect(dataOf(driver, '/zookeeper/quota/a/zookeeper_stats')).toBe('count=2,bytes=0'.length);
    audit(driver);
  });

  it('is restored when a multi fails', () => {
    const driver = driverAt(Feature.absentData);
    driver.write(create('/none', true));
    driver.write(create('/empty', false));
    driver.write(create('/gone', true));
    const digest = driver.tree.digest();
    const parts: MultiPart[] = [
      set('/none', false, utf8Bytes('x')),
      set('/none', false),
      set('/empty', true),
      create('/new', true),
      { type: 'delete', path: '/gone', version: null },
      { type: 'check', path: '/missing', version: null },
    ];
    expect(driver.write({ type: 'multi', parts }).code).toBe(ErrorCode.NONODE);
    expect(['/none', '/empty', '/gone'].map((path) => dataOf(driver, path))).toEqual(['none', 0, 'none']);
    expect(driver.write({ type: 'multi', parts: parts.slice(0, -1) }).code).toBe(0);
    expect(['/none', '/empty', '/new'].map((path) => dataOf(driver, path))).toEqual([0, 'none', 'none']);
    expect(driver.tree.digest()).not.toBe(digest);
    audit(driver);
  });

  it('appears in events, as new and as previous data', () => {
    const driver = driverAt(Feature.absentData, { ...TEST_LIMITS, valueHistoryMaxBytes: 1 << 20 });
    driver.tree.keepValues();
    const start = driver.tree.history.nextPosition;
    driver.write(create('/a', true));
    driver.write(set('/a', false));
    driver.write({ type: 'multi', parts: [set('/a', true), { type: 'delete', path: '/a', version: null }] });
    const shown = ({ data, noData, previousData, noPreviousData }: ChangeValues): unknown[] => [
      data === null ? null : noData ? 'none' : data.length,
      previousData === null ? null : noPreviousData ? 'none' : previousData.length,
    ];
    const values = [0, 1, 2, 3].map((at) => driver.tree.valuesAt(start + at));
    expect(values.map((value) => value && shown(value))).toEqual([
      ['none', null],
      [0, 'none'],
      ['none', 0],
      [null, 'none'],
    ]);
    driver.write(create('/now', true));
    expect(driver.tree.currentValue('/now')).toMatchObject({ data: EMPTY, noData: true });
    expect(driver.tree.currentValue('/')).toMatchObject({ data: EMPTY, noData: false });
  });
});

describe('by feature level', () => {
  /** Requests for features that the first release does not support. */
  const OPERATIONS: readonly Operation[] = [
    create('/none', true),
    create('/empty', false),
    { ...create('/both', true), data: utf8Bytes('data') },
    set('/empty', true),
    { type: 'multi', parts: [create('/m', true), set('/both', true, utf8Bytes('other')), { type: 'getData', path: '/m' }] },
    { ...create('/sealed', false), acl: [{ rights: 0, identity: { scheme: 'world', id: 'anyone' } }] },
    { ...create('/listed', false), acl: [{ rights: 1, identity: { scheme: 'world', id: 'anyone' } }] },
  ];

  function written(level: number): { driver: TreeDriver; codes: number[]; digest: string; chunks: Uint8Array[] } {
    const driver = driverAt(level);
    const session = driver.open();
    const codes = OPERATIONS.map((operation, n) => driver.write(operation, { sessionId: session, generation: 1, sequence: n + 1 }).code);
    const cursor = driver.tree.beginSnapshot();
    const chunks: Uint8Array[] = [];
    for (let chunk = cursor.next(500); chunk !== null; chunk = cursor.next(500)) chunks.push(chunk);
    return { driver, codes, digest: driver.tree.digest(), chunks };
  }

  it('below the required feature level, responses, state and snapshot are byte-identical to those of the first release', () => {
    const { driver, codes, digest, chunks } = written(0);
    expect(codes).toEqual([0, 0, 0, 0, 0, ErrorCode.INVALIDACL, 0]);
    expect(dataOf(driver, '/none')).toBe(0);
    expect(dataOf(driver, '/both')).toBe(5);
    // The expected state checksum and snapshot hash were recorded with the first release of Grove.
    expect([digest, createHash('sha256').update(Buffer.concat(chunks)).digest('hex')]).toEqual([
      '015ab63f33fd3c91',
      '7fbb4f4652e30fa3e6db681cf0de10e03cdaf14209718a5a7e08eff4cbd4d2a8',
    ]);
  });

  it('at the required feature level, snapshots preserve null data, and both snapshot formats can be loaded', () => {
    for (const [level, format] of [
      [0, SnapshotFormat.first],
      [1, SnapshotFormat.first],
      [Feature.absentData, SnapshotFormat.absentData],
    ] as const) {
      const { driver, chunks, digest } = written(level);
      expect([chunks[0]?.[0], chunks[0]?.[1]]).toEqual([1, format]);
      const loaded = new TreeDriver(loadSnapshot(driver.tree.beginSnapshot()));
      expect(loaded.tree.digest()).toBe(digest);
      expect(['/none', '/empty', '/'].map((path) => dataOf(loaded, path))).toEqual(
        level < Feature.absentData ? [0, 0, 0] : ['none', 'none', 0],
      );
      audit(loaded);
    }
  });

  it('a znode stored with empty data before the feature level was raised keeps empty data', () => {
    const driver = driverAt(0);
    driver.write(create('/a', true));
    driver.raiseFeatureLevel(Feature.absentData);
    expect(dataOf(driver, '/a')).toBe(0);
    driver.write(create('/b', true));
    expect(dataOf(driver, '/b')).toBe('none');
  });
});
