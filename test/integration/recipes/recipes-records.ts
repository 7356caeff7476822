/**
 * The records that `recipes-worker.ts` processes print, and the invariants checked across them. Times come from the machine's monotonic
 * clock.
 */
export interface HoldRecord {
  readonly type: 'hold';
  readonly kind: 'lock' | 'leader' | 'reader' | 'writer' | 'permit' | 'member' | 'impatient' | `item ${string}`;
  readonly token: number;
  readonly beganMs: number;
  /** The time of the last check at which the process still held the lock or other resource, or 0 if no check succeeded. */
  readonly heldMs: number;
  readonly isLost: boolean;
}

export interface CountRecord {
  readonly type: 'count';
  readonly outcome: 'counted' | 'refused' | 'unknown';
  readonly atMs: number;
}

export type RecipeRecord =
  | HoldRecord
  | CountRecord
  | { readonly type: 'cache'; readonly path: string; readonly value: number; readonly isOlder: boolean; readonly atMs: number }
  | { readonly type: 'done'; readonly item: string }
  | { readonly type: 'event'; readonly event: string }
  | { readonly type: 'gate'; readonly beganMs: number; readonly throughMs: number }
  | { readonly type: 'once'; readonly round: number; readonly winner: string }
  | { readonly type: 'workers'; readonly names: readonly string[]; readonly isLive: boolean; readonly atMs: number };

export type WrittenRecord = RecipeRecord & { readonly by: string };

const name = (hold: HoldRecord & { readonly by: string }): string =>
  `${hold.by}: ${hold.kind} ${hold.token} from ${hold.beganMs} to ${hold.heldMs}`;

/**
 * Returns the violations of mutual exclusion. A violation is an acquisition that began while conflicting owners still believed that they
 * held the resource.
 */
export function overlaps(
  holds: readonly (HoldRecord & { readonly by: string })[],
  permits: number,
  excludes: (one: HoldRecord, other: HoldRecord) => boolean,
): readonly string[] {
  const found: string[] = [];
  const inside: (HoldRecord & { readonly by: string })[] = [];
  for (const hold of holds.filter(({ heldMs }) => heldMs > 0).sort((one, other) => one.beganMs - other.beganMs)) {
    for (let at = inside.length - 1; at >= 0; at--) if ((inside[at]?.heldMs ?? 0) < hold.beganMs) inside.splice(at, 1);
    const others = inside.filter((other) => excludes(hold, other));
    if (others.length >= permits) found.push(`${name(hold)}, overlapping ${others.map(name).join(' and ')}`);
    inside.push(hold);
  }
  return found;
}

/** Returns violations of the rule that a later holder has a greater fencing token. */
export function tokensOutOfOrder(holds: readonly (HoldRecord & { readonly by: string })[]): readonly string[] {
  const sorted = holds.filter(({ heldMs }) => heldMs > 0).sort((one, other) => one.beganMs - other.beganMs);
  return sorted.filter((hold, at) => at > 0 && hold.token <= (sorted[at - 1]?.token ?? 0)).map(name);
}
