// @ts-check
/** Runs test files with jest and interprets the results. */
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { projectOf } from '../../jest/projects.cjs';
import { repositoryRoot } from '../setup.mjs';
import { tool } from '../tools.mjs';

/** @typedef {import('./summary.mjs').Summary & { skipped: string[], durations: import('./durations.mjs').Durations }} ProjectResult */

/** How long jest may take to exit after writing its results. */
const exitGraceMs = 30_000;

/**
 * The Node.js arguments that start jest. Its workers inherit the V8 options: a large young generation, because tests allocate many
 * short-lived objects, and bytecode that survives from one test file to the next.
 */
const jestArguments = [
  ...['--max-semi-space-size=64', '--no-flush-bytecode', '--single-threaded-gc'],
  ...[tool('jest', 'bin/jest.js'), '--config', '.config/jest.config.cjs', '--passWithNoTests'],
];

/**
 * @typedef {object} RunOptions
 * @property {number} workers The number of files that run at a time.
 * @property {import('./node-versions.mjs').NodeRuntime} node Runs jest, and every Node.js program that a test starts.
 * @property {string[]} [args] Further arguments for jest.
 * @property {AbortSignal} [signal]
 */

/**
 * @param {string[]} files Relative to the repository. There must be at least one.
 * @param {RunOptions} options
 * @returns {Promise<ProjectResult>}
 */
export async function runFiles(files, options) {
  const projects = [...new Set(files.map(projectOf))];
  const project = projects.join(', ');
  const directory = mkdtempSync(join(tmpdir(), 'grove-test-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  const resultFile = join(directory, 'results.json');
  const reporters = ['console', 'results'].map((name) => `--reporters=<rootDir>/.config/jest/${name}-reporter.cjs`);
  const selection = ['--selectProjects', ...projects, `--maxWorkers=${options.workers}`, '--runTestsByPath', ...files];
  const { hung, status } = await runJest([...reporters, ...(options.args ?? []), ...selection], resultFile, options);

  /** @type {ProjectResult} */
  const result = { passed: 0, failures: [], skipped: [], durations: {} };
  if (!existsSync(resultFile)) return { ...result, failures: [`${project}: jest exited without results`] };
  if (hung) result.failures.push(`${project}: jest did not exit, because a test left a handle open`);
  for (const { path, error, ms, tests } of JSON.parse(readFileSync(resultFile, 'utf8'))) {
    const file = relative(repositoryRoot, path);
    result.durations[file] = Math.round(ms / 100) / 10;
    for (const test of tests) {
      if (test.status === 'passed') result.passed += 1;
      else if (test.status === 'failed') result.failures.push(describeFailure(file, test.fullName, test.failureMessages[0] ?? ''));
      else result.skipped.push(`${file}: ${test.fullName}`);
    }
    if (error !== null) result.failures.push(describeFailure(file, 'failed outside its tests', error));
  }
  if (status !== 0 && result.failures.length === 0)
    result.failures.push(`${project}: jest exited with ${status} after its tests; look for an unawaited promise above`);
  return result;
}

/**
 * @param {string[]} args
 * @param {string} resultFile
 * @param {RunOptions} options
 * @returns {Promise<{ hung: boolean, status: number | string | null }>} `status` is the exit code or signal.
 */
function runJest(args, resultFile, { node, signal }) {
  return new Promise((resolve) => {
    const child = spawn(node.program, [...jestArguments, ...args], {
      cwd: repositoryRoot,
      stdio: ['ignore', 2, 2],
      env: { ...process.env, GROVE_TEST_RESULTS: resultFile, PATH: dirname(node.program) + delimiter + process.env.PATH },
      signal,
    });
    let hung = false;
    let writtenAt = Infinity;
    const watch = setInterval(() => {
      if (existsSync(resultFile)) writtenAt = Math.min(writtenAt, performance.now());
      if (performance.now() - writtenAt < exitGraceMs) return;
      hung = true;
      child.kill('SIGKILL');
    }, 500);
    const finish = () => {
      clearInterval(watch);
      resolve({ hung, status: child.exitCode ?? child.signalCode });
    };
    child.once('error', (error) => {
      if (error.name !== 'AbortError') console.error(error.message);
      finish();
    });
    child.once('exit', finish);
  });
}

/**
 * Returns `FILE:LINE: TEST (CAUSE)` on one line, because the end of a log is often all that is read.
 * @param {string} file
 * @param {string} test
 * @param {string} failureMessage
 * @returns {string}
 */
function describeFailure(file, test, failureMessage) {
  const message = stripVTControlCharacters(failureMessage);
  const line = /^:\d+/.exec(message.split(file)[1] ?? '')?.[0] ?? '';
  const [cause = ''] = message.replace(/^Error: expect\(.*\n/, '').split(/\n\s+at /);
  return `${file}${line}: ${test} (${cause.replace(/\s+/g, ' ').trim().slice(0, 300)})`;
}
