import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import { readCallOptions, writeCallOptions } from '../client/unary';
import type { CallOptions } from '../client/unary';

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

const Field = {
  version: 1,
  joining: 2,
  leaving: 3,
  members: 4,
  featureLevel: 5,
  observing: 6,
  promoting: 7,
  replacing: 8,
  dryRun: 9,
  call: 15,
} as const;
const AddressField = { replica: 1, peerAddress: 2, clientAddress: 3 } as const;
const MemberField = { replica: 1, voter: 2, peerAddress: 3, clientAddress: 4, incarnation: 5, observer: 6, replaced: 7 } as const;
const MembershipField = { members: 1, version: 2, featureLevel: 3, dryRun: 4 } as const;
const DryRunField = { code: 1, message: 2, members: 3 } as const;
const StateField = { replica: 1, heard: 2, behind: 3 } as const;
const INTEGER = 0;
const BYTES = 2;

/**
 * The maximum number of elements that are decoded from a list of replicas. This number exceeds the number of valid replica IDs, so a list
 * that was truncated to this length is still rejected by the server.
 */
const LIST_LENGTH_MAX = 100;

const NO_CALL: Required<CallOptions> = {
  sessionId: 0,
  sessionSecret: new Uint8Array(0),
  linearizable: false,
  minZxid: 0,
  requestId: new Uint8Array(0),
  credentials: [],
  allowReadOnly: false,
};

function key(field: number, wireType: number): number {
  return (field << 3) | wireType;
}

function writeAddress(writer: ByteWriter, field: number, member: MemberAddress): void {
  const begin = writer.beginMessage(field);
  writer.integerField(AddressField.replica, member.replica);
  writer.stringField(AddressField.peerAddress, member.peerAddress);
  writer.stringField(AddressField.clientAddress, member.clientAddress);
  writer.endMessage(begin);
}

function readAddress(reader: ByteReader): MemberAddress {
  let replica = 0;
  let peerAddress = '';
  let clientAddress = '';
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === key(AddressField.replica, INTEGER)) replica = reader.int32();
    else if (reader.key === key(AddressField.peerAddress, BYTES)) peerAddress = reader.string();
    else if (reader.key === key(AddressField.clientAddress, BYTES)) clientAddress = reader.string();
    else reader.skip();
  }
  reader.leave(outer);
  return { replica, peerAddress, clientAddress };
}

/** Encodes a ChangeMembersRequest. `call` is null if one replica is forwarding the request to another. */
export function encodeMembershipChange(change: MembershipChange, call: CallOptions | null): Uint8Array {
  const writer = new ByteWriter(256);
  if (change.dryRun === true) {
    // Nest the change inside the dry-run field. An older server without dry-run support ignores that field, so it sees an empty change and
    // does not apply the real one.
    writer.presentBytesField(Field.dryRun, encodeMembershipChange({ ...change, dryRun: false }, null));
    if (call !== null) writeCallOptions(writer, Field.call, call);
    return writer.take();
  }
  if (change.version !== null) writer.presentIntegerField(Field.version, change.version);
  for (const member of change.joining) writeAddress(writer, Field.joining, member);
  for (const replica of change.leaving) writer.presentIntegerField(Field.leaving, replica);
  for (const member of change.members ?? []) writeAddress(writer, Field.members, member);
  writer.integerField(Field.featureLevel, change.featureLevel ?? 0);
  for (const member of change.observing ?? []) writeAddress(writer, Field.observing, member);
  for (const replica of change.promoting ?? []) writer.presentIntegerField(Field.promoting, replica);
  for (const replica of change.replacing ?? []) writer.presentIntegerField(Field.replacing, replica);
  if (call !== null) writeCallOptions(writer, Field.call, call);
  return writer.take();
}

