export interface Line {
  readonly label: string;
  readonly colour: string;
  readonly isDashed: boolean;
  readonly points: readonly { readonly x: number; readonly y: number }[];
}

export interface LineChart {
  readonly lines: readonly Line[];
  /** The distance between the labels of the horizontal axis, and the text after each. */
  readonly tick: number;
  readonly suffix: string;
  /** Events, drawn as labelled vertical lines. */
  readonly marks: readonly { readonly x: number; readonly label: string }[];
}

const PLOT = { left: 70, top: 16, width: 700, height: 220 };
const LEGEND_LEFT = PLOT.left + PLOT.width + 20;
const GRID_LINES = 4;
const LINE = 15;
export const LINE_CHART_HEIGHT = PLOT.top + PLOT.height + 2 * LINE;

/** Returns the SVG elements of a chart whose top left corner is at the origin. The vertical axis starts at zero. */
export function lineChart({ lines, tick, suffix, marks }: LineChart): string[] {
  const points = lines.flatMap((line) => line.points);
  const from = Math.min(...points.map(({ x }) => x));
  const to = Math.max(...points.map(({ x }) => x));
  const gridStep = roundedUp(Math.max(...points.map(({ y }) => y), 1) / GRID_LINES);
  const bottom = PLOT.top + PLOT.height;
  const xOf = (x: number): number => Math.round(PLOT.left + ((x - from) / (to - from || 1)) * PLOT.width);
  const yOf = (y: number): number => Math.round(bottom - (y / (gridStep * GRID_LINES)) * PLOT.height);
  const parts: string[] = [];
  for (let y = 0; y <= gridStep * GRID_LINES; y += gridStep) {
    parts.push(`<path d="M${PLOT.left} ${yOf(y)}h${PLOT.width}" stroke="#ddd"/>`);
    parts.push(text(PLOT.left - 6, yOf(y) + 4, y.toLocaleString('en-US'), 'text-anchor="end"'));
  }
  for (let x = Math.ceil(from / tick) * tick; x <= to; x += tick)
    parts.push(text(xOf(x), bottom + LINE, `${x}${suffix}`, 'text-anchor="middle"'));
  for (const { x, label } of marks) {
    parts.push(`<path d="M${xOf(x)} ${PLOT.top}V${bottom}" stroke="#c33"/>`, text(xOf(x), PLOT.top - 4, label, 'text-anchor="middle"'));
  }
  lines.forEach((line, at) => {
    const style = `stroke="${line.colour}" stroke-width="2" fill="none"${line.isDashed ? ' stroke-dasharray="6 3"' : ''}`;
    const y = PLOT.top + at * LINE;
    const sorted = line.points.toSorted((one, other) => one.x - other.x);
    parts.push(`<path d="M${sorted.map((point) => `${xOf(point.x)} ${yOf(point.y)}`).join('L')}" ${style}/>`);
    parts.push(`<path d="M${LEGEND_LEFT} ${y}h24" ${style}/>`, text(LEGEND_LEFT + 30, y + 4, line.label));
  });
  return parts;
}

export function text(x: number, y: number, content: string, attributes = ''): string {
  const escaped = content.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  return `<text x="${x}" y="${y}"${attributes === '' ? '' : ` ${attributes}`}>${escaped}</text>`;
}

/** Rounds up to an integer with one significant digit. */
function roundedUp(value: number): number {
  const unit = 10 ** Math.max(0, Math.floor(Math.log10(value)));
  return Math.ceil(value / unit) * unit;
}
