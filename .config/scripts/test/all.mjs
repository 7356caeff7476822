/** `npm run test:all`: runs every script that CI runs for a commit, and continues after a failure. Each check of `verify` counts as a test. */
import { commitScripts } from '../../jest/tiers.cjs';
import { checkArguments, finish, summaryOf } from './summary.mjs';

const args = process.argv.slice(2);
checkArguments('test:all');

const results = commitScripts.map((script) => {
  console.log(`══ npm run ${script}`);
  const startedAt = performance.now();
  const summary = summaryOf('npm', ['run', '--silent', script, '--', ...args]);
  return { script, ...summary, seconds: (performance.now() - startedAt) / 1000 };
});
for (const { script, seconds } of results) console.log(`${seconds.toFixed(0).padStart(5)} s  npm run ${script}`);
finish({
  // A test that is repeated on another Node.js version counts again only if it fails.
  passed: results.reduce((sum, { script, passed }) => (script === 'test:other-nodes' ? sum : sum + passed), 0),
  failures: results.flatMap(({ failures }) => failures),
});
