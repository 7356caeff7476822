import { ErrorCode } from '@grove/wire';
import { REQUEST_MEMORY_FULL, TOO_MANY_CALLS } from '../admission/admission';
import type { Context } from '../context';
import { rateLimitMessage } from '../fairness/fair-scheduler';
import type { IdentityShare, ShareWaiter } from '../fairness/identity-share';
import { RETRY_AFTER_MS } from '../reads/lease';

export interface DelayedCall {
  readonly share: IdentityShare;
  readonly isWrite: boolean;
  readonly bytes: number;
  readonly deadlineMs: number;
  start(): void;
  fail(code: number, message: string, retryAfterMs?: number): void;
}

/** Holds the unary calls that wait for their identity's share of the replica. */
export class DelayedCalls {
  /** Ordered by deadline. */
  private readonly waiting = new Map<ShareWaiter, DelayedCall>();

  constructor(private readonly context: Context) {}

  /** Starts the call once its share allows. Under a rate limit, at most one second's calls wait, and further calls are rejected. */
  add(call: DelayedCall): void {
    const { admission, options, requestMemory } = this.context;
    const { share, isWrite, bytes } = call;
    const isOverRate = share.waitingCalls >= share.rate;
    const isQueueFull = share.waitingCalls >= options.maxOutstandingRequests;
    if (isOverRate || isQueueFull || !requestMemory.admits(Infinity, bytes)) {
      share.count('rejected');
      if (isOverRate) call.fail(ErrorCode.THROTTLEDOP, rateLimitMessage(share), RETRY_AFTER_MS);
      else call.fail(ErrorCode.THROTTLEDOP, isQueueFull ? TOO_MANY_CALLS : REQUEST_MEMORY_FULL, admission.retryAfterMs());
      return;
    }
    const waiter: ShareWaiter = {
      resume: () => {
        if (share.tryStart(isWrite)) this.remove(waiter, call).start();
        else share.wait(waiter, isWrite);
      },
    };
    this.waiting.set(waiter, call);
    share.count('delayed');
    share.waitingCalls += 1;
    requestMemory.bytes += bytes;
    share.wait(waiter, isWrite);
  }

  /** Fails the calls that have timed out. */
  sweep(nowMs: number): void {
    for (const [waiter, call] of this.waiting) {
      if (call.deadlineMs > nowMs) return;
      const message = `the call timed out behind earlier requests of ${call.share.name}, and was not executed`;
      this.remove(waiter, call).fail(ErrorCode.THROTTLEDOP, message, RETRY_AFTER_MS);
    }
  }

  failAll(): void {
    for (const [waiter, call] of [...this.waiting]) {
      this.remove(waiter, call).fail(ErrorCode.CONNECTIONLOSS, 'this replica has stopped serving: call another replica', RETRY_AFTER_MS);
    }
  }

  private remove(waiter: ShareWaiter, call: DelayedCall): DelayedCall {
    this.waiting.delete(waiter);
    call.share.forget(waiter);
    call.share.waitingCalls -= 1;
    this.context.requestMemory.bytes -= call.bytes;
    return call;
  }
}
