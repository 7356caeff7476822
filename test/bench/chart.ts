import { LINE_CHART_HEIGHT, lineChart, text, type Line, type LineChart } from './line-chart';
import { KILLED, TIMELINE, shown, type Row } from './report';

/** The metrics to chart. All other metrics appear only in the table. */
const DRAWN = new Set([
  'throughput',
  'latency p50',
  'latency p99',
  'server cpu',
  'generator cpu',
  'time to the next accepted write',
  'memory per znode',
  'restart until it serves',
  'longest time without an answer while written and a snapshot is taken',
  'longest stall of an event loop while written and a snapshot is taken',
  'memory per session',
  'memory per watch',
  'last event',
  'list',
  'median second',
  '1st percentile of the seconds / median',
  'worst second / median',
  'longest stall',
]);

export const COLOURS: Readonly<Record<string, string>> = { grove: '#2a7f4f', zookeeper: '#b5651d', etcd: '#3b6fb5' };
const WIDTH = 980;
const LABEL_WIDTH = 330;
const BAR_WIDTH = 380;
const LINE = 15;

/** Renders an SVG with bars (scaled per workload, with min-max whiskers) and a line chart per timeline. */
export function chart(rows: readonly Row[]): string {
  const page = new Page();
  for (const suite of distinct(rows.map((row) => row.suite))) {
    const own = rows.filter((row) => row.suite === suite);
    if (suite === 'mix') drawMix(page, own);
    else if (suite === 'failures') drawFailures(page, own);
    else drawMetrics(page, suite, own);
  }
  return page.toString();
}

function drawMix(page: Page, rows: readonly Row[]): void {
  const rates = rows.filter(({ metric, workload }) => metric === 'throughput' && workload.includes('% reads'));
  page.heading('Operations per second, by the share of reads');
  page.lines({ lines: linesOf(rates, ({ workload }) => Number.parseInt(workload, 10)), tick: 20, suffix: '%', marks: [] });
}

function drawFailures(page: Page, rows: readonly Row[]): void {
  const marks = rows
    .filter(({ metric, target }) => metric.startsWith(KILLED) && target === rows[0]?.target)
    .map(({ metric, median }) => ({ x: median, label: metric.slice(KILLED.length) }));
  page.heading('Operations per second while servers are killed (vertical lines), and restarted');
  page.lines({ lines: linesOf(rows.filter(isTimeline), secondOf), tick: 20, suffix: ' s', marks });
}

function drawMetrics(page: Page, suite: string, rows: readonly Row[]): void {
  for (const metric of distinct(rows.map((row) => row.metric)).filter((name) => DRAWN.has(name))) {
    page.heading(`${suite}: ${metric}`);
    const drawn = rows.filter((row) => row.metric === metric);
    for (const workload of distinct(drawn.map((row) => row.workload))) {
      page.bars(
        workload,
        drawn.filter((row) => row.workload === workload),
      );
    }
  }
  const timelines = rows.filter(isTimeline);
  for (const workload of distinct(timelines.map((row) => row.workload))) {
    page.heading(`${suite}: ${workload}, writes accepted in each 100 ms (median of the rounds)`);
    const own = timelines.filter((row) => row.workload === workload);
    page.lines({ lines: linesOf(own, secondOf), tick: 1, suffix: ' s', marks: [{ x: 0, label: 'fault' }] });
  }
}

/** Returns one line per target. A target with five servers has the colour of its system, and a dashed line. */
function linesOf(rows: readonly Row[], xOf: (row: Row) => number): Line[] {
  return distinct(rows.map((row) => row.target)).map((target) => ({
    label: target.replace('-five', ', five servers'),
    colour: colourOf(target.replace('-five', '')),
    isDashed: target.endsWith('-five'),
    points: rows.filter((row) => row.target === target).map((row) => ({ x: xOf(row), y: row.median })),
  }));
}

class Page {
  private readonly parts: string[] = [];
  private y = 20;

  heading(title: string): void {
    this.y += LINE;
    this.text(10, this.y, title, 'font-weight="bold"');
    this.y += LINE + 3;
  }

  bars(workload: string, rows: readonly Row[]): void {
    const axisMax = Math.max(...rows.map((row) => row.max), Number.MIN_VALUE);
    const scaled = (value: number): number => Math.max(0, (value / axisMax) * BAR_WIDTH);
    this.text(10, this.y, workload);
    for (const { target, median, min, max, unit } of rows) {
      const middle = this.y - 4;
      this.rectangle(LABEL_WIDTH, this.y - 10, Math.max(1, scaled(median)), LINE - 4, colourOf(target));
      this.path(`M${n(LABEL_WIDTH + scaled(min))} ${n(middle)}H${n(LABEL_WIDTH + scaled(max))}`, '#222');
      this.text(LABEL_WIDTH + BAR_WIDTH + 8, this.y, `${target} ${shown(median)} ${unit} (${shown(min)}–${shown(max)})`);
      this.y += LINE;
    }
    this.y += 4;
  }

  lines(content: LineChart): void {
    this.parts.push(`<g transform="translate(0 ${n(this.y)})">`, ...lineChart(content), '</g>');
    this.y += LINE_CHART_HEIGHT;
  }

  toString(): string {
    return [
      `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${n(this.y + 20)}" font-family="sans-serif" font-size="11">`,
      '<rect width="100%" height="100%" fill="white"/>',
      ...this.parts,
      '</svg>\n',
    ].join('\n');
  }

  private text(x: number, y: number, content: string, more = ''): void {
    this.parts.push(text(x, y, content, more));
  }

  private rectangle(x: number, y: number, width: number, height: number, fill: string): void {
    this.parts.push(`<rect x="${n(x)}" y="${n(y)}" width="${n(width)}" height="${n(height)}" fill="${fill}"/>`);
  }

  private path(data: string, stroke: string): void {
    this.parts.push(`<path d="${data}" stroke="${stroke}" fill="none"/>`);
  }
}

function isTimeline({ metric }: Row): boolean {
  return metric.startsWith(TIMELINE);
}

function secondOf({ metric }: Row): number {
  return Number(metric.slice(TIMELINE.length)) / 1_000;
}

function colourOf(target: string): string {
  return COLOURS[target] ?? '#777';
}

/** Rounds a coordinate to a tenth of a pixel. */
function n(value: number): string {
  return String(Math.round(value * 10) / 10);
}

function distinct<T>(values: readonly T[]): T[] {
  return [...new Set(values)];
}
