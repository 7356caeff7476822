/** Rewrites the tables of docs/benchmarks.md and the charts from the results in test/bench. */
import { writeFileSync } from 'node:fs';
import { generatedFiles } from './generated-files';

for (const [path, content] of generatedFiles()) writeFileSync(path, content);
