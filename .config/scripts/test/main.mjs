/** Runs one tier of tests (jest/tiers.cjs): `node main.mjs TIER [OPTION…] [PATTERN…]`. The last line is `N passed, M failed`. */
import { isAbsolute, join } from 'node:path';
import { parseArgs } from 'node:util';
import { projectOf, testFiles } from '../../jest/projects.cjs';
import { tiers } from '../../jest/tiers.cjs';
import { purePackages } from '../../pure-code.cjs';
import { ensureAll, ensureInstalled, ensureNodeVersion, repositoryRoot, SetupError } from '../setup.mjs';
import { reportDurations } from './durations.mjs';
import { runFiles } from './jest-run.mjs';
import { withKubernetes } from './kubernetes-cluster.mjs';
import { checkNodeOption, chooseNode } from './node-versions.mjs';
import { exitOnSignals } from './signals.mjs';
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
  --node VERSION      run on this Node.js: current, shipped or X.Y.Z
                      (default: current for unit and smoke, otherwise shipped)
  --no-skips          count a test that is skipped for lack of a tool as a failure
  --record-durations  update .config/jest/durations.json
  --keep              test:kubernetes only: reuse a running cluster and its images, and leave it running`;

const kubernetesArguments = [
  ...['--reporters', join(repositoryRoot, '.config', 'jest', 'progress-reporter.cjs')],
  ...['--testSequencer', join(repositoryRoot, '.config', 'jest', 'name-order-sequencer.cjs'), '--testTimeout', String(15 * 60_000)],
];

function readOptions() {
  const [flag, text] = [{ type: 'boolean', default: false }, { type: 'string' }];
  const options = {
    ...{ testNamePattern: { ...text, short: 't' }, project: text, shard: text, workers: text, node: text, summary: text },
    ...{ 'no-skips': flag, 'record-durations': flag, keep: flag, help: { ...flag, short: 'h' } },
  };
  try {
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
    const workers = { ...tier.workers, ...(tier === tiers.basic && positionals.length > 0 && tiers.extended.workers) };
    if (values.project !== undefined && !Object.hasOwn(workers, values.project)) throw new Error(`Unknown project '${values.project}'`);
    const [, share, count] = /^([1-9]\d*)\/(\d+)$/.exec(values.shard ?? '1/1') ?? [];
    if (!(Number(share) <= Number(count))) throw new Error('--shard must be N/COUNT, with N from 1 to COUNT');
    if (!/^[1-9]\d*$/.test(values.workers ?? '1')) throw new Error('--workers must be a positive integer');
    checkNodeOption(values.node);
    for (const project of Object.keys(workers)) workers[project] = Math.min(workers[project], Number(values.workers ?? Infinity));
    const selection = new RegExp(values.testNamePattern ?? '', 'i');
    return { ...values, workers, selection, patterns: positionals.map(patternOf) };
  } catch (error) {
    console.error(`${error.message.split('. ')[0]}\n${usage}`);
    process.exit(2);
  }
}

/**
 * Returns a test for the paths that an argument selects. A path may be absolute, or start with `./`.
 * @param {string} source
 * @returns {{ source: string, matches: (file: string) => boolean }}
 */
function patternOf(source) {
  const pattern = new RegExp(source.replace(/^\.\//, '^'), 'i');
  return { source, matches: (file) => pattern.test(file) || (isAbsolute(source) && join(repositoryRoot, file).startsWith(source)) };
}

/**
 * @param {string[]} projects
 * @param {ReturnType<typeof patternOf>} pattern
 */
function ensureMatch(projects, { source, matches }) {
  const matching = testFiles.filter(matches).map(projectOf);
  if (projects.some((project) => matching.includes(project))) return;
  const other = Object.values(tiers).find(({ workers }) => matching.some((project) => project in workers));
  throw new SetupError(
    other === undefined
      ? `no test file matches '${source}'`
      : `'${source}' matches only other projects; use \`npm run ${other.script} -- ${source}\``,
  );
}

/**
 * @param {string} project
 * @param {ReturnType<typeof readOptions>} options
 * @returns {import('./node-versions.mjs').NodeRuntime}
 */
function nodeFor(project, { node: chosen, 'no-skips': noSkips }) {
  const isOnShippedNode = Object.values(tiers).some((each) => each.isOnShippedNode === true && project in each.workers);
  return chooseNode(chosen ?? (isOnShippedNode ? 'shipped' : 'current'), { mayFallBack: chosen === undefined && !noSkips });
}

/**
 * @param {ReturnType<typeof readOptions>} options
 * @returns {Promise<import('./jest-run.mjs').ProjectResult[]>}
 */
async function runProjects(options) {
  const { project: only, workers, patterns, testNamePattern, shard, keep } = options;
  const projects = only === undefined ? Object.keys(workers) : [only];
  for (const pattern of patterns) ensureMatch(projects, pattern);
  const selected = testFiles.filter((file) => patterns.length === 0 || patterns.some(({ matches }) => matches(file)));
  // The tests of the pure packages start no program, so they need no bundle.
  const needsBuild = selected.some((file) => !purePackages.some((name) => file.startsWith(`packages/${name}/`)));
  await (needsBuild ? ensureAll() : ensureInstalled());
  const args = [
    ...(testNamePattern === undefined ? [] : [`--testNamePattern=${testNamePattern}`]),
    ...(shard === undefined ? [] : [`--shard=${shard}`]),
    ...(tier === tiers.kubernetes ? kubernetesArguments : []),
  ];
  // A Kubernetes run handles signals itself, to tear its cluster down.
  const interruption = tier === tiers.kubernetes ? undefined : exitOnSignals();
  const results = [];
  for (const project of projects) {
    const files = selected.filter((file) => projectOf(file) === project);
    if (files.length === 0) continue;
    const node = nodeFor(project, options);
    console.error(`── ${project}, on Node.js ${node.version}`);
    const startedAt = performance.now();
    const run = (/** @type {AbortSignal} */ signal) => runFiles(files, { workers: workers[project], node, args, signal });
    results.push(await (interruption === undefined ? withKubernetes({ keep }, run) : run(interruption)));
    console.error(`── ${project}: ${((performance.now() - startedAt) / 1000).toFixed(0)} s\n`);
  }
  return results;
}

/** @param {ReturnType<typeof readOptions>} options */
async function main(options) {
  ensureNodeVersion();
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
