import { TEST_LIMITS, TreeDriver, loadSnapshot } from '../testing/tree-driver';
import { Tree } from '../tree';

const MIB = 1024 * 1024;
const ZNODES = 6_000;
const BYTES = 10_000;
const LIMITS = { ...TEST_LIMITS, maxDataBytes: 20_000 };

const dataOf = (n: number): Uint8Array => new Uint8Array(BYTES).fill(n);

function thinned(): TreeDriver {
  const driver = new TreeDriver(new Tree(LIMITS));
  for (let n = 0; n < ZNODES; n += 1) driver.create(`/n${n}`, { data: dataOf(n) });
  for (let n = 0; n < ZNODES; n += 1) if (n % 3 !== 0) driver.write({ type: 'delete', path: `/n${n}`, version: null });
  return driver;
}

test('compaction makes fragmented space reusable for values of any length, even during writes and a snapshot', () => {
  const driver = thinned();
  const { tree } = driver;
  const before = tree.memory();
  expect(before.heldBytes).toBeGreaterThan(before.liveBytes + 35 * MIB);
  const cursor = tree.beginSnapshot();
  const atSnapshot = tree.digest();
  const chunks: Uint8Array[] = [];
  for (let n = 0; n < 300; n += 1) {
    tree.compact();
    if (n % 10 === 0) driver.write({ type: 'setData', path: `/n${n * 3}`, data: dataOf(n + 1).subarray(n), version: null });
    if (n % 10 === 5) driver.write({ type: 'delete', path: `/n${n * 3}`, version: null });
    if (n % 3 === 0) chunks.push(cursor.next(64 * 1024) ?? new Uint8Array(0));
  }
  const after = tree.memory();
  expect(after.heldBytes).toBeLessThan(after.liveBytes + 16 * MIB);
  expect(tree.recomputeDigest()).toBe(tree.digest());
  expect(tree.currentValue('/n6')?.data).toEqual(dataOf(6));
  expect(loadSnapshot(cursor, chunks, LIMITS, 64 * 1024).digest()).toBe(atSnapshot);
}, 60_000);

test('compaction moves nothing if there is little free space', () => {
  const driver = new TreeDriver(new Tree(LIMITS));
  for (let n = 0; n < 500; n += 1) driver.create(`/n${n}`, { data: dataOf(n) });
  const before = driver.tree.memory();
  driver.tree.compact();
  expect(driver.tree.memory()).toEqual(before);
});
