import { SUPER_IDENTITY } from '../authentication/caller';
import type { Context } from '../context';
import type { TimerHandle } from '../ports';
import { identityName } from './identity-name';
import { IdentityShare } from './identity-share';

/** Minimum interval between the batches of a rate-limited identity. */
const BATCH_INTERVAL_MS = 2;

/** Keeps a share for each identity, and resumes the requests that wait for their shares. */
export class FairScheduler {
  /** The number of the current tick. */
  tick = 0;
  /** The time at which the previous tick ended. Cheaper than reading the clock. */
  tickMs = 0;
  /** The light writer that most recently completed a write, and when. A light writer stays within the shrunken window. */
  lightWriter: IdentityShare | null = null;
  lightWriteMs = -Infinity;
  private readonly shares = new Map<string, IdentityShare>();
  private due = new Set<IdentityShare>();
  private readonly timers = new Map<IdentityShare, TimerHandle>();

  constructor(private readonly context: Context) {}

  shareOf(identities: readonly string[]): IdentityShare {
    const name = identityName(identities);
    let share = this.shares.get(name);
    if (share === undefined) {
      const { identityWindow: window, identityRateMax: rate } = this.context.options;
      const isInternal = name === '';
      const hasRate = rate > 0 && !isInternal && name !== SUPER_IDENTITY;
      share = new IdentityShare(name, window > 0 && !isInternal ? window : Infinity, hasRate ? rate : Infinity, this.context);
      this.shares.set(name, share);
    }
    return share;
  }

  /** Charges a call that cannot wait to its identity's rate limit. Returns the reason to reject the call, or null. */
  rateRefusal(identities: readonly string[]): string | null {
    const share = this.shareOf(identities);
    if (share.tryCharge()) return null;
    share.count('rejected');
    return rateLimitMessage(share);
  }

  /** Schedules a call to `resumeWaiters`. */
  wake(share: IdentityShare): void {
    if (this.timers.has(share)) return;
    this.due.add(share);
    this.context.requestFlush();
  }

  /** Called at the end of each tick. Waiting requests and the next tick's new requests each get a full turn, so neither starves the other. */
  endTick(nowMs: number): void {
    this.tickMs = nowMs;
    this.tick += 1;
    if (this.due.size === 0) return;
    const { due } = this;
    this.due = new Set();
    for (const share of due) {
      const delayMs = share.resumeWaiters();
      if (delayMs === 0) this.wake(share);
      else if (delayMs !== null) this.wakeAfter(share, Math.max(BATCH_INTERVAL_MS, delayMs));
    }
    this.tick += 1;
  }

  private wakeAfter(share: IdentityShare, delayMs: number): void {
    this.due.delete(share);
    const fire = (): void => {
      this.timers.delete(share);
      this.wake(share);
    };
    this.timers.set(share, this.context.clock.setTimer(delayMs, fire));
  }

  /** Called periodically. */
  dropUnused(): void {
    for (const [name, share] of this.shares) if (share.isUnused) this.shares.delete(name);
  }

  stop(): void {
    for (const timer of this.timers.values()) this.context.clock.clearTimer(timer);
    this.timers.clear();
  }
}

export function rateLimitMessage({ name, rate }: IdentityShare): string {
  return `${name} has exceeded its limit of ${rate} requests per second (--identity-requests-max-per-second); send fewer requests`;
}
