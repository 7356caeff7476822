import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { generatedFiles } from './generated-files';

const HELP = 'Rewrites the tables of docs/benchmarks.md and the charts from the results in test/bench.';

if (parseArgs({ options: { help: { type: 'boolean' } } }).values.help === true) console.log(HELP);
else for (const [path, content] of generatedFiles()) writeFileSync(path, content);
