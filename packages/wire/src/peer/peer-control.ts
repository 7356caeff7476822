import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import { readDigestSamples, writeDigestSamples } from './digest-samples';
import type { DigestSamples } from './digest-samples';
import { readPeerProgress, writePeerProgress } from './peer-progress';
import type { PeerProgress } from './peer-progress';
import { readRepeatedInteger, writePackedIntegers } from './log-payload';
import { BOOTSTRAP_LINEAGE } from './peer-message';
import type { ControlMessage, Lineage, MessageOf, PeerHello, VolumeAge } from './peer-message';

/** Codecs for the Control stream. All messages are small; heartbeats and session reports are the most frequent. */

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

const NONE = new Uint8Array(0);

export function writeHello(writer: ByteWriter, hello: PeerHello): void {
  writer.integerField(1, hello.replica);
  const { clusterId } = hello.lineage ?? BOOTSTRAP_LINEAGE;
  // Append the cluster ID to the cluster name. Older versions compare only the name, so this lets them detect a different cluster ID too.
  writer.stringField(2, clusterId === '' ? hello.cluster : `${hello.cluster}#${clusterId}`);
  writer.stringField(3, hello.incarnation);
  writer.integerField(4, hello.featureLevel);
  writer.stringField(5, hello.process ?? '');
  const age = hello.volumeAge ?? null;
  if (age !== null) {
    const begin = writer.beginMessage(6);
    writer.integerField(1, age.starts);
    writer.integerField(2, age.term);
    writer.integerField(3, age.lastIndex);
    writer.endMessage(begin);
  }
  writeLineage(writer, 7, hello.lineage ?? BOOTSTRAP_LINEAGE);
  writer.booleanField(9, hello.joins ?? false);
  writer.stringField(10, hello.affiliation?.clusterUuid ?? '');
  for (const incarnation of hello.affiliation?.incarnations ?? []) writer.presentStringField(11, incarnation);
}

/** Writes the cluster's current ID as field number `field`, and its earlier IDs as field number `field + 1`. */
function writeLineage(writer: ByteWriter, field: number, { clusterId, earlierClusterIds }: Lineage): void {
  writer.stringField(field, clusterId);
  for (const id of earlierClusterIds) writer.presentStringField(field + 1, id);
}

export function readHello(reader: ByteReader): PeerHello {
  let replica = 0;
  let cluster = '';
  let incarnation = '';
  let featureLevel = 0;
  let process = '';
  let volumeAge: VolumeAge | null = null;
  let clusterId = '';
  const earlierClusterIds: string[] = [];
  let joins = false;
  let clusterUuid = '';
  const incarnations: string[] = [];
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) replica = reader.int32();
    else if (reader.key === ((2 << 3) | 2)) cluster = reader.string();
    else if (reader.key === ((3 << 3) | 2)) incarnation = reader.string();
    else if (reader.key === ((4 << 3) | 0)) featureLevel = reader.int32();
    else if (reader.key === ((5 << 3) | 2)) process = reader.string();
    else if (reader.key === ((6 << 3) | 2)) volumeAge = readVolumeAge(reader);
    else if (reader.key === ((7 << 3) | 2)) clusterId = reader.string();
    else if (reader.key === ((8 << 3) | 2)) earlierClusterIds.push(reader.string());
    else if (reader.key === 9 << 3) joins = reader.boolean();
    else if (reader.key === ((10 << 3) | 2)) clusterUuid = reader.string();
    else if (reader.key === ((11 << 3) | 2)) incarnations.push(reader.string());
    else reader.skip();
  }
  if (!isReplica(replica)) reader.fail();
  const suffix = `#${clusterId}`;
  if (clusterId !== '' && cluster.endsWith(suffix)) cluster = cluster.slice(0, -suffix.length);
  const lineage = { clusterId, earlierClusterIds };
  const affiliation = incarnations.length > 0 && { affiliation: { clusterUuid, incarnations } };
  return { type: 'hello', replica, cluster, incarnation, featureLevel, process, volumeAge, lineage, joins, ...affiliation };
}

