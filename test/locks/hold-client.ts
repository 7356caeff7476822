import { encodeUtf8 } from '@grove/wire';
import type { HoldResponse } from '@grove/recipes';
import type { Claim, ExclusionMonitor } from './exclusion-monitor';
import { LOCK_PATH, LOCK_TIMEOUT_MS, SEMAPHORE_PERMITS, pick, type LockEnvironment, type LockKind } from './lock-environment';

const RENEWAL_PERIODS_MS = [10, 10, 50, 200, 700];
const WORK_MS_MAX = 600;
const RETRY_MS = 100;

/** A client of RecipeService.Hold that follows the protocol's rules. */
export class HoldClient {
  private attempts = 0;
  private replica = 0;

  constructor(
    private readonly environment: LockEnvironment,
    private readonly monitor: ExclusionMonitor,
    private readonly user: string,
  ) {}

  /** Waits for the lock, works while holding it, and releases it. Resolves to true if the lock was acquired. */
  async runOnce(kind: LockKind, isStopping: () => boolean): Promise<boolean> {
    const { environment, monitor, user } = this;
    this.attempts += 1;
    const id = `${user}-${this.attempts}`.padEnd(16, '.');
    const periodMs = pick(environment, RENEWAL_PERIODS_MS);
    let token = 0;
    let claim: Claim | null = null;
    let validUntilMs = 0;
    let workUntilMs = Infinity;
    while (!isStopping() && environment.nowMs() < workUntilMs && (claim?.isClaimed() ?? true)) {
      const sentMs = environment.nowMs();
      const response = await this.call(id, kind, token, false);
      if (response?.state === 'lost') break;
      token = response?.token ?? token;
      if (response?.state === 'held') {
        validUntilMs = sentMs + response.validMs;
        claim ??= { client: user, kind, znode: response.znode, token, isClaimed: () => environment.nowMs() < validUntilMs };
        if (workUntilMs === Infinity) workUntilMs = environment.nowMs() + environment.random() * WORK_MS_MAX;
        monitor.onRenewal(claim, user, sentMs);
        monitor.onClaim(claim);
      }
      if (response?.state !== 'queued') await environment.sleep(response === null ? RETRY_MS : periodMs);
      monitor.check();
    }
    if (claim !== null) monitor.onRelease(claim);
    await this.call(id, kind, token, true);
    return claim !== null;
  }

  private async call(id: string, kind: LockKind, token: number, release: boolean): Promise<HoldResponse | null> {
    const { environment, user } = this;
    const credentials = [{ scheme: 'password', credential: encodeUtf8(`${user}:${user}`) }];
    const permits = kind === 'semaphore' ? SEMAPHORE_PERMITS : 0;
    const request = { path: LOCK_PATH, id, kind, permits, timeoutMs: LOCK_TIMEOUT_MS, data: null, waitMs: 0 };
    const response = await environment.hold(this.replica, { ...request, token, release, credentials });
    // Switch replicas only after a failure, or occasionally at random. Most calls then go to the same replica as the previous call, and so
    // exercise that replica's cached copy of the lock node.
    if (response === null || environment.random() < 0.1) this.replica = (this.replica + 1) % environment.replicaCount;
    return response;
  }
}
