import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import { decodeListMembersRequest, decodeMembership, encodeListMembersRequest, encodeMembership } from './membership';
import type { ClusterMember } from './membership';
import type { CallOptions } from '../client/unary';

/** Codecs for SaveSnapshot of proto/grove/v1/maintenance.proto. */

/** The metadata of a snapshot. */
export interface SavedSnapshotHeader {
  /** The zxid of the last write in the snapshot. */
  readonly zxid: number;
  /** The cluster time at that zxid, in milliseconds since the Unix epoch. */
  readonly timeMs: number;
  /** A checksum of the replicated state, as 16 hexadecimal digits. */
  readonly digest: string;
  /** The number of znodes. */
  readonly znodes: number;
  /** The number of live sessions. */
  readonly sessions: number;
  /** The cluster's name. */
  readonly cluster: string;
  /** The cluster ID that clients see, a UUID. Absent below feature level 4. */
  readonly clusterUuid?: string;
  /** The lineage ID, which changes with each recovery. Empty if the cluster has never been recovered. */
  readonly clusterId: string;
  /** The lineage IDs of the earlier clusters from which this cluster was recovered or restored. */
  readonly earlierClusterIds: readonly string[];
  /** The cluster's feature level. */
  readonly featureLevel: number;
  /** The members at the time of the snapshot. */
  readonly members: readonly ClusterMember[];
  /** The estimated total size of the chunks, in bytes. */
  readonly bytes: number;
  /** The version of Grove that produced the snapshot. */
  readonly version: string;
}

export type SavedSnapshotPart =
  | { readonly type: 'header'; readonly header: SavedSnapshotHeader }
  /** One chunk of snapshot data. `chunk` is a view of the decoded message's buffer, not a copy. */
  | { readonly type: 'chunk'; readonly chunk: Uint8Array }
  | { readonly type: 'end'; readonly chunks: number; readonly bytes: number };

const PartField = { header: 1, chunk: 2, end: 3 } as const;
const EndField = { chunks: 1, bytes: 2 } as const;
const HeaderField = {
  zxid: 1,
  timeMs: 2,
  digest: 3,
  znodes: 4,
  sessions: 5,
  cluster: 6,
  clusterId: 7,
  earlierClusterIds: 8,
  featureLevel: 9,
  members: 10,
  bytes: 11,
  version: 12,
  clusterUuid: 13,
} as const;
/** The field number of ListMembersResponse.members. This file reuses the codec for that field. */
const LISTED_MEMBERS = 1;
const INTEGER = 0;
const BYTES = 2;

/** The number of bytes reserved for a chunk's protobuf tag and length prefix. */
const CHUNK_FRAME_BYTES = 8;

function key(field: number, wireType: number): number {
  return (field << 3) | wireType;
}

/** SaveSnapshotRequest has the same encoding as ListMembersRequest. */
export function encodeSaveSnapshotRequest(call: CallOptions): Uint8Array {
  return encodeListMembersRequest(call);
}

/** Returns null if the input is malformed. */
export function decodeSaveSnapshotRequest(bytes: Uint8Array): Required<CallOptions> | null {
  return decodeListMembersRequest(bytes);
}

export function encodeSavedSnapshotHeader(header: SavedSnapshotHeader): Uint8Array {
  const writer = new ByteWriter(512);
  const begin = writer.beginMessage(PartField.header);
  writer.integerField(HeaderField.zxid, header.zxid);
  writer.integerField(HeaderField.timeMs, header.timeMs);
  writer.stringField(HeaderField.digest, header.digest);
  writer.integerField(HeaderField.znodes, header.znodes);
  writer.integerField(HeaderField.sessions, header.sessions);
  writer.stringField(HeaderField.cluster, header.cluster);
  writer.stringField(HeaderField.clusterId, header.clusterId);
  // Also write empty cluster IDs, because the empty ID stands for the original cluster, before any recovery or restore.
  for (const id of header.earlierClusterIds) writer.presentStringField(HeaderField.earlierClusterIds, id);
  writer.integerField(HeaderField.featureLevel, header.featureLevel);
  const listed = new ByteReader(encodeMembership({ members: header.members, version: 0, featureLevel: 0 }));
  while (listed.next()) writer.presentBytesField(HeaderField.members, listed.bytes());
  writer.integerField(HeaderField.bytes, header.bytes);
  writer.stringField(HeaderField.version, header.version);
  writer.stringField(HeaderField.clusterUuid, header.clusterUuid ?? '');
  writer.endMessage(begin);
  return writer.take();
}

