import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { chart } from './chart';
import { mergeRows, readRows, table, TIMELINE, type Row } from './report';

const row = (suite: string, target: string, metric: string, median: number): Row => ({
  suite,
  workload: 'write <100 B>',
  target,
  metric,
  unit: 'op/s',
  median,
  min: median / 2,
  max: median * 2,
});

describe('benchmark result rows', () => {
  const directory = mkdtempSync(join(tmpdir(), 'grove-rows-'));
  const file = join(directory, 'rows.json');
  afterAll(() => rmSync(directory, { recursive: true }));

  test('a suite replaces its own rows in a file and keeps those of the others', () => {
    const recovery = row('recovery', 'grove', 'time to the next accepted write', 300);
    mergeRows(file, [row('throughput', 'grove', 'throughput', 1), row('throughput', 'etcd', 'throughput', 2), recovery]);
    const now = row('throughput', 'grove', 'throughput', 3);
    expect(mergeRows(file, [now])).toEqual([recovery, now]);
    expect(readRows(file)).toEqual([recovery, now]);
  });

  test('does not overwrite a file that contains something other than benchmark rows', () => {
    writeFileSync(file, '{"mine": 1}');
    expect(() => mergeRows(file, [])).toThrow('contains no benchmark rows');
  });

  test('timelines appear only in the chart, and chart text is escaped', () => {
    const rows = [
      row('recovery', 'grove', 'throughput', 1000),
      row('recovery', 'grove', `${TIMELINE}-100`, 5),
      row('recovery', 'grove', `${TIMELINE}0`, 7),
    ];
    expect(table(rows)).not.toContain(TIMELINE);
    expect(table(rows)).toContain('write <100 B>  grove   throughput   1,000');
    const drawing = chart(rows);
    expect(drawing).toContain('write &lt;100 B&gt;');
    expect(drawing).toContain('writes accepted in each 100 ms');
    expect(drawing).not.toContain('NaN');
  });

  test('the chart of the mix suite scales a line from zero, in the order of the share of reads', () => {
    const at = (percentage: number, rate: number): Row => ({
      ...row('mix', 'grove-five', 'throughput', rate),
      workload: `${percentage}% reads`,
    });
    expect(chart([at(100, 8_000), at(0, 2_000), at(50, 4_000)])).toMatch(/d="M70 181L420 126L770 16"[^>]*dasharray/);
  });
});
