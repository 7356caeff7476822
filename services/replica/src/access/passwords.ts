import { timingSafeEqual, type ScryptOptions } from 'node:crypto';
import type { Verdict } from '@grove/engine';
import { PASSWORD_COST, PASSWORD_HASH } from '@grove/access-policy';
import { FairQueue } from './fair-queue';
import { BUSY, CredentialCache } from './credential-cache';

/**
 * A hash that matches no password. The password of an unknown user is checked against this hash, so that rejecting an unknown user takes as
 * long as rejecting a wrong password.
 */
const DUMMY_HASH = `$scrypt$ln=${PASSWORD_COST.ln},r=8,p=${PASSWORD_COST.p}$${'A'.repeat(22)}$${'A'.repeat(43)}`;
const MEMORY_BYTES_MAX = 80 * 1024 * 1024;
const QUEUED_PER_ADDRESS_MAX = 32;
const WAITING_MAX = 256;

export interface ScryptParameters {
  /** In base64. */
  readonly salt: string;
  /** The length of the derived key, in bytes. */
  readonly length: number;
  readonly cost: ScryptOptions;
}

/** Computes scrypt hashes off the event loop. */
export interface Scrypt {
  /** The number of hashes that may be computed at once. */
  readonly concurrency: number;
  derive(password: Uint8Array, parameters: ScryptParameters): Promise<Uint8Array>;
}

/** Authenticates passwords against their scrypt hashes. */
export class PasswordVerifier {
  private readonly verdicts = new CredentialCache<null>();
  private readonly queue: FairQueue;

  constructor(private readonly scrypt: Scrypt) {
    this.queue = new FairQueue(QUEUED_PER_ADDRESS_MAX, WAITING_MAX, scrypt.concurrency);
  }

  check(password: Uint8Array, hash: string | null, address: string, done: (verdict: Verdict) => void, isWaiting?: () => boolean): void {
    const check = (isAwaited: () => boolean): Promise<Verdict> =>
      this.queue.run(address, () => this.compare(password, hash ?? DUMMY_HASH), isAwaited) ?? Promise.resolve(BUSY);
    // Check for overload before consulting the cache. Otherwise an attacker could fill the queue and test guesses against the cache at no
    // cost.
    if (this.queue.isFull(address) || this.verdicts.isFull(address)) done(BUSY);
    else this.verdicts.verify(password, hash ?? '', address, check, done, isWaiting);
  }

  private async compare(password: Uint8Array, hash: string): Promise<Verdict> {
    const [, ln, p, salt = '', stored = ''] = PASSWORD_HASH.exec(hash) ?? [];
    const expected = Buffer.from(stored, 'base64');
    const cost = { N: 2 ** Number(ln), r: 8, p: Number(p), maxmem: MEMORY_BYTES_MAX };
    try {
      const derived = await this.scrypt.derive(password, { salt, length: expected.length, cost });
      return timingSafeEqual(derived, expected) ? { type: 'valid', verified: null } : { type: 'refused', reason: 'wrong password' };
    } catch (error) {
      return { type: 'unavailable', reason: `the password could not be checked: ${(error as Error).message}` };
    }
  }
}