function readVolumeAge(outer: ByteReader): VolumeAge {
  const bytes = outer.bytes();
  const reader = new ByteReader(bytes);
  const [starts, term, lastIndex] = readIntegers(reader);
  if (reader.failed) outer.fail();
  return { starts, term, lastIndex };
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
      writer.integerField(1, message.term);
      writer.booleanField(2, message.preVote);
      writer.integerField(3, message.lastIndex);
      writer.integerField(4, message.lastTerm);
      writer.booleanField(5, message.transfer);
      writer.stringField(6, message.voterIncarnation ?? '');
      break;
    case 'voteReply':
      writer.integerField(1, message.term);
      writer.booleanField(2, message.preVote);
      writer.booleanField(3, message.granted);
      writer.integerField(4, message.wallMs ?? 0);
      break;
    case 'heartbeat':
      writer.integerField(1, message.term);
      writer.integerField(2, message.commitIndex);
      writer.integerField(3, message.round);
      writer.integerField(4, message.digestZxid);
      writer.stringField(5, message.digest);
      writer.integerField(6, message.agreedZxid);
      writer.stringField(7, message.agreedDigest);
      writeDigestSamples(writer, 8, message.samples);
      writePeerProgress(writer, 9, message.progress);
      break;
    case 'heartbeatReply':
      writer.integerField(1, message.term);
      writer.integerField(2, message.round);
      writer.integerField(3, message.digestZxid);
      writer.stringField(4, message.digest);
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
      writer.integerField(1, message.term);
      writer.booleanField(2, message.checksDisk ?? false);
      writer.integerField(3, message.leaderBytesPerSecond ?? 0);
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
      break;
    case 'sessionReportReply':
      writer.integerField(1, message.term);
      writer.integerField(2, message.round);
      writePackedIntegers(writer, 3, message.refusedSessionIds);
      writer.booleanField(4, message.valuesWanted);
      writer.integerField(5, message.shortage);
      writePackedIntegers(writer, 6, message.shortReplicas);
      break;
    case 'probe':
      writer.integerField(1, message.replica);
      writer.stringField(2, message.incarnation);
      writer.stringField(3, message.peerAddress);
      writer.stringField(4, message.clientAddress);
      writer.integerField(5, message.proof);
      writer.integerField(6, message.featureLevel);
      break;
    case 'probeReply':
      writer.integerField(1, message.replica);
      writer.stringField(2, message.incarnation);
      writer.booleanField(3, message.formed);
      writer.bytesField(4, message.initialConfig);
      writer.integerField(5, message.version);
      writer.integerField(6, message.challenge);
      writer.integerField(7, message.featureLevel);
      writeLineage(writer, 8, message.lineage);
      break;
    case 'membershipChange':
      writer.integerField(1, message.term);
      writer.integerField(2, message.token);
      writer.bytesField(3, message.change);
      break;
    case 'membershipChangeReply':
      writer.integerField(1, message.term);
      writer.integerField(2, message.token);
      writer.zigzagField(3, message.code);
      writer.stringField(4, message.message);
      writer.integerField(5, message.index);
      writer.integerField(6, message.entryTerm);
      writer.bytesField(7, message.dryRun ?? NONE);
      break;
  }
  writer.endMessage(begin);
  return writer.take();
}

function readVote(reader: ByteReader): MessageOf<ControlMessage, 'vote'> {
  let term = 0;
  let preVote = false;
  let lastIndex = 0;
  let lastTerm = 0;
  let transfer = false;
  let voterIncarnation = '';
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) preVote = reader.boolean();
    else if (reader.key === ((3 << 3) | 0)) lastIndex = reader.unsigned();
    else if (reader.key === ((4 << 3) | 0)) lastTerm = reader.unsigned();
    else if (reader.key === ((5 << 3) | 0)) transfer = reader.boolean();
    else if (reader.key === ((6 << 3) | 2)) voterIncarnation = reader.string();
    else reader.skip();
  }
  const optionalFields = voterIncarnation === '' ? {} : { voterIncarnation };
  return { type: 'vote', term, preVote, lastIndex, lastTerm, transfer, ...optionalFields };
}

