// @ts-check
/**
 * Lints and type-checks the code in a language other than TypeScript: `node .config/scripts/languages/main.mjs go|java|python|ruby|rust`.
 * With `--fix`, it formats the code and regenerates the stubs instead. Exits with `toolMissingExitCode` if the language is not installed.
 */
import { spawnSync } from 'node:child_process';
import { repositoryRoot, runMain } from '../setup.mjs';
import { toolMissingExitCode } from '../tools.mjs';
import * as go from './go.mjs';
import * as java from './java.mjs';
import * as python from './python.mjs';
import * as ruby from './ruby.mjs';
import * as rust from './rust.mjs';

/**
 * @typedef {object} Step
 * @property {string[]} command
 * @property {string} [directory] The working directory. Default: the repository root.
 * @property {boolean} [mustBeSilent] The command reports problems through its output instead of its exit code.
 */

/**
 * Runs a step and prints its output if it fails.
 * @param {Step} step
 * @returns {boolean} True if the step succeeded.
 */
function run({ command: [file = '', ...args], directory = repositoryRoot, mustBeSilent = false }) {
  const { status, stdout, stderr, error } = spawnSync(file, args, { cwd: directory, encoding: 'utf8' });
  if (status === 0 && !(mustBeSilent && stdout !== '')) return true;
  console.error(`\`${[file, ...args].join(' ')}\` failed:\n${error?.message ?? stdout + stderr}`);
  return false;
}

const language = { go, java, python, ruby, rust }[process.argv[2] ?? ''];
if (language === undefined) throw new Error('Usage: main.mjs go|java|python|ruby|rust [--fix]');
const missing = language.missingTool();
if (missing !== null) {
  console.log(`Skipped, because it needs ${missing}.`);
  process.exitCode = toolMissingExitCode;
} else {
  await runMain(() => {
    const steps = process.argv.includes('--fix') ? language.fixes() : language.checks();
    process.exitCode = steps.map(run).every(Boolean) ? 0 : 1;
  });
}
