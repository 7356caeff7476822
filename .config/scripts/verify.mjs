/**
 * `npm run verify`: runs every check that needs no replica. It continues after a failure and prints a summary. Unlike `npm run fix`, it
 * does not change any tracked file.
 *
 * The checks of Python, Go and Java code are skipped if the language is not installed. `--no-skips` counts that as a failure.
 */
import { spawn } from 'node:child_process';
import { ensureInstalled, ensureNodeVersion, repositoryRoot, SetupError } from './setup.mjs';
import { checkArguments, finish } from './test/summary.mjs';
import { bufArguments, node, protoBaseline, tool, toolMissingExitCode } from './tools.mjs';

const checks = [
  {
    name: 'format (prettier)',
    command: node(
      tool('prettier', 'bin/prettier.cjs'),
      '--config',
      '.config/prettier.json',
      '--ignore-path',
      '.config/prettierignore',
      '--check',
      '--log-level',
      'warn',
      '.',
      // Prettier would list even an ignored directory, and running tests change this one.
      '!.grove',
    ),
  },
  { name: 'build (tsc -b)', command: node(tool('typescript-native', 'bin/tsc'), '-b') },
  {
    name: 'type check of sources and tests (tsc)',
    command: node(tool('typescript-native', 'bin/tsc'), '-p', '.config/tsconfig.everything.json'),
  },
  { name: 'type check of the console page (tsc)', command: node(tool('typescript-native', 'bin/tsc'), '-p', 'packages/console/page') },
  {
    name: 'lint (eslint)',
    isSlow: true,
    command: node(tool('eslint', 'bin/eslint.js'), '--config', '.config/eslint.config.mjs', '--max-warnings', '0', '.'),
  },
  {
    name: 'import rules (dependency-cruiser)',
    command: node(
      tool('dependency-cruiser', 'bin/dependency-cruise.mjs'),
      '--config',
      '.config/dependency-cruiser.cjs',
      'packages',
      'services',
      'test',
    ),
  },
  { name: 'protocol style (buf lint)', command: node(...bufArguments('lint', 'proto')) },
  { name: 'protocol compatibility (buf breaking)', command: node(...bufArguments('breaking', 'proto', '--against', protoBaseline)) },
  { name: 'generated code is current', command: node('packages/wire/generate.cjs', '--check') },
  { name: 'reference pages are current', command: node('.config/scripts/reference/main.mjs', '--check') },
  { name: 'no install scripts (package-lock.json)', command: node('.config/scripts/lock-file.mjs', '--check') },
  { name: 'table of scenarios is current', command: node('.config/scripts/scenario-table.mjs', '--check') },
  { name: 'Python (ruff, mypy, stubs are current)', command: node('.config/scripts/languages/main.mjs', 'python') },
  { name: 'Go (gofmt, go vet, staticcheck, stubs are current)', isSlow: true, command: node('.config/scripts/languages/main.mjs', 'go') },
  { name: 'Java (javac -Xlint, doclint)', command: node('.config/scripts/languages/main.mjs', 'java') },
];

/** Resolves with `ok`, `skipped` or `FAILED`. */
function run(command) {
  const maySkip = !process.argv.includes('--no-skips');
  return new Promise((resolve) => {
    const child = spawn(command[0], command.slice(1), { cwd: repositoryRoot, stdio: ['ignore', 'inherit', 'inherit'] });
    child.once('error', (error) => {
      console.error(error.message);
      resolve('FAILED');
    });
    child.once('exit', (code) => resolve(code === 0 ? 'ok' : code === toolMissingExitCode && maySkip ? 'skipped' : 'FAILED'));
  });
}

async function main() {
  checkArguments('verify');
  ensureNodeVersion();
  await ensureInstalled();
  const results = [];
  const runInTurn = async (queue) => {
    while (queue.length > 0) {
      const { name, command } = queue.shift();
      console.log(`── ${name}`);
      const startedAt = performance.now();
      const outcome = await run(command);
      results.push({ name, outcome, line: `${outcome.padEnd(7)}  ${name}, ${((performance.now() - startedAt) / 1000).toFixed(1)} s` });
      console.log(results.at(-1).line);
    }
  };
  // The other checks need the build.
  const [format, build, ...afterBuild] = checks;
  await runInTurn([build]);
  const waiting = [...afterBuild.filter((check) => check.isSlow), format, ...afterBuild.filter((check) => !check.isSlow)];
  await Promise.all([runInTurn(waiting), runInTurn(waiting)]);
  const namesWith = (outcome) => results.filter((result) => result.outcome === outcome).map(({ name }) => name);
  console.log(`\n${results.map((result) => result.line).join('\n')}`);
  if (namesWith('FAILED').length > 0) console.log('\n`npm run fix` fixes formatting, some lint errors and generated files.');
  finish({ passed: namesWith('ok').length, failures: namesWith('FAILED') });
}

try {
  await main();
} catch (error) {
  if (!(error instanceof SetupError)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}
