/**
 * `npm test`: runs the test suite. The last line is `N passed, M failed`.
 *
 * It runs four jest projects in sequence (see jest.config.cjs). Other arguments are passed to jest: `npm test -- vote`.
 *
 * `--long` runs the long tests instead (`npm run test:long`).
 * `--kubernetes` runs the tests on a real Kubernetes cluster instead (`npm run test:kubernetes`). With `--keep`, it reuses a running
 * cluster and its images, and leaves the cluster running.
 * `--sample` runs the unit tests and one cluster test, to check another Node version.
 * `--no-skips` counts a skipped test as a failure, unless expected-skips.cjs lists it.
 * `--summary FILE` writes `{ passed, failed, failures }` to FILE instead of printing the last line, for .ci/run.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { unexpectedSkips } from '../expected-skips.cjs';
import { withKubernetes } from './kubernetes-cluster.mjs';
import { ensureAll, ensureInstalled, ensureNodeVersion, repositoryRoot, SetupError } from './setup.mjs';
import { tool } from './tools.mjs';

/** How long jest may take to exit after writing its results. */
const exitGraceMs = 30_000;

const runs = [
  { title: 'unit tests', args: ['--selectProjects', 'unit', '--maxWorkers', '2'] },
  { title: 'simulation', args: ['--selectProjects', 'simulation', '--runInBand', '--maxConcurrency', '2'] },
  { title: 'cluster tests', args: ['--selectProjects', 'cluster', '--maxWorkers', '3'] },
  { title: 'load tests', args: ['--selectProjects', 'load', '--runInBand'] },
];

const long = [{ title: 'long tests', args: ['--selectProjects', 'long', '--runInBand'] }];
const kubernetes = [
  {
    title: 'Kubernetes tests',
    args: [
      ...['--selectProjects', 'kubernetes', '--runInBand'],
      ...['--reporters', 'default', '--reporters', join(repositoryRoot, '.config', 'progress-reporter.cjs')],
      ...['--testSequencer', join(repositoryRoot, '.config', 'name-order-sequencer.cjs'), '--testTimeout', String(15 * 60_000)],
    ],
  },
];
const sample = [
  runs[0],
  {
    title: 'a cluster',
    args: ['--selectProjects', 'cluster', '--runInBand', '--testPathPatterns', 'test/integration/packaging/npm-start'],
  },
];

/** Runs jest. Resolves with jest's results (null if it wrote no result file) and a flag that is true if jest hung and was killed. */
function runJest(args, resultFile, signal) {
  return new Promise((resolve) => {
    const child = spawn(
      process.execPath,
      [
        // Enlarge V8's young generation, because tests allocate many short-lived objects. Jest's workers inherit this option.
        '--max-semi-space-size=64',
        tool('jest', 'bin/jest.js'),
        '--config',
        '.config/jest.config.cjs',
        '--passWithNoTests',
        '--json',
        '--outputFile',
        resultFile,
        ...args,
      ],
      { cwd: repositoryRoot, stdio: ['ignore', 'ignore', 'inherit'], signal },
    );
    let hung = false;
    let writtenAt = null;
    const watch = setInterval(() => {
      if (writtenAt === null && existsSync(resultFile)) writtenAt = performance.now();
      if (writtenAt === null || performance.now() - writtenAt < exitGraceMs) return;
      hung = true;
      child.kill('SIGKILL');
    }, 500);
    const finish = () => {
      clearInterval(watch);
      resolve({ hung, results: existsSync(resultFile) ? JSON.parse(readFileSync(resultFile, 'utf8')) : null });
    };
    child.once('error', (error) => {
      if (error.name !== 'AbortError') console.error(error.message);
      finish();
    });
    child.once('exit', finish);
  });
}

/** Returns the start of a test's first failure message on one line, or '' if the test did not fail. */
function causeOf({ failureMessages: [message] }) {
  if (message === undefined) return '';
  const [withoutStack] = stripVTControlCharacters(message).split(/\n\s+at /);
  return ` (${withoutStack.replace(/\s+/g, ' ').slice(0, 200)})`;
}

