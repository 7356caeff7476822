/**
 * Returns the first seed of a randomized test: `GROVE_TEST_SEED` if it is set and not empty, and otherwise `fixed`. Put the result in the
 * test's name, so that a failure can be reproduced.
 */
export function testSeed(fixed = 1): number {
  const text = process.env['GROVE_TEST_SEED'] ?? '';
  if (text === '') return fixed;
  // SeededRandom uses only 32 bits of a seed.
  if (!/^\d{1,9}$/.test(text)) throw new Error(`GROVE_TEST_SEED is "${text}"; set it to an integer from 0 to 999999999`);
  return Number(text);
}
