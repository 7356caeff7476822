import { messageCodec } from '../client/message-codec';
import type { CallOptions } from '../client/call-options';
import { ByteWriter } from '../encoding/byte-writer';
import type { ClusterMember } from './membership';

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

const CHUNK_FIELD = 2;

/** The number of bytes reserved for a chunk's protobuf tag and length prefix. */
const CHUNK_FRAME_BYTES = 8;

/** Returns null if the input is malformed. */
export function decodeSaveSnapshotRequest(bytes: Uint8Array): Required<CallOptions> | null {
  return messageCodec.decode('SaveSnapshotRequest', bytes)?.call ?? null;
}

export function encodeSavedSnapshotHeader(header: SavedSnapshotHeader): Uint8Array {
  return messageCodec.encode('SaveSnapshotResponse', { header });
}

/** Encodes a snapshot chunk as a newly allocated message, copying the chunk only once. */
export function encodeSavedSnapshotChunk(chunk: Uint8Array): Uint8Array {
  const writer = new ByteWriter(chunk.length + CHUNK_FRAME_BYTES);
  writer.presentBytesField(CHUNK_FIELD, chunk);
  return writer.view();
}

export function encodeSavedSnapshotEnd(chunks: number, bytes: number): Uint8Array {
  return messageCodec.encode('SaveSnapshotResponse', { end: { chunks, bytes } });
}

/** Decodes one message of the SaveSnapshot stream. Returns null if the input is malformed or the message type is unknown. */
export function decodeSavedSnapshotPart(bytes: Uint8Array): SavedSnapshotPart | null {
  const message = messageCodec.decode('SaveSnapshotResponse', bytes);
  if (message === null) return null;
  const { header, chunk, end } = message;
  if (header !== null) return { type: 'header', header };
  if (chunk !== null) return { type: 'chunk', chunk };
  return end === null ? null : { type: 'end', ...end };
}
