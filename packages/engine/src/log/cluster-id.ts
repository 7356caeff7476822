import { encodeLevel } from '@grove/storage';
import { CLUSTER_ID_BYTES } from '@grove/wire';
import type { Random } from '../ports';

/** Returns the bytes of a random (version 4) UUID, as specified in RFC 9562. */
export function newClusterId(random: Pick<Random, 'bytes'>): Uint8Array {
  const bytes = new Uint8Array(random.bytes(CLUSTER_ID_BYTES));
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  return bytes;
}

/** Encodes the log block that raises the feature level. It also proposes a cluster ID, which takes effect if the cluster has none yet. */
export function levelBlockBody(level: number, random: Pick<Random, 'bytes'>, isClosed: boolean): Uint8Array {
  return encodeLevel(level, newClusterId(random), isClosed);
}
