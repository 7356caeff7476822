/** The types of ListTraffic of proto/grove/v1/diagnostics.proto. */

/** The traffic of one client or path. */
export interface TrafficShare {
  /** The client address or znode path that these counts belong to. Empty in the `total` entry. */
  readonly name: string;
  /** The number of reads. */
  readonly reads: number;
  /** The number of writes. */
  readonly writes: number;
  /** The total size of the requests, in bytes. */
  readonly requestBytes: number;
  /** The error bound: the sum of `reads` and `writes` may be lower than the true count by at most this amount. */
  readonly error: number;
  /** The IDs of the client's first ten sessions. Empty if this entry describes a path. */
  readonly sessionIds: readonly number[];
  /** The name that the client sent. Absent if it sent none, or if this entry describes a path. It is not an identity. */
  readonly clientName?: string;
}

/** How the per-identity limits affect one user, token subject, certificate or IP address. */
export interface IdentityUsage {
  /** The identity, as `scheme:id`. */
  readonly name: string;
  /** The number of the identity's sessions in the whole cluster. */
  readonly sessions: number;
  /** The number of requests that the replica delayed. */
  readonly delayed: number;
  /** The number of requests and new sessions that the replica rejected. */
  readonly rejected: number;
}

/** The busiest clients and paths of a replica, returned by {@link listTraffic}. Counts are estimates. */
export interface Traffic {
  /** The length of the measurement window, in milliseconds. */
  readonly periodMs: number;
  /** The clients, busiest first. */
  readonly clients: readonly TrafficShare[];
  /** The paths, busiest first. */
  readonly paths: readonly TrafficShare[];
  /** The totals over all requests in the measurement window. */
  readonly total: TrafficShare;
  /** The identities with the most delayed and rejected requests, followed by those with the most sessions. Absent if there are none. */
  readonly identities?: readonly IdentityUsage[];
}
