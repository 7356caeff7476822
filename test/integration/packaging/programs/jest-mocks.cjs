/* global jest */
const assert = require('node:assert');
const { afterEach, test } = require('@jest/globals');

// Jest loads its support for stack traces at the first error, through `readFileSync`.
void new Error().stack;

afterEach(() => {
  jest.restoreAllMocks();
  jest.resetModules();
});

const missing = () => {
  throw Object.assign(new Error('no such file'), { code: 'ENOENT' });
};

test.each([
  ['readFileSync returns a configuration', () => jest.spyOn(require('node:fs'), 'readFileSync').mockReturnValue('{ "port": 1 }')],
  ['readFileSync throws', () => jest.spyOn(require('node:fs'), 'readFileSync').mockImplementation(missing)],
  ['fs is mocked', () => jest.doMock('fs').doMock('node:fs')],
])('the client can be imported and makes calls if %s', async (_, mock) => {
  mock();
  const { status } = require('grovekeeper-client');
  await assert.rejects(status('127.0.0.1:1'), { name: 'CONNECTIONLOSS' });
});
