import { parseArgs } from 'node:util';
import { PLANTED_FAULTS } from '../plan';
import { plant } from '../planted/planted-faults';
import { timelinessPlanOf } from './timeliness-plan';
import { runTimeliness } from './timeliness-run';

/**
 * Runs only the timeliness scenario of each seed. Usage:
 * `node test/dist/simulation/timeliness/timeliness-main.js [--from S] [--seeds N] [--only IMPAIRMENT] [--plant FAULT] [--trace]`.
 */
function main(): number {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({ options: { from: text, seeds: text, only: text, plant: text, trace: { type: 'boolean' } } });
  const planted = PLANTED_FAULTS.find((fault) => fault === values.plant);
  if (planted !== undefined) plant(planted);
  else if (values.plant !== undefined) throw new Error(`--plant must be one of ${PLANTED_FAULTS.join(', ')}`);
  const from = Number(values.from ?? 1);
  const totals = { seeds: 0, violations: 0, eventBatches: 0, attachBacklogs: 0 };
  for (let seed = from; seed < from + Number(values.seeds ?? 1); seed++) {
    if (values.only !== undefined && timelinessPlanOf(seed).impairment !== values.only) continue;
    const { violation, trace, eventBatches, attachBacklogs } = runTimeliness(seed, values.trace);
    for (const line of trace) console.log(line);
    if (violation !== null) console.log(`seed ${seed}: ${violation.invariant}: at ${violation.atMs} ms: ${violation.message}`);
    totals.seeds++;
    if (violation !== null) totals.violations++;
    if (eventBatches > 0) totals.eventBatches++;
    if (attachBacklogs > 0) totals.attachBacklogs++;
  }
  console.log(`${totals.eventBatches} seeds reached event batches, and ${totals.attachBacklogs} the attach backlog`);
  console.log(`${totals.seeds} seeds, ${totals.violations} violations`);
  return totals.violations > 0 ? 1 : 0;
}

process.exitCode = main();