/** Encodes a snapshot chunk as a newly allocated message, copying the chunk only once. */
export function encodeSavedSnapshotChunk(chunk: Uint8Array): Uint8Array {
  const writer = new ByteWriter(chunk.length + CHUNK_FRAME_BYTES);
  writer.presentBytesField(PartField.chunk, chunk);
  return writer.view();
}

export function encodeSavedSnapshotEnd(chunks: number, bytes: number): Uint8Array {
  const writer = new ByteWriter(32);
  const begin = writer.beginMessage(PartField.end);
  writer.integerField(EndField.chunks, chunks);
  writer.integerField(EndField.bytes, bytes);
  writer.endMessage(begin);
  return writer.take();
}

/** Decodes one message of the SaveSnapshot stream. Returns null if the input is malformed or the message type is unknown. */
export function decodeSavedSnapshotPart(bytes: Uint8Array): SavedSnapshotPart | null {
  let part: SavedSnapshotPart | null = null;
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === key(PartField.header, BYTES)) part = { type: 'header', header: readHeader(reader) };
    else if (reader.key === key(PartField.chunk, BYTES)) part = { type: 'chunk', chunk: reader.bytes() };
    else if (reader.key === key(PartField.end, BYTES)) part = { type: 'end', ...readEnd(reader) };
    else reader.skip();
  }
  return reader.failed ? null : part;
}

function readHeader(reader: ByteReader): SavedSnapshotHeader {
  const numbers = new Map<number, number>();
  const texts = new Map<number, string>();
  const earlierClusterIds: string[] = [];
  const listed = new ByteWriter(512);
  const outer = reader.enter();
  while (reader.next()) {
    const field = reader.key >>> 3;
    if (reader.key === key(HeaderField.earlierClusterIds, BYTES)) earlierClusterIds.push(reader.string());
    else if (reader.key === key(HeaderField.members, BYTES)) listed.presentBytesField(LISTED_MEMBERS, reader.bytes());
    else if (reader.key === key(field, INTEGER)) numbers.set(field, reader.integer());
    else if (isText(reader.key)) texts.set(field, reader.string());
    else reader.skip();
  }
  const membership = decodeMembership(listed.take());
  if (membership === null) reader.fail();
  reader.leave(outer);
  const number = (field: number): number => numbers.get(field) ?? 0;
  const text = (field: number): string => texts.get(field) ?? '';
  return {
    zxid: number(HeaderField.zxid),
    timeMs: number(HeaderField.timeMs),
    digest: text(HeaderField.digest),
    znodes: number(HeaderField.znodes),
    sessions: number(HeaderField.sessions),
    cluster: text(HeaderField.cluster),
    clusterId: text(HeaderField.clusterId),
    earlierClusterIds,
    featureLevel: number(HeaderField.featureLevel),
    members: membership?.members ?? [],
    bytes: number(HeaderField.bytes),
    version: text(HeaderField.version),
    ...(text(HeaderField.clusterUuid) !== '' && { clusterUuid: text(HeaderField.clusterUuid) }),
  };
}

/**
 * Returns true if the key belongs to a known string field. Only those fields are decoded as UTF-8, because later versions may add fields
 * that contain arbitrary bytes.
 */
function isText(fieldKey: number): boolean {
  const { digest, cluster, clusterId, clusterUuid, version } = HeaderField;
  return [digest, cluster, clusterId, clusterUuid, version].some((field) => fieldKey === key(field, BYTES));
}

function readEnd(reader: ByteReader): { chunks: number; bytes: number } {
  let chunks = 0;
  let bytes = 0;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === key(EndField.chunks, INTEGER)) chunks = reader.int32();
    else if (reader.key === key(EndField.bytes, INTEGER)) bytes = reader.unsigned();
    else reader.skip();
  }
  reader.leave(outer);
  return { chunks, bytes };
}
