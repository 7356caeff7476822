/**
 * Runs the tests of the unit, smoke and thorough projects that do I/O on the oldest and newest supported Node versions, skipping the
 * version that is running this script. The Node binaries are installed from npm into node_modules/.cache.
 *
 * `--no-skips` makes it a failure if a version cannot be installed. The flag is also passed to main.mjs.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { purePackages } from '../../pure-code.cjs';
import { ensureInstalled, oldestNode, repositoryRoot } from '../setup.mjs';
import { checkArguments, finish, summaryOf } from './summary.mjs';

const newestNode = '26.10.0';
/** Matches the test files that use Node's APIs. The pure packages use none, nor do the directories of test/ that only drive them. */
const withIo = `^(services|packages/(?!(${purePackages.join('|')})/)[^/]+|test/(bench|fuzz|integration|repository|smoke))/`;

/** Returns the path of the Node binary for `version`, or null if npm has no binary for this platform. */
function fetchNode(version) {
  const platform = `${process.platform === 'win32' ? 'win' : process.platform}-${process.arch}`;
  const directory = join(repositoryRoot, 'node_modules', '.cache', 'grove', `node-${version}`);
  const program = join(directory, 'node_modules', `node-${platform}`, 'bin', process.platform === 'win32' ? 'node.exe' : 'node');
  if (existsSync(program)) return program;
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'package.json'), '{ "private": true }\n');
  const args = ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error', `node-${platform}@${version}`];
  spawnSync('npm', args, { cwd: directory, stdio: 'inherit', shell: process.platform === 'win32' });
  return existsSync(program) ? program : null;
}

checkArguments('test:other-nodes');
const noSkips = process.argv.includes('--no-skips') ? ['--no-skips'] : [];

await ensureInstalled();
const sum = { passed: 0, failures: [] };
for (const version of [oldestNode(), newestNode]) {
  if (version.split('.')[0] === process.versions.node.split('.')[0]) continue;
  console.log(`── Node ${version}`);
  const program = fetchNode(version);
  if (program === null) {
    console.log(`Skipped: Node ${version} could not be installed from npm for this platform.`);
    if (noSkips.length > 0) sum.failures.push(`Node ${version} could not be installed from npm`);
    continue;
  }
  for (const [project, tier] of Object.entries({ unit: 'basic', smoke: 'basic', thorough: 'extended' })) {
    const { passed, failures } = await summaryOf(program, [
      '.config/scripts/test/main.mjs',
      tier,
      '--project',
      project,
      ...noSkips,
      withIo,
    ]);
    sum.passed += passed;
    sum.failures.push(...failures.map((failure) => `Node ${version}: ${failure}`));
  }
}
finish(sum);
