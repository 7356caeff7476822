import { SeededRandom, startCpuTimer } from '@grove/test-kit';
import { isWithin } from '@grove/wire';
import { QuotaPaths } from './quota-paths';

test('hasAboveOrBelow agrees with a linear search of all paths', () => {
  const random = new SeededRandom(7);
  const all = ['/', '/a', '/a/b', '/a/bc', '/a/b/c', '/b', '/ab', '/a/b/c/d', '/b/a'];
  const [paths, known] = [new QuotaPaths(), new Set<string>()];
  let above = 0;
  for (let step = 0; step < 1_000; step += 1) {
    const path = random.pick(all);
    if (random.pick([true, false])) {
      paths.add(path);
      known.add(path);
    } else {
      paths.remove(path);
      known.delete(path);
    }
    const expected = all.map((queried) =>
      [...known].some((other) => other !== queried && (isWithin(other, queried) || isWithin(queried, other))),
    );
    expect(all.map((queried) => paths.hasAboveOrBelow(queried))).toEqual(expected);
    above += expected.filter((is) => is).length;
  }
  expect(above).toBeGreaterThan(1_000);
});

test('the cost of a lookup depends on the path length, not on the number of quotas', () => {
  const paths = new QuotaPaths();
  for (let n = 0; n < 10_000; n += 1) paths.add(`/services/${n}/data`);
  const cpuMs = startCpuTimer();
  let found = 0;
  for (let n = 0; n < 50_000; n += 1) found += paths.hasAboveOrBelow(`/services/${n}`) ? 1 : 0;
  expect(found).toBe(10_000);
  // This CPU time limit catches a linear search per lookup, which would take about 10 s.
  expect(cpuMs()).toBeLessThan(2_000);
});
