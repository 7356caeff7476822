import { setTimeout as pause } from 'node:timers/promises';
import type { RetryErrorInfo, RetryStrategyV2, RetryToken } from '@smithy/types';
import { KEY_WRITE_INTERVAL_MS } from './write-pacer';

const ATTEMPTS_MIN = 3;
const DELAY_MS_MIN = 100;
const DELAY_MS_MAX = 2_000;
/** Until the server has responded once, these indicate a wrong endpoint rather than an outage. */
const UNREACHABLE = ['ECONNREFUSED', 'ENOTFOUND'];

/** The failed attempts of one request. */
export class Attempts implements RetryToken {
  readonly startMs = performance.now();
  failures = 0;

  getRetryCount(): number {
    return this.failures;
  }

  /** `S3Retries` waits itself, so that closing the storage ends the wait. */
  getRetryDelay(): number {
    return 0;
  }
}

/** Retries transient failures for a time. The SDK's own strategy gives up after three attempts, within a second. */
export class S3Retries implements RetryStrategyV2 {
  private hasResponded = false;

  constructor(
    private readonly limitMs: number,
    private readonly closed: AbortSignal,
  ) {}

  acquireInitialRetryToken(): Promise<Attempts> {
    return Promise.resolve(new Attempts());
  }

  /** If this rejects, the SDK throws the request's own error. */
  async refreshRetryTokenForRetry(attempts: Attempts, { error, errorType }: RetryErrorInfo): Promise<Attempts> {
    const { code = '' } = (error ?? {}) as NodeJS.ErrnoException;
    const isUnreachable = !this.hasResponded && UNREACHABLE.includes(code) && attempts.failures + 1 >= ATTEMPTS_MIN;
    const isPermanent = errorType === 'CLIENT_ERROR' || error?.$metadata?.httpStatusCode === 501 || isUnreachable;
    if (isPermanent || !(await this.backOff(attempts, errorType === 'THROTTLING'))) throw new Error('no retry');
    return attempts;
  }

  recordSuccess(): void {
    this.hasResponded = true;
  }

  /** Counts a failure, and waits until the next attempt is due. Returns false if there must be none. */
  async backOff(attempts: Attempts, isThrottled = false): Promise<boolean> {
    attempts.failures += 1;
    if (attempts.failures >= ATTEMPTS_MIN && performance.now() - attempts.startMs >= this.limitMs) return false;
    const delayMs = Math.min(DELAY_MS_MAX, DELAY_MS_MIN * 2 ** attempts.failures) * (0.5 + Math.random() / 2);
    return pause(delayMs + (isThrottled ? KEY_WRITE_INTERVAL_MS : 0), true, { signal: this.closed }).catch(() => false);
  }
}
