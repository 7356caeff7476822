const POLL_MS = 20;

/** Thrown by a probe to fail `until` immediately, because waiting longer cannot help. */
export class FatalProbeError extends Error {}

/**
 * Polls `probe` every 20 ms until it returns a value other than undefined, null or false. If the probe throws anything other than a
 * FatalProbeError, polling continues.
 *
 * @throws Error after `timeoutMs`. The message includes the awaited condition and the last probe result.
 */
export async function until<T>(description: string, timeoutMs: number, probe: () => T | Promise<T>): Promise<NonNullable<T>> {
  const deadline = performance.now() + timeoutMs;
  let lastResult: string;
  for (;;) {
    try {
      const value = await probe();
      if (value !== undefined && value !== null && value !== false) return value;
      lastResult = String(value);
    } catch (error) {
      if (error instanceof FatalProbeError) throw error;
      lastResult = error instanceof Error ? error.message : String(error);
    }
    if (performance.now() > deadline)
      throw new Error(`timed out after ${timeoutMs} ms waiting until: ${description} (last result: ${lastResult})`);
    await pause(POLL_MS);
  }
}

/** Sleeps for `ms` milliseconds. Use this to pace a load; use `until` to wait for a condition. */
export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
