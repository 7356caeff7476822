/** `npm run test:quick`: lints the changed files, and runs the tests that the changes can affect (selection.mjs), in every tier. */
import { spawnSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { relative, resolve, sep } from 'node:path';
import { parseArgs } from 'node:util';
import { projectOf } from '../../jest/projects.cjs';
import { allChecks, checksOf, runChecks, summarize } from '../checks.mjs';
import { ensureAll, repositoryRoot, SetupError } from '../setup.mjs';
import { runFiles } from './jest-run.mjs';
import { checkNodeOption, chooseNode } from './node-versions.mjs';
import { reasonsFor } from './selection.mjs';
import { exitOnSignals } from './signals.mjs';
import { finish } from './summary.mjs';

const usage = `Usage: npm run test:quick -- [OPTION...] [PATH...]

Lints and type-checks the changed files, and runs the tests that they are likely
to affect. By default, these are the uncommitted changes or, if there are none,
the last commit.

  PATH            treat this file or directory as changed instead
  --since COMMIT  use all changes since COMMIT instead, committed or not
  --long          also run the long tests that are affected
  --list          print every selected file, and run nothing
  --workers N     run at most N files at a time (default: 3)
  --node VERSION  run on this Node.js: current, shipped or X.Y.Z (default: shipped)`;

/** The projects that run together, in order. Computing would starve the replicas of other tests, and timing tests need the whole machine. */
const phases = [
  { projects: ['unit', 'thorough', 'simulation', 'planted'], workers: 3 },
  { projects: ['smoke', 'cluster'], workers: 3 },
  { projects: ['load', 'long'], workers: 1 },
];
/** The changed files beyond this number are summarized in one line. */
const explainedMax = 12;

class UsageError extends Error {}

/**
 * Runs a git command that lists files.
 * @param {string} command
 * @param {string[]} args
 * @returns {string[]}
 */
function git(command, ...args) {
  const { status, stdout, stderr, error } = spawnSync('git', [command, '-z', ...args], { cwd: repositoryRoot, encoding: 'utf8' });
  if (status !== 0) throw new UsageError(`git could not list the changes (${error?.message ?? stderr.split('\n')[0]}). Name the files.`);
  return stdout.split('\0').filter((file) => file !== '');
}

/**
 * @param {string} path Relative to the directory in which npm was run.
 * @returns {string[]}
 */
function filesAt(path) {
  const absolute = resolve(process.env.INIT_CWD ?? '.', path);
  const file = relative(repositoryRoot, absolute).replaceAll(sep, '/');
  if (!existsSync(absolute) || file.startsWith('../')) throw new UsageError(`${path} does not exist in this repository.`);
  return statSync(absolute).isDirectory() ? git('ls-files', '--cached', '--others', '--exclude-standard', absolute) : [file];
}

/**
 * Returns the changed files, including deleted ones and both names of a renamed one.
 * @param {string[]} paths
 * @param {string | undefined} since
 * @returns {{ source: string, files: string[] }}
 */
function findChanges(paths, since) {
  if (paths.length > 0 && since !== undefined) throw new UsageError('Use either paths or --since.');
  if (paths.length > 0) return { source: 'Named files', files: [...new Set(paths.flatMap(filesAt))] };
  if (
    since !== undefined &&
    spawnSync('git', ['rev-parse', '--verify', '--quiet', `${since}^{commit}`], { cwd: repositoryRoot }).status === 1
  )
    throw new UsageError(`${since} is not a commit. Check its name, or run \`git fetch\`.`);
  const names = ['--name-only', '--no-renames'];
  const files = [...git('diff', ...names, since ?? 'HEAD', '--'), ...git('ls-files', '--others', '--exclude-standard')];
  if (since !== undefined) return { source: `Changes since ${since}`, files };
  if (files.length > 0) return { source: 'Uncommitted changes', files };
  return { source: 'Changes of the last commit', files: git('show', ...names, '--format=', '--first-parent', 'HEAD') };
}

const count = (/** @type {unknown[]} */ { length }) => `${length} ${length === 1 ? 'file' : 'files'}`;

/**
 * Prints why each file selects its tests. Files that select the same tests are printed together.
 * @param {{ file: string, reasons: import('./selection.mjs').Reason[] }[]} changes
 * @param {boolean} listsTests
 */
function explain(changes, listsTests) {
  const groups = new Map();
  for (const { file, reasons } of changes) {
    const lines = reasons.flatMap(({ why, tests }) => [
      `    ${why}: ${count(tests)}`,
      ...(listsTests ? tests.map((test) => `      ${test} (${projectOf(test)})`) : []),
    ]);
    const text = lines.join('\n') || '    no tests';
    groups.set(text, [...(groups.get(text) ?? []), file]);
  }
  for (const [text, files] of groups) {
    const named = listsTests ? files : files.slice(0, explainedMax);
    console.log(`  ${named.join('\n  ')}${named.length < files.length ? `\n  and ${files.length - named.length} more` : ''}\n${text}`);
  }
}

function readOptions() {
  const [flag, text] = [{ type: 'boolean', default: false }, { type: 'string' }];
  const options = { since: text, workers: text, node: text, long: flag, list: flag, help: { ...flag, short: 'h' } };
  try {
    const { values, positionals } = parseArgs({ options, allowPositionals: true });
    if (!/^[1-9]\d*$/.test(values.workers ?? '1')) throw new Error('--workers must be a positive integer');
    checkNodeOption(values.node);
    return { ...values, paths: positionals };
  } catch (error) {
    throw new UsageError(`${error.message.split('. ')[0]}\n${usage}`);
  }
}

/** @param {ReturnType<typeof readOptions>} options */
async function main({ paths, since, long, list, node: nodeChoice, workers: workersMax = Infinity }) {
  const { source, files } = findChanges(paths, since);
  const changes = files.map((file) => ({ file, reasons: reasonsFor(file) }));
  console.log(`${source}:${files.length === 0 ? ' none' : ''}`);
  explain(changes, list);

  const reasons = changes.flatMap((change) => change.reasons);
  const affected = [...new Set(reasons.flatMap(({ tests }) => tests))];
  const inProject = (/** @type {string} */ project) => affected.filter((test) => projectOf(test) === project);
  const omitted = long ? [] : inProject('long').filter((test) => !files.includes(test));
  const selected = affected.filter((test) => !omitted.includes(test) && projectOf(test) !== 'kubernetes');
  const checks = reasons.some(({ isUnknown }) => isUnknown) ? allChecks() : checksOf(files);
  const withDrivers = reasons.filter(({ tests }) => tests.some((test) => test.startsWith('test/clients/conformance/')));
  if (withDrivers.length > 0 && withDrivers.every(({ drivers }) => drivers !== undefined))
    process.env.GROVE_CLIENTS ??= [...new Set(withDrivers.flatMap(({ drivers }) => drivers))].join();

  const notRun = [
    ...(omitted.length > 0 ? [`Affected, but run only with --long: ${omitted.join(', ')}`] : []),
    ...(inProject('kubernetes').length > 0 ? ['Affected, but run only by `npm run test:kubernetes`: test/kubernetes'] : []),
  ];
  console.log([`Tests: ${count(selected)}`, `Checks: ${checks.map(({ name }) => name).join('; ') || 'none'}`, ...notRun].join('\n'));
  if (list) return;

  const signal = exitOnSignals();
  console.log('── build');
  await ensureAll();
  const node = chooseNode(nodeChoice ?? 'shipped', { mayFallBack: nodeChoice === undefined });
  const checked = runChecks(checks, { maySkip: true, jobs: 1, signal });
  const results = [];
  for (const { projects, workers } of phases) {
    const tests = selected.filter((test) => projects.includes(projectOf(test)));
    if (tests.length === 0) continue;
    if (workers === 1) await checked;
    console.log(`── ${count(tests)} of ${[...new Set(tests.map(projectOf))].join(', ')}, on Node.js ${node.version}`);
    results.push(await runFiles(tests, { workers: Math.min(workers, Number(workersMax)), node, signal }));
  }
  const skipped = results.flatMap((result) => result.skipped);
  if (skipped.length > 0) console.log(`Skipped (the test name or an earlier line names the missing tool):\n  ${skipped.join('\n  ')}`);
  results.push(summarize(await checked));
  console.log([...notRun, `Finished in ${(performance.now() / 1000).toFixed(0)} s.`].join('\n'));
  finish({ passed: results.reduce((sum, { passed }) => sum + passed, 0), failures: results.flatMap(({ failures }) => failures) });
}

try {
  const options = readOptions();
  if (options.help) console.log(usage);
  else await main(options);
} catch (error) {
  if (!(error instanceof UsageError || error instanceof SetupError)) throw error;
  console.error(error.message);
  process.exitCode = error instanceof UsageError ? 2 : 1;
}
