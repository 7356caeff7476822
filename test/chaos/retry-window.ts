import { REQUEST_ID_KEPT_MS } from '@grove/tree';
import { AGED_RETENTION_MS } from './settings';

/**
 * Tells a caller how long it may retry a write that has a request ID. An attempt that reaches a replica after the cluster has forgotten the
 * ID is a new write, so callers stop well before that. Copies that replicas already hold are not limited.
 */
export class RetryWindow {
  private readonly lengthMs: number;
  /** Writes that were first sent before this time must not be retried. */
  private openSinceMs = 0;

  constructor(private readonly keptMs: number) {
    this.lengthMs = keptMs / 3;
  }

  /** The deadline of one attempt. It is short enough to leave time for a retry. */
  get attemptMs(): number {
    return Math.min(3_000, this.lengthMs / 2);
  }

  get isShortened(): boolean {
    return this.keptMs < REQUEST_ID_KEPT_MS;
  }

  allows(firstSentMs: number): boolean {
    return firstSentMs >= this.openSinceMs && performance.now() - firstSentMs < this.lengthMs;
  }

  /** Returns true if no fault can have delayed the write beyond the retention, so that the cluster must not refuse it for that reason. */
  excludesRefusal(firstSentMs: number): boolean {
    return this.keptMs >= AGED_RETENTION_MS && this.allows(firstSentMs);
  }

  /** Forbids retries while log time may jump, which makes request IDs expire early. Returns a function that ends the ban for new writes. */
  suspend(): () => void {
    this.openSinceMs = Infinity;
    return () => {
      this.openSinceMs = performance.now();
    };
  }
}
