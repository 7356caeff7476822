import { existsSync, readFileSync, writeFileSync } from 'node:fs';

/** One metric aggregated over all rounds, as stored in the JSON file. */
export interface Row {
  readonly suite: string;
  readonly workload: string;
  readonly target: string;
  readonly metric: string;
  readonly unit: string;
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

/**
 * Name prefix of the timeline metrics, which appear only in the chart. The rest of the name is the start of the interval, in milliseconds.
 */
export const TIMELINE = 'accepted at ';
/** Name prefix of the metrics that give the second in which servers were killed. */
export const KILLED = 'killed ';
/** The unit of a count that is summed over all rounds. Its median, minimum and maximum are all that sum. */
export const TOTAL = 'total';

/**
 * Merges the rows into a JSON file and returns its new contents. Existing rows of the same suites are replaced, because results from
 * different runs are not comparable.
 */
export function mergeRows(file: string, rows: readonly Row[]): Row[] {
  const suites = new Set(rows.map(({ suite }) => suite));
  const kept = readRows(file).filter(({ suite }) => !suites.has(suite));
  const all = [...kept, ...rows];
  writeFileSync(file, `[\n${all.map((row) => `  ${JSON.stringify(row)}`).join(',\n')}\n]\n`);
  return all;
}

/** @throws Error if the file exists but is not an array of rows. */
export function readRows(file: string): Row[] {
  if (!existsSync(file)) return [];
  let rows: unknown;
  try {
    rows = JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    rows = null;
  }
  if (!Array.isArray(rows)) throw new Error(`${file} exists but contains no benchmark rows`);
  return rows as Row[];
}

/** Formats the rows as an aligned table, without timelines. */
export function table(allRows: readonly Row[]): string {
  const rows = allRows.filter(({ metric }) => !metric.startsWith(TIMELINE));
  const head = ['workload', 'target', 'metric', 'median', 'min', 'max', 'unit'];
  const lines = rows.map((row) => [row.workload, row.target, row.metric, shown(row.median), shown(row.min), shown(row.max), row.unit]);
  const widths = head.map((title, column) => Math.max(title.length, ...lines.map((line) => (line[column] ?? '').length)));
  const NUMBERS = [3, 4, 5];
  const format = (line: readonly string[]): string =>
    line
      .map((cell, column) => (NUMBERS.includes(column) ? cell.padStart(widths[column] ?? 0) : cell.padEnd(widths[column] ?? 0)))
      .join('  ')
      .trimEnd();
  const body: string[] = [];
  lines.forEach((line, n) => {
    // Separate workloads with a blank line.
    if (n > 0 && rows[n]?.workload !== rows[n - 1]?.workload) body.push('');
    body.push(format(line));
  });
  return [format(head), widths.map((width) => '-'.repeat(width)).join('  '), ...body].join('\n');
}

/** Formats a number with about three significant digits. */
export function shown(value: number): string {
  const digits = Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2;
  return value.toLocaleString('en-US', { minimumFractionDigits: digits, maximumFractionDigits: digits });
}
