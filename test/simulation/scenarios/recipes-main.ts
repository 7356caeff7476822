import { RecipesRun } from './recipes-run';

/**
 * Usage: `node test/dist/simulation/scenarios/recipes-main.js FROM COUNT [planted]`. Prints one JSON line per seed and exits at the first violation.
 * With `planted`, clients never suspend their sessions, which quickly causes a violation.
 */
async function main([from = '1', count = '50', planted]: readonly string[]): Promise<void> {
  for (let seed = Number(from); seed < Number(from) + Number(count); seed++) {
    process.stdout.write(`${JSON.stringify(await new RecipesRun(seed, planted === 'planted').run())}\n`);
  }
}

void main(process.argv.slice(2));
