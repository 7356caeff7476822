/**
 * `npm run test:other-nodes`: checks the oldest and the newest supported Node.js. Each runs the smoke tests, and the tests of the code that
 * depends on details of Node.js or V8. `--no-skips` makes it a failure if a version cannot be installed.
 */
import { projectOf, testFiles } from '../../jest/projects.cjs';
import { tiers } from '../../jest/tiers.cjs';
import { ensureAll, oldestNode } from '../setup.mjs';
import { runFiles } from './jest-run.mjs';
import { currentNode, installNode, newestNode } from './node-versions.mjs';
import { checkArguments, finish } from './summary.mjs';

const dependsOnVersion =
  /^(packages\/http2\/|packages\/client\/src\/(tls|node-clock)|services\/cli\/src\/launcher\/|services\/replica\/src\/(process\/|native-|disk\/stores))/;
const majorOf = (/** @type {string} */ version) => version.split('.')[0];

checkArguments('test:other-nodes');
await ensureAll();
const sum = { passed: 0, failures: [] };
const skipped = [];
for (const version of [oldestNode(), newestNode]) {
  console.log(`── Node.js ${version}`);
  const isCurrent = majorOf(version) === majorOf(currentNode.version);
  const node = isCurrent ? currentNode : installNode(version);
  if (node === null) {
    skipped.push(`Node.js ${version}, which could not be installed from npm`);
    continue;
  }
  const files = testFiles
    .filter((file) => projectOf(file) === 'smoke' || dependsOnVersion.test(file))
    // `npm test` runs the basic tier on the current version.
    .filter((file) => !(isCurrent && projectOf(file) in tiers.basic.workers));
  const result = await runFiles(files, { workers: 2, node });
  sum.passed += result.passed;
  sum.failures.push(...result.failures.map((failure) => `Node.js ${version}: ${failure}`));
  skipped.push(...result.skipped);
}
for (const each of skipped) console.log(`Skipped: ${each}`);
if (process.argv.includes('--no-skips')) sum.failures.push(...skipped.map((each) => `skipped: ${each}`));
finish(sum);
