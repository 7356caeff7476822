/** Session settings. All durations are in milliseconds. */
export interface SessionOptions {
  /** The `host:port` addresses of one or more replicas. */
  readonly endpoints: readonly string[];
  /**
   * The znode that the client treats as `/`. All paths in calls, results, events and errors are relative to it. It can also follow the
   * endpoints, as in `a:7411,b:7411/app`. Default: none.
   */
  readonly chroot?: string;
  /** The ID of the cluster to connect to, a UUID. Default: the cluster of the first replica that accepts the session. */
  readonly clusterId?: string | null;
  /**
   * While connecting, skip replicas of other clusters than `clusterId` instead of failing at the first one. Connecting then fails only if
   * all endpoints lead to other clusters for `attemptTimeoutMs`. Requires `clusterId`. Default: false.
   */
  readonly skipOtherClusters?: boolean;
  /** Try the endpoints in random order, to spread clients across replicas. Default: true. */
  readonly shuffleEndpoints: boolean;
  /** The requested session timeout, which the server clamps to its limits; 0 for the server's default. Default: 10,000. */
  readonly sessionTimeoutMs: number;
  /** Allow stale reads from a replica that has no leader (state `CONNECTED_READ_ONLY`). Default: false. */
  readonly allowReadOnly: boolean;
  /**
   * The time limit for one connection attempt, from dialing until the session starts. After repeated timeouts, further attempts get
   * up to three times as long if their replica completes the handshake. Default: 2,500.
   */
  readonly attemptTimeoutMs: number;
  /** The initial delay after every endpoint has failed without a timeout. It doubles with each failed round. Default: 50. */
  readonly backoffMsMin: number;
  /** The maximum delay between rounds of connection attempts. Default: 1,000. */
  readonly backoffMsMax: number;
  /**
   * Switch to another replica if a ping is outstanding and the replica has sent nothing for this long. The value is capped at a third of
   * the session timeout. Default: 2,000. The default, but no other value, is shortened if the silence is sudden or follows a lag.
   */
  readonly silenceMsMax: number;
  /** Close the client with CONNECTIONLOSS if no replica has been available for this long. Default: Infinity. */
  readonly giveUpAfterMs: number;
  /**
   * The maximum number of requests in flight; further requests are queued in the client. Keep it below the server's
   * `max_outstanding_requests`. Default: 2,000.
   */
  readonly maxInFlight: number;
  /** The maximum total size of requests in flight, in bytes; further requests are queued in the client. Default: 8 MiB. */
  readonly maxInFlightBytes: number;
}

/** The default values of {@link SessionOptions}. */
export const defaultSessionOptions: Omit<SessionOptions, 'endpoints'> = {
  shuffleEndpoints: true,
  sessionTimeoutMs: 10_000,
  allowReadOnly: false,
  attemptTimeoutMs: 2_500,
  backoffMsMin: 50,
  backoffMsMax: 1_000,
  silenceMsMax: 2_000,
  giveUpAfterMs: Infinity,
  maxInFlight: 2_000,
  maxInFlightBytes: 8 * 1024 * 1024,
};
