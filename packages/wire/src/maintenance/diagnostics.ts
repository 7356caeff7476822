import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import { decodeStatusResponse, encodeStatusResponse } from '../codec';
import type { ReplicaStatus } from '../codec';
import { decodeMembership, encodeListMembersRequest, encodeMembership } from './membership';
import type { ClusterMember } from './membership';
import { readCallOptions, writeCallOptions } from '../client/unary';
import type { CallOptions } from '../client/unary';

export * from './relay';

/** Codecs for ListSessions and Examine of proto/grove/v1/diagnostics.proto. */

export interface SessionsQuery {
  /** The ID of the session to return, or 0 for all sessions. */
  readonly sessionId: number;
  /** Selects only sessions that own an ephemeral znode at or below this path. If empty, no filter is applied. */
  readonly owningBelow: string;
  /** The maximum number of sessions to return. 0 selects the server's maximum page size. */
  readonly limit: number;
  readonly afterSessionId: number;
}

/** A session as seen by one replica, returned by {@link listSessions}. */
export interface SessionDetails {
  /** The session ID. */
  readonly sessionId: number;
  /** The session timeout, in milliseconds. */
  readonly timeoutMs: number;
  /** The client's `host:port`, or only its host. Empty if unknown. */
  readonly address: string;
  /** The client's protocol: `grpc` or `zookeeper`. Empty if the session has no stream to the queried replica. */
  readonly protocol: string;
  /**
   * The time since the session was last active on the queried replica, in milliseconds. Null if the session has never been active on that
   * replica.
   */
  readonly silentMs: number | null;
  /** The number of outstanding requests on the session's stream to the queried replica. */
  readonly outstandingRequests: number;
  /** The number of watches on the session's stream to the queried replica. */
  readonly watches: number;
  /** The number of ephemeral znodes that the session owns, limited to the `owningBelow` subtree if that is set. */
  readonly ephemerals: number;
  /** The paths of the session's first 100 ephemeral znodes. */
  readonly paths: readonly string[];
}

export interface SessionsPage {
  /** The sessions in this page, sorted by session ID. */
  readonly sessions: readonly SessionDetails[];
  /** The value to pass as `afterSessionId` to request the next page; 0 on the last page. */
  readonly nextAfter: number;
}

const severities = ['note', 'warning', 'problem'] as const;
/** The severity of a finding: informational (`note`), likely to become a problem (`warning`), or already a problem (`problem`). */
export type Severity = (typeof severities)[number];

/** A condition that an operator should review. */
export interface Finding {
  /** How urgent the finding is. */
  readonly severity: Severity;
  /** A stable, machine-readable name, such as `disk-slow`. */
  readonly name: string;
  /** A one-sentence description of the problem. */
  readonly problem: string;
  /** The recommended action, including a command if there is one. */
  readonly remedy: string;
  /** True if the finding applies to the entire cluster rather than to the reporting replica. */
  readonly ofCluster: boolean;
}

/** A replica's health report, returned by {@link examine}. */
export interface Examination {
  /** The replica's status. */
  readonly status: ReplicaStatus;
  /** Current and impending problems; empty if there are none. */
  readonly findings: readonly Finding[];
  /** The replica's wall clock, in milliseconds since the Unix epoch. */
  readonly clockMs: number;
  /** The replica's measurements, as integers keyed by name. Each name ends with the unit of the measurement. */
  readonly figures: Readonly<Record<string, number>>;
  /** The cluster's members, according to the log entries that this replica has applied. */
  readonly members: readonly ClusterMember[];
  /** The IDs of the other members that are reachable and caught up. Only the leader reports this list. */
  readonly inStep: readonly number[];
  /** The highest feature level that the replica's version supports. */
  readonly featureLevelSupported: number;
}

const QueryField = { sessionId: 1, owningBelow: 2, limit: 3, afterSessionId: 4, call: 15 } as const;
const PageField = { sessions: 1, nextAfter: 2 } as const;
const SessionField = {
  sessionId: 1,
  timeoutMs: 2,
  address: 3,
  protocol: 4,
  silentMs: 5,
  outstandingRequests: 6,
  watches: 7,
  ephemerals: 8,
  paths: 9,
} as const;
const ExaminationField = { status: 1, findings: 2, clockMs: 3, figures: 4, members: 5, inStep: 6, featureLevelSupported: 7 } as const;
const FindingField = { severity: 1, name: 2, problem: 3, remedy: 4, ofCluster: 5 } as const;
const EntryField = { key: 1, value: 2 } as const;
/** The field number of ListMembersResponse.members. This file reuses the codec for that field. */
const LISTED_MEMBERS = 1;
const INTEGER = 0;
const BYTES = 2;

