/** Selects the test files that a change can affect. */
import { posix } from 'node:path';
import { areas } from '../../jest/affected.cjs';
import { projectOf, testFiles } from '../../jest/projects.cjs';
import { testsImporting, testsNaming } from './import-graph.mjs';

/**
 * @typedef {object} Reason
 * @property {string} why
 * @property {string[]} tests
 * @property {string[]} [drivers] The conformance drivers that these tests need. Default: all.
 * @property {true} [isUnknown] Nothing is known about the file, so it selects every test and every check.
 */

/** The projects that call the product inside jest. The others start programs, so their imports say little about what they test. */
const inProcess = ['unit', 'thorough'];
/** Code that only tests use. */
const testSupport = /^(test|packages\/test-kit)\/|\/testing\/|[.]testkit[.]ts$/;
const testsBelow = (/** @type {string} */ prefix) => testFiles.filter((test) => test.startsWith(prefix));

/**
 * @param {string} file A changed or deleted file, relative to the repository.
 * @returns {Reason[]}
 */
export function reasonsFor(file) {
  if (file.endsWith('.test.ts')) return testFiles.includes(file) ? [{ why: 'the test itself', tests: [file] }] : [];
  const isSupport = testSupport.test(file);
  const importing = testsImporting(file).filter((test) => isSupport || inProcess.includes(projectOf(test)));
  const importsSuffice = isSupport && importing.length > 0;
  const byPath = importsSuffice ? [] : reasonsByPath(file);
  if (byPath.length === 0 && !importsSuffice)
    return [{ why: 'every test, because .config/jest/affected.cjs does not list this path', tests: testFiles, isUnknown: true }];
  return [
    { why: `${isSupport ? 'tests' : 'unit tests'} that import it`, tests: importing },
    { why: 'tests that name it', tests: testsNaming(file) },
    ...byPath,
  ].filter(({ tests }) => tests.length > 0);
}

/**
 * @param {string} file
 * @returns {Reason[]} Empty if the path is unknown.
 */
function reasonsByPath(file) {
  const area = areas.find(({ paths }) => file.search(paths) === 0);
  if (area !== undefined)
    return [{ why: `tests of ${area.name}`, tests: area.tests.flatMap((prefix) => testsBelow(`test/${prefix}`)), drivers: area.drivers }];
  // A program or a data file of the tests belongs to the nearest directory that has tests.
  for (let directory = posix.dirname(file); directory.startsWith('test/'); directory = posix.dirname(directory)) {
    const tests = testsBelow(`${directory}/`);
    if (tests.length > 0) return [{ why: `tests in ${directory}`, tests }];
  }
  return [];
}