/** Returns a `FILE: NAME` line for each test with this status. */
function testsWithStatus(results, status) {
  return results.testResults.flatMap((file) =>
    file.assertionResults
      .filter((test) => test.status === status)
      .map((test) => `  ${relative(repositoryRoot, file.name)}: ${test.fullName}${causeOf(test)}`),
  );
}

/** Removes a flag from the arguments. Returns true if it was present. */
function takeFlag(args, flag) {
  const index = args.indexOf(flag);
  if (index >= 0) args.splice(index, 1);
  return index >= 0;
}

async function main() {
  const args = process.argv.slice(2);
  const summaryAt = args.indexOf('--summary');
  const summaryFile = summaryAt < 0 ? null : args.splice(summaryAt, 2)[1];
  const forbidsSkips = takeFlag(args, '--no-skips');
  const chosen = takeFlag(args, '--sample') ? sample : takeFlag(args, '--long') ? long : takeFlag(args, '--kubernetes') ? kubernetes : runs;
  const keep = chosen === kubernetes && takeFlag(args, '--keep');
  if (keep) {
    // The tests run Grove from the images, which are not rebuilt either.
    ensureNodeVersion();
    await ensureInstalled();
  } else {
    await ensureAll();
  }

  const tempDir = mkdtempSync(join(tmpdir(), 'grove-test-'));
  process.once('exit', () => rmSync(tempDir, { recursive: true, force: true }));
  let passed = 0;
  let failed = 0;
  const failures = [];
  const skipped = [];
  for (const [index, { title, args: ofRun }] of chosen.entries()) {
    console.error(`── ${title}`);
    const startedAt = performance.now();
    const run = (signal) => runJest([...ofRun, ...args], join(tempDir, `${index}.json`), signal);
    const { hung, results } = await (chosen === kubernetes ? withKubernetes({ keep }, run) : run());
    console.error(`── ${title}: ${((performance.now() - startedAt) / 1000).toFixed(0)} s\n`);
    if (results === null) {
      failed += 1;
      failures.push(`  ${title}: jest exited without results`);
      continue;
    }
    if (hung) {
      failed += 1;
      failures.push(`  ${title}: jest did not exit, because a test left a handle open`);
    }
    passed += results.numPassedTests;
    failed += results.numFailedTests + results.numRuntimeErrorTestSuites;
    failures.push(...testsWithStatus(results, 'failed'));
    for (const file of results.testResults) {
      if (file.status === 'failed' && file.assertionResults.length === 0)
        failures.push(`  ${relative(repositoryRoot, file.name)}: did not run`);
    }
    skipped.push(...testsWithStatus(results, 'pending'), ...testsWithStatus(results, 'todo'));
  }
  for (const test of forbidsSkips ? unexpectedSkips(skipped) : []) {
    failed += 1;
    failures.push(`${test}: skipped; install the tool that it needs (docs/contributing.md)`);
  }

  if (args.length > 0) console.log(`Only matching tests were run: ${args.join(' ')}`);
  if (chosen === runs) console.log('The long tests were not run; use `npm run test:long` (docs/contributing.md lists them).');
  console.log(
    skipped.length === 0
      ? 'No test was skipped.'
      : `Skipped (the test name or an earlier line names the missing tool):\n${skipped.join('\n')}`,
  );
  if (failures.length > 0) console.log(`Failed:\n${failures.join('\n')}`);
  if (summaryFile === null) console.log(`${passed} passed, ${failed} failed`);
  else writeFileSync(summaryFile, JSON.stringify({ passed, failed, failures }));
  process.exitCode = failed === 0 && passed > 0 ? 0 : 1;
}

try {
  await main();
} catch (error) {
  if (!(error instanceof SetupError)) throw error;
  console.error(error.message);
  console.log('0 passed, 1 failed');
  process.exitCode = 1;
}
