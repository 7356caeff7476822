import type { Examination, ReplicaStatus } from '@grove/wire';

/** The reason why a replica returned no diagnostics. */
export interface ProbeFailure {
  /**
   * `hangs`: the request timed out. `down`: the replica is unreachable. `refuses`: the caller is not the replica's superuser.
   * `unrelayed`: the request can be neither relayed nor sent directly, which does not show that the replica is down. `unverified`: the
   * replica responds, but could not verify the credential in time.
   */
  readonly kind: 'hangs' | 'down' | 'refuses' | 'unrelayed' | 'unverified';
  readonly reason: string;
  /** True if something responds, but the port or the TLS settings are wrong. `reason` then includes the remedy. */
  readonly isMistake?: boolean;
}

export interface ProbedReplica {
  readonly endpoint: string;
  /** The endpoint that relayed the request. If it is set, `endpoint` is only the member's advertised address and must not be dialed. */
  readonly via?: string;
  /** Set if the replica responded through a relay, but not at its client address, although that address is a configured endpoint. */
  readonly clientPortFailure?: ProbeFailure;
  /** The replica ID, or null if it is not known which replica is at this endpoint. */
  readonly replica: number | null;
  /** The replica's status, or null if the replica did not respond. */
  readonly status: ReplicaStatus | null;
  /** The replica's diagnostics, or null if the request failed. In that case the `silence` field holds the reason for the failure. */
  readonly examination: Examination | null;
  readonly silence: ProbeFailure | null;
  /** Lower and upper bound on how far the replica's clock is ahead of the local clock. Null if unknown. */
  readonly clockAheadMs: { readonly min: number; readonly max: number } | null;
}

type RespondingReplica = ProbedReplica & { readonly status: ReplicaStatus; readonly replica: number };

export function isResponding(probed: ProbedReplica): probed is RespondingReplica {
  return probed.status !== null && probed.replica !== null;
}
