import { readdirSync, writeFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';

/** Added to the replica's nice value. If all cores are busy, a query gets about two thirds of the CPU time of a normal process. */
const NICE = 2;
const NICE_MAX = 19;

/**
 * Gives this process less CPU time than the replica, and makes it the kernel's first choice if memory runs out. Call this after the program
 * has loaded, because loading takes longer than most queries.
 */
export function lowerOwnPriority(): void {
  const nice = Math.min(NICE_MAX, getPriority() + NICE);
  try {
    setPriority(nice);
    // On Linux, each thread has its own priority.
    for (const thread of readdirSync('/proc/self/task')) setPriority(Number(thread), nice);
    writeFileSync('/proc/self/oom_score_adj', '1000');
  } catch {
    // The platform is not Linux, or does not permit the change.
  }
}
