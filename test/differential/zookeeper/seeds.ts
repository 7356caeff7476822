import { StepGenerator } from './generator';
import { LockStep, type Divergence, type Sides } from './lock-step';
import type { Step } from './operation';

const SESSIONS = 3;

/** Runs the steps generated from a seed. Returns the first divergence, or null. */
export async function runSeed(seed: number, steps: number, sides: Sides): Promise<Divergence | null> {
  const base = `/seed-${seed}-${process.pid}`;
  const generator = new StepGenerator(seed, base, SESSIONS);
  const lockStep = new LockStep(sides, SESSIONS);
  try {
    await lockStep.open();
    let step: Step = { session: 0, does: generator.makeBase() };
    for (let taken = 0; taken < steps; taken++) {
      const result = await lockStep.take(step);
      if ('differences' in result) return result;
      generator.learn(step, result);
      step = generator.next();
    }
    return null;
  } finally {
    await lockStep.close();
  }
}
