import { HoldRun } from './hold-run';

/**
 * Usage: `node test/dist/simulation/scenarios/holdings.js FROM COUNT [VALIDITY_FACTOR]`. Prints one JSON line per seed and exits at the first
 * violation.
 */
const [from = 1, count = 100, validityFactor = 1] = process.argv.slice(2).map(Number);
for (let seed = from; seed < from + count; seed += 1) process.stdout.write(`${JSON.stringify(new HoldRun(seed, validityFactor).run())}\n`);
