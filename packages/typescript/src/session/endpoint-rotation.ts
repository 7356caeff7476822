import type { ClientRandom } from './ports';

/** The share of the usual time limit that an attempt gets if its replica may be the next of several hung ones. */
const QUICK_ATTEMPT_SHARE = 0.4;

/** Round-robin endpoint selection, with exponential backoff after each full round of failures. */
export class EndpointRotation {
  /** True if the last replica was behind before the session left it. The cause may be a failing leader, which may be the next endpoint. */
  wasReplicaBehind = false;
  readonly endpoints: readonly string[];
  private next = 0;
  private failures = 0;
  private timeouts = 0;
  private hasRoundTimedOut = false;

  constructor(
    endpoints: readonly string[],
    isShuffled: boolean,
    private readonly random: ClientRandom,
    private readonly backoffMsMin: number,
    private readonly backoffMsMax: number,
  ) {
    if (endpoints.length === 0) throw new RangeError('at least one endpoint is required');
    const order = [...endpoints];
    // Shuffle so that clients with the same list do not all connect to the first replica.
    for (let last = order.length - 1; isShuffled && last > 0; last--) {
      const other = Math.floor(random.next() * (last + 1));
      [order[last], order[other]] = [order[other] ?? '', order[last] ?? ''];
    }
    this.endpoints = order;
  }

  get size(): number {
    return this.endpoints.length;
  }

  take(): string {
    const endpoint = this.endpoints[this.next % this.endpoints.length] ?? '';
    this.next++;
    return endpoint;
  }

  /** Returns the endpoint that is `distance` places after `endpoint`, without advancing the rotation. */
  after(endpoint: string, distance = 1): string {
    const { endpoints } = this;
    return endpoints[(endpoints.lastIndexOf(endpoint) + distance) % endpoints.length] ?? '';
  }

  /** The number of endpoints to check if a replica is suspect. At least one of them works if a majority of up to seven replicas does. */
  get candidateCount(): number {
    return Math.max(1, Math.min(3, Math.floor(this.size / 2)));
  }

  /** Makes `endpoint` the next one to be taken. */
  prefer(endpoint: string): void {
    this.next = this.endpoints.indexOf(endpoint);
  }

  succeeded(): void {
    this.failures = 0;
    this.timeouts = 0;
    this.hasRoundTimedOut = false;
  }

  /** Records that an attempt has reached its time limit. */
  timedOut(): void {
    this.timeouts += 1;
    this.hasRoundTimedOut = true;
  }

  /**
   * Returns the time limit for the next attempt. Attempts stay short while a later one could prevent the session's expiry, or a hung
   * minority could explain the timeouts. After that, the limit is longer and jittered, because the cluster may be overloaded by
   * reconnecting clients, and each retry adds to its load. `sessionTimeoutMs` is 0 if there is no session yet.
   */
  attemptLimitMs(attemptTimeoutMs: number, sessionTimeoutMs: number): number {
    const { timeouts, endpoints } = this;
    // A cluster of five or more works with further hung replicas besides the one that the session has left. An election can make
    // one more attempt time out at a healthy replica.
    const furtherFailures = Math.floor((endpoints.length - 1) / 2) - 1;
    if (sessionTimeoutMs > 0 && (furtherFailures > 0 || this.wasReplicaBehind) && timeouts <= furtherFailures)
      return Math.floor(QUICK_ATTEMPT_SHARE * attemptTimeoutMs);
    if (2 * timeouts < endpoints.length || (timeouts + 1) * attemptTimeoutMs < sessionTimeoutMs) return attemptTimeoutMs;
    const longestMs = Math.min(3 * attemptTimeoutMs, (2 * sessionTimeoutMs) / 3);
    return Math.max(attemptTimeoutMs, Math.floor(longestMs * (0.75 + this.random.next() / 4)));
  }

  /**
   * Records a failure and returns the delay before the next attempt: 0 until every endpoint has failed, then a jittered backoff. A round
   * that included a timeout has already waited, and the next one may have to wait for the same hung replica.
   */
  failed(): number {
    this.failures++;
    if (this.failures % this.endpoints.length !== 0) return 0;
    const { hasRoundTimedOut } = this;
    this.hasRoundTimedOut = false;
    if (hasRoundTimedOut) return 0;
    const delayMs = Math.min(this.backoffMsMax, this.backoffMsMin * 2 ** (this.failures / this.endpoints.length - 1));
    return delayMs * (0.5 + this.random.next() / 2);
  }
}
