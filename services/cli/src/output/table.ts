import type { Piece } from './piece';

/** A table whose columns are as wide as their widest cell. */
export interface Table {
  readonly rows: readonly (readonly Piece[])[];
  /**
   * The widths of the columns, which grow as rows are rendered. Pass the same array to the next table to keep the columns of both tables
   * aligned.
   */
  readonly widths: number[];
}

export function table(rows: readonly (readonly Piece[])[], widths: number[] = []): Table {
  return { rows, widths };
}

/** A rendered cell and its display width. */
export interface Cell {
  readonly text: string;
  readonly width: number;
}

export function renderTable({ rows, widths }: Table, cellOf: (piece: Piece) => Cell): string {
  const cells = rows.map((row) => row.map(cellOf));
  for (const row of cells) row.forEach(({ width }, column) => (widths[column] = Math.max(widths[column] ?? 0, width)));
  const line = (row: readonly Cell[]): string =>
    row.map(({ text, width }, column) => (column === row.length - 1 ? text : text + ' '.repeat((widths[column] ?? 0) - width))).join('  ');
  return cells.map((row) => `${line(row)}\n`).join('');
}
