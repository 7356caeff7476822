import { HoldCall } from '@grove/recipe-service/dist/hold-call';

interface HoldCallSteps {
  verify(...args: unknown[]): void;
  confirm(): void;
}

/**
 * Injects a deliberate bug: the Hold RPC checks that the session is alive while it is still reading the lock node, instead of afterwards.
 * The RPC can therefore return HELD for a lock node that has been deleted.
 */
export function plantRenewalFault(): void {
  const steps = HoldCall.prototype as unknown as HoldCallSteps;
  const { verify } = steps;
  steps.verify = function (this: HoldCallSteps, ...args: unknown[]): void {
    verify.apply(this, args);
    this.confirm();
  };
}
