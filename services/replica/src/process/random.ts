import { randomBytes } from 'node:crypto';
import type { Random } from '@grove/engine';

/** System randomness. `bytes` is cryptographically secure. */
export class SystemRandom implements Random {
  next(): number {
    return Math.random();
  }

  bytes(length: number): Uint8Array {
    // Copy the bytes, because retaining a small Buffer can retain its entire shared pool.
    return Uint8Array.from(randomBytes(length));
  }
}
