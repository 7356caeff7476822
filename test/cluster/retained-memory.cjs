/*
 * Preloaded with `node --expose-gc --require` into a replica, and so into its child processes. Each process creates a file in
 * GROVE_TEST_MEMORY_DIR that is named after its ID. On SIGUSR2, it collects garbage and writes the memory that it retains to that file.
 */
'use strict';

const { rmSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { isMainThread } = require('node:worker_threads');

if (isMainThread) {
  const file = join(process.env.GROVE_TEST_MEMORY_DIR, String(process.pid));
  process.on('SIGUSR2', () => {
    // The second collection waits until the first has freed its buffers.
    for (let round = 0; round < 3; round++) globalThis.gc();
    const { heapUsed, external } = process.memoryUsage();
    writeFileSync(file, `${heapUsed + external}\n`);
  });
  process.on('exit', () => rmSync(file, { force: true }));
  writeFileSync(file, '');
}
