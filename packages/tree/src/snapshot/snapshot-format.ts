import { Feature } from '../feature-level';
import { RecordReader } from '../memory/record-codec';
import { readUtf8 } from '../memory/utf8';

/**
 * The snapshot format (see DESIGN.md). A snapshot is a sequence of chunks that contain complete records. Each record is a type byte
 * followed by fields in a fixed order, encoded by `record-codec.ts`.
 */

/**
 * Snapshot format versions.
 * - `first`: the first release.
 * - `absentData`: adds null data.
 * - `accessPolicy`: has the same records as `absentData`. The new number makes older versions of Grove reject the snapshot instead of
 *   ignoring the access policy.
 * - `clockOffset`: the header has the cluster ID and the zxid of the last purge after the number of sessions, and ends with the clock
 *   offsets and the progress of an import.
 * - `forgottenRequestIds`: the header ends with the zxid of the last evicted request ID, the sequence floor, ZooKeeper's last zxid and the
 *   zxid that enabled the striped hash.
 * - `unstoredMessages`: has the same records. Older versions must reject the snapshot, because they would go on to store error messages.
 * - `largeResponses`: adds the records of large responses, which have the fields of a request ID.
 * - `implicitContainers`: the header ends with the zxid that enabled them, and a container's owner may be `IMPLICIT_CONTAINER`.
 */
export const SnapshotFormat = {
  first: 3,
  absentData: 4,
  accessPolicy: 5,
  clockOffset: 6,
  forgottenRequestIds: 7,
  unstoredMessages: 8,
  largeResponses: 9,
  implicitContainers: 10,
} as const;

/** Flag in a znode's kind byte that marks null data, from format `absentData` on. */
export const NO_DATA_FLAG = 0x80;

/** Returns the snapshot format to write at a feature level. */
export function snapshotFormatAt(featureLevel: number): number {
  if (featureLevel >= Feature.recipeZnodes) return SnapshotFormat.implicitContainers;
  if (featureLevel >= Feature.minimumRetention) return SnapshotFormat.largeResponses;
  if (featureLevel >= Feature.unstoredMessages) return SnapshotFormat.unstoredMessages;
  if (featureLevel >= Feature.forgottenRequestIds) return SnapshotFormat.forgottenRequestIds;
  if (featureLevel >= Feature.clockOffset) return SnapshotFormat.clockOffset;
  if (featureLevel >= Feature.accessPolicy) return SnapshotFormat.accessPolicy;
  return featureLevel >= Feature.absentData ? SnapshotFormat.absentData : SnapshotFormat.first;
}

export function isKnownFormat(format: number): boolean {
  return format >= SnapshotFormat.first && format <= SnapshotFormat.implicitContainers;
}

/**
 * Reports that a snapshot has an unsupported format. Every format starts with the header's record type and the format number, so any
 * version of Grove can detect an unsupported format.
 */
export class UnsupportedSnapshotFormatError extends Error {
  constructor(readonly format: number) {
    super(
      `the snapshot has format ${format}, but this version of Grove reads only formats ${SnapshotFormat.first} to ${SnapshotFormat.implicitContainers}`,
    );
  }
}

/** The header comes first and the end record last. History records are in history order, and other records may come in any order. */
export const RecordType = { header: 1, history: 2, session: 3, znode: 4, end: 5, acl: 6, requestId: 7, largeResponse: 8 } as const;

/**
 * Returns an error if a snapshot's first chunk declares an unsupported format. Returns null if the format is supported or cannot be
 * determined.
 */
export function checkSnapshotFormat(firstChunk: Uint8Array): UnsupportedSnapshotFormatError | null {
  const reader = new RecordReader(firstChunk);
  try {
    if (reader.byte() !== RecordType.header) return null;
    const format = reader.varint();
    return isKnownFormat(format) ? null : new UnsupportedSnapshotFormatError(format);
  } catch {
    return null;
  }
}

/** The leading header fields. */
export interface SnapshotSummary {
  readonly format: number;
  readonly zxid: number;
  readonly timeMs: number;
  readonly featureLevel: number;
  readonly znodes: number;
  readonly sessions: number;
  /** Empty before format `clockOffset`. */
  readonly clusterId: string;
  /** The zxid of the last purge, or 0 if there was none. */
  readonly purgeZxid: number;
}

/**
 * Reads the summary fields that follow the header's type byte. Throws UnsupportedSnapshotFormatError if this version cannot read the
 * snapshot's format.
 */
export function readSummary(reader: RecordReader): SnapshotSummary {
  const format = reader.varint();
  if (!isKnownFormat(format)) throw new UnsupportedSnapshotFormatError(format);
  return {
    format,
    zxid: reader.varint(),
    timeMs: reader.varint(),
    featureLevel: reader.varint(),
    znodes: reader.varint(),
    sessions: reader.varint(),
    clusterId: format >= SnapshotFormat.clockOffset ? readText(reader) : '',
    purgeZxid: format >= SnapshotFormat.clockOffset ? reader.varint() : 0,
  };
}

function readText(reader: RecordReader): string {
  reader.blob();
  return readUtf8(reader.bytes, reader.blobStart, reader.blobEnd);
}

/** Returns the summary from a snapshot's first chunk, or null if the chunk does not start with a supported header. */
export function summaryOf(firstChunk: Uint8Array): SnapshotSummary | null {
  const reader = new RecordReader(firstChunk);
  try {
    return reader.byte() === RecordType.header ? readSummary(reader) : null;
  } catch {
    return null;
  }
}
