import { spawnSync } from 'node:child_process';
import { inlineMore, setHeapGrowth, setImporting, setOptimizingEarly, setUpV8 } from './v8-settings';

const appliedFlags: string[] = [];
jest.mock('node:v8', () => ({ setFlagsFromString: (flag: string) => appliedFlags.push(flag) }));
beforeAll(() => {
  setUpV8();
  inlineMore();
});

const node = (...args: string[]) => spawnSync(process.execPath, args, { encoding: 'utf8' });

test('this V8 version recognizes every flag that the replica sets', () => {
  expect(appliedFlags.length).toBeGreaterThan(0);
  expect(node(...appliedFlags, '--eval', '')).toMatchObject({ status: 0, stderr: '' });
  expect(node('--heap-groving-percent=400', '--eval', '').status).not.toBe(0);
});

/** A script that applies the flags and prints the number of calls before a function is optimized. */
const CALLS_UNTIL_COMPILED = `
  for (const flag of process.argv.slice(1)) require('node:v8').setFlagsFromString(flag);
  const compiled = new Function('run', 'return %ActiveTierIsTurbofan(run)');
  const work = (n) => { let sum = 0; for (let i = 0; i < 20; i += 1) sum = (sum * 31 + n) | 0; return sum; };
  let calls = 0;
  while (calls < 100000 && !compiled(work)) work(calls++);
  process.stdout.write(String(calls));
`;

test('functions are optimized early only under load, so that a light load does not keep the compiler busy', () => {
  // Run single-threaded, so that the count does not depend on background compilation.
  const calls = (...flags: string[]): number =>
    Number(node('--allow-natives-syntax', '--single-threaded', '--eval', CALLS_UNTIL_COMPILED, '--', ...flags).stdout);
  const unset = calls();
  expect(unset).toBeGreaterThan(50);
  expect(calls(...appliedFlags)).toBe(unset);
  setOptimizingEarly(true);
  const early = calls(...appliedFlags);
  expect(early).toBeLessThanOrEqual(unset);
  setOptimizingEarly(false);
  expect(calls(...appliedFlags)).toBeGreaterThanOrEqual(2 * early);
});

/** A script that applies the flags, allocates many objects, retains every tenth for a while, and prints the young generation's size. */
const NEW_SPACE_BYTES = `
  const v8 = require('node:v8');
  for (const flag of process.argv.slice(1)) v8.setFlagsFromString(flag);
  const kept = [];
  for (let n = 0; n < 3e6; n += 1) kept[n % 200000] = { n, list: [n] };
  process.stdout.write(String(v8.getHeapSpaceStatistics().find((space) => space.space_name === 'new_space').space_size));
`;

test('the flags keep the young generation small when set at run time, except during an import', () => {
  // During incremental marking, V8 lets the young generation exceed its limit until the marking ends.
  const bytes = (...flags: string[]): number => Number(node('--no-incremental-marking', '--eval', NEW_SPACE_BYTES, '--', ...flags).stdout);
  expect(bytes()).toBeGreaterThan(8 * 1024 * 1024);
  expect(bytes(...appliedFlags)).toBeLessThanOrEqual(4 * 1024 * 1024);
  setImporting(true);
  expect(bytes(...appliedFlags)).toBeGreaterThan(8 * 1024 * 1024);
  setImporting(false);
  expect(bytes(...appliedFlags)).toBeLessThanOrEqual(4 * 1024 * 1024);
});

/** A script that applies the flags, collects, slowly discards 100 MB of old objects, and prints the heap's largest growth. */
const HEAP_GROWTH_BYTES = `
  const v8 = require('node:v8');
  for (const flag of process.argv.slice(1)) v8.setFlagsFromString(flag);
  const kept = Array.from({ length: 200000 }, (_, n) => ({ n, list: [n] }));
  gc();
  const used = () => v8.getHeapStatistics().used_heap_size;
  const before = used();
  let most = before;
  (async () => {
    for (let n = 0; n < 1e6; n += 1) {
      kept[n % kept.length] = { n, list: [n] };
      if (n % 200 > 0) continue;
      most = Math.max(most, used());
      // V8 marks the heap in tasks of the event loop.
      await new Promise(setImmediate);
    }
    process.stdout.write(String(most - before));
  })();
`;

test('with the idle setting, V8 collects by itself long before the heap has grown as it may under load', () => {
  const growth = (activity: 'idle' | 'busy'): number => {
    setHeapGrowth(activity);
    return Number(node('--expose-gc', '--single-threaded', '--eval', HEAP_GROWTH_BYTES, '--', ...appliedFlags).stdout);
  };
  const idle = growth('idle');
  expect(idle).toBeGreaterThan(0);
  expect(idle).toBeLessThan(growth('busy') / 2);
});
