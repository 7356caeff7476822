import { decodeMessage, encodeMessage, type Encodable } from '../encoding/message';
import type { CallOptions, MemberAddress, Messages } from '../generated/messages';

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
export function encodeMembershipChange(change: MembershipChange, call: Encodable<CallOptions> | null): Uint8Array {
  // Without these checks, a misspelled field in untyped code would make the change unconditional or partial.
  if (change.version === undefined) throw new RangeError('the version of a membership change must be a number or null');
  if (change.joining === undefined || change.leaving === undefined) throw new TypeError('a membership change requires joining and leaving');
  const { dryRun, ...fields } = change;
  if (dryRun !== true) return encodeMessage('ChangeMembersRequest', { ...fields, call });
  // Nest the change inside the dry-run field. An older server without dry-run support ignores that field, so it sees an empty change and
  // does not apply the real one.
  return encodeMessage('ChangeMembersRequest', { dryRun: encodeMembershipChange(fields, null), call });
}

/** Returns the change of a request, or null if its dry run is malformed or nests another. */
export function membershipChangeIn(request: Messages['ChangeMembersRequest'] | null): MembershipChange | null {
  const isDryRun = request !== null && request.dryRun !== null;
  const change = isDryRun ? decodeMessage('ChangeMembersRequest', request.dryRun) : request;
  if (change === null || change.dryRun !== null) return null;
  const { dryRun: _nested, call: _call, ...fields } = change;
  return { ...fields, members: fields.members.length === 0 ? null : fields.members, ...(isDryRun && { dryRun: true }) };
}
