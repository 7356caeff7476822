import { writeStored, readStored } from '../browser-storage';

const KEY = 'grove-recent-locks';
const KEPT_MAX = 6;

/** Returns the lock paths viewed in this browser, most recent first. */
export function recentLocks(): readonly string[] {
  try {
    const kept: unknown = JSON.parse(readStored(KEY) ?? '[]');
    return Array.isArray(kept) ? kept.filter((path) => typeof path === 'string') : [];
  } catch {
    return [];
  }
}

export function rememberLock(path: string): void {
  writeStored(KEY, JSON.stringify([path, ...recentLocks().filter((other) => other !== path)].slice(0, KEPT_MAX)));
}
