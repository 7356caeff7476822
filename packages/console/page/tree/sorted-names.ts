import { compareNames } from './natural-order';

/** Operations on an array of unique names in natural order, which can have more than 100,000 entries. */

/** Returns the index of a name, or the index at which it would be inserted. */
export function lowerBound(names: readonly string[], name: string): number {
  let low = 0;
  let high = names.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compareNames(names[middle] ?? '', name) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function has(names: readonly string[], name: string): boolean {
  return names[lowerBound(names, name)] === name;
}

export function insert(names: string[], name: string): void {
  const index = lowerBound(names, name);
  if (names[index] !== name) names.splice(index, 0, name);
}

export function remove(names: string[], name: string): void {
  const index = lowerBound(names, name);
  if (names[index] === name) names.splice(index, 1);
}

/** Returns the sorted union of both arrays. `more` may be unsorted. */
export function merged(names: readonly string[], more: readonly string[]): string[] {
  const added = [...more].sort(compareNames);
  const all: string[] = [];
  let [left, right] = [0, 0];
  while (left < names.length || right < added.length) {
    const one = names[left];
    const other = added[right];
    const next = other === undefined || (one !== undefined && compareNames(one, other) <= 0) ? (one ?? '') : other;
    if (one === next) left += 1;
    if (other === next) right += 1;
    if (all.at(-1) !== next) all.push(next);
  }
  return all;
}
