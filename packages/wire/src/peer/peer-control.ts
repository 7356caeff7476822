import { messageCodec } from '../client/message-codec';
import type { Tagged } from '../client/message-codec';
import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import { readRepeatedInteger, writePackedIntegers } from '../encoding/repeated-integers';
import type { Messages } from '../generated/messages';
import { readDigestSamples, writeDigestSamples } from './digest-samples';
import type { DigestSamples } from './digest-samples';
import { readPeerProgress, writePeerProgress } from './peer-progress';
import type { PeerProgress } from './peer-progress';
import { BOOTSTRAP_LINEAGE, toStoredLineage } from './peer-message';
import type { ControlMessage, MessageOf, PeerHello } from './peer-message';

/** Codecs for the Control stream. Heartbeats, read indexes, durability notices and session reports are frequent, and hand-written. */

/** Field numbers of the oneof of ControlRequest. */
const controlField: Readonly<Record<ControlMessage['type'], number>> = {
  hello: 1,
  vote: 2,
  voteReply: 3,
  heartbeat: 4,
  heartbeatReply: 5,
  readIndex: 6,
  readIndexReply: 7,
  timeoutNow: 8,
  sessionReport: 9,
  sessionReportReply: 10,
  probe: 11,
  probeReply: 12,
  membershipChange: 13,
  membershipChangeReply: 14,
  durable: 15,
};

export function writeHello(writer: ByteWriter, hello: PeerHello): void {
  const { lineage = BOOTSTRAP_LINEAGE, affiliation } = hello;
  messageCodec.write(writer, 'peer.PeerHello', {
    ...hello,
    ...toStoredLineage(lineage),
    clusterUuid: affiliation?.clusterUuid,
    memberIncarnations: affiliation?.incarnations,
  });
}

export function readHello(reader: ByteReader): PeerHello | null {
  const message = messageCodec.read(reader, 'peer.PeerHello');
  if (message === null || !isReplica(message.replica)) return null;
  const { clusterId: id, earlierClusterIds: earlierIds, clusterUuid, memberIncarnations: incarnations, ...fields } = message;
  // Version 0.5.0 appends the lineage ID to the cluster name.
  const suffix = `#${id}`;
  const cluster = id !== '' && fields.cluster.endsWith(suffix) ? fields.cluster.slice(0, -suffix.length) : fields.cluster;
  const affiliation = incarnations.length > 0 && { affiliation: { clusterUuid, incarnations } };
  return { type: 'hello', ...fields, cluster, lineage: { id, earlierIds }, ...affiliation };
}

/** Reads a message with the table-driven codec and adds its `type`. Returns null if the message is malformed. */
export function readTagged<Type extends string, Name extends keyof Messages>(
  reader: ByteReader,
  type: Type,
  name: Name,
): Tagged<Type, Name> | null {
  const fields = messageCodec.read(reader, name);
  return fields && { type, ...fields };
}

/** Replicas are numbered 1 to 9. */
function isReplica(value: number): boolean {
  return value >= 1 && value <= 9;
}

const shared = new ByteWriter(256);

export function encodeControl(message: ControlMessage): Uint8Array {
  const writer = shared;
  writer.reset();
  const begin = writer.beginMessage(controlField[message.type]);
  switch (message.type) {
    case 'hello':
      writeHello(writer, message);
      break;
    case 'vote':
      messageCodec.write(writer, 'peer.Vote', message);
      break;
    case 'voteReply':
      messageCodec.write(writer, 'peer.VoteReply', message);
      break;
    case 'heartbeat':
      writer.integerField(1, message.term);
      writer.integerField(2, message.commitIndex);
      writer.integerField(3, message.round);
      writeDigestSamples(writer, 8, message.samples);
      writePeerProgress(writer, 9, message.progress);
      break;
    case 'heartbeatReply':
      writer.integerField(1, message.term);
      writer.integerField(2, message.round);
      writer.integerField(5, message.wallMs ?? 0);
      writeDigestSamples(writer, 6, message.samples);
      writePeerProgress(writer, 7, message.progress);
      break;
    case 'readIndex':
      writer.integerField(1, message.term);
      writer.integerField(2, message.token);
      break;
    case 'readIndexReply':
      writer.integerField(1, message.term);
      writer.integerField(2, message.token);
      writer.integerField(3, message.index);
      break;
    case 'timeoutNow':
      messageCodec.write(writer, 'peer.TimeoutNow', message);
      break;
    case 'durable':
      writer.integerField(1, message.term);
      writer.integerField(2, message.index);
      break;
    case 'sessionReport':
      writer.integerField(1, message.term);
      writer.integerField(2, message.round);
      writePackedIntegers(writer, 3, message.sessionIds);
      writer.booleanField(5, message.valuesWanted);
      writer.booleanField(6, message.commitsUnhurried);
      writer.integerField(7, message.featureLevel);
      writer.integerField(8, message.shortage);
      writer.integerField(9, message.leaderPriority ?? 0);
      writer.integerField(10, message.connectedMembers ?? 0);
      writer.booleanField(11, message.canWait ?? false);
      break;
    case 'sessionReportReply':
      writer.integerField(1, message.term);
      writer.integerField(2, message.round);
      writePackedIntegers(writer, 3, message.refusedSessionIds);
      writer.booleanField(4, message.valuesWanted);
      writer.integerField(5, message.shortage);
      writePackedIntegers(writer, 6, message.shortReplicas);
      writer.integerField(7, message.index ?? 0);
      break;
    case 'probe':
      messageCodec.write(writer, 'peer.Probe', message);
      break;
    case 'probeReply':
      messageCodec.write(writer, 'peer.ProbeReply', { ...message, ...toStoredLineage(message.lineage) });
      break;
    case 'membershipChange':
      messageCodec.write(writer, 'peer.MembershipChange', message);
      break;
    case 'membershipChangeReply':
      messageCodec.write(writer, 'peer.MembershipChangeReply', message);
      break;
  }
  writer.endMessage(begin);
  return writer.take();
}

