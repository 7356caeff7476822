import type { LogObject } from './object-names';

/**
 * Returns the log objects that continue from a zxid without a hole, in order. `logs` is ordered by first zxid. Objects overlap if two
 * leaders stored the same blocks; the one that reaches furthest is chosen.
 */
export function logPath(logs: readonly LogObject[], index: number): LogObject[] {
  const path: LogObject[] = [];
  let reached = index;
  let best: LogObject | null = null;
  for (const log of logs) {
    if (log.firstIndex > reached + 1 && best !== null) {
      path.push(best);
      reached = best.index;
      best = null;
    }
    if (log.firstIndex > reached + 1) break;
    if (log.index > (best?.index ?? reached)) best = log;
  }
  return best === null ? path : [...path, best];
}

/** Returns true if `outer` contains every block of `inner`. */
export function covers(outer: LogObject, inner: LogObject): boolean {
  return outer.firstIndex <= inner.firstIndex && outer.index >= inner.index;
}