function readVoteReply(reader: ByteReader): MessageOf<ControlMessage, 'voteReply'> {
  let term = 0;
  let preVote = false;
  let granted = false;
  let wallMs = 0;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) preVote = reader.boolean();
    else if (reader.key === ((3 << 3) | 0)) granted = reader.boolean();
    else if (reader.key === ((4 << 3) | 0)) wallMs = reader.integer();
    else reader.skip();
  }
  return wallMs === 0 ? { type: 'voteReply', term, preVote, granted } : { type: 'voteReply', term, preVote, granted, wallMs };
}

function readHeartbeat(reader: ByteReader): MessageOf<ControlMessage, 'heartbeat'> {
  let term = 0;
  let commitIndex = 0;
  let round = 0;
  let digestZxid = 0;
  let digest = '';
  let agreedZxid = 0;
  let agreedDigest = '';
  let samples: DigestSamples | undefined;
  let progress: PeerProgress | undefined;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) commitIndex = reader.unsigned();
    else if (reader.key === ((3 << 3) | 0)) round = reader.unsigned();
    else if (reader.key === ((4 << 3) | 0)) digestZxid = reader.unsigned();
    else if (reader.key === ((5 << 3) | 2)) digest = reader.string();
    else if (reader.key === ((6 << 3) | 0)) agreedZxid = reader.unsigned();
    else if (reader.key === ((7 << 3) | 2)) agreedDigest = reader.string();
    else if (reader.key === ((8 << 3) | 2)) samples = readDigestSamples(reader);
    else if (reader.key === ((9 << 3) | 2)) progress = readPeerProgress(reader);
    else reader.skip();
  }
  return { type: 'heartbeat', term, commitIndex, round, digestZxid, digest, agreedZxid, agreedDigest, samples, progress };
}

function readHeartbeatReply(reader: ByteReader): MessageOf<ControlMessage, 'heartbeatReply'> {
  let term = 0;
  let round = 0;
  let digestZxid = 0;
  let digest = '';
  let wallMs = 0;
  let samples: DigestSamples | undefined;
  let progress: PeerProgress | undefined;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) round = reader.unsigned();
    else if (reader.key === ((3 << 3) | 0)) digestZxid = reader.unsigned();
    else if (reader.key === ((4 << 3) | 2)) digest = reader.string();
    else if (reader.key === ((5 << 3) | 0)) wallMs = reader.integer();
    else if (reader.key === ((6 << 3) | 2)) samples = readDigestSamples(reader);
    else if (reader.key === ((7 << 3) | 2)) progress = readPeerProgress(reader);
    else reader.skip();
  }
  if (wallMs === 0) return { type: 'heartbeatReply', term, round, digestZxid, digest, samples, progress };
  return { type: 'heartbeatReply', term, round, digestZxid, digest, wallMs, samples, progress };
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
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) round = reader.unsigned();
    else if (reader.key === 8 << 3) shortage = reader.int32();
    else if (reader.key === 9 << 3) leaderPriority = reader.int32();
    else if (reader.key === 10 << 3) connectedMembers = reader.int32();
    else if (reader.key === 5 << 3) valuesWanted = reader.boolean();
    else if (reader.key === 6 << 3) commitsUnhurried = reader.boolean();
    else if (reader.key === 7 << 3) featureLevel = reader.int32();
    else if (!readRepeatedInteger(reader, 3, sessionIds)) reader.skip();
  }
  const report = { type: 'sessionReport' as const, term, round, sessionIds, valuesWanted, commitsUnhurried, featureLevel, shortage };
  return { ...report, ...(leaderPriority !== 0 && { leaderPriority }), ...(connectedMembers !== 0 && { connectedMembers }) };
}

function readSessionReportReply(reader: ByteReader): MessageOf<ControlMessage, 'sessionReportReply'> {
  let term = 0;
  let round = 0;
  const refusedSessionIds: number[] = [];
  let valuesWanted = false;
  let shortage = 0;
  const shortReplicas: number[] = [];
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) round = reader.unsigned();
    else if (reader.key === 4 << 3) valuesWanted = reader.boolean();
    else if (reader.key === 5 << 3) shortage = reader.int32();
    else if (!readRepeatedInteger(reader, 3, refusedSessionIds) && !readRepeatedInteger(reader, 6, shortReplicas)) reader.skip();
  }
  return { type: 'sessionReportReply', term, round, refusedSessionIds, valuesWanted, shortage, shortReplicas };
}

