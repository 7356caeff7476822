/** The result of a test script. A script that runs others collects their results through `--summary FILE`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '../setup.mjs';

/** @typedef {{ passed: number, failures: string[] }} Summary */

/**
 * Prints the usage and exits unless every argument is one of the options that `test:all` passes on.
 * @param {string} script
 */
export function checkArguments(script) {
  const known = ['--no-skips', '--record-durations', '--summary'];
  const unknown = process.argv.slice(2).find((arg, index, args) => !known.includes(arg) && args[index - 1] !== '--summary');
  if (unknown === undefined) return;
  console.error(`Usage: npm run ${script} [-- --no-skips]\n\n  --no-skips  count anything that is skipped for lack of a tool as a failure`);
  process.exit(unknown === '--help' ? 0 : 2);
}

/**
 * Prints the failures and sets the exit code. The totals go to the file that `--summary` names, or else to the last line of the output.
 * @param {Summary} summary
 */
export function finish({ passed, failures }) {
  for (const failure of failures) console.log(`Failed: ${failure}`);
  const flagIndex = process.argv.indexOf('--summary');
  if (flagIndex < 0) console.log(`${passed} passed, ${failures.length} failed`);
  else writeFileSync(process.argv[flagIndex + 1], JSON.stringify({ passed, failures }));
  process.exitCode = failures.length === 0 ? 0 : 1;
}

/**
 * Runs a script that calls `finish`. A script that exits without a summary counts as one failure.
 * @param {string} program
 * @param {string[]} args
 * @param {{ capturesOutput?: boolean }} [options] With `capturesOutput`, the script's output is returned instead of printed.
 * @returns {Promise<Summary & { output: string }>}
 */
export async function summaryOf(program, args, { capturesOutput = false } = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'grove-summary-'));
  const [file, outputFile] = [join(directory, 'summary.json'), join(directory, 'output')];
  const descriptor = openSync(outputFile, 'a');
  try {
    const shell = process.platform === 'win32' && program === 'npm';
    const stdio = capturesOutput ? ['ignore', descriptor, descriptor] : 'inherit';
    const child = spawn(program, [...args, '--summary', file], { cwd: repositoryRoot, stdio, shell });
    await once(child, 'exit').catch((error) => console.error(error.message));
    const output = readFileSync(outputFile, 'utf8');
    if (existsSync(file)) return { ...JSON.parse(readFileSync(file, 'utf8')), output };
    return { passed: 0, failures: [`\`${[program, ...args].join(' ')}\` exited without results`], output };
  } finally {
    closeSync(descriptor);
    rmSync(directory, { recursive: true });
  }
}
