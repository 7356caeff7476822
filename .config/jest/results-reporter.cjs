/** A jest reporter that writes the results to the file in GROVE_TEST_RESULTS. Jest's `--json` crashes on an error that refers to itself. */
const { writeFileSync } = require('node:fs');

module.exports = class ResultsReporter {
  onRunComplete(_contexts, { testResults }) {
    const files = testResults.map(({ testFilePath, testExecError, failureMessage, perfStats, testResults: tests }) => ({
      path: testFilePath,
      error: testExecError === undefined ? null : (failureMessage ?? ''),
      ms: perfStats.end - perfStats.start,
      tests: tests.map(({ status, fullName, failureMessages }) => ({ status, fullName, failureMessages })),
    }));
    writeFileSync(process.env.GROVE_TEST_RESULTS, JSON.stringify(files));
  }
};
