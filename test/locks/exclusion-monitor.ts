import { SEMAPHORE_PERMITS, type LockKind } from './lock-environment';

/** Represents one client's claim to hold the lock, from that client's point of view. */
export interface Claim {
  readonly client: string;
  readonly kind: LockKind;
  readonly znode: string;
  readonly token: number;
  /** Whether the client would use the protected resource at this moment. */
  isClaimed(): boolean;
}

const VIOLATIONS_MAX = 5;

/**
 * Checks mutual exclusion (guarantee P12) for one lock. All clients run in one process, so their claims are compared at the same
 * instant.
 *
 * If an operator deletes a client's lock node, that client and the next holder may both believe that they hold the lock. This is allowed
 * only until the evicted client next tries to renew the lock.
 */
export class ExclusionMonitor {
  readonly violations: string[] = [];
  /** This controller is aborted when the first violation is recorded. */
  readonly violated = new AbortController();
  /** The number of times that each client has acquired the lock. */
  readonly acquisitions = new Map<string, number>();
  private readonly claims = new Set<Claim>();
  /**
   * For each lock node that an operator has started to delete, the time at which the deletion was acknowledged, or Infinity while the
   * deletion is pending.
   */
  private readonly evictions = new Map<string, number>();
  /** Maps each user whose access is currently revoked to the time at which the revocation was acknowledged. */
  private readonly revocations = new Map<string, number>();
  private newestToken = 0;

  constructor(
    private readonly nowMs: () => number,
    /** Maximum time that a partitioned client may take to notice that its lock node was deleted. Equal to its session timeout. */
    private readonly noticeMs: number,
  ) {}

  /** The clients that have acquired the lock and have not released it yet. */
  get claimants(): string[] {
    return [...this.claims].map(({ client }) => client);
  }

  onClaim(claim: Claim): void {
    if (!claim.isClaimed()) return;
    const isNew = !this.claims.has(claim);
    if (isNew) this.acquisitions.set(claim.client, (this.acquisitions.get(claim.client) ?? 0) + 1);
    this.claims.add(claim);
    const isStale = isNew ? claim.token <= this.newestToken : claim.token < this.newestToken;
    if (claim.kind === 'exclusive' && !this.evictions.has(claim.znode) && isStale) {
      this.report(`fencing token ${claim.token} of ${claim.client} is not greater than the previous token ${this.newestToken}`);
    }
    this.newestToken = Math.max(this.newestToken, claim.token);
    this.check();
  }

  onRelease(claim: Claim): void {
    this.claims.delete(claim);
  }

  /** Records that a Hold call, sent by `user` at `sentMs`, returned HELD. */
  onRenewal(claim: Claim, user: string, sentMs: number): void {
    if (sentMs > (this.evictions.get(claim.znode) ?? Infinity)) this.report(`${claim.client} got HELD after its lock node was deleted`);
    if (sentMs > (this.revocations.get(user) ?? Infinity)) this.report(`${claim.client} got HELD after its access was revoked`);
  }

  beginEviction(znode: string): void {
    if (!this.evictions.has(znode)) this.evictions.set(znode, Infinity);
  }

  confirmEviction(znode: string): void {
    this.evictions.set(znode, Math.min(this.nowMs(), this.evictions.get(znode) ?? Infinity));
  }

  confirmRevocation(user: string): void {
    this.revocations.set(user, this.nowMs());
  }

  beginRestoration(user: string): void {
    this.revocations.delete(user);
  }

  /** Checks that the lock has no conflicting holders. Clients call this before each step of their work. */
  check(): void {
    const activeClaims = [...this.claims].filter((claim) => claim.isClaimed());
    const holders = activeClaims.filter(({ znode }) => !this.evictions.has(znode));
    const permits = holders[0]?.kind === 'semaphore' ? SEMAPHORE_PERMITS : 1;
    if (holders.length > permits && holders.some(({ kind }) => kind !== 'read'))
      this.report(`${holders.map(({ client }) => client).join(' and ')} hold the lock at the same time`);
    for (const { client, znode } of activeClaims) {
      if (this.nowMs() - (this.evictions.get(znode) ?? Infinity) > this.noticeMs) this.report(`${client} still holds a deleted lock node`);
    }
  }

  report(violation: string): void {
    if (this.violations.length < VIOLATIONS_MAX) this.violations.push(`at ${this.nowMs().toFixed(0)} ms: ${violation}`);
    this.violated.abort();
  }
}
