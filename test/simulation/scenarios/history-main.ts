import { parseArgs } from 'node:util';
import { PLANTED_HISTORY_FAULTS, plantHistoryFault } from './history-faults';
import { observeRecorders } from './history-replica';
import { HistoryRun } from './history-run';

const USAGE = `Usage: node test/dist/simulation/scenarios/history-main.js [--seeds N] [--from S] [--plant FAULT[:S]]...
With --plant, each fault is planted in turn, and the seeds run until the first violation.
Faults: ${PLANTED_HISTORY_FAULTS.join(', ')}`;

const totals: Record<string, number> = {};
let seedsRun = 0;
let violations = 0;

/** Prints each violation. */
async function runSeeds(from: number, seeds: number, fault?: string): Promise<void> {
  for (let seed = from; seed < from + seeds; seed += 1) {
    const run = new HistoryRun(seed);
    seedsRun += 1;
    try {
      for (const [name, count] of Object.entries(await run.run())) totals[name] = (totals[name] ?? 0) + count;
    } catch (error) {
      violations += 1;
      process.stdout.write(
        `${fault === undefined ? '' : `${fault}: `}seed ${seed} at ${Math.round(run.nowMs)} ms: ${(error as Error).message}\n`,
      );
      if (fault !== undefined) return;
    }
  }
}

/** Ends with the counts of faults and checks as JSON, and then `N seeds, M violations`. Returns the exit code. */
async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      seeds: { type: 'string', default: '100' },
      from: { type: 'string', default: '1' },
      plant: { type: 'string', multiple: true, default: [] },
    },
  });
  const [seeds, from] = [Number(values.seeds), Number(values.from)];
  const plants = values.plant.map((text) => text.split(':')).map(([fault = '', seed = from]) => ({ fault, seed: Number(seed) }));
  const numbers = [seeds, from, ...plants.map(({ seed }) => seed)];
  if (!numbers.every(Number.isSafeInteger) || seeds < 1 || plants.some(({ fault }) => !PLANTED_HISTORY_FAULTS.includes(fault))) {
    process.stderr.write(`${USAGE}\n`);
    return 2;
  }
  observeRecorders();
  if (plants.length === 0) await runSeeds(from, seeds);
  for (const { fault, seed } of plants) {
    const remove = plantHistoryFault(fault);
    await runSeeds(seed, seeds, fault);
    remove();
  }
  process.stdout.write(`${JSON.stringify(totals)}\n${seedsRun} seeds, ${violations} violations\n`);
  return violations === 0 ? 0 : 1;
}

void main().then((code) => (process.exitCode = code));