function readProbe(reader: ByteReader): MessageOf<ControlMessage, 'probe'> {
  let replica = 0;
  let incarnation = '';
  let peerAddress = '';
  let clientAddress = '';
  let proof = 0;
  let featureLevel = 0;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) replica = reader.int32();
    else if (reader.key === ((2 << 3) | 2)) incarnation = reader.string();
    else if (reader.key === ((3 << 3) | 2)) peerAddress = reader.string();
    else if (reader.key === ((4 << 3) | 2)) clientAddress = reader.string();
    else if (reader.key === ((5 << 3) | 0)) proof = reader.unsigned();
    else if (reader.key === ((6 << 3) | 0)) featureLevel = reader.int32();
    else reader.skip();
  }
  if (!isReplica(replica)) reader.fail();
  return { type: 'probe', replica, incarnation, peerAddress, clientAddress, proof, featureLevel };
}

function readProbeReply(reader: ByteReader): MessageOf<ControlMessage, 'probeReply'> {
  let replica = 0;
  let incarnation = '';
  let formed = false;
  let initialConfig = reader.buffer.subarray(0, 0);
  let version = 0;
  let challenge = 0;
  let featureLevel = 0;
  let clusterId = '';
  const earlierClusterIds: string[] = [];
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) replica = reader.int32();
    else if (reader.key === ((2 << 3) | 2)) incarnation = reader.string();
    else if (reader.key === ((3 << 3) | 0)) formed = reader.boolean();
    else if (reader.key === ((4 << 3) | 2)) initialConfig = reader.bytes();
    else if (reader.key === ((5 << 3) | 0)) version = reader.unsigned();
    else if (reader.key === ((6 << 3) | 0)) challenge = reader.unsigned();
    else if (reader.key === ((7 << 3) | 0)) featureLevel = reader.int32();
    else if (reader.key === ((8 << 3) | 2)) clusterId = reader.string();
    else if (reader.key === ((9 << 3) | 2)) earlierClusterIds.push(reader.string());
    else reader.skip();
  }
  if (!isReplica(replica)) reader.fail();
  const lineage = { clusterId, earlierClusterIds };
  return { type: 'probeReply', replica, incarnation, formed, initialConfig, version, challenge, featureLevel, lineage };
}

function readMembershipChange(reader: ByteReader): MessageOf<ControlMessage, 'membershipChange'> {
  let term = 0;
  let token = 0;
  let change = reader.buffer.subarray(0, 0);
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) token = reader.unsigned();
    else if (reader.key === ((3 << 3) | 2)) change = reader.bytes();
    else reader.skip();
  }
  return { type: 'membershipChange', term, token, change };
}

function readMembershipChangeReply(reader: ByteReader): MessageOf<ControlMessage, 'membershipChangeReply'> {
  let term = 0;
  let token = 0;
  let code = 0;
  let message = '';
  let index = 0;
  let entryTerm = 0;
  let dryRun: Uint8Array = NONE;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) token = reader.unsigned();
    else if (reader.key === ((3 << 3) | 0)) code = reader.zigzag();
    else if (reader.key === ((4 << 3) | 2)) message = reader.string();
    else if (reader.key === ((5 << 3) | 0)) index = reader.unsigned();
    else if (reader.key === ((6 << 3) | 0)) entryTerm = reader.unsigned();
    else if (reader.key === ((7 << 3) | 2)) dryRun = reader.bytes();
    else reader.skip();
  }
  return { type: 'membershipChangeReply', term, token, code, message, index, entryTerm, ...(dryRun.length === 0 ? {} : { dryRun }) };
}

function readMember(reader: ByteReader): ControlMessage | null {
  switch (reader.key) {
    case (1 << 3) | 2:
      return readHello(reader);
    case (2 << 3) | 2:
      return readVote(reader);
    case (3 << 3) | 2:
      return readVoteReply(reader);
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
      return readMembershipChange(reader);
    case (14 << 3) | 2:
      return readMembershipChangeReply(reader);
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
    if (member.failed) return null;
  }
  return reader.failed ? null : message;
}
