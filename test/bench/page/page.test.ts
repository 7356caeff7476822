import { readFileSync } from 'node:fs';
import { TOTAL } from '../report';
import { generatedFiles } from './generated-files';
import { withTables } from './tables';

const PAGE = 'before\n<!-- table: locks -->\nold\n<!-- end -->\nafter';

test('the benchmark page and the charts show the published results; run `node .config/scripts/run.mjs test/bench/page/main.ts` to update them', () => {
  expect.hasAssertions();
  for (const [path, content] of generatedFiles()) expect(readFileSync(path, 'utf8')).toBe(content);
});

test('a table shows the median and the range, and the text around it is kept', () => {
  const row = { suite: 'locks', workload: '9 waiters', target: 'grove', metric: 'time', unit: 's', median: 2, min: 1.5, max: 12 };
  expect(withTables(PAGE, [row])).toBe(
    'before\n<!-- table: locks -->\n\n| Workload | Time |\n| --- | --- |\n| 9 waiters | 2.00 s (1.50–12.0) |\n\n<!-- end -->\nafter',
  );
});

test('a total is shown as a plain integer', () => {
  const row = { suite: 'locks', workload: '9 waiters', target: 'grove', metric: 'time', unit: TOTAL, median: 3, min: 3, max: 3 };
  expect(withTables(PAGE, [row])).toContain('| 9 waiters | 3 |');
});

test('a table without results is an error', () => {
  expect(() => withTables(PAGE, [])).toThrow('no results for the table "locks"');
});