function readHeartbeat(reader: ByteReader): MessageOf<ControlMessage, 'heartbeat'> {
  let term = 0;
  let commitIndex = 0;
  let round = 0;
  let samples: DigestSamples | undefined;
  let progress: PeerProgress | undefined;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) commitIndex = reader.unsigned();
    else if (reader.key === ((3 << 3) | 0)) round = reader.unsigned();
    else if (reader.key === ((8 << 3) | 2)) samples = readDigestSamples(reader);
    else if (reader.key === ((9 << 3) | 2)) progress = readPeerProgress(reader);
    else reader.skip();
  }
  return { type: 'heartbeat', term, commitIndex, round, samples, progress };
}

function readHeartbeatReply(reader: ByteReader): MessageOf<ControlMessage, 'heartbeatReply'> {
  let term = 0;
  let round = 0;
  let wallMs = 0;
  let samples: DigestSamples | undefined;
  let progress: PeerProgress | undefined;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) round = reader.unsigned();
    else if (reader.key === ((5 << 3) | 0)) wallMs = reader.integer();
    else if (reader.key === ((6 << 3) | 2)) samples = readDigestSamples(reader);
    else if (reader.key === ((7 << 3) | 2)) progress = readPeerProgress(reader);
    else reader.skip();
  }
  if (wallMs === 0) return { type: 'heartbeatReply', term, round, samples, progress };
  return { type: 'heartbeatReply', term, round, wallMs, samples, progress };
}

/** Reads a message of up to three unsigned integer fields. */
function readIntegers(reader: ByteReader): [number, number, number] {
  const values: [number, number, number] = [0, 0, 0];
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) values[0] = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) values[1] = reader.unsigned();
    else if (reader.key === ((3 << 3) | 0)) values[2] = reader.unsigned();
    else reader.skip();
  }
  return values;
}

function readSessionReport(reader: ByteReader): MessageOf<ControlMessage, 'sessionReport'> {
  let term = 0;
  let round = 0;
  const sessionIds: number[] = [];
  let valuesWanted = false;
  let commitsUnhurried = false;
  let featureLevel = 0;
  let shortage = 0;
  let leaderPriority = 0;
  let connectedMembers = 0;
  let canWait = false;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) round = reader.unsigned();
    else if (reader.key === 8 << 3) shortage = reader.int32();
    else if (reader.key === 9 << 3) leaderPriority = reader.int32();
    else if (reader.key === 10 << 3) connectedMembers = reader.int32();
    else if (reader.key === 11 << 3) canWait = reader.boolean();
    else if (reader.key === 5 << 3) valuesWanted = reader.boolean();
    else if (reader.key === 6 << 3) commitsUnhurried = reader.boolean();
    else if (reader.key === 7 << 3) featureLevel = reader.int32();
    else if (!readRepeatedInteger(reader, 3, sessionIds)) reader.skip();
  }
  const report = { type: 'sessionReport' as const, term, round, sessionIds, valuesWanted, commitsUnhurried, featureLevel, shortage };
  return {
    ...report,
    ...(leaderPriority !== 0 && { leaderPriority }),
    ...(connectedMembers !== 0 && { connectedMembers }),
    ...(canWait && { canWait }),
  };
}

