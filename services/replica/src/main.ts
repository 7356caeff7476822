#!/usr/bin/env node
/** Loads only the program that this process runs. Each `import()` becomes a separate bundle; see DESIGN.md, "Bundling". */
import { QUERY_ARGUMENT } from './history/query-protocol';
import { openAllocator } from './process/allocator';
import { setV8Flags } from './process/v8-flags';
import { WORKER_ARGUMENT } from './workers/worker-protocol';

// npm only warns about an unsupported version, on which the replica would lack `zlib.crc32c`.
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major < 26 || (major === 26 && minor < 14)) {
  process.stderr.write(`grove-replica: Node.js ${process.versions.node} is too old; install 26.14 or later, or use Grove's archive.\n`);
  process.exitCode = 2;
} else {
  setV8Flags();
  void loadProgram();
}

function loadProgram(): Promise<unknown> {
  if (process.argv[2] === 'recover') return import('./recovery-program.ts');
  if (process.argv[2] === WORKER_ARGUMENT && process.connected) return import('./worker-program.ts');
  if (process.argv[2] === QUERY_ARGUMENT && process.send !== undefined) return import('./query-program.ts');
  // Do this before reading the bundle. The tree's tables then get their own mappings, whose pages are not resident before their first use.
  openAllocator(process.env)?.tune('idle');
  return import('./server-program.ts');
}
