// @ts-check
/**
 * `npm run verify`: runs every check that needs no replica. It continues after a failure and prints a summary. Unlike `npm run fix`, it
 * does not change any tracked file.
 *
 * The checks of Python, Go, Java, Ruby and Rust code are skipped if the language is not installed. `--no-skips` counts that as a failure.
 */
import { allChecks, runChecks, summarize } from './checks.mjs';
import { ensureInstalled, ensureNodeVersion, runMain } from './setup.mjs';
import { checkArguments, finish } from './test/summary.mjs';

async function main() {
  checkArguments('verify');
  ensureNodeVersion();
  await ensureInstalled();
  const maySkip = !process.argv.includes('--no-skips');
  const results = await runChecks(allChecks(), { maySkip });
  console.log(`\n${results.map((result) => result.line).join('\n')}`);
  finish(summarize(results));
}

await runMain(main);
