const { unexpectedSkips } = jest.requireActual<{ unexpectedSkips: (skipped: readonly string[]) => string[] }>(
  '../../.config/jest/expected-skips.cjs',
);

test.each([
  ['test/integration/cli/shell.test.ts: completion in other shells fish', true],
  ['test/deploy/prometheus.test.ts: the alerts fire when they should (needs promtool)', true],
  ['services/replica/src/process/v8-settings.test.ts: on Node.js 20, functions are optimized after far fewer calls', false],
])('skipping "%s" fails CI: %s', (skipped, fails) => {
  expect(unexpectedSkips([skipped])).toEqual(fails ? [skipped] : []);
});
