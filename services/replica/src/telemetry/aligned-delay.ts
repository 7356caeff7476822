/** Returns the delay closest to `intervalMs` that ends on a multiple of it on the process's clock, so that timers share their wake-ups. */
export function alignedDelayMs(intervalMs: number): number {
  const nowMs = Math.floor(performance.now());
  return (Math.round(nowMs / intervalMs) + 1) * intervalMs - nowMs;
}
