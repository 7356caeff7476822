import { Feature } from './feature-level';
import { ItemHasher, ItemSeed, digestText } from './state/digest';
import { TreeDriver, loadSnapshot } from './testing/tree-driver';

const data = Uint8Array.from({ length: 103 }, (_, n) => n * 7);

function beforeUpgrade(): TreeDriver {
  const driver = new TreeDriver();
  driver.raiseFeatureLevel(Feature.stripedHash - 1);
  driver.create('/old', { data });
  return driver;
}

test('below the feature level, the digest is that of earlier versions', () => {
  expect(beforeUpgrade().tree.digest()).toBe('90bba2e65fa76f82');
});

test('data from before and after the upgrade survives a rollback, a snapshot and verification', () => {
  const driver = beforeUpgrade();
  const spanning = driver.tree.beginSnapshot();
  driver.raiseFeatureLevel(Feature.stripedHash);
  driver.create('/new', { data });
  const update = { type: 'setData', path: '/old', data, version: 0 } as const;
  driver.write({ type: 'multi', parts: [update, update] });
  expect(loadSnapshot(spanning).digest()).toBe(beforeUpgrade().tree.digest());

  const restarted = new TreeDriver(loadSnapshot(driver.tree.beginSnapshot()));
  restarted.timeMs = driver.timeMs;
  for (const replica of [driver, restarted]) {
    replica.raiseFeatureLevel(Feature.stripedHash);
    expect(replica.write(update).code).toBe(0);
    expect(replica.tree.recomputeDigest()).toBe(driver.tree.digest());
  }
});

test('all inputs with at most two set bits have different hashes', () => {
  const BITS = 37 * 8;
  const hasher = new ItemHasher();
  const hashes = new Set<string>();
  const words = new Int32Array(10);
  // Bit BITS is padding, which the hash ignores.
  for (let first = 0; first <= BITS; first += 1) {
    for (let second = 0; second <= first; second += 1) {
      words.fill(0);
      for (const bit of [first, second]) words[bit >>> 5] = (words[bit >>> 5] ?? 0) | (1 << bit);
      hasher.begin(ItemSeed.data);
      hasher.stripedBytes(words, 0, BITS / 8);
      hasher.finish();
      hashes.add(digestText(hasher.low, hasher.high));
    }
  }
  expect(hashes.size).toBe(1 + (BITS * (BITS + 1)) / 2);
});
