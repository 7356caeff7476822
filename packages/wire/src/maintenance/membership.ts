import { messageCodec } from '../client/message-codec';
import type { CallOptions } from '../client/call-options';

/** Codecs for the membership messages of proto/grove/v1/maintenance.proto. */

/** The ID and addresses of a member. */
export interface MemberAddress {
  /** The replica ID, 1 to 9. */
  readonly replica: number;
  /** The peer address, as `host:port`. */
  readonly peerAddress: string;
  /** The client address, as `host:port`. */
  readonly clientAddress: string;
}

/** A replica that belongs to the cluster. */
export interface ClusterMember extends MemberAddress {
  /** True for a voter; false for a learner or observer. */
  readonly voter: boolean;
  /** The random ID of the member's data directory; empty until an added member first connects. */
  readonly incarnation: string;
  /** True for an observer, which serves clients but does not vote unless an operator promotes it. */
  readonly observer?: boolean;
  /** True for a voter that will be removed once the members that replace it have become voters. */
  readonly replaced?: boolean;
}

/** The cluster's members and configuration version. */
export interface Membership {
  /** The members, sorted by replica ID. */
  readonly members: readonly ClusterMember[];
  /** The zxid of the last membership change; 0 for the bootstrap configuration. */
  readonly version: number;
  /** The replicated feature level. */
  readonly featureLevel: number;
  /** The outcome of a dry run. Set only in the response to a dry run, in which case `members` is the proposed membership. */
  readonly dryRun?: DryRun;
}

/** Reports whether the leader would accept a membership change now. */
export interface DryRun {
  /** The {@link ErrorCode} with which the change would be rejected; 0 if it would be accepted. */
  readonly code: number;
  /** The reason for the rejection, if any. */
  readonly message: string;
  /** The state of each member, sorted by replica ID. */
  readonly members: readonly MemberState[];
}

/** A member's state as seen by the leader. */
export interface MemberState {
  /** The replica ID. */
  readonly replica: number;
  /** True if the leader has received a message from the member within the last election timeout. */
  readonly heard: boolean;
  /** The number of committed entries that the member has not confirmed as durable. */
  readonly behind: number;
}

/** A membership change to pass to {@link changeMembers}. */
export interface MembershipChange {
  /** The membership version that the cluster must have for the change to be applied, or null to accept any version. */
  readonly version: number | null;
  /** Members to add. If a listed replica is already a member, its addresses are updated. */
  readonly joining: readonly MemberAddress[];
  /** The IDs of the members to remove. */
  readonly leaving: readonly number[];
  /** The complete new membership. Use it instead of `joining` and `leaving`. Null or empty for an incremental change. */
  readonly members: readonly MemberAddress[] | null;
  /**
   * If set, the request raises the cluster to this feature level instead of changing the members. -1 selects the highest level that the
   * receiving replica supports. Raising the feature level is irreversible.
   */
  readonly featureLevel?: number;
  /** Members to add as non-voting observers. A listed replica that is already a member is demoted to observer. */
  readonly observing?: readonly MemberAddress[];
  /** Observers to promote to voters once they have caught up. */
  readonly promoting?: readonly number[];
  /** Voters to remove at the moment when the last pending learner is promoted to voter. */
  readonly replacing?: readonly number[];
  /** Evaluate the change without applying it. Default: false. */
  readonly dryRun?: boolean;
}

/** Encodes a ChangeMembersRequest. `call` is null if one replica is forwarding the request to another. */
export function encodeMembershipChange(change: MembershipChange, call: CallOptions | null): Uint8Array {
  // Without these checks, a misspelled field in untyped code would make the change unconditional or partial.
  if (change.version === undefined) throw new RangeError('the version of a membership change must be a number or null');
  if (change.joining === undefined || change.leaving === undefined) throw new TypeError('a membership change requires joining and leaving');
  const { dryRun, ...fields } = change;
  if (dryRun !== true) return messageCodec.encode('ChangeMembersRequest', { ...fields, call });
  // Nest the change inside the dry-run field. An older server without dry-run support ignores that field, so it sees an empty change and
  // does not apply the real one.
  return messageCodec.encode('ChangeMembersRequest', { dryRun: encodeMembershipChange(fields, null), call });
}

/** Returns null if the input is malformed or nests a dry run in another. A version of -1 decodes as null. */
export function decodeMembershipChange(
  bytes: Uint8Array,
): { readonly change: MembershipChange; readonly call: Required<CallOptions> } | null {
  const message = messageCodec.decode('ChangeMembersRequest', bytes);
  if (message === null) return null;
  const request = message.dryRun === null ? message : messageCodec.decode('ChangeMembersRequest', message.dryRun);
  if (request === null) return null;
  const { dryRun: nestedDryRun, call: _call, ...fields } = request;
  if (nestedDryRun !== null) return null;
  const version = fields.version === -1 ? null : fields.version;
  const members = fields.members.length === 0 ? null : fields.members;
  return { change: { ...fields, version, members, ...(message.dryRun !== null && { dryRun: true }) }, call: message.call };
}

/** Returns null if the input is malformed. */
export function decodeListMembersRequest(bytes: Uint8Array): Required<CallOptions> | null {
  return messageCodec.decode('ListMembersRequest', bytes)?.call ?? null;
}

/** ListMembersResponse and ChangeMembersResponse have the same fields. */
export function encodeMembership(membership: Membership): Uint8Array {
  return messageCodec.encode('ChangeMembersResponse', membership);
}

/** Returns null if the input is malformed. */
export function decodeMembership(bytes: Uint8Array): Membership | null {
  return messageCodec.decode('ChangeMembersResponse', bytes);
}
