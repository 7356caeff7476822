import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { openAllocator } from './allocator';

const hasGlibc = 'glibcVersionRuntime' in (process.report.getReport() as { header: object }).header;

/** Frees 20 MiB in buffers of the given size, and prints how many MiB the process keeps, before and after a trim. */
const SCRIPT = `
  require('./.config/register.cjs');
  const allocator = require(process.argv[1]).openAllocator({});
  const free = (mib) => {
    Array.from({ length: 20 / mib }, () => Buffer.alloc(mib << 20, 1)).length = 0;
    gc();
    gc();
  };
  // By itself, glibc would now keep freed blocks of up to this size.
  free(20);
  allocator.tune(process.argv[2]);
  const before = process.memoryUsage.rss();
  const keptMib = () => (process.memoryUsage.rss() - before) >> 20;
  free(Number(process.argv[3]));
  const kept = keptMib();
  allocator.trim();
  console.log(JSON.stringify([kept, keptMib()]));
`;

(hasGlibc ? test : test.skip).each([
  ['busy', 1, true],
  ['busy', 20, true],
  ['idle', 1, false],
  ['idle', 20, false],
])('while %s, keeping freed buffers of %i MiB until a trim is %s (needs glibc)', (activity, mib, isKept) => {
  const file = join(__dirname, 'allocator.ts');
  const output = execFileSync(process.execPath, ['--expose-gc', '-e', SCRIPT, file, activity, `${mib}`], { encoding: 'utf8' });
  expect((JSON.parse(output) as number[]).map((keptMib) => keptMib > 10)).toEqual([isKept, false]);
});

test.each([{ MALLOC_TRIM_THRESHOLD_: '1' }, { MALLOC_MMAP_THRESHOLD_: '1' }, { GLIBC_TUNABLES: 'glibc.malloc.trim_threshold=1' }])(
  "leaves the operator's setting %j alone",
  (environment) => {
    expect(openAllocator(environment)).toBeNull();
  },
);
