import { encodeOperation, EntryKind, ErrorCode, RESPONSE_DROPPED, type Operation } from '@grove/wire';
import { Feature } from '../feature-level';
import { loadSnapshot, TEST_LIMITS, TreeDriver, type Applied } from '../testing/tree-driver';
import { Tree } from '../tree';
import { DigestSum, ItemHasher } from './digest';
import { REQUEST_ID_KEPT_MS, REQUEST_ID_KEPT_MS_MIN, REQUEST_IDS_MAX } from './request-id-limits';
import { REQUEST_ID_BYTES_MAX, RequestIds } from './request-ids';

const idOf = (n: number): Uint8Array => new Uint8Array(Int32Array.of(n, n * 3, 7, ~n).buffer);
const sequential: Operation = { type: 'create', path: '/s-', data: new Uint8Array(0), kind: 'persistent', sequential: true };

function audit(driver: TreeDriver): void {
  expect(driver.tree.recomputeDigest()).toBe(driver.tree.digest());
}

/** Asserts that a retry returned the original response. */
function expectRepeat(again: Applied, first: Applied): void {
  expect(again.repeated).toBe(true);
  expect([again.code, again.bytes]).toEqual([first.code, first.bytes]);
}

describe('request IDs', () => {
  it('make a retried write idempotent, with and without a session', () => {
    const driver = new TreeDriver();
    const sessionId = driver.open();
    for (const [n, fields] of [{}, { sessionId }].entries()) {
      const first = driver.write(sequential, { ...fields, requestId: idOf(n) });
      const znodes = driver.tree.znodeCount;
      driver.write({ type: 'setData', path: '/', data: new Uint8Array(9), version: null });
      expectRepeat(driver.write(sequential, { ...fields, requestId: idOf(n) }), first);
      expect(driver.tree.znodeCount).toBe(znodes);
      expect(driver.write(sequential, fields).repeated).toBe(false);
      expect(driver.write(sequential, { ...fields, requestId: idOf(n + 10) }).answer?.result).not.toEqual(first.answer?.result);
    }
    audit(driver);
  });

  it('also deduplicate a failed write, a multi, and a close whose session no longer exists', () => {
    const driver = new TreeDriver();
    const remove: Operation = { type: 'delete', path: '/late', version: null };
    const failed = driver.write(remove, { requestId: idOf(1) });
    expect(failed.code).toBe(ErrorCode.NONODE);
    driver.create('/late');
    expectRepeat(driver.write(remove, { requestId: idOf(1) }), failed);
    const multi: Operation = { type: 'multi', parts: [{ type: 'delete', path: '/late', version: null }] };
    const done = driver.write(multi, { requestId: idOf(2) });
    expect(done.code).toBe(0);
    expectRepeat(driver.write(multi, { requestId: idOf(2) }), done);
    const sessionId = driver.open();
    const closed = driver.write({ type: 'close' }, { sessionId, requestId: idOf(3) });
    expect(closed.code).toBe(0);
    expectRepeat(driver.write({ type: 'close' }, { sessionId, requestId: idOf(3) }), closed);
    expect(driver.write({ type: 'close' }, { sessionId, requestId: idOf(4) }).code).toBe(ErrorCode.SESSIONEXPIRED);
    audit(driver);
  });

  it('do not return a stored response to a caller with different or no credentials', () => {
    const driver = new TreeDriver();
    const alice = ['ip:10.0.0.1', 'digest:alice:aGFzaA=='];
    driver.create('/secret', { data: new Uint8Array(5), acl: [{ rights: 31, identity: { scheme: 'digest', id: 'alice:aGFzaA==' } }] });
    const multi: Operation = { type: 'multi', parts: [{ type: 'getData', path: '/secret' }] };
    const first = driver.write(multi, { requestId: idOf(1), caller: alice });
    expect(first.code).toBe(0);
    for (const caller of [[], ['ip:10.0.0.1'], ['digest:mallory:aGFzaA==']]) {
      const response = driver.write(multi, { requestId: idOf(1), caller });
      expect([response.code, response.repeated, response.answer?.result]).toEqual([ErrorCode.BADARGUMENTS, false, null]);
    }
    // A retry through another replica may come from a different address.
    expectRepeat(driver.write(multi, { requestId: idOf(1), caller: ['ip:192.168.0.7', 'digest:alice:aGFzaA=='] }), first);
    audit(driver);
  });

  it('return BADARGUMENTS if reused for another operation or session, and keep the original record', () => {
    const driver = new TreeDriver();
    const sessionId = driver.open();
    const first = driver.write(sequential, { requestId: idOf(1) });
    const before = driver.tree.znodeCount;
    expect(driver.write({ ...sequential, path: '/t-' }, { requestId: idOf(1) }).code).toBe(ErrorCode.BADARGUMENTS);
    expect(driver.write(sequential, { sessionId, requestId: idOf(1) }).code).toBe(ErrorCode.BADARGUMENTS);
    expect(driver.write(sequential, { requestId: idOf(1).subarray(1) }).code).toBe(ErrorCode.BADARGUMENTS);
    expect(driver.tree.znodeCount).toBe(before);
    expectRepeat(driver.write(sequential, { requestId: idOf(1) }), first);
    audit(driver);
  });

  it('are not recorded for a write rejected at admission', () => {
    const driver = new TreeDriver();
    const operation = encodeOperation(sequential);
    const refused = driver.entry(EntryKind.noop, operation, { requestId: idOf(1), refusalCode: -127 });
    expect(refused.repeated).toBe(false);
    expect(driver.write(sequential, { requestId: idOf(1) }).code).toBe(0);
  });

  it('expire by log time, to the millisecond', () => {
    const driver = new TreeDriver();
    const first = driver.write(sequential, { requestId: idOf(1) });
    const { timeMs } = driver;
    driver.timeMs = timeMs + REQUEST_ID_KEPT_MS - 2;
    expectRepeat(driver.write(sequential, { requestId: idOf(1) }), first);
    const kept = driver.tree.digest();
    driver.timeMs = timeMs + REQUEST_ID_KEPT_MS - 1;
    const again = driver.write(sequential, { requestId: idOf(1) });
    expect(again.repeated).toBe(false);
    expect(again.zxid).toBe(again.answer?.zxid);
    expect(driver.tree.digest()).not.toBe(kept);
    audit(driver);
  });

  it('are limited by count and size, evicting the oldest first', () => {
    const sum = new DigestSum();
    const ids = new RequestIds(
      sum,
      new ItemHasher(),
      () => false,
      () => false,
    );
    const hash = { low: 1, high: 2 };
    const response = new Int32Array(1);
    for (let n = 0; n < REQUEST_IDS_MAX + 2000; n += 1) ids.append(0, idOf(n), hash, 0, response, 4);
    expect(ids.count).toBe(REQUEST_IDS_MAX);
    expect([ids.find(idOf(1999)), ids.find(idOf(2000)), ids.find(idOf(REQUEST_IDS_MAX + 1999))]).toEqual([false, true, true]);
    const large = new Int32Array(1024 * 1024);
    for (let n = 0; n < 40; n += 1) ids.append(0, idOf(-1 - n), hash, 0, large, large.byteLength);
    expect(ids.heldBytes).toBeLessThanOrEqual(REQUEST_ID_BYTES_MAX);
    expect(ids.count).toBe(15);
    expect([ids.find(idOf(-25)), ids.find(idOf(-26))]).toEqual([false, true]);
    const audited = new DigestSum();
    ids.auditInto(audited, new ItemHasher());
    expect([audited.low, audited.high]).toEqual([sum.low, sum.high]);
    ids.prune(REQUEST_ID_KEPT_MS);
    expect([ids.count, ids.heldBytes, sum.low, sum.high]).toEqual([0, 0, 0, 0]);
  });

  describe('from feature level 8', () => {
    const readLarge: Operation = { type: 'multi', parts: [{ type: 'getData', path: '/large' }] };
    const limits = { ...TEST_LIMITS, maxDataBytes: 1_000_000 };
    function begin(): TreeDriver {
      const driver = new TreeDriver(new Tree(limits));
      driver.raiseFeatureLevel(Feature.minimumRetention);
      driver.write({ type: 'create', path: '/large', data: new Uint8Array(1_000_000), kind: 'persistent', sequential: false });
      return driver;
    }

    it('outlast the large responses of other writes, which are dropped instead', () => {
      const driver = begin();
      const first = driver.write(sequential, { requestId: idOf(0) });
      for (let n = 1; n <= 70; n += 1) driver.write(readLarge, { requestId: idOf(n) });
      expect(loadSnapshot(driver.tree.beginSnapshot(), [], limits).digest()).toBe(driver.tree.digest());
      expect(driver.write(sequential, { requestId: idOf(0) })).toMatchObject({ repeated: true, answer: first.answer });
      expect(driver.write(readLarge, { requestId: idOf(1) }).answer).toMatchObject({
        code: ErrorCode.OUTCOMEUNKNOWN,
        message: RESPONSE_DROPPED,
      });
      expect(driver.write(readLarge, { requestId: idOf(70) })).toMatchObject({
        repeated: true,
        answer: { code: 0, result: { type: 'multi' } },
      });
      expect(driver.write(sequential, { requestId: idOf(70) }).answer?.code).toBe(ErrorCode.BADARGUMENTS);
      audit(driver);
    });

    it('are retained for the minimum time, however many follow', () => {
      const ids = new RequestIds(
        new DigestSum(),
        new ItemHasher(),
        () => true,
        () => true,
      );
      const total = 3 * REQUEST_IDS_MAX;
      for (let n = 0; n < total; n += 1) ids.append(0, idOf(n), { low: 1, high: 2 }, 0, new Int32Array(1), 4);
      ids.prune(REQUEST_ID_KEPT_MS_MIN - 1);
      expect([ids.count, ids.find(idOf(0))]).toEqual([total, true]);
      ids.prune(REQUEST_ID_KEPT_MS_MIN);
      expect([ids.count, ids.find(idOf(0)), ids.find(idOf(total - REQUEST_IDS_MAX))]).toEqual([REQUEST_IDS_MAX, false, true]);
    });
  });

  it('S50 are part of the digest and of a snapshot taken during insertions and evictions', () => {
    const driver = new TreeDriver();
    const firsts = Array.from({ length: 1500 }, (_, n) => driver.write(sequential, { requestId: idOf(n) }));
    const cursor = driver.tree.beginSnapshot();
    const digest = driver.tree.digest();
    const head = [cursor.next(100), cursor.next(100)].filter((chunk) => chunk !== null);
    const { timeMs } = driver;
    driver.timeMs += REQUEST_ID_KEPT_MS - 500;
    for (let n = 2000; n < 2100; n += 1) driver.write(sequential, { requestId: idOf(n) });
    audit(driver);
    const loaded = new TreeDriver(loadSnapshot(cursor, head));
    expect(loaded.tree.digest()).toBe(digest);
    audit(loaded);
    loaded.timeMs = timeMs;
    firsts.forEach((first, n) => n % 100 === 0 && expectRepeat(loaded.write(sequential, { requestId: idOf(n) }), first));
    expect(loaded.write(sequential, { requestId: idOf(2000) }).repeated).toBe(false);
    audit(loaded);
  });
});
