import type { RecipeServiceDeps } from '@grove/recipes/internal/deps';
import { HoldCall } from '@grove/recipes/internal/hold-call';
import type { Task } from '@grove/recipes/internal/task';

interface HoldCallSteps {
  readonly deps: RecipeServiceDeps;
  verify: (this: HoldCallSteps, lockNode: unknown) => Task<void>;
  confirm(lockNode: unknown): Task<unknown>;
}

/** A check that had to wait for the leader takes at least this long. */
const WAIT_MS_MIN = 10;

/**
 * Injects a deliberate bug: the Hold RPC checks that the session is alive first, and reads the lock node only if that check had to wait.
 * The RPC can therefore return HELD for a lock node that has been deleted.
 */
export function plantRenewalFault(): void {
  const steps = HoldCall.prototype as unknown as HoldCallSteps;
  const { verify } = steps;
  steps.verify = function* (lockNode) {
    const { clock } = this.deps.ports;
    const startMs = clock.nowMs();
    yield* this.confirm(lockNode);
    if (clock.nowMs() - startMs >= WAIT_MS_MIN) yield* verify.call(this, lockNode);
  };
}
