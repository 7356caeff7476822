#!/usr/bin/env node
/** Loads only the program that this process runs. Each `import()` becomes a separate bundle; see DESIGN.md, "Bundling". */
import { QUERY_ARGUMENT } from './history/query-protocol';
import { openAllocator } from './process/allocator';
import { WORKER_ARGUMENT } from './workers/worker-protocol';

// npm only warns about an unsupported version, on which the replica could not measure its free disk space.
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major < 26 || (major === 26 && minor < 1)) {
  process.stderr.write(`grove-replica: Node.js ${process.versions.node} is too old; install 26.1 or later, or use Grove's archive.\n`);
  process.exitCode = 2;
} else if (process.argv[2] === 'recover') void import('./recovery-program.js');
else if (process.argv[2] === WORKER_ARGUMENT && process.connected) void import('./worker-program.js');
else if (process.argv[2] === QUERY_ARGUMENT && process.send !== undefined) void import('./query-program.js');
else {
  // Do this before reading the bundle. The tree's tables then get their own mappings, whose pages are not resident before their first use.
  openAllocator(process.env)?.tune('idle');
  void import('./server-program.js');
}
