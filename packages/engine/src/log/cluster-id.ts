import { encodeLevel } from '@grove/storage';
import { Feature } from '@grove/tree';
import { CLUSTER_ID_BYTES } from '@grove/wire';
import type { Random } from '../ports';

/** Returns the bytes of a random (version 4) UUID, as specified in RFC 9562. */
export function newClusterId(random: Pick<Random, 'bytes'>): Uint8Array {
  const bytes = new Uint8Array(random.bytes(CLUSTER_ID_BYTES));
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  return bytes;
}

/**
 * Encodes the log block that raises the feature level. From level 4 on, the block also proposes a cluster ID, so that no state has that
 * level without an ID. If several such blocks commit, the first one determines the ID.
 */
export function levelBlockBody(level: number, random: Pick<Random, 'bytes'>): Uint8Array {
  return level >= Feature.clusterId ? encodeLevel(level, newClusterId(random)) : encodeLevel(level);
}
