import type { Outcome, Tree } from '@grove/tree';
import { ErrorCode, REQUEST_ID_FORGOTTEN } from '@grove/wire';
import type { Context } from '../context';
import { BACKLOG_MS } from '../log/stall-guard';
import { NOT_FRESH } from '../reads/lease';
import { CALL_TIMEOUT_MS, type Applied, type Fail, type PendingCalls, type Submission } from './pending-calls';

/** If the periodic tasks did not run for this long, requests may have waited in the sockets for longer than their IDs are retained. */
const PAUSE_MS = 2_000;
/** The memory for retained IDs. It suffices for about 25,000 small writes per second, and leaves most of a small memory limit to the data. */
const ID_BYTES_MAX = 96 * 1024 * 1024;
const ID_MEMORY_SHARE = 0.4;
const TOO_MANY_IDS = 'too many writes with a request ID were made in the last 30 s; retry later, or use a session stream for this load';
const SNAPSHOT_LOADED = 'this replica loaded a snapshot while the write waited; retry it with the same request ID';

type Write = Required<Omit<Submission, 'firstUncheckedZxid'>>;

/** What a replica knew when a write arrived. */
export interface Arrival {
  /** The first zxid at which a copy of the write may have been applied. */
  readonly sinceZxid: number;
  /** False if the replica had not caught up since it started. */
  readonly wasCaughtUp: boolean;
}

/**
 * Submits unary writes that have a request ID. A write carries the first zxid at which another copy of it may have been
 * applied: the zxid that its caller names, or else that of its arrival. It takes effect only if every ID since that zxid is still retained, so it is applied at most once, however long
 * it is delayed (P8).
 */
export class IdempotentWrites {
  private polledMs = this.context.nowMs();
  private backlogUntilMs = -Infinity;
  /** The state before the last pause, against which the writes that have waited in the sockets are checked. */
  private beforePause: Arrival & { readonly hadId: (id: Uint8Array) => boolean } = { sinceZxid: 1, wasCaughtUp: false, hadId: () => false };

  constructor(
    private readonly context: Context,
    private readonly pending: PendingCalls,
  ) {}

  /** Called periodically. */
  poll(nowMs: number): void {
    if (nowMs - this.polledMs > PAUSE_MS) this.backlogUntilMs = nowMs + BACKLOG_MS;
    this.polledMs = nowMs;
    if (nowMs >= this.backlogUntilMs) this.beforePause = { ...this.current(), hadId: this.context.tree.requestIds.remember() };
  }

  onArrival(requestId: Uint8Array, zxidBeforeFirstAttempt: number): Arrival {
    if (zxidBeforeFirstAttempt !== 0) return { sinceZxid: zxidBeforeFirstAttempt + 1, wasCaughtUp: true };
    const nowMs = this.context.nowMs();
    const zxid = this.context.tree.requestIds.zxidOf(requestId);
    if (zxid !== null) return { ...this.current(), sinceZxid: zxid };
    if (nowMs - this.polledMs <= PAUSE_MS && nowMs >= this.backlogUntilMs) return this.current();
    // An ID that was evicted since the pause was applied at an unknown, earlier zxid.
    return this.beforePause.hadId(requestId) ? { ...this.beforePause, sinceZxid: 1 } : this.beforePause;
  }

  submit(write: Write, { sinceZxid, wasCaughtUp }: Arrival, applied: Applied, fail: Fail): void {
    const { context, pending } = this;
    const deadlineMs = context.nowMs() + CALL_TIMEOUT_MS;
    const attempt = (fromZxid: number): void => {
      const { tree } = context;
      const outcome = storedOutcome(tree, write);
      if (outcome !== null) applied(tree.appliedZxid, outcome);
      else if (tree.requestIds.forgottenZxid < fromZxid) forward(Math.max(fromZxid, tree.appliedZxid + 1));
      // Let the tree refuse the write if it can. It stores the refusal, which protects against the caller's next retry too.
      else if (tree.requestIds.isForgottenZxidReplicated) forward(fromZxid);
      else fail(ErrorCode.OUTCOMEUNKNOWN, tree.requestIds.isForgottenZxidAssumed ? SNAPSHOT_LOADED : REQUEST_ID_FORGOTTEN);
    };
    const forward = (firstUncheckedZxid: number): void =>
      pending.submit({ ...write, firstUncheckedZxid }, applied, fail, deadlineMs, () => attempt(firstUncheckedZxid));
    const isKnown = (): boolean => context.tree.requestIds.zxidOf(write.requestId) !== null;
    const waitMs = this.msUntilCapacity();
    if (waitMs > 0 && !isKnown()) fail(ErrorCode.THROTTLEDOP, TOO_MANY_IDS, waitMs);
    else if (wasCaughtUp || isKnown()) attempt(sinceZxid);
    else {
      // After a long downtime, IDs were evicted before the write arrived, not while it waited. A retry is then safe.
      context.unary.whenFresh({ sessionId: 0, linearizable: true, minZxid: 0 }, fail, () => {
        if (context.tree.requestIds.forgottenZxid < sinceZxid || isKnown()) attempt(sinceZxid);
        else fail(ErrorCode.CONNECTIONLOSS, NOT_FRESH);
      });
    }
  }

  /** Returns how long new IDs must wait, because the retained IDs fill their memory and none is old enough to be evicted. */
  private msUntilCapacity(): number {
    const { logClock, options, tree } = this.context;
    const bytesMax = Math.min(ID_BYTES_MAX, (options.memoryMaxBytes || Infinity) * ID_MEMORY_SHARE);
    if (tree.requestIds.heldBytes < bytesMax) return 0;
    return Math.ceil(tree.requestIds.evictableAtMs - (logClock.estimateMs() ?? Infinity));
  }

  private current(): Arrival {
    return { sinceZxid: this.context.tree.appliedZxid + 1, wasCaughtUp: this.context.lease.wasValid };
  }
}

/** Returns the outcome of a retry, or null if the write's request ID is not retained. */
function storedOutcome(tree: Tree, write: Write): Outcome | null {
  if (tree.requestIds.zxidOf(write.requestId) === null) return null;
  const { operation: buffer } = write;
  const entry = { ...write, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };
  const outcome: Outcome = { disposition: 'applied', code: 0, answer: buffer, repeated: false };
  return tree.findRetry({ ...entry, buffer, operationStart: 0, operationEnd: buffer.length }, outcome) ? outcome : null;
}
