import { identityBytes } from '@grove/tree';
import { mergeIdentities } from '../authentication/authenticator';
import type { Context } from '../context';
import { rateLimitMessage } from '../fairness/fair-scheduler';
import type { IdentityShare } from '../fairness/identity-share';

/** A session may always move to another address, or gain a few groups. */
const FREE_GROWTH_BYTES = 512;
const REFUSAL_LOG_INTERVAL_MS = 60_000;

/** Decides whether a caller may open a session or log in, given the replica's load and the limits of the caller's identity. */
export class SessionAdmission {
  private refusalLoggedMs = -Infinity;

  constructor(private readonly context: Context) {}

  /** Returns the session timeout that is granted for a requested timeout. */
  negotiateTimeoutMs(requestedMs: number): number {
    const { sessionTimeoutMsMin, sessionTimeoutMsMax, sessionTimeoutMsDefault } = this.context.options;
    const timeoutMs = requestedMs > 0 ? requestedMs : sessionTimeoutMsDefault;
    return Math.min(sessionTimeoutMsMax, Math.max(sessionTimeoutMsMin, timeoutMs));
  }

  /** Returns the reason why a caller with these identities cannot open a session now, or null if it can. */
  openRefusal(identities: readonly string[]): string | null {
    const overload = this.context.admission.startRefusal('open');
    if (overload !== null) return overload;
    const share = this.context.fairness.shareOf(identities);
    const { memory, sessionCounts } = this.context;
    const refusal =
      sessionCounts.refusalOf(share.name) ??
      memory.sessionRefusal(identityBytes(identities), sessionCounts.opening + 1) ??
      (share.tryCharge() ? null : rateLimitMessage(share));
    if (refusal !== null) this.onSessionRefused(share, refusal);
    return refusal;
  }

  /** Returns the reason why the session cannot log in with these identities now, or null if it can. */
  loginRefusal(sessionId: number, identities: readonly string[]): string | null {
    const refusal = this.context.sessionCounts.loginRefusalOf(sessionId, identities) ?? this.growthRefusal(sessionId, identities);
    if (refusal !== null) this.onSessionRefused(this.context.fairness.shareOf(identities), refusal);
    return refusal;
  }

  /** Returns the reason why the session has no memory for these further identities, or null. Renewing a token needs none. */
  growthRefusal(sessionId: number, identities: readonly string[]): string | null {
    const present = this.context.tree.session(sessionId)?.identities ?? identities;
    const bytes = identityBytes(mergeIdentities(present, identities)) - identityBytes(present);
    return bytes <= FREE_GROWTH_BYTES ? null : this.context.memory.sessionRefusal(bytes);
  }

  /** Logs at most one refusal per minute. The log is the only place where the user of a ZooKeeper client can find the reason. */
  private onSessionRefused(share: IdentityShare, reason: string): void {
    share.count('rejected');
    if (this.context.nowMs() - this.refusalLoggedMs < REFUSAL_LOG_INTERVAL_MS) return;
    this.refusalLoggedMs = this.context.nowMs();
    this.context.host.log('warn', 'rejected a new session', { identity: share.name, reason });
  }
}
