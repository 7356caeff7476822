import type { ByteReader } from '../encoding/byte-reader';
import type { ByteWriter } from '../encoding/byte-writer';

/**
 * The limits on a subtree. The subtree's root counts towards the limits, and a limit of −1 means unlimited. Exceeding a hard limit causes
 * the write to be rejected, while exceeding a soft limit only produces a warning.
 */
export interface Quota {
  /** Hard limit on the number of znodes. */
  readonly countHard: number;
  /** Soft limit on the number of znodes. */
  readonly countSoft: number;
  /** Hard limit on the total data size, in bytes. */
  readonly bytesHard: number;
  /** Soft limit on the total data size, in bytes. */
  readonly bytesSoft: number;
}

/** A quota and its current usage. */
export interface QuotaUse {
  /** The root of the subtree. */
  readonly path: string;
  /** The limits that are set on the subtree. */
  readonly quota: Quota;
  /** The current number of znodes. */
  readonly count: number;
  /** The current data size, in bytes. */
  readonly bytes: number;
}

export function writeQuota(writer: ByteWriter, field: number, quota: Quota): void {
  const begin = writer.beginMessage(field);
  writer.integerField(1, quota.countHard);
  writer.integerField(2, quota.countSoft);
  writer.integerField(3, quota.bytesHard);
  writer.integerField(4, quota.bytesSoft);
  writer.endMessage(begin);
}

/** Reads the Quota message at the reader's current field. */
export function readQuota(reader: ByteReader): Quota {
  let countHard = 0;
  let countSoft = 0;
  let bytesHard = 0;
  let bytesSoft = 0;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === 1 << 3) countHard = reader.integer();
    else if (reader.key === 2 << 3) countSoft = reader.integer();
    else if (reader.key === 3 << 3) bytesHard = reader.integer();
    else if (reader.key === 4 << 3) bytesSoft = reader.integer();
    else reader.skip();
  }
  reader.leave(outer);
  return { countHard, countSoft, bytesHard, bytesSoft };
}

export function writeQuotaUse(writer: ByteWriter, field: number, use: QuotaUse): void {
  const begin = writer.beginMessage(field);
  writer.stringField(1, use.path);
  writeQuota(writer, 2, use.quota);
  writer.integerField(3, use.count);
  writer.integerField(4, use.bytes);
  writer.endMessage(begin);
}

/** Reads the QuotaUse message at the reader's current field. */
export function readQuotaUse(reader: ByteReader): QuotaUse {
  let path = '';
  let quota: Quota = { countHard: 0, countSoft: 0, bytesHard: 0, bytesSoft: 0 };
  let count = 0;
  let bytes = 0;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) path = reader.string();
    else if (reader.key === ((2 << 3) | 2)) quota = readQuota(reader);
    else if (reader.key === 3 << 3) count = reader.integer();
    else if (reader.key === 4 << 3) bytes = reader.integer();
    else reader.skip();
  }
  reader.leave(outer);
  return { path, quota, count, bytes };
}
