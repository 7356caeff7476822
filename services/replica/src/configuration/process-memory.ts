import { totalmem } from 'node:os';
import { cgroupLimits } from './cgroup-memory';

/** Fraction of the machine's memory to use if there is no container limit. The rest is left for other programs and replicas. */
const SHARE_OF_MACHINE = 1 / 2;

/**
 * Returns the memory available to this process: its cgroup limit (v1 or v2), or otherwise half of the machine's memory. The result never
 * exceeds a parent cgroup's limit.
 */
export function processMemoryBytes(): number {
  const { own, inherited } = cgroupLimits() ?? { own: process.constrainedMemory(), inherited: Infinity };
  const total = totalmem();
  return Math.min(inherited, own > 0 && own < total ? own : total * SHARE_OF_MACHINE);
}
