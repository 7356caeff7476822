import { sha256 } from '@noble/hashes/sha2.js';
import type { Random } from '../ports';

const SECRET_BYTES = 16;

const initial = sha256.create();
const reused = sha256.create();

/** Returns the SHA-256 hash of a session secret. The hasher is reused, because allocating one costs more than hashing a secret. */
export function hashSessionSecret(secret: Uint8Array): Uint8Array {
  return initial._cloneInto(reused).update(secret).digest();
}

export function newSessionSecret(random: Random): Uint8Array {
  return random.bytes(SECRET_BYTES);
}