/** Returns null if the input is malformed. A version of -1 decodes as null. */
export function decodeMembershipChange(
  bytes: Uint8Array,
): { readonly change: MembershipChange; readonly call: Required<CallOptions> } | null {
  let version = -1;
  let featureLevel = 0;
  let call = NO_CALL;
  let dryRun: Uint8Array | null = null;
  const joining: MemberAddress[] = [];
  const members: MemberAddress[] = [];
  const observing: MemberAddress[] = [];
  const leaving: number[] = [];
  const promoting: number[] = [];
  const replacing: number[] = [];
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === key(Field.version, INTEGER)) version = reader.integer();
    else if (reader.key === key(Field.featureLevel, INTEGER)) featureLevel = reader.int32();
    else if (reader.key === key(Field.joining, BYTES) && joining.length < LIST_LENGTH_MAX) joining.push(readAddress(reader));
    else if (reader.key === key(Field.members, BYTES) && members.length < LIST_LENGTH_MAX) members.push(readAddress(reader));
    else if (reader.key === key(Field.observing, BYTES) && observing.length < LIST_LENGTH_MAX) observing.push(readAddress(reader));
    else if (reader.key >> 3 === Field.leaving) readNumbers(reader, leaving);
    else if (reader.key >> 3 === Field.promoting) readNumbers(reader, promoting);
    else if (reader.key >> 3 === Field.replacing) readNumbers(reader, replacing);
    else if (reader.key === key(Field.dryRun, BYTES)) dryRun = reader.bytes();
    else if (reader.key === key(Field.call, BYTES)) {
      const outer = reader.enter();
      call = readCallOptions(reader);
      reader.leave(outer);
    } else reader.skip();
  }
  if (reader.failed) return null;
  if (dryRun !== null) return decodeDryRun(dryRun, call);
  return {
    change: {
      version: version === -1 ? null : version,
      joining,
      leaving,
      members: members.length === 0 ? null : members,
      ...(featureLevel === 0 ? {} : { featureLevel }),
      ...(observing.length === 0 ? {} : { observing }),
      ...(promoting.length === 0 ? {} : { promoting }),
      ...(replacing.length === 0 ? {} : { replacing }),
    },
    call,
  };
}

/** Decodes a dry-run request. Rejects a dry run that is nested inside another dry run, which bounds the recursion depth. */
function decodeDryRun(bytes: Uint8Array, call: Required<CallOptions>): ReturnType<typeof decodeMembershipChange> {
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === key(Field.dryRun, BYTES)) return null;
    reader.skip();
  }
  const request = decodeMembershipChange(bytes);
  return request === null ? null : { change: { ...request.change, dryRun: true }, call };
}

/** Reads a repeated int32 field, in packed or unpacked encoding. */
function readNumbers(reader: ByteReader, into: number[]): void {
  if (reader.key % 8 === INTEGER && into.length < LIST_LENGTH_MAX) into.push(reader.int32());
  else if (reader.key % 8 === BYTES) {
    const outer = reader.enter();
    while (reader.position < reader.end && !reader.failed && into.length < LIST_LENGTH_MAX) into.push(reader.int32());
    reader.leave(outer);
  } else reader.skip();
}

