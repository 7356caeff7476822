/** Prints and stores the duration of each test file. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { repositoryRoot } from '../setup.mjs';

/** @typedef {Record<string, number>} Durations Seconds, by the path of a test file relative to the repository. */

const latestFile = '.grove/test-durations.json';
/** The committed durations of slow files. They determine the order of the files, and which unit tests `npm test` omits. */
const recordedFile = '.config/jest/durations.json';
const slowSeconds = 1;
const printedMax = 10;

/**
 * @param {string} file
 * @returns {Durations}
 */
function read(file) {
  const path = join(repositoryRoot, file);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
}

/**
 * @param {string} file
 * @param {Durations} durations
 * @param {number} secondsMin
 */
function update(file, durations, secondsMin) {
  const entries = Object.entries({ ...read(file), ...durations })
    .filter(([test, seconds]) => seconds >= secondsMin && existsSync(join(repositoryRoot, test)))
    .sort();
  const path = join(repositoryRoot, file);
  mkdirSync(dirname(path), { recursive: true });
  // Another run may be reading the file.
  writeFileSync(`${path}.${process.pid}`, `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`);
  renameSync(`${path}.${process.pid}`, path);
}

/**
 * @param {Durations} durations
 * @param {boolean} isRecorded Whether to update the committed durations too.
 */
export function reportDurations(durations, isRecorded) {
  update(latestFile, durations, 0);
  if (isRecorded) update(recordedFile, durations, slowSeconds);
  const entries = Object.entries(durations).sort(([, a], [, b]) => b - a);
  if (entries.length <= printedMax) return;
  console.log(`Slowest files (${latestFile} lists all):`);
  for (const [file, seconds] of entries.slice(0, printedMax)) console.log(`${seconds.toFixed(1).padStart(7)} s  ${file}`);
}
