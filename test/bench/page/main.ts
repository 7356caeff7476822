/** Rewrites the tables of docs/benchmarks.md and the README's chart from test/bench/results.json. */
import { writeFileSync } from 'node:fs';
import { generatedFiles } from './generated-files';

for (const [path, content] of generatedFiles()) writeFileSync(path, content);
