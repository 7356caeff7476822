import { scrypt, timingSafeEqual } from 'node:crypto';
import type { Verdict } from '@grove/engine';
import { PASSWORD_COST, PASSWORD_HASH } from '@grove/wire';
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

/** Authenticates passwords against their scrypt hashes, off the event loop. */
export class PasswordVerifier {
  private readonly verdicts = new CredentialCache<null>();
  private readonly queue = new FairQueue(QUEUED_PER_ADDRESS_MAX, WAITING_MAX);

  check(password: Uint8Array, hash: string | null, address: string, done: (verdict: Verdict) => void): void {
    const check = (): Promise<Verdict> => this.queue.run(address, () => compare(password, hash ?? DUMMY_HASH)) ?? Promise.resolve(BUSY);
    // Check for overload before consulting the cache. Otherwise an attacker could fill the queue and test guesses against the cache at no
    // cost.
    if (this.queue.isFull(address) || this.verdicts.isFull(address)) done(BUSY);
    else this.verdicts.verify(password, hash ?? '', address, check, done);
  }
}

function compare(password: Uint8Array, hash: string): Promise<Verdict> {
  const [, ln, p, salt = '', stored = ''] = PASSWORD_HASH.exec(hash) ?? [];
  const expected = Buffer.from(stored, 'base64');
  const cost = { N: 2 ** Number(ln), r: 8, p: Number(p), maxmem: MEMORY_BYTES_MAX };
  return new Promise((resolve) => {
    scrypt(password, Buffer.from(salt, 'base64'), expected.length, cost, (error, derived) => {
      if (error !== null) resolve({ type: 'unavailable', reason: `the password could not be checked: ${error.message}` });
      else resolve(timingSafeEqual(derived, expected) ? { type: 'valid', verified: null } : { type: 'refused', reason: 'wrong password' });
    });
  });
}
