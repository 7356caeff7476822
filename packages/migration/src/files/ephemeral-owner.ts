import type { NodeKind } from '@grove/wire';

/** ZooKeeper stores a znode's kind and TTL in its `ephemeralOwner` field. */

export const CONTAINER_OWNER = -(1n << 63n);
const TTL_BITS = 40n;
const TTL_PREFIX = 0xff0000n;
/** ZooKeeper 3.5.3 set only the sign bit. */
const TTL_PREFIX_353 = 0x800000n;
export const TTL_MS_LIMIT = 2 ** Number(TTL_BITS);

export interface Ownership {
  readonly kind: NodeKind;
  readonly owner: bigint;
  readonly ttlMs: number;
}

const PERSISTENT: Ownership = { kind: 'persistent', owner: 0n, ttlMs: 0 };

export function ttlOwner(ttlMs: number): bigint {
  return BigInt.asIntN(64, (TTL_PREFIX << TTL_BITS) | BigInt(ttlMs));
}

/**
 * Returns true if the value can mean a container or a TTL. It can still be a session ID, which is the server's ID followed by a monotonic
 * clock: the sessions of servers 255 and 128 have a TTL's prefix if the server started within 4.6 hours of its host.
 */
export function hasKindPrefix(stored: bigint): boolean {
  const prefix = BigInt.asUintN(64, stored) >> TTL_BITS;
  return prefix === TTL_PREFIX || prefix === TTL_PREFIX_353;
}

/** Classifies a snapshot's znode, which has no other record of its kind. An owner in the session table is a session. */
export function isSessionOwner(stored: bigint, isOpen: (id: bigint) => boolean): boolean {
  return stored !== 0n && (!hasKindPrefix(stored) || isOpen(stored));
}

export function ownershipOf(stored: bigint, isEphemeral: boolean): Ownership {
  if (isEphemeral) return { kind: 'ephemeral', owner: stored, ttlMs: 0 };
  if (stored === 0n) return PERSISTENT;
  if (stored === CONTAINER_OWNER) return { kind: 'container', owner: 0n, ttlMs: 0 };
  return { kind: 'ttl', owner: 0n, ttlMs: Number(BigInt.asUintN(Number(TTL_BITS), stored)) };
}
