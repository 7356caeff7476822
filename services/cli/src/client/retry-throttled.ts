import { ErrorCode, GroveError, type GroveClient } from '@grove/typescript';

const THROTTLED_MS_MIN = 50;

/** Runs `work`, and retries it while it fails with THROTTLEDOP, for at most the client's `giveUpAfterMs` (set by `--timeout`). */
export async function retryThrottled<T>(work: () => Promise<T>, client: Pick<GroveClient, 'giveUpAfterMs'>): Promise<T> {
  let deadlineMs: number | undefined;
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof GroveError && error.code === ErrorCode.THROTTLEDOP)) throw error;
      deadlineMs ??= performance.now() + client.giveUpAfterMs;
      const remainingMs = deadlineMs - performance.now();
      if (remainingMs <= 0) throw error;
      await new Promise((resolve) => setTimeout(resolve, Math.min(remainingMs, Math.max(error.retryAfterMs, THROTTLED_MS_MIN))));
    }
  }
}
