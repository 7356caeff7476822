/**
 * Tracks consecutive connection attempts that reached another cluster, to decide when to stop reconnecting. One such attempt proves little:
 * the next endpoint, or the next connection to the same load balancer, may reach the right cluster.
 */
export class ForeignStreak {
  private attempts = 0;
  private sinceMs = 0;

  constructor(private readonly endpointCount: number) {}

  /** Records an attempt with any other outcome. */
  reset(): void {
    this.attempts = 0;
  }

  /** Records an attempt that reached another cluster. Returns true if all endpoints have done nothing else for `limitMs`. */
  record(nowMs: number, limitMs: number): boolean {
    if (this.attempts === 0) this.sinceMs = nowMs;
    this.attempts += 1;
    return this.attempts >= this.endpointCount && nowMs - this.sinceMs >= limitMs;
  }
}
