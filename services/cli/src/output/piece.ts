export type Color = 'red' | 'green' | 'yellow' | 'cyan' | 'grey';

/** Text that is colored at a terminal and plain otherwise. */
export interface Colored {
  readonly text: string;
  readonly color: Color;
}

export type Piece = string | Colored;

export function colored(color: Color, text: string): Colored {
  return { text, color };
}

export function textOf(piece: Piece): string {
  return typeof piece === 'string' ? piece : piece.text;
}
