import './backup-zlib';
import { parseArgs } from 'node:util';
import { BACKUP_FAULTS, type BackupFault } from './backup-planted';
import { BackupRun } from './backup-run';

/**
 * Usage: `node test/dist/simulation/scenarios/backup-main.js --seeds N --from S`. Prints each violation, and the totals of what the runs
 * did. With `--plant FAULT` or `--plant all`, it instead searches N seeds for each planted fault, by default from its pinned seed.
 */
async function main(): Promise<void> {
  const { values } = parseArgs({
    options: { seeds: { type: 'string', default: '100' }, from: { type: 'string' }, plant: { type: 'string' } },
  });
  const [from, count] = [Number(values.from ?? 1), Number(values.seeds)];
  if (!Number.isSafeInteger(from) || !Number.isSafeInteger(count)) throw new Error('--seeds and --from take whole numbers');
  if (values.plant === undefined) {
    process.exitCode = (await runSeeds(from, count)) === 0 ? 0 : 1;
    return;
  }
  const faults = Object.entries(BACKUP_FAULTS).filter(([name]) => values.plant === 'all' || values.plant === name);
  if (faults.length === 0) throw new Error(`--plant takes all, or one of ${Object.keys(BACKUP_FAULTS).join(', ')}`);
  for (const [name, fault] of faults) {
    const finding = await search(fault, values.from === undefined ? fault.seed : from, count);
    process.stdout.write(`${name}: ${finding ?? 'not found'}\n`);
    if (finding === null) process.exitCode = 1;
  }
}

/** Returns the number of seeds with a violation. */
async function runSeeds(from: number, count: number): Promise<number> {
  const totals: Record<string, number> = {};
  let violations = 0;
  for (let seed = from; seed < from + count; seed += 1) {
    const run = new BackupRun(seed);
    await run.run();
    for (const [name, value] of Object.entries(run.stats)) totals[name] = (totals[name] ?? 0) + value;
    const [violation] = run.violations;
    if (violation === undefined) continue;
    violations += 1;
    process.stdout.write(`seed ${seed} violates ${violation.invariant} ${violation.message}\n`);
  }
  process.stdout.write(`${JSON.stringify(totals)}\n${count} seeds, ${violations} violations\n`);
  return violations;
}

async function search(fault: BackupFault, from: number, count: number): Promise<string | null> {
  const undo = fault.plant();
  try {
    for (let seed = from; seed < from + count; seed += 1) {
      const run = new BackupRun(seed);
      await run.run();
      const violation = run.violations.find(({ invariant }) => invariant === fault.violates);
      if (violation !== undefined) return `seed ${seed} violates ${violation.invariant} ${violation.message}`;
    }
    return null;
  } finally {
    undo();
  }
}

void main();
