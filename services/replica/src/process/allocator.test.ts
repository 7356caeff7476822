import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { openAllocator } from './allocator';

const hasGlibc = 'glibcVersionRuntime' in (process.report.getReport() as { header: object }).header;

/** Frees 20 MiB in buffers of the given size while busy, and prints how many MiB a trim then returns. */
const SCRIPT = `
  const allocator = require(process.argv[1]).openAllocator({});
  allocator.tune('busy');
  const mib = Number(process.argv[2]);
  Array.from({ length: 20 / mib }, () => Buffer.alloc(mib << 20, 1)).length = 0;
  gc();
  gc();
  const before = process.memoryUsage.rss();
  allocator.trim();
  console.log(String((before - process.memoryUsage.rss()) >> 20));
`;

(hasGlibc ? test : test.skip).each([1, 20])('keeps freed buffers of %i MiB while busy, until it is trimmed (needs glibc)', (mib) => {
  const compiled = join(__dirname, '..', '..', 'dist', 'process', 'allocator.js');
  expect(Number(execFileSync(process.execPath, ['--expose-gc', '-e', SCRIPT, compiled, `${mib}`], { encoding: 'utf8' }))).toBeGreaterThan(
    15,
  );
});

test.each([{ MALLOC_TRIM_THRESHOLD_: '1' }, { MALLOC_MMAP_THRESHOLD_: '1' }, { GLIBC_TUNABLES: 'glibc.malloc.trim_threshold=1' }])(
  "leaves the operator's setting %j alone",
  (environment) => {
    expect(openAllocator(environment)).toBeNull();
  },
);
