import measure from 'fast-string-truncated-width';

/** Returns the number of terminal columns that the text occupies. */
export const textWidth = (text: string): number => measure(text).width;

/** Truncates the text with an ellipsis to fit the given number of columns. */
export function truncateToWidth(text: string, columns: number): string {
  const { index, ellipsed } = measure(text, { limit: columns, ellipsis: '…' });
  return text.slice(0, index) + (ellipsed ? '…' : '');
}
