import { getPriority, setPriority } from 'node:os';

/**
 * Sets the calling worker thread's nice value, so that the event loop has priority when CPU is scarce. The function does nothing on
 * platforms other than Linux, where a priority change would affect the whole process.
 */
export function lowerThreadPriority(nice: number): void {
  if (process.platform === 'linux' && getPriority() < nice) setPriority(nice);
}
