import { truncatePath } from './truncate-path';

test('truncates only very long paths', () => {
  expect(truncatePath('/a/ü')).toBe('/a/ü');
  expect(truncatePath(`/${'x'.repeat(1_000)}`)).toBe(`/${'x'.repeat(299)}…`);
});
