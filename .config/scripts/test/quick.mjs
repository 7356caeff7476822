/**
 * `npm run test:quick`: runs the unit tests that directly or indirectly import a changed file. It uses the uncommitted changes or, if there
 * are none, the last commit. Files can also be named: `npm run test:quick -- packages/raft/src/vote.ts`.
 *
 * Slow tests of other files (jest/durations.json) and tests that start replicas are omitted.
 */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import config from '../../jest.config.cjs';
import { ensureAll, repositoryRoot, SetupError } from '../setup.mjs';
import { slowFiles } from './durations.mjs';
import { runProject } from './jest-run.mjs';
import { finish } from './summary.mjs';

const unit = config.projects.find(({ displayName }) => displayName === 'unit');
const source = /[.](ts|cjs|js|proto)$/;

function git(...args) {
  return execFileSync('git', args, { cwd: repositoryRoot, encoding: 'utf8' }).split('\n');
}

/** Returns paths relative to the repository. Deleted files are omitted, because the compiler reports their importers. */
function changedFiles() {
  const uncommitted = [...git('diff', '--name-only', 'HEAD'), ...git('ls-files', '--others', '--exclude-standard')];
  const isTested = (file) => source.test(file) && existsSync(join(repositoryRoot, file));
  const changed = uncommitted.filter(isTested);
  return changed.length > 0 ? changed : git('show', '--name-only', '--format=', 'HEAD').filter(isTested);
}

const named = process.argv.slice(2);
const missing = named.find((file) => !existsSync(resolve(repositoryRoot, file)));
if (missing !== undefined) {
  console.error(`${missing === '--help' ? '' : `${missing} does not exist.\n`}Usage: npm run test:quick [-- SOURCE_FILE...]`);
  process.exit(missing === '--help' ? 0 : 2);
}
try {
  await ensureAll();
} catch (error) {
  if (!(error instanceof SetupError)) throw error;
  console.error(error.message);
  process.exit(1);
}
const files = named.length > 0 ? named : changedFiles();
if (files.length === 0) {
  console.log('No changed file is covered by a unit test. `npm test` runs all unit tests.');
  process.exit(0);
}
console.log(`Running the fast unit tests affected by ${files.length > 5 ? `${files.length} changed files` : files.join(', ')}:`);
const ownTests = files.map((file) => resolve(repositoryRoot, file.replace(/([.]test)?[.]ts$/, '.test.ts')));
const omitted = slowFiles().filter((file) => !ownTests.includes(join(repositoryRoot, file)));
const result = await runProject('unit', [
  `--maxWorkers=${availableParallelism()}`,
  ...['--testPathIgnorePatterns', ...unit.testPathIgnorePatterns, ...omitted, '--findRelatedTests', ...files],
]);
console.log('The slow tests of other files were omitted; `npm test` runs them.');
finish(result);