function key(field: number, wireType: number): number {
  return (field << 3) | wireType;
}

export function encodeListSessionsRequest(query: SessionsQuery, call: CallOptions): Uint8Array {
  const writer = new ByteWriter(128);
  writer.integerField(QueryField.sessionId, query.sessionId);
  writer.stringField(QueryField.owningBelow, query.owningBelow);
  writer.integerField(QueryField.limit, query.limit);
  writer.integerField(QueryField.afterSessionId, query.afterSessionId);
  writeCallOptions(writer, QueryField.call, call);
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeListSessionsRequest(
  bytes: Uint8Array,
): { readonly query: SessionsQuery; readonly call: Required<CallOptions> } | null {
  let sessionId = 0;
  let owningBelow = '';
  let limit = 0;
  let afterSessionId = 0;
  let call = readCallOptions(new ByteReader());
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === key(QueryField.sessionId, INTEGER)) sessionId = reader.unsigned();
    else if (reader.key === key(QueryField.owningBelow, BYTES)) owningBelow = reader.string();
    else if (reader.key === key(QueryField.limit, INTEGER)) limit = reader.int32();
    else if (reader.key === key(QueryField.afterSessionId, INTEGER)) afterSessionId = reader.unsigned();
    else if (reader.key === key(QueryField.call, BYTES)) {
      const outer = reader.enter();
      call = readCallOptions(reader);
      reader.leave(outer);
    } else reader.skip();
  }
  return reader.failed ? null : { query: { sessionId, owningBelow, limit, afterSessionId }, call };
}

export function encodeSessionsPage({ sessions, nextAfter }: SessionsPage): Uint8Array {
  const writer = new ByteWriter(4_096);
  for (const session of sessions) {
    const begin = writer.beginMessage(PageField.sessions);
    writer.integerField(SessionField.sessionId, session.sessionId);
    writer.integerField(SessionField.timeoutMs, session.timeoutMs);
    writer.stringField(SessionField.address, session.address);
    writer.stringField(SessionField.protocol, session.protocol);
    if (session.silentMs !== null) writer.presentIntegerField(SessionField.silentMs, session.silentMs);
    writer.integerField(SessionField.outstandingRequests, session.outstandingRequests);
    writer.integerField(SessionField.watches, session.watches);
    writer.integerField(SessionField.ephemerals, session.ephemerals);
    for (const path of session.paths) writer.presentStringField(SessionField.paths, path);
    writer.endMessage(begin);
  }
  writer.integerField(PageField.nextAfter, nextAfter);
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeSessionsPage(bytes: Uint8Array): SessionsPage | null {
  const sessions: SessionDetails[] = [];
  let nextAfter = 0;
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === key(PageField.sessions, BYTES)) sessions.push(readSession(reader));
    else if (reader.key === key(PageField.nextAfter, INTEGER)) nextAfter = reader.unsigned();
    else reader.skip();
  }
  return reader.failed ? null : { sessions, nextAfter };
}

function readSession(reader: ByteReader): SessionDetails {
  const numbers = new Map<number, number>();
  const paths: string[] = [];
  let address = '';
  let protocol = '';
  const outer = reader.enter();
  while (reader.next()) {
    const field = reader.key >>> 3;
    if (reader.key === key(SessionField.address, BYTES)) address = reader.string();
    else if (reader.key === key(SessionField.protocol, BYTES)) protocol = reader.string();
    else if (reader.key === key(SessionField.paths, BYTES)) paths.push(reader.string());
    else if (reader.key === key(field, INTEGER)) numbers.set(field, reader.integer());
    else reader.skip();
  }
  reader.leave(outer);
  const number = (field: number): number => numbers.get(field) ?? 0;
  return {
    sessionId: number(SessionField.sessionId),
    timeoutMs: number(SessionField.timeoutMs),
    address,
    protocol,
    silentMs: numbers.get(SessionField.silentMs) ?? null,
    outstandingRequests: number(SessionField.outstandingRequests),
    watches: number(SessionField.watches),
    ephemerals: number(SessionField.ephemerals),
    paths,
  };
}

/** ExamineRequest has the same encoding as ListMembersRequest. */
export function encodeExamineRequest(call: CallOptions): Uint8Array {
  return encodeListMembersRequest(call);
}

