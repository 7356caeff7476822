#!/usr/bin/env node
/** Loads only the program that this process runs. Each `import()` becomes a separate bundle; see DESIGN.md, "Bundling". */
import { QUERY_ARGUMENT } from './history/query-protocol';
import { openAllocator } from './process/allocator';
import { WORKER_ARGUMENT } from './workers/worker-protocol';

if (process.argv[2] === 'recover') void import('./recovery-program.js');
else if (process.argv[2] === WORKER_ARGUMENT && process.connected) void import('./worker-program.js');
else if (process.argv[2] === QUERY_ARGUMENT && process.send !== undefined) void import('./query-program.js');
else {
  // Do this before reading the bundle. The tree's tables then get their own mappings, whose pages are not resident before their first use.
  openAllocator(process.env)?.tune('idle');
  void import('./server-program.js');
}
