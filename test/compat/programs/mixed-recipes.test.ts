import { connectRecipes, type Hold, type Recipes, type WaitOptions } from '@grove/typescript/recipes';
import { shareCluster } from '../../cluster/with-cluster';
import { releasedLibrary } from '../release';

const withReplica = shareCluster({ name: 'mixed-recipes', replicas: 1 });

type Acquire = (recipes: Recipes, path: string, options: WaitOptions) => Promise<Hold>;

const lock: Acquire = (recipes, path, options) => recipes.lock(path, options);
const readLock: Acquire = (recipes, path, options) => recipes.readLock(path, options);
const writeLock: Acquire = (recipes, path, options) => recipes.writeLock(path, options);
const onePermit: Acquire = (recipes, path, options) => recipes.semaphore(path, 1, options);
const CONFLICTS = [
  [lock, lock],
  [readLock, writeLock],
  [writeLock, readLock],
  [onePermit, onePermit],
] as const;
const NOW = { timeoutMs: 0 };
const TIMED_OUT = { name: 'WaitTimeoutError' };

async function expectShared(first: Recipes, second: Recipes, root: string): Promise<void> {
  for (const [n, [held, requested]] of CONFLICTS.entries()) {
    const hold = await held(first, `${root}/lock-${n}`, NOW);
    await expect(requested(second, `${root}/lock-${n}`, NOW)).rejects.toMatchObject(TIMED_OUT);
    await hold.release();
    expect((await requested(second, `${root}/lock-${n}`, NOW)).token).toBeGreaterThan(hold.token);
  }
  const [ofFirst, ofSecond] = [first.queue(`${root}/queue`), second.queue(`${root}/queue`)];
  await ofFirst.put('item');
  const failing = ofFirst.take(async () => {
    await expect(ofSecond.take(() => undefined, NOW)).rejects.toMatchObject(TIMED_OUT);
    throw new RangeError('the work failed');
  });
  await expect(failing).rejects.toThrow(RangeError);
  expect(await ofSecond.take(({ text }) => text, { timeoutMs: 20_000 })).toBe('item');
  expect(await ofFirst.size()).toBe(0);
}

test('recipes of the latest release and of the current version exclude each other and share a queue', async () => {
  await withReplica(async (cluster) => {
    const options = { endpoints: cluster.endpoints() };
    const [released, newest] = [await releasedLibrary().connectRecipes(options), await connectRecipes(options)];
    try {
      await expectShared(released, newest, '/released-first');
      await expectShared(newest, released, '/newest-first');
    } finally {
      await released.close();
      await newest.close();
    }
  });
}, 120_000);
