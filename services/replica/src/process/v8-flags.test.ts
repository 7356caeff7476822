import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { V8_FLAGS } from './v8-flags';

const SET_FLAGS = `require(${JSON.stringify(join(__dirname, 'v8-flags.ts'))}).setV8Flags();`;

const node = (...args: string[]) => spawnSync(process.execPath, args, { encoding: 'utf8' });

/** Returns the number that a script prints with V8's defaults, and the one that it prints with the replica's flags. */
function withoutAndWith(script: string, ...args: string[]): [number, number] {
  const run = (prefix: string): number => Number(node(...args, '--eval', prefix + script).stdout || Number.NaN);
  return [run(''), run(SET_FLAGS)];
}

test('this V8 version recognizes every flag that the replica sets', () => {
  expect(node(...V8_FLAGS, '--eval', '')).toMatchObject({ status: 0, stderr: '' });
  expect(node('--heap-groving-percent=400', '--eval', '').status).not.toBe(0);
});

test('a new context can force a major collection', () => {
  const script = `
    const object = new WeakRef({});
    setImmediate(() => {
      require('node:vm').runInNewContext('globalThis.gc?.()');
      process.stdout.write(object.deref() === undefined ? '1' : '0');
    });`;
  expect(withoutAndWith(script)).toEqual([0, 1]);
});

test('the heap grows further between major collections', () => {
  const script = `
    const kept = Array.from({ length: 200000 }, (_, n) => ({ n, list: [n] }));
    gc();
    let collections = 0;
    new PerformanceObserver((list) => {
      collections += list.getEntries().filter(({ detail }) => detail.kind === perf_hooks.constants.NODE_PERFORMANCE_GC_MAJOR).length;
    }).observe({ type: 'gc' });
    (async () => {
      for (let n = 0; n < 4e6; n += 1) {
        kept[n % kept.length] = { n, list: [n] };
        // V8 marks the heap in tasks of the event loop.
        if (n % 1000 === 0) await new Promise(setImmediate);
      }
      process.stdout.write(String(collections));
    })();`;
  // With a small heap limit, V8's own growth factor is at most 2.
  const [byDefault, withFlags] = withoutAndWith(
    script,
    '--expose-gc',
    '--single-threaded',
    '--max-old-space-size=200',
    '--max-semi-space-size=1',
  );
  expect(withFlags).toBeGreaterThan(0);
  expect(withFlags).toBeLessThan(byDefault * 0.75);
});

test('functions that exceed the default limits are inlined', () => {
  // Each function has about 700 bytes of bytecode.
  const body = 'x = (x * 3) ^ 5;'.repeat(70);
  const script = `
    const [a, b, c] = [1, 2, 3].map((n) => new Function('x', '${body} return x + ' + n));
    const run = (x) => a(x) + b(x) + c(x);
    for (let n = 0; n < 1e5; n += 1) run(n & 7);`;
  const inlined = (prefix: string): number =>
    node('--single-threaded', '--no-maglev', '--trace-turbo-inlining', '--eval', prefix + script).stdout.match(
      /^Inlining .* into .*<SharedFunctionInfo run>/gm,
    )?.length ?? 0;
  expect([inlined(''), inlined(SET_FLAGS)]).toEqual([0, 3]);
});
