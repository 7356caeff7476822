import { GroveError, createPolicy } from '@grove/typescript';
import { HoldLostError, type Recipes } from '@grove/typescript/recipes';
import { POLICY_PATH, encodePolicy, rightNames, type AccessPolicy } from '@grove/access-policy';
import { ExclusionMonitor } from './exclusion-monitor';
import { HoldClient } from './hold-client';
import { LOCK_PATH, LOCK_TIMEOUT_MS, pick, withLock, type LockEnvironment, type LockKind } from './lock-environment';

/** Counts of the operations performed during a run. */
export interface LockCounts {
  holdTurns: number;
  recipeTurns: number;
  evictions: number;
  revocations: number;
}

const WORK_STEP_MS = 20;

/**
 * Clients of RecipeService.Hold and of the TypeScript recipes compete for one lock, while an operator deletes lock nodes, closes sessions and
 * revokes credentials. The simulator and the chaos tests run the same workload, and add their own faults.
 */
export class LockWorkload {
  readonly monitor: ExclusionMonitor;
  readonly counts: LockCounts = { holdTurns: 0, recipeTurns: 0, evictions: 0, revocations: 0 };
  private readonly stopping = new AbortController();
  private isOperatorActive = true;
  private loops: Promise<void>[] = [];

  constructor(
    private readonly environment: LockEnvironment,
    /** Each attempt requests one of these kinds of lock. */
    private readonly kinds: readonly LockKind[] = ['exclusive'],
  ) {
    this.monitor = new ExclusionMonitor(() => environment.nowMs(), LOCK_TIMEOUT_MS);
  }

  async start({ hasOperator = true } = {}): Promise<void> {
    const { environment, monitor, counts } = this;
    await createPolicy(environment.operator.client, this.policy());
    const always = (): boolean => !this.stopping.signal.aborted;
    const operating = (): boolean => hasOperator && always() && this.isOperatorActive;
    this.loops = [
      ...environment.users.map(({ name }) => {
        const client = new HoldClient(environment, monitor, name);
        return this.repeat(always, 50, async () => {
          if (await client.runOnce(pick(environment, this.kinds), () => !always())) counts.holdTurns += 1;
        });
      }),
      ...environment.recipeClients.map((recipes, at) => this.repeat(always, 50, () => this.takeRecipeTurn(recipes, `recipes-${at}`))),
      this.repeat(operating, 1_500, () => this.evict()),
      this.repeat(operating, 4_000, () => this.revoke()),
    ];
  }

  /** Stops evictions and revocations, then waits until both kinds of client have acquired the lock again. */
  async awaitProgress(withinMs: number): Promise<void> {
    const { environment, counts } = this;
    this.isOperatorActive = false;
    const before = { ...counts };
    const endMs = environment.nowMs() + withinMs;
    while (counts.holdTurns === before.holdTurns || counts.recipeTurns === before.recipeTurns) {
      if (environment.nowMs() > endMs) {
        this.monitor.report(`the lock did not change holders within ${withinMs} ms after the faults stopped`);
        return;
      }
      await environment.sleep(100);
    }
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await Promise.all(this.loops);
  }

  private async repeat(shouldContinue: () => boolean, pauseMsMax: number, step: () => Promise<void>): Promise<void> {
    for (;;) {
      await this.environment.sleep(this.environment.random() * pauseMsMax);
      if (!shouldContinue()) return;
      try {
        await step();
      } catch (error) {
        const isExpected = error instanceof GroveError || error instanceof HoldLostError || this.stopping.signal.aborted;
        if (!isExpected) this.monitor.report(String(error));
      }
    }
  }

  private async takeRecipeTurn(recipes: Recipes, client: string): Promise<void> {
    const { environment, monitor } = this;
    const { signal } = this.stopping;
    const kind = pick(environment, this.kinds);
    await withLock(
      recipes,
      LOCK_PATH,
      kind,
      async (hold) => {
        const claim = { client, kind, znode: hold.znode, token: hold.token, isClaimed: () => hold.isHeld };
        this.counts.recipeTurns += 1;
        monitor.onClaim(claim);
        // Sometimes hold the lock for longer than the time within which a client must notice an eviction.
        const workMs = environment.random() * (environment.random() < 0.1 ? 2 * LOCK_TIMEOUT_MS : 300);
        for (const endMs = environment.nowMs() + workMs; hold.isHeld && environment.nowMs() < endMs; monitor.check()) {
          await environment.sleep(WORK_STEP_MS);
        }
        monitor.onRelease(claim);
      },
      { signal },
    );
  }

  /** Picks a lock node, usually the holder's, and either deletes the node or closes the session that owns it. */
  private async evict(): Promise<void> {
    const { environment, monitor } = this;
    const { client } = environment.operator;
    const { children } = await client.getChildren(LOCK_PATH);
    const names = children.toSorted((a, b) => a.slice(-10).localeCompare(b.slice(-10)));
    if (names.length === 0) return;
    const znode = `${LOCK_PATH}/${pick(environment, environment.random() < 0.7 ? names.slice(0, 1) : names)}`;
    const { stat } = await client.getData(znode);
    if (environment.random() < 0.25) {
      // The monitor is not notified, because a close without force must never lead to two holders.
      await environment.terminateSession(stat.ownerSessionId, false);
      this.counts.evictions += 1;
      return;
    }
    const closesSession = environment.random() < 0.3;
    // Close only sessions created by the Hold RPC, because each of them owns exactly one lock node. The session of a recipe client may own
    // a different lock node by the time a delayed close is applied.
    const isOfHold = environment.recipeClients.every((recipes) => recipes.client.sessionId !== stat.ownerSessionId);
    monitor.beginEviction(znode);
    await (closesSession && isOfHold ? environment.terminateSession(stat.ownerSessionId, true) : client.delete(znode));
    monitor.confirmEviction(znode);
    this.counts.evictions += 1;
  }

  /** Temporarily removes a user or denies the user access to the lock path. */
  private async revoke(): Promise<void> {
    const { environment, monitor } = this;
    const { name } = pick(environment, environment.users);
    const policy = this.policy();
    await this.apply(
      environment.random() < 0.5
        ? { ...policy, users: policy.users.filter((user) => user.name !== name) }
        : { ...policy, rules: [...policy.rules, { path: LOCK_PATH, who: `user:${name}`, deny: rightNames }] },
    );
    monitor.confirmRevocation(name);
    this.counts.revocations += 1;
    await environment.sleep(environment.random() * 1.5 * LOCK_TIMEOUT_MS);
    monitor.beginRestoration(name);
    await this.apply(policy);
  }

  /** Writes the access policy. Retries until the outcome is known, because the operator's session may expire. */
  private async apply(policy: AccessPolicy): Promise<void> {
    while (!this.stopping.signal.aborted) {
      try {
        await this.environment.operator.client.setData(POLICY_PATH, encodePolicy(policy));
        return;
      } catch (error) {
        if (!(error instanceof GroveError)) throw error;
        await this.environment.sleep(100);
      }
    }
    throw new Error('the workload has stopped');
  }

  private policy(): AccessPolicy {
    const rules = [{ path: '/', who: 'world:anyone', allow: rightNames }];
    return { anonymous: true, users: this.environment.users, roles: [{ name: 'admin', members: ['x509:CN=root'] }], rules };
  }
}
