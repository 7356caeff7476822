import { SeededRandom } from '@grove/test-kit';
import { encodeAttempts, itemPrefix, itemPriority, type MultiPart } from '@grove/wire';
import { TreeDriver, loadSnapshot } from '../testing/tree-driver';
import type { Tree } from '../tree';

const creation = (path: string, data: Uint8Array = new Uint8Array(0), sequential = false) =>
  ({ type: 'create', path, data, kind: 'persistent', sequential, parents: true }) as const;

/** Reserves every item that is available at `nowMs`, and then undoes that. */
function order(tree: Tree, nowMs: number, skips: readonly number[] = []): string[] {
  const queue = tree.itemOrder('/q');
  const items = [];
  for (let item; (item = queue?.reserve(nowMs, skips[items.length] ?? 0, false)) !== undefined;) items.push(item);
  for (const item of items) queue?.unreserve(item, nowMs, 0);
  return items.map(({ name }) => name);
}

test.each([1, 2, 3, 4, 5])('the index agrees with the znodes, after rollbacks and after a snapshot (seed %i)', (seed) => {
  const random = new SeededRandom(seed);
  const driver = new TreeDriver();
  const list = (directory: string): string[] => {
    const { result } = driver.read({ type: 'getChildren', path: `/q/${directory}`, watch: false });
    return result?.type === 'getChildren' ? [...result.children] : [];
  };
  const statOf = (path: string) => {
    const { result } = driver.read({ type: 'exists', path: `/q/${path}`, watch: false });
    return result?.type === 'exists' ? result.stat : null;
  };
  const HOUR_MS = 3_600_000;
  const backoffs = [encodeAttempts({ count: 2, delayMs: HOUR_MS }), encodeAttempts({ count: 2 })];
  const randomPart = (): MultiPart => {
    const name = random.pick([...list('entries'), ...list('attempts'), 'other']);
    const directory = random.pick(['entries', 'taken', 'attempts']);
    return random.pick<MultiPart>([
      creation(itemPrefix('/q', random.below(3)), undefined, true),
      creation(itemPrefix('/q', random.below(3), random.pick([0, HOUR_MS])), undefined, true),
      creation(`/q/${directory}/${name}`, random.pick(backoffs)),
      { type: 'setData', path: `/q/${directory}/${name}`, data: random.pick(backoffs), version: null },
      { type: 'delete', path: `/q/${directory}/${name}`, version: null },
      { type: 'delete', path: `/q/entries/${list('entries').at(-1)}`, version: null },
    ]);
  };
  driver.write(creation(itemPrefix('/q', 0, HOUR_MS), undefined, true));
  const seen = new Set<string>();
  for (let step = 1; step <= 600; step += 1) {
    driver.write({ type: 'multi', parts: Array.from({ length: 1 + random.below(2) }, randomPart) });
    if (step % 10 !== 0) continue;
    const nowMs = driver.tree.lastTimeMs;
    const items = list('entries').filter((name) => name !== 'other');
    const states = Object.groupBy(items.reverse(), (name) => {
      const record = statOf(`attempts/${name}`);
      if (statOf(`taken/${name}`) !== null) return 'active';
      if (record === null || record.czxid <= (statOf(`entries/${name}`)?.czxid ?? 0)) return 'untried';
      return record.dataLength === backoffs[0]?.length ? 'backoff' : 'retry';
    });
    for (const state of Object.keys(states)) seen.add(state);
    const { active = [], untried = [], backoff = [], retry = [] } = states;
    for (const tree of [driver.tree, loadSnapshot(driver.tree.beginSnapshot())]) {
      expect(tree.itemOrder('/q')?.counts(nowMs)).toEqual({
        ready: untried.length + retry.length,
        delayed: backoff.length + list('delayed').length,
        active: active.length,
        oldestAgeMs: nowMs - (statOf(`entries/${items[0]}`)?.ctimeMs ?? nowMs),
      });
      const names = order(tree, nowMs);
      expect(names.filter((name) => !retry.includes(name))).toEqual(untried.toSorted((a, b) => itemPriority(a) - itemPriority(b)));
      expect(tree.itemOrder('/q')?.failed(1_000).sort()).toEqual([...retry, ...backoff].sort());
    }
  }
  expect(seen.size).toBe(4);
  driver.write({ type: 'delete', path: '/q', version: null, subtree: true });
  expect(driver.tree.itemOrder('/q')).toBeUndefined();
});

test('a caller that keeps losing passes over items of the best priority, and the others keep their order', () => {
  const driver = new TreeDriver();
  for (const priority of [1, 1, 1, 1, 2]) driver.write(creation(itemPrefix('/q', priority), undefined, true));
  expect(order(driver.tree, 0, [1, 64]).map((name) => Number(name.slice(-10)))).toEqual([1, 3, 0, 2, 4]);
});

test('a backoff is ignored after the clock was set back', () => {
  const driver = new TreeDriver();
  const name = 'entry-100-0000000000';
  driver.write(creation(`/q/entries/${name}`));
  driver.write(creation(`/q/attempts/${name}`, encodeAttempts({ count: 2, delayMs: 1_000 })));
  const nowMs = driver.tree.lastTimeMs;
  expect([order(driver.tree, nowMs), order(driver.tree, nowMs - 100_000)]).toEqual([[], [name]]);
});

test('items that are due at once are counted exactly, and the index counts towards the memory', () => {
  const bytesWith = (prefix: string, driver = new TreeDriver()): number => {
    for (let n = 0; n < 5_000; n += 1) driver.write(creation(prefix, undefined, true));
    return driver.tree.memory().liveBytes;
  };
  const driver = new TreeDriver();
  const bytesPerItem = (bytesWith('/q/delayed/entry-100-3600000ms-', driver) - bytesWith('/q/delayed/other-100-3600000ms-')) / 5_000;
  expect(bytesPerItem).toBeGreaterThan(20);
  expect(bytesPerItem).toBeLessThan(32);
  expect(driver.tree.itemOrder('/q')?.counts(driver.tree.lastTimeMs + 3_600_000)).toMatchObject({ ready: 5_000, delayed: 0 });
});
