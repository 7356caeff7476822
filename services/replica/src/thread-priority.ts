import { getPriority, setPriority } from 'node:os';

/**
 * Sets the calling worker thread's nice value, so that the event loop has priority when CPU is scarce. Only Linux has per-thread
 * priorities; elsewhere this would affect the whole process, so it does nothing.
 */
export function lowerThreadPriority(nice: number): void {
  if (process.platform === 'linux' && getPriority() < nice) setPriority(nice);
}
