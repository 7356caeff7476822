import { createHmac, randomBytes } from 'node:crypto';
import type { Verdict } from '@grove/engine';

/** The cache holds about 10,000 ordinary credentials, or 200 tokens with 200 groups each. */
const BYTES_MAX = 6 * 1024 * 1024;
const ENTRY_BYTES = 400;
/** Maximum number of calls from one client address that may wait for a credential check. Each waiting call keeps its request in memory. */
const WAITING_MAX = 10_000;

export const BUSY = { type: 'unavailable', reason: 'too many credential checks are queued on this replica' } as const;

type Valid<Verified> = Extract<Verdict<Verified>, { readonly type: 'valid' }>;

interface RunningCheck<Verified> {
  readonly verdict: Promise<Verdict<Verified>>;
  /** One function per call that shares the check. It returns true while that call is waiting. */
  readonly callers: (() => boolean)[];
}

/**
 * Caches successful credential checks, because clients that use unary calls send credentials with every call. The cache stores only keyed
 * hashes of the credentials, never the credentials themselves.
 */
export class CredentialCache<Verified> {
  private readonly secret = randomBytes(32);
  private valid = new Map<string, Valid<Verified>>();
  private validBytes = 0;
  private readonly inFlight = new Map<string, RunningCheck<Verified>>();
  private readonly waiting = new Map<string, number>();

  /** `bytesOf` estimates the memory of a verified value. */
  constructor(private readonly bytesOf: (verified: Verified) => number = () => 0) {}

  isFull(address: string): boolean {
    return (this.waiting.get(address) ?? 0) >= WAITING_MAX;
  }

  /**
   * Calls `done` with the result of verifying a credential. If the result is not cached, runs `check`, which must never reject. `verifier`
   * becomes part of the cache key: it is any other input that the result depends on, such as the stored password hash. Concurrent calls
   * with the same key share one check, which receives a function that returns true while any of them is waiting.
   */
  verify(
    credential: Uint8Array,
    verifier: string,
    address: string,
    check: (isAwaited: () => boolean) => Promise<Verdict<Verified>>,
    done: (verdict: Verdict<Verified>) => void,
    isWaiting: () => boolean = () => true,
  ): void {
    const key = createHmac('sha256', this.secret).update(`${verifier}\n`).update(credential).digest('base64');
    const known = this.valid.get(key) ?? (this.isFull(address) ? BUSY : undefined);
    if (known !== undefined) {
      done(known);
      return;
    }
    const { valid } = this;
    const running = this.inFlight.get(key);
    const callers = running?.callers ?? [];
    callers.push(isWaiting);
    const checked =
      running?.verdict ??
      check(() => callers.some((isCallerWaiting) => isCallerWaiting())).then((verdict) => {
        this.inFlight.delete(key);
        if (verdict.type === 'valid' && valid === this.valid) this.remember(key, verdict);
        return verdict;
      });
    this.inFlight.set(key, { verdict: checked, callers });
    this.count(address, 1);
    void checked.then((verdict) => {
      this.count(address, -1);
      done(verdict);
    });
  }

  private remember(key: string, verdict: Valid<Verified>): void {
    this.valid.set(key, verdict);
    this.validBytes += ENTRY_BYTES + this.bytesOf(verdict.verified);
    for (const [oldest, { verified }] of this.valid) {
      if (this.validBytes <= BYTES_MAX) break;
      this.valid.delete(oldest);
      this.validBytes -= ENTRY_BYTES + this.bytesOf(verified);
    }
  }

  private count(address: string, more: number): void {
    const waiting = (this.waiting.get(address) ?? 0) + more;
    if (waiting === 0) this.waiting.delete(address);
    else this.waiting.set(address, waiting);
  }

  /** Clears the cache. Checks that are still in progress will not add their results to the cleared cache. */
  clear(): void {
    this.valid = new Map();
    this.validBytes = 0;
  }
}
