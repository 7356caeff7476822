import { parseArgs } from 'node:util';
import { SUBTREE_FAULTS, type SubtreeFault } from './subtree-faults';
import { SubtreeRun, Violation } from './subtree-run';

/** Usage: `node test/dist/simulation/scenarios/subtree-main.js [--seeds N] [--from S] [--plant FAULT]`. With a fault, it stops at the first violation. */
async function main(): Promise<void> {
  const text = { type: 'string' } as const;
  const { seeds = '500', from = '1', plant = null } = parseArgs({ options: { seeds: text, from: text, plant: text } }).values;
  if (plant !== null && !(plant in SUBTREE_FAULTS)) throw new Error(`--plant must be one of ${Object.keys(SUBTREE_FAULTS).join(', ')}`);
  const totals = { crashes: 0, lateWrites: 0, rivalWrites: 0, converged: 0 };
  let [count, violations] = [0, 0];
  for (; count < Number(seeds) && (plant === null || violations === 0); count += 1) {
    const seed = Number(from) + count;
    try {
      const stats = await new SubtreeRun(seed, plant as SubtreeFault | null).run();
      for (const name of ['crashes', 'lateWrites', 'rivalWrites', 'converged'] as const) totals[name] += stats[name];
    } catch (error) {
      violations += 1;
      console.log(`seed ${seed}: ${error instanceof Violation ? error.message : ((error as Error).stack ?? '')}`);
    }
  }
  console.log(`${JSON.stringify(totals)}\n${count} seeds, ${violations} violations`);
  process.exitCode = violations === 0 ? 0 : 1;
}

void main();
