/** `npm run test:all`: runs every script that CI runs for a commit, and continues after a failure. Each check of `verify` counts as a test. */
import { commitSteps } from '../../jest/tiers.cjs';
import { canRunInBackground, IDLE_PRIORITY, restorePriority } from './idle-priority.mjs';
import { checkArguments, finish, summaryOf } from './summary.mjs';

const args = process.argv.slice(2);
checkArguments('test:all');

/**
 * Runs a step. The output of a background step is returned instead of printed, so that it does not interleave with that of other steps.
 * @param {(typeof commitSteps)[number]} step
 */
async function run({ script, project, isBackground }) {
  const selection = project === undefined ? [] : ['--project', project];
  const name = ['npm run', script, ...(project === undefined ? [] : ['--', ...selection]), ...(isBackground ? ['&'] : [])].join(' ');
  console.log(`══ ${name}`);
  const startedAt = performance.now();
  const [program, ...rest] = [...(isBackground ? IDLE_PRIORITY : []), 'npm', 'run', '--silent', script, '--', ...selection, ...args];
  const summary = await summaryOf(program, rest, { capturesOutput: isBackground });
  return { script, name, ...summary, seconds: (performance.now() - startedAt) / 1000 };
}

const runs = [];
for (const step of commitSteps) {
  const isBackground = step.isBackground === true && canRunInBackground;
  runs.push(run({ ...step, isBackground }));
  if (!isBackground) await runs.at(-1);
}
if (canRunInBackground) restorePriority(process.pid);
const results = await Promise.all(runs);

for (const { name, output } of results) if (output !== '') console.log(`══ Output of ${name}\n${output}`);
for (const { name, seconds } of results) console.log(`${seconds.toFixed(0).padStart(5)} s  ${name}`);
console.log(`${(performance.now() / 1000).toFixed(0).padStart(5)} s  in total`);
finish({
  passed: results.reduce((sum, { passed }) => sum + passed, 0),
  failures: results.flatMap(({ failures }) => failures),
});
