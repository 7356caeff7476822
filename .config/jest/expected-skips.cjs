/**
 * Patterns that match the `FILE: NAME` of each test that is skipped by design, rather than because a tool is missing. With `--no-skips`,
 * any other skipped test counts as a failure.
 */
const expectedSkips = [
  // This test runs only on Node.js 20.
  /v8-settings\.test\.ts: on Node\.js 20, /,
];

/** Returns the skipped tests that CI must count as failures. */
exports.unexpectedSkips = (skipped) => skipped.filter((test) => !expectedSkips.some((pattern) => pattern.test(test)));
