import { existsSync, readFileSync } from 'node:fs';
import { LATEST_COMMIT, recordedFile } from '../release';
import { STEPS, type Step } from './commands';
import type { StepResult } from './run-commands';

/** The file in a release's directory that has one `RecordedStep` per line, as JSON. */
export const COMMANDS_FILE = 'commands.jsonl';

/** A step, with the exit code and the output of the released CLI against the released replica. */
export interface RecordedStep extends StepResult {
  readonly step: Step;
}

/**
 * Returns the recorded result of each step.
 * @throws Error if the steps in commands.ts are not the recorded ones.
 */
export function recordedResults(): readonly StepResult[] {
  const file = recordedFile(LATEST_COMMIT, COMMANDS_FILE);
  const lines = existsSync(file) ? readFileSync(file, 'utf8').trimEnd().split('\n') : [];
  const recorded = lines.map((line) => JSON.parse(line) as RecordedStep);
  const remedy = 'To record the steps, run: node .config/scripts/run.mjs test/compat/record/main.ts --commands';
  for (const [n, step] of STEPS.entries()) {
    if (JSON.stringify(step) !== JSON.stringify(recorded[n]?.step))
      throw new Error(`There is no record of step ${n}, "grove ${step.args.join(' ')}". ${remedy}`);
  }
  const removed = recorded[STEPS.length];
  if (removed !== undefined) throw new Error(`commands.ts lacks a recorded step: "grove ${removed.step.args.join(' ')}".`);
  return recorded;
}
