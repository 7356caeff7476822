import { testSeed } from './test-seed';

afterEach(() => jest.restoreAllMocks());

test.each([
  [undefined, 7],
  ['', 7],
  ['0', 0],
  ['4711', 4711],
])('GROVE_TEST_SEED=%p selects seed %i', (text, seed) => {
  jest.replaceProperty(process, 'env', { GROVE_TEST_SEED: text });
  expect(testSeed(7)).toBe(seed);
});

test.each(['fresh', '-1', '1.5', '1000000000'])('GROVE_TEST_SEED=%p is an error', (text) => {
  jest.replaceProperty(process, 'env', { GROVE_TEST_SEED: text });
  expect(testSeed).toThrow('set it to an integer');
});
