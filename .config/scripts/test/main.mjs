/** Runs one tier of tests (jest/tiers.cjs): `node main.mjs TIER [OPTION…] [PATTERN…]`. The last line is `N passed, M failed`. */
import { spawnSync } from 'node:child_process';
import { constants } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { tiers } from '../../jest/tiers.cjs';
import { ensureAll, ensureInstalled, ensureNodeVersion, repositoryRoot, SetupError } from '../setup.mjs';
import { reportDurations } from './durations.mjs';
import { jestArguments, runProject } from './jest-run.mjs';
import { withKubernetes } from './kubernetes-cluster.mjs';
import { finish } from './summary.mjs';

const [tierName, ...args] = process.argv.slice(2);
const tier = tiers[tierName];
const usage = `Usage: npm run ${tier.script} -- [OPTION...] [PATTERN...]

  PATTERN             run only the files whose path matches this regular expression;
                      \`npm test\` then searches the extended tier too
  -t NAME             run only the tests whose name matches this regular expression
  --project NAME      run only this project: ${Object.keys(tier.workers).join(', ')}
  --shard N/COUNT     run one of COUNT equal shares of the files
  --workers N         run at most N files at a time
  --no-skips          count a test that is skipped for lack of a tool as a failure
  --record-durations  update .config/jest/durations.json
  --keep              test:kubernetes only: reuse a running cluster and its images, and leave it running`;

const kubernetesArguments = [
  ...['--reporters', join(repositoryRoot, '.config', 'jest', 'progress-reporter.cjs')],
  ...['--testSequencer', join(repositoryRoot, '.config', 'jest', 'name-order-sequencer.cjs'), '--testTimeout', String(15 * 60_000)],
];

const interruption = new AbortController();

/** Stops jest at a signal, which in turn stops the replicas of its tests. */
function exitOnSignals() {
  for (const name of ['SIGINT', 'SIGTERM']) {
    process.once(name, () => {
      interruption.abort();
      process.exit(128 + constants.signals[name]);
    });
  }
  // npm forwards a signal only to the shell that runs the script, and that shell exits without forwarding it.
  const parent = process.ppid;
  if (process.env.npm_lifecycle_event !== undefined)
    setInterval(() => process.ppid === parent || process.kill(process.pid, 'SIGTERM'), 500).unref();
}

function readOptions() {
  const [flag, text] = [{ type: 'boolean', default: false }, { type: 'string' }];
  const options = {
    ...{ testNamePattern: { ...text, short: 't' }, project: text, shard: text, workers: text, summary: text },
    ...{ 'no-skips': flag, 'record-durations': flag, keep: flag, help: { ...flag, short: 'h' } },
  };
  try {
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
    const workers = { ...tier.workers, ...(tier === tiers.basic && positionals.length > 0 && tiers.extended.workers) };
    if (values.project !== undefined && !Object.hasOwn(workers, values.project)) throw new Error(`Unknown project '${values.project}'`);
    const [, share, count] = /^([1-9]\d*)\/(\d+)$/.exec(values.shard ?? '1/1') ?? [];
    if (!(Number(share) <= Number(count))) throw new Error('--shard must be N/COUNT, with N from 1 to COUNT');
    if (!/^[1-9]\d*$/.test(values.workers ?? '1')) throw new Error('--workers must be a positive integer');
    for (const project of Object.keys(workers)) workers[project] = Math.min(workers[project], Number(values.workers ?? Infinity));
    // Jest would run every file for an invalid pattern.
    const [selection] = [values.testNamePattern ?? '', ...positionals].map((source) => new RegExp(source, 'i'));
    return { ...values, workers, selection, patterns: positionals };
  } catch (error) {
    console.error(`${error.message.split('. ')[0]}\n${usage}`);
    process.exit(2);
  }
}

/**
 * @param {string[]} projects
 * @param {string[]} patterns
 * @returns {boolean}
 */
function hasMatch(projects, patterns) {
  const listing = [...jestArguments, '--selectProjects', ...projects, '--listTests', '--json', '--testPathPatterns', ...patterns];
  return spawnSync(process.execPath, listing, { cwd: repositoryRoot, encoding: 'utf8' }).stdout.trim() !== '[]';
}

/**
 * @param {string[]} projects
 * @param {string} pattern
 */
function ensureMatch(projects, pattern) {
  if (hasMatch(projects, [pattern])) return;
  const other = Object.values(tiers).find(({ workers }) => hasMatch(Object.keys(workers), [pattern]));
  throw new SetupError(
    other === undefined
      ? `no test file matches '${pattern}'`
      : `'${pattern}' matches only other projects; use \`npm run ${other.script} -- ${pattern}\``,
  );
}

/**
 * @param {ReturnType<typeof readOptions>} options
 * @returns {Promise<import('./jest-run.mjs').ProjectResult[]>}
 */
async function runProjects({ project: only, workers, patterns, testNamePattern, shard, keep }) {
  const projects = only === undefined ? Object.keys(workers) : [only];
  for (const pattern of patterns) ensureMatch(projects, pattern);
  const filters = [
    ...(testNamePattern === undefined ? [] : [`--testNamePattern=${testNamePattern}`]),
    ...(shard === undefined ? [] : [`--shard=${shard}`]),
    ...patterns.map((pattern) => `--testPathPatterns=${pattern}`),
  ];
  const results = [];
  for (const project of projects) {
    if (patterns.length > 0 && !hasMatch([project], patterns)) continue;
    console.error(`── ${project}`);
    const startedAt = performance.now();
    const ofProject = [`--maxWorkers=${workers[project]}`, ...filters];
    results.push(
      tier === tiers.kubernetes
        ? await withKubernetes({ keep }, (signal) => runProject(project, [...kubernetesArguments, ...ofProject], signal))
        : await runProject(project, ofProject, interruption.signal),
    );
    console.error(`── ${project}: ${((performance.now() - startedAt) / 1000).toFixed(0)} s\n`);
  }
  return results;
}

/** @param {ReturnType<typeof readOptions>} options */
async function main(options) {
  ensureNodeVersion();
  // The tests on a kept cluster run Grove from its images, which are not rebuilt either.
  await (tier === tiers.kubernetes && options.keep ? ensureInstalled() : ensureAll());
  // A Kubernetes run handles signals itself, to tear its cluster down.
  if (tier !== tiers.kubernetes) exitOnSignals();
  const results = await runProjects(options);
  const passed = results.reduce((sum, result) => sum + result.passed, 0);
  const failures = results.flatMap((result) => result.failures);

  // Jest reports the tests that `-t` excludes as skipped.
  const skipped = results.flatMap((result) => result.skipped).filter((test) => options.selection.test(test.slice(test.indexOf(': ') + 2)));
  if (options.testNamePattern === undefined)
    reportDurations(Object.assign({}, ...results.map(({ durations }) => durations)), options['record-durations']);
  if (skipped.length > 0) console.log(`Skipped (the test name or an earlier line names the missing tool):\n  ${skipped.join('\n  ')}`);
  if (options['no-skips'])
    failures.push(...skipped.map((test) => `${test}: skipped; install the tool that it needs (docs/contributing.md)`));
  if (passed + failures.length === 0) failures.push(skipped.length > 0 ? 'every selected test was skipped' : 'no test matches the options');
  if (tier === tiers.basic && args.length === 0) console.log('This was the basic tier. `npm run test:all` runs everything that CI runs.');
  finish({ passed, failures });
}

try {
  const options = readOptions();
  if (options.help) console.log(usage);
  else await main(options);
} catch (error) {
  if (!(error instanceof SetupError)) throw error;
  finish({ passed: 0, failures: [error.message] });
}
