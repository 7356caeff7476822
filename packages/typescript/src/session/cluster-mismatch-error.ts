import { ErrorCode } from '@grove/wire';
import { GroveError } from './grove-error';
import { brandError } from './error-brand';

/** The cluster that a client expects. */
export interface ExpectedCluster {
  /** The cluster ID. */
  readonly clusterId: string;
  /** The endpoint that reported the ID, or null if the ID comes from the `clusterId` option. */
  readonly endpoint: string | null;
}

/** The cluster that an endpoint belongs to. */
export interface ReportedCluster {
  /** The cluster ID. */
  readonly clusterId: string;
  /** The endpoint that reported the ID. */
  readonly endpoint: string;
}

/** Returns the cluster that a `clusterId` option names, or null if the option is not set. */
export function pinnedCluster(clusterId: string | null | undefined): ExpectedCluster | null {
  return clusterId === undefined || clusterId === null ? null : { clusterId: clusterId.toLowerCase(), endpoint: null };
}

export function describeMismatch(expected: ExpectedCluster, actual: ReportedCluster): string {
  const found = `${actual.endpoint} belongs to cluster ${actual.clusterId}`;
  if (expected.endpoint === null) return `${found}, but the expected cluster ID is ${expected.clusterId}; correct the endpoints or the ID`;
  return expected.endpoint === actual.endpoint
    ? `${found}, but belonged to cluster ${expected.clusterId} earlier; check that this address leads to only one cluster`
    : `${found}, but ${expected.endpoint} belongs to cluster ${expected.clusterId}; use the endpoints of only one cluster`;
}

/** The WRONGCLUSTER error: an endpoint belongs to another cluster than expected. Do not retry; correct the configuration. */
export class ClusterMismatchError extends GroveError {
  /** The cluster that the client expected. */
  readonly expected: ExpectedCluster;
  /** The endpoint that was refused, and its cluster. */
  readonly actual: ReportedCluster;

  /** Builds an error whose message names both endpoints and both cluster IDs. */
  constructor(expected: ExpectedCluster, actual: ReportedCluster) {
    super(ErrorCode.WRONGCLUSTER, '', describeMismatch(expected, actual));
    this.expected = expected;
    this.actual = actual;
  }
}
brandError(ClusterMismatchError, 'ClusterMismatchError');
