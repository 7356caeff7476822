import { sha256 } from '@noble/hashes/sha2';

const initial = sha256.create();
const reused = sha256.create();

/** Returns the SHA-256 hash of a session secret. The hasher is reused, because allocating one costs more than hashing a secret. */
export function hashSessionSecret(secret: Uint8Array): Uint8Array {
  return initial
    ._cloneInto(reused as ReturnType<typeof initial.clone>)
    .update(secret)
    .digest();
}
