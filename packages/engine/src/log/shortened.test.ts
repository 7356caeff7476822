import { shortened } from './shortened';

test('truncates only very long paths', () => {
  expect(shortened('/a/ü')).toBe('/a/ü');
  expect(shortened(`/${'x'.repeat(1_000)}`)).toBe(`/${'x'.repeat(299)}…`);
});
