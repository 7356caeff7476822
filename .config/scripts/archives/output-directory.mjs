/** Builds a directory of artifacts with their checksums. A failed or interrupted build leaves the previous directory unchanged. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { constants } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { report, SetupError } from '../setup.mjs';
import { interruption, throwIfInterrupted } from './run.mjs';

/**
 * @param {string} file
 * @returns {Promise<string>}
 */
export async function sha256(file) {
  const bytes = await readFile(file);
  return createHash('sha256').update(bytes).digest('hex');
}

/**
 * Replaces `target` with the files that `build` writes to `output`, adds SHA256SUMS, and prints the paths.
 * @param {string} target
 * @param {(output: string, workDir: string) => Promise<void>} build
 * @returns {Promise<number>} The exit code.
 */
export async function buildDirectory(target, build) {
  const displayName = relative(process.cwd(), target);
  mkdirSync(dirname(target), { recursive: true });
  const workDir = mkdtempSync(`${target}-`);
  const output = join(workDir, 'output');
  mkdirSync(output);
  try {
    await build(output, workDir);
    const files = readdirSync(output, { recursive: true }).filter((file) => statSync(join(output, file)).isFile());
    const sums = await Promise.all(files.sort().map(async (file) => `${await sha256(join(output, file))}  ${file}\n`));
    writeFileSync(join(output, 'SHA256SUMS'), sums.join(''));
    await throwIfInterrupted();
    if (existsSync(target)) renameSync(target, join(workDir, 'previous'));
    renameSync(output, target);
    for (const file of [...files, 'SHA256SUMS']) {
      const mebibytes = statSync(join(target, file)).size / 2 ** 20;
      console.log(`${displayName}/${file}${mebibytes < 0.1 ? '' : ` (${mebibytes.toFixed(1)} MiB)`}`);
    }
    return 0;
  } catch (error) {
    if (interruption.aborted) {
      report(`interrupted; ${displayName} is unchanged`);
      return 128 + constants.signals[interruption.reason];
    }
    if (!(error instanceof SetupError)) throw error;
    report(error.message);
    return 1;
  } finally {
    // Killed subprocesses can still be exiting.
    rmSync(workDir, { recursive: true, force: true, maxRetries: 3 });
  }
}