export function encodeExamination(examination: Examination): Uint8Array {
  const writer = new ByteWriter(1_024);
  writer.presentBytesField(ExaminationField.status, encodeStatusResponse(examination.status));
  for (const { severity, name, problem, remedy, ofCluster } of examination.findings) {
    const begin = writer.beginMessage(ExaminationField.findings);
    writer.integerField(FindingField.severity, severities.indexOf(severity) + 1);
    writer.stringField(FindingField.name, name);
    writer.stringField(FindingField.problem, problem);
    writer.stringField(FindingField.remedy, remedy);
    writer.booleanField(FindingField.ofCluster, ofCluster);
    writer.endMessage(begin);
  }
  writer.integerField(ExaminationField.clockMs, examination.clockMs);
  for (const [name, value] of Object.entries(examination.figures)) {
    const begin = writer.beginMessage(ExaminationField.figures);
    writer.stringField(EntryField.key, name);
    writer.integerField(EntryField.value, value);
    writer.endMessage(begin);
  }
  const listed = new ByteReader(encodeMembership({ members: examination.members, version: 0, featureLevel: 0 }));
  while (listed.next()) writer.presentBytesField(ExaminationField.members, listed.bytes());
  for (const replica of examination.inStep) writer.integerField(ExaminationField.inStep, replica);
  writer.integerField(ExaminationField.featureLevelSupported, examination.featureLevelSupported);
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeExamination(bytes: Uint8Array): Examination | null {
  let status: ReplicaStatus | null = null;
  const findings: Finding[] = [];
  let clockMs = 0;
  const measurements: Record<string, number> = {};
  const listed = new ByteWriter(512);
  const inStep: number[] = [];
  let featureLevelSupported = 0;
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === key(ExaminationField.status, BYTES)) status = decodeStatusResponse(reader.bytes());
    else if (reader.key === key(ExaminationField.findings, BYTES)) findings.push(readFinding(reader));
    else if (reader.key === key(ExaminationField.clockMs, INTEGER)) clockMs = reader.unsigned();
    else if (reader.key === key(ExaminationField.figures, BYTES)) readFigure(reader, measurements);
    else if (reader.key === key(ExaminationField.members, BYTES)) listed.presentBytesField(LISTED_MEMBERS, reader.bytes());
    else if (reader.key === key(ExaminationField.inStep, INTEGER)) inStep.push(reader.int32());
    else if (reader.key === key(ExaminationField.inStep, BYTES)) readPacked(reader, inStep);
    else if (reader.key === key(ExaminationField.featureLevelSupported, INTEGER)) featureLevelSupported = reader.int32();
    else reader.skip();
  }
  const membership = decodeMembership(listed.take());
  if (reader.failed || status === null || membership === null) return null;
  return { status, findings, clockMs, figures: measurements, members: membership.members, inStep, featureLevelSupported };
}

function readFinding(reader: ByteReader): Finding {
  let severity: Severity = 'note';
  let name = '';
  let problem = '';
  let remedy = '';
  let ofCluster = false;
  const outer = reader.enter();
  while (reader.next()) {
    // Treat an unknown severity as the most severe.
    if (reader.key === key(FindingField.severity, INTEGER)) severity = severities[reader.int32() - 1] ?? 'problem';
    else if (reader.key === key(FindingField.name, BYTES)) name = reader.string();
    else if (reader.key === key(FindingField.problem, BYTES)) problem = reader.string();
    else if (reader.key === key(FindingField.remedy, BYTES)) remedy = reader.string();
    else if (reader.key === key(FindingField.ofCluster, INTEGER)) ofCluster = reader.boolean();
    else reader.skip();
  }
  reader.leave(outer);
  return { severity, name, problem, remedy, ofCluster };
}

function readFigure(reader: ByteReader, measurements: Record<string, number>): void {
  let name = '';
  let value = 0;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === key(EntryField.key, BYTES)) name = reader.string();
    else if (reader.key === key(EntryField.value, INTEGER)) value = reader.integer();
    else reader.skip();
  }
  reader.leave(outer);
  measurements[name] = value;
}

/** Reads a repeated field in packed encoding, which other protobuf encoders may produce. */
function readPacked(reader: ByteReader, into: number[]): void {
  const bytes = reader.bytes();
  const packed = new ByteReader(bytes);
  while (packed.position < packed.end && !packed.failed) into.push(packed.int32());
  if (packed.failed) reader.fail();
}
