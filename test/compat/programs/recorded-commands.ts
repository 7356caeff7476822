import { existsSync, readFileSync } from 'node:fs';
import { recordedFile, type ReleasedCommit } from '../release';
import { stepsOf, type Step } from './commands';
import type { StepResult } from './run-commands';

/** The file in a release's directory that has one `RecordedStep` per line, as JSON. */
export const COMMANDS_FILE = 'commands.jsonl';

/** A step, with the exit code and the output of the released CLI against the released replica. */
export interface RecordedStep extends StepResult {
  readonly step: Step;
}

/**
 * Returns the recorded result of each of the release's steps.
 * @throws Error if the steps in commands.ts are not the recorded ones.
 */
export function recordedResults(commit: ReleasedCommit): readonly StepResult[] {
  const file = recordedFile(commit, COMMANDS_FILE);
  const lines = existsSync(file) ? readFileSync(file, 'utf8').trimEnd().split('\n') : [];
  const recorded = lines.map((line) => JSON.parse(line) as RecordedStep);
  const steps = stepsOf[commit];
  const remedy = `To record the steps, run: node .config/scripts/run-built.mjs test/dist/compat/record/main.js ${commit} --commands`;
  for (const [n, step] of steps.entries()) {
    if (JSON.stringify(step) !== JSON.stringify(recorded[n]?.step))
      throw new Error(`Release ${commit} has no record of step ${n}, "grove ${step.args.join(' ')}". ${remedy}`);
  }
  const removed = recorded[steps.length];
  if (removed !== undefined) throw new Error(`commands.ts lacks a step of release ${commit}: "grove ${removed.step.args.join(' ')}".`);
  return recorded;
}
