import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import { encodeUtf8 } from '@grove/wire';

/**
 * Keys derived deterministically from the lock path and the caller's ID, so that any replica can continue the caller's attempt to acquire
 * the lock. The ID itself is never stored, so someone who reads a lock node's name cannot renew or release the lock.
 */
export interface LockNodeKeys {
  /** The lock node's name prefix: `_c_`, a UUID and a hyphen, as in Curator's protected znodes. */
  readonly prefix: string;
  /** The 16-byte secret of the session that owns the lock node. */
  readonly secret: Uint8Array;
  /** The 16-byte request ID that makes the create idempotent. */
  readonly requestId: Uint8Array;
}

/** The length of `_c_`, a 36-character UUID and a hyphen. */
export const PREFIX_LENGTH = 40;
const PART_BYTES = 16;
/** The end offsets of a UUID's groups of hexadecimal digits. */
const UUID_CUTS = [8, 12, 16, 20, 32] as const;

const ID_LENGTH = { min: 16, max: 128 };

export const OTHER_SESSION = 'the znode for this ID belongs to another session; send the same session, or none, in every call';

export function idProblem(id: string): string | null {
  if (id.length >= ID_LENGTH.min && id.length <= ID_LENGTH.max) return null;
  return `id must be ${ID_LENGTH.min} to ${ID_LENGTH.max} characters long, not ${id.length}; generate a random ID for each attempt`;
}

export function deriveLockNodeKeys(path: string, id: string): LockNodeKeys {
  const name = sha256(encodeUtf8(`grove place\0${path}\0${id}`));
  const secrets = sha256(encodeUtf8(`grove place secrets\0${path}\0${id}`));
  return {
    prefix: `_c_${uuid(name.subarray(0, PART_BYTES))}-`,
    secret: secrets.slice(0, PART_BYTES),
    requestId: secrets.slice(PART_BYTES, 2 * PART_BYTES),
  };
}

function uuid(bytes: Uint8Array): string {
  const digits = bytesToHex(bytes);
  return UUID_CUTS.map((end, at) => digits.slice(UUID_CUTS[at - 1] ?? 0, end)).join('-');
}
