import type { ReplicaId } from '@grove/raft';
import { decodeUtf8, encodeUtf8 } from '@grove/wire';
import type { KeyValueOp } from './ports';
import { openRecord, sealRecord } from './record-codec';
import { provenanceKey, type SnapshotName } from './snapshot-keys';

const STATUSES = ['unconfirmed', 'confirmed', 'outvoted'] as const;

/** What is known about the correctness of the state in a snapshot. */
export interface Provenance {
  /** Whether a majority of the voters has confirmed or contradicted the state. */
  readonly status: (typeof STATUSES)[number];
  /** The replica that computed the state, or 0 if that is the replica that holds the snapshot. It is 0 for a confirmed state. */
  readonly source: ReplicaId;
}

export const CONFIRMED: Provenance = { status: 'confirmed', source: 0 };
/** The provenance of a snapshot that has no record, such as one written by an older version. */
export const UNCONFIRMED: Provenance = { status: 'unconfirmed', source: 0 };

/**
 * Returns the write of a provenance record: status (1 byte), source (1), state digest, record checksum (4). Older versions leave the
 * record behind when they delete a snapshot, so the digest keeps it from applying to another snapshot with the same name.
 */
export function provenanceOp(name: SnapshotName, { status, source }: Provenance, digest: string): KeyValueOp {
  const key = provenanceKey(name);
  if (status === 'unconfirmed' && source === 0) return { type: 'delete', key };
  return { type: 'put', key, value: sealRecord(Uint8Array.of(STATUSES.indexOf(status), source, ...encodeUtf8(digest))) };
}

export function decodeProvenance(stored: Uint8Array, digest: string): Provenance {
  const record = openRecord(stored);
  if (record === null || decodeUtf8(record.subarray(2)) !== digest) return UNCONFIRMED;
  return { status: STATUSES[record[0] ?? 0] ?? 'unconfirmed', source: record[1] ?? 0 };
}
