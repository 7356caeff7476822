import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';

/** Codecs for ListTraffic of proto/grove/v1/diagnostics.proto. */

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

const TrafficField = { periodMs: 1, clients: 2, paths: 3, total: 4, identities: 5 } as const;
const UsageField = { name: 1, sessions: 2, delayed: 3, rejected: 4 } as const;
const ShareField = { name: 1, reads: 2, writes: 3, requestBytes: 4, error: 5, sessionIds: 6 } as const;
const INTEGER = 0;
const BYTES = 2;

function key(field: number, wireType: number): number {
  return (field << 3) | wireType;
}

export function encodeTraffic({ periodMs, clients, paths, total, identities = [] }: Traffic): Uint8Array {
  const writer = new ByteWriter(4_096);
  writer.integerField(TrafficField.periodMs, periodMs);
  for (const share of clients) writeShare(writer, TrafficField.clients, share);
  for (const share of paths) writeShare(writer, TrafficField.paths, share);
  writeShare(writer, TrafficField.total, total);
  for (const usage of identities) {
    const begin = writer.beginMessage(TrafficField.identities);
    writer.stringField(UsageField.name, usage.name);
    writer.integerField(UsageField.sessions, usage.sessions);
    writer.integerField(UsageField.delayed, usage.delayed);
    writer.integerField(UsageField.rejected, usage.rejected);
    writer.endMessage(begin);
  }
  return writer.take();
}

function writeShare(writer: ByteWriter, field: number, share: TrafficShare): void {
  const begin = writer.beginMessage(field);
  writer.stringField(ShareField.name, share.name);
  writer.integerField(ShareField.reads, share.reads);
  writer.integerField(ShareField.writes, share.writes);
  writer.integerField(ShareField.requestBytes, share.requestBytes);
  writer.integerField(ShareField.error, share.error);
  for (const id of share.sessionIds) writer.presentIntegerField(ShareField.sessionIds, id);
  writer.endMessage(begin);
}

/** Returns null if the input is malformed. */
export function decodeTraffic(bytes: Uint8Array): Traffic | null {
  let periodMs = 0;
  const clients: TrafficShare[] = [];
  const paths: TrafficShare[] = [];
  const identities: IdentityUsage[] = [];
  let total: TrafficShare = { name: '', reads: 0, writes: 0, requestBytes: 0, error: 0, sessionIds: [] };
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === key(TrafficField.periodMs, INTEGER)) periodMs = reader.unsigned();
    else if (reader.key === key(TrafficField.clients, BYTES)) clients.push(readShare(reader));
    else if (reader.key === key(TrafficField.paths, BYTES)) paths.push(readShare(reader));
    else if (reader.key === key(TrafficField.total, BYTES)) total = readShare(reader);
    else if (reader.key === key(TrafficField.identities, BYTES)) identities.push(readUsage(reader));
    else reader.skip();
  }
  return reader.failed ? null : { periodMs, clients, paths, total, ...(identities.length > 0 && { identities }) };
}

function readUsage(reader: ByteReader): IdentityUsage {
  const usage = { name: '', sessions: 0, delayed: 0, rejected: 0 };
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === key(UsageField.name, BYTES)) usage.name = reader.string();
    else if (reader.key === key(UsageField.sessions, INTEGER)) usage.sessions = reader.unsigned();
    else if (reader.key === key(UsageField.delayed, INTEGER)) usage.delayed = reader.unsigned();
    else if (reader.key === key(UsageField.rejected, INTEGER)) usage.rejected = reader.unsigned();
    else reader.skip();
  }
  reader.leave(outer);
  return usage;
}

function readShare(reader: ByteReader): TrafficShare {
  const share = { name: '', reads: 0, writes: 0, requestBytes: 0, error: 0, sessionIds: [] as number[] };
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === key(ShareField.name, BYTES)) share.name = reader.string();
    else if (reader.key === key(ShareField.reads, INTEGER)) share.reads = reader.unsigned();
    else if (reader.key === key(ShareField.writes, INTEGER)) share.writes = reader.unsigned();
    else if (reader.key === key(ShareField.requestBytes, INTEGER)) share.requestBytes = reader.unsigned();
    else if (reader.key === key(ShareField.error, INTEGER)) share.error = reader.unsigned();
    else if (reader.key === key(ShareField.sessionIds, INTEGER)) share.sessionIds.push(reader.unsigned());
    else reader.skip();
  }
  reader.leave(outer);
  return share;
}
