/** The parsed name of a queue item's znode. */
export interface Entry {
  readonly name: string;
  readonly priority: number;
  readonly delayMs: number;
  readonly sequence: number;
}

const ENTRY = /^entry-(\d{3})-(?:(\d+)ms-)?(-\d{9,10}|\d{10})$/;

export function entryPrefix(priority: number): string {
  return `entry-${String(priority).padStart(3, '0')}-`;
}

export function entryOf(name: string): Entry | null {
  const [found, priority, delayMs = 0, sequence] = ENTRY.exec(name) ?? [];
  return found === undefined ? null : { name, priority: Number(priority), delayMs: Number(delayMs), sequence: Number(sequence) };
}

/** Orders entries by priority, and then by age. */
export function byPriority(one: Entry, other: Entry): number {
  return one.priority - other.priority || (one.sequence - other.sequence) | 0;
}

/** Returns the names that are valid queue entry names, ordered by priority and then by age. */
export function inOrder(names: readonly string[]): readonly string[] {
  const entries = names.map(entryOf).filter((entry) => entry !== null);
  return entries.sort(byPriority).map(({ name }) => name);
}