function readSessionReportReply(reader: ByteReader): MessageOf<ControlMessage, 'sessionReportReply'> {
  let term = 0;
  let round = 0;
  const refusedSessionIds: number[] = [];
  let valuesWanted = false;
  let shortage = 0;
  let index = 0;
  const shortReplicas: number[] = [];
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) round = reader.unsigned();
    else if (reader.key === 4 << 3) valuesWanted = reader.boolean();
    else if (reader.key === 5 << 3) shortage = reader.int32();
    else if (reader.key === 7 << 3) index = reader.unsigned();
    else if (!readRepeatedInteger(reader, 3, refusedSessionIds) && !readRepeatedInteger(reader, 6, shortReplicas)) reader.skip();
  }
  return {
    type: 'sessionReportReply',
    term,
    round,
    refusedSessionIds,
    valuesWanted,
    shortage,
    shortReplicas,
    ...(index !== 0 && { index }),
  };
}

function readProbe(reader: ByteReader): ControlMessage | null {
  const probe = readTagged(reader, 'probe', 'peer.Probe');
  return probe !== null && isReplica(probe.replica) ? probe : null;
}

function readProbeReply(reader: ByteReader): ControlMessage | null {
  const reply = readTagged(reader, 'probeReply', 'peer.ProbeReply');
  if (reply === null || !isReplica(reply.replica)) return null;
  const { clusterId: id, earlierClusterIds: earlierIds, ...fields } = reply;
  return { ...fields, lineage: { id, earlierIds } };
}

function readMember(reader: ByteReader): ControlMessage | null {
  switch (reader.key) {
    case (1 << 3) | 2:
      return readHello(reader);
    case (2 << 3) | 2:
      return readTagged(reader, 'vote', 'peer.Vote');
    case (3 << 3) | 2:
      return readTagged(reader, 'voteReply', 'peer.VoteReply');
    case (4 << 3) | 2:
      return readHeartbeat(reader);
    case (5 << 3) | 2:
      return readHeartbeatReply(reader);
    case (6 << 3) | 2: {
      const [term, token] = readIntegers(reader);
      return { type: 'readIndex', term, token };
    }
    case (7 << 3) | 2: {
      const [term, token, index] = readIntegers(reader);
      return { type: 'readIndexReply', term, token, index };
    }
    case (8 << 3) | 2: {
      const [term, checksDisk, leaderBytesPerSecond] = readIntegers(reader);
      return checksDisk === 0 ? { type: 'timeoutNow', term } : { type: 'timeoutNow', term, checksDisk: true, leaderBytesPerSecond };
    }
    case (9 << 3) | 2:
      return readSessionReport(reader);
    case (10 << 3) | 2:
      return readSessionReportReply(reader);
    case (11 << 3) | 2:
      return readProbe(reader);
    case (12 << 3) | 2:
      return readProbeReply(reader);
    case (13 << 3) | 2:
      return readTagged(reader, 'membershipChange', 'peer.MembershipChange');
    case (14 << 3) | 2:
      return readTagged(reader, 'membershipChangeReply', 'peer.MembershipChangeReply');
    case (15 << 3) | 2: {
      const [term, index] = readIntegers(reader);
      return { type: 'durable', term, index };
    }
    default:
      return null;
  }
}

/** Returns null if the input is malformed, a number is out of range, or the message type is unknown. */
export function decodeControl(bytes: Uint8Array): ControlMessage | null {
  return decodeOneof(bytes, 15, readMember);
}

/**
 * Decodes a message that contains only a oneof. Every member of the oneof is a nested message, with a field number from 1 to `lastField`.
 * `readMemberAtKey` rejects a member by returning null or by failing its reader.
 */
export function decodeOneof<T>(bytes: Uint8Array, lastField: number, readMemberAtKey: (reader: ByteReader) => T | null): T | null {
  const reader = new ByteReader(bytes);
  let message: T | null = null;
  while (reader.next()) {
    if ((reader.key & 7) !== 2 || reader.key >>> 3 > lastField) {
      reader.skip();
      continue;
    }
    // Give the oneof member its own reader, with `key` set so that the callback can determine the member's type.
    const length = reader.length();
    const member = new ByteReader(bytes, reader.position, reader.position + length);
    member.key = reader.key;
    reader.position += length;
    if (reader.failed) return null;
    message = readMemberAtKey(member);
    if (message === null || member.failed) return null;
  }
  return reader.failed ? null : message;
}