export function encodeListMembersRequest(call: CallOptions): Uint8Array {
  const writer = new ByteWriter(64);
  writeCallOptions(writer, Field.call, call);
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeListMembersRequest(bytes: Uint8Array): Required<CallOptions> | null {
  return decodeMembershipChange(bytes)?.call ?? null;
}

/** ListMembersResponse and ChangeMembersResponse have the same fields. */
export function encodeMembership({ members, version, featureLevel, dryRun }: Membership): Uint8Array {
  const writer = new ByteWriter(512);
  for (const member of members) {
    const begin = writer.beginMessage(MembershipField.members);
    writer.integerField(MemberField.replica, member.replica);
    writer.booleanField(MemberField.voter, member.voter);
    writer.stringField(MemberField.peerAddress, member.peerAddress);
    writer.stringField(MemberField.clientAddress, member.clientAddress);
    writer.stringField(MemberField.incarnation, member.incarnation);
    writer.booleanField(MemberField.observer, member.observer === true);
    writer.booleanField(MemberField.replaced, member.replaced === true);
    writer.endMessage(begin);
  }
  writer.integerField(MembershipField.version, version);
  writer.integerField(MembershipField.featureLevel, featureLevel);
  if (dryRun !== undefined) writeDryRun(writer, dryRun);
  return writer.take();
}

function writeDryRun(writer: ByteWriter, dryRun: DryRun): void {
  const begin = writer.beginMessage(MembershipField.dryRun);
  writer.zigzagField(DryRunField.code, dryRun.code);
  writer.stringField(DryRunField.message, dryRun.message);
  for (const { replica, heard, behind } of dryRun.members) {
    const member = writer.beginMessage(DryRunField.members);
    writer.integerField(StateField.replica, replica);
    writer.booleanField(StateField.heard, heard);
    writer.integerField(StateField.behind, behind);
    writer.endMessage(member);
  }
  writer.endMessage(begin);
}

function readDryRun(reader: ByteReader): DryRun {
  let code = 0;
  let message = '';
  const members: MemberState[] = [];
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === key(DryRunField.code, INTEGER)) code = reader.zigzag();
    else if (reader.key === key(DryRunField.message, BYTES)) message = reader.string();
    else if (reader.key === key(DryRunField.members, BYTES)) members.push(readState(reader));
    else reader.skip();
  }
  reader.leave(outer);
  return { code, message, members };
}

function readState(reader: ByteReader): MemberState {
  let replica = 0;
  let heard = false;
  let behind = 0;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === key(StateField.replica, INTEGER)) replica = reader.int32();
    else if (reader.key === key(StateField.heard, INTEGER)) heard = reader.boolean();
    else if (reader.key === key(StateField.behind, INTEGER)) behind = reader.unsigned();
    else reader.skip();
  }
  reader.leave(outer);
  return { replica, heard, behind };
}

/** Returns null if the input is malformed. */
export function decodeMembership(bytes: Uint8Array): Membership | null {
  const members: ClusterMember[] = [];
  let version = 0;
  let featureLevel = 0;
  let dryRun: DryRun | null = null;
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === key(MembershipField.members, BYTES)) members.push(readMember(reader));
    else if (reader.key === key(MembershipField.version, INTEGER)) version = reader.unsigned();
    else if (reader.key === key(MembershipField.featureLevel, INTEGER)) featureLevel = reader.int32();
    else if (reader.key === key(MembershipField.dryRun, BYTES)) dryRun = readDryRun(reader);
    else reader.skip();
  }
  return reader.failed ? null : { members, version, featureLevel, ...(dryRun === null ? {} : { dryRun }) };
}

function readMember(reader: ByteReader): ClusterMember {
  let replica = 0;
  let voter = false;
  let peerAddress = '';
  let clientAddress = '';
  let incarnation = '';
  let observer = false;
  let replaced = false;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === key(MemberField.replica, INTEGER)) replica = reader.int32();
    else if (reader.key === key(MemberField.voter, INTEGER)) voter = reader.boolean();
    else if (reader.key === key(MemberField.peerAddress, BYTES)) peerAddress = reader.string();
    else if (reader.key === key(MemberField.clientAddress, BYTES)) clientAddress = reader.string();
    else if (reader.key === key(MemberField.incarnation, BYTES)) incarnation = reader.string();
    else if (reader.key === key(MemberField.observer, INTEGER)) observer = reader.boolean();
    else if (reader.key === key(MemberField.replaced, INTEGER)) replaced = reader.boolean();
    else reader.skip();
  }
  reader.leave(outer);
  const marks = { ...(observer ? { observer } : {}), ...(replaced ? { replaced } : {}) };
  return { replica, voter, peerAddress, clientAddress, incarnation, ...marks };
}
