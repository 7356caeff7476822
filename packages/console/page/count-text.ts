import { formatCount } from './human';

/** Formats a count with a regular noun: `1 znode`, `12,345 znodes`. */
export function countText(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`;
}
