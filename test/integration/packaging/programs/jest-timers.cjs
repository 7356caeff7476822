/* global jest */
const { afterEach, test } = require('@jest/globals');
const useClient = require('./use-client.cjs');

afterEach(() => {
  jest.useRealTimers();
  jest.resetModules();
});

test.each([
  ['modern', 'before'],
  ['modern', 'after'],
  ['legacy', 'before'],
  ['legacy', 'after'],
])(
  '%s timers that are installed %s the import',
  async (kind, order) => {
    const install = () => jest.useFakeTimers({ legacyFakeTimers: kind === 'legacy' });
    if (order === 'before') install();
    await useClient(require('grovekeeper'), install, () => jest.advanceTimersByTime(3_600_000));
  },
  30_000,
);
