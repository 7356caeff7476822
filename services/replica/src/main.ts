#!/usr/bin/env node
/** Loads only the program that this process runs. Each `import()` becomes a separate bundle; see DESIGN.md, "Bundling". */
import { QUERY_ARGUMENT } from './history/query-protocol';
import { WORKER_ARGUMENT } from './workers/worker-protocol';

if (process.argv[2] === 'recover') void import('./recovery-program.js');
else if (process.argv[2] === WORKER_ARGUMENT && process.connected) void import('./worker-program.js');
else if (process.argv[2] === QUERY_ARGUMENT && process.send !== undefined) void import('./query-program.js');
else void import('./server-program.js');
