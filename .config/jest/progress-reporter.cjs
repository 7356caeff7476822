/** A jest reporter that prints each test's result as soon as it is known, for test files that run for minutes. */
module.exports = class ProgressReporter {
  /**
   * @param {unknown} _file
   * @param {{ status: string, fullName: string, duration?: number | null, failureMessages: string[] }} result
   */
  onTestCaseResult(_file, { status, fullName, duration, failureMessages }) {
    process.stderr.write(`${status}: ${fullName} (${Math.round((duration ?? 0) / 1_000)} s)\n`);
    for (const message of failureMessages) process.stderr.write(`${message}\n`);
  }
};
