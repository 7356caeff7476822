/** The clocks of a machine, in milliseconds. */
export interface MachineClocks {
  /** Precise and cheap, but may stop while the machine sleeps. */
  monotonicMs(): number;
  /** Cheap, and advances during sleep, but can be set. */
  wallMs(): number;
  /** Advances during sleep and cannot be set, but is coarse and costs a system call. May throw in a sandbox. */
  uptimeMs(): number;
  readonly uptimeResolutionMs: number;
}

/** The wall clock has jumped if it has moved this far against the monotonic clock. */
const JUMP_MS = 20;
/** The uptime is also read this often, in case the wall clock is set back by as much as the machine has slept. */
const CHECK_INTERVAL_MS = 500;

interface Sample {
  readonly monotonicMs: number;
  readonly wallMs: number;
  readonly uptimeMs: number | null;
}

/**
 * Returns a monotonic clock that includes the time during which the machine slept. A jump of the wall clock only prompts a look at the
 * uptime, so setting the wall clock has no effect. If the uptime is unavailable, a forward jump counts as sleep.
 */
export function sleepAwareClock(clocks: MachineClocks): () => number {
  let sleptMs = 0;
  let last: Sample | null = null;
  const readUptime = (): number | null => {
    try {
      return clocks.uptimeMs();
    } catch {
      return null;
    }
  };
  return () => {
    const monotonicMs = clocks.monotonicMs();
    const wallMs = clocks.wallMs();
    if (last !== null) {
      const elapsedMs = monotonicMs - last.monotonicMs;
      if (elapsedMs < CHECK_INTERVAL_MS && Math.abs(wallMs - last.wallMs - elapsedMs) < JUMP_MS) return monotonicMs + sleptMs;
    }
    const uptimeMs = readUptime();
    // Read the monotonic clock again, so that a pause of this process between the readings is not mistaken for sleep.
    const afterMs = clocks.monotonicMs();
    if (last !== null) {
      const realMs = uptimeMs === null || last.uptimeMs === null ? wallMs - last.wallMs : uptimeMs - last.uptimeMs;
      const missedMs = realMs - (afterMs - last.monotonicMs);
      if (missedMs > clocks.uptimeResolutionMs) sleptMs += missedMs + clocks.uptimeResolutionMs;
    }
    last = { monotonicMs, wallMs, uptimeMs };
    return afterMs + sleptMs;
  };
}
