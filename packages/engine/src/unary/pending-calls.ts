import type { Outcome } from '@grove/tree';
import { EntryKind, ErrorCode } from '@grove/wire';
import type { Presence, SessionResult } from '../api';
import type { Context } from '../context';
import type { EntryOwner } from '../log/forwarder';

/** Maximum time that a call waits for a leader or a zxid. */
export const CALL_TIMEOUT_MS = 15_000;

const ABANDONED = 'the write was not applied, because this replica stalled and the caller had closed its side of the connection; retry it';

export type Fail = (code: number, message: string, retryAfterMs?: number) => void;

/** Returns a function that passes a failure to `done`. */
export function failureOf(done: (result: SessionResult<never>) => void): Fail {
  return (code, message, retryAfterMs = 0) => done({ ok: false, code, message, retryAfterMs });
}

export type Applied = (zxid: number, outcome: Outcome) => void;

/** The parts of a call that go into its log entry. */
export interface Submission {
  readonly kind: number;
  readonly sessionId: number;
  readonly operation: Uint8Array;
  readonly requestId?: Uint8Array;
  readonly firstUncheckedZxid?: number;
  readonly lockSessionId?: number;
  readonly quotaWarnsOnly?: boolean;
  readonly responseBytesMax?: number;
  readonly chargeBytes?: number;
  readonly caller?: readonly string[];
  readonly presence?: Presence | undefined;
}

/** An in-flight call. Exactly one of `applied` and `failed` is called, once. */
interface Pending {
  readonly deadlineMs: number;
  readonly applied: Applied;
  readonly failed: Fail;
  /**
   * Resubmits the call if its outcome is unknown. Null if the call has no request ID, because only calls with a request ID are idempotent.
   */
  readonly retry: (() => void) | null;
  /** False for a write that would take effect twice if its caller repeated it. */
  readonly isRepeatable: boolean;
  readonly presence: Presence | undefined;
}

/** Placeholder callback that marks a pending call as a read. A read changes nothing, so it can be retried on another replica. */
export const NOT_LOGGED = (): void => undefined;
const NO_BYTES = new Uint8Array(0);
const NO_IDENTITIES: readonly string[] = [];

/** Tracks the unary calls that wait for their log entry or for the leader, and fails them at their deadline. */
export class PendingCalls implements EntryOwner {
  /**
   * `settle` empties each holder. A map's discarded hash tables refer to their values until the next major garbage collection, which would
   * move every call's state to the old generation.
   */
  private readonly pending = new Map<number, { call: Pending | null }>();
  private nextId = 1;

  constructor(private readonly context: Context) {}

  submit(submission: Submission, applied: Applied, failed: Fail, deadlineMs?: number, retry: (() => void) | null = null): void {
    const { presence } = submission;
    // Authentication or a conversion can outlast the hold after a stall.
    if (presence?.hasLeft === true && this.context.stalls.hasDelayed(presence.sinceMs)) return failed(ErrorCode.CONNECTIONLOSS, ABANDONED);
    const id = this.add(applied, failed, deadlineMs, retry, retry !== null || submission.kind !== EntryKind.command, presence);
    const { kind, sessionId, operation, requestId = NO_BYTES, firstUncheckedZxid = 0, caller = NO_IDENTITIES } = submission;
    const entry = {
      kind,
      sessionId,
      generation: 0,
      sequence: 0,
      acknowledgedSequence: 0,
      refusalCode: 0,
      requestId,
      firstUncheckedZxid,
      lockSessionId: submission.lockSessionId ?? 0,
      quotaWarnsOnly: submission.quotaWarnsOnly === true,
      responseBytesMax: submission.responseBytesMax ?? 0,
      caller,
    };
    this.context.forwarder.add(this, id, entry, operation, 0, operation.length, submission.chargeBytes);
  }

  /** Logs an entry that has no session, in a group of its own. If the call fails, the entry is withdrawn. */
  submitAlone(kind: number, payload: Uint8Array, applied: Applied, failed: Fail): void {
    const { forwarder } = this.context;
    const id = this.add(applied, (code, message) => {
      forwarder.withdrawEntry(number);
      failed(code, message);
    });
    const entry = { kind, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };
    const number = forwarder.addWithdrawable(this, id, entry, payload, 'owner');
  }

  /** A call that has been settled has failed with an unknown outcome, so its caller has moved on too. */
  abandons(requestId: number): boolean {
    const call = this.pending.get(requestId)?.call;
    return call === undefined || call?.presence?.hasLeft === true;
  }

  onApplied(requestId: number, zxid: number, outcome: Outcome): void {
    const call = this.settle(requestId);
    if (call?.presence?.hasLeft === true && outcome.answer.length === 0) call.failed(ErrorCode.CONNECTIONLOSS, ABANDONED);
    else call?.applied(zxid, outcome);
  }

  onOutcomeUnknown(requestId: number): void {
    const call = this.settle(requestId);
    if (call === null) return;
    if (call.retry !== null) call.retry();
    else call.failed(ErrorCode.OUTCOMEUNKNOWN, 'the replica installed a snapshot; the write may or may not have been applied');
  }

  add(
    applied: Applied,
    failed: Fail,
    deadlineMs = this.context.nowMs() + CALL_TIMEOUT_MS,
    retry: (() => void) | null = null,
    isRepeatable = true,
    presence?: Presence,
  ): number {
    const id = this.nextId;
    this.nextId += 1;
    this.pending.set(id, { call: { deadlineMs, applied, failed, retry, isRepeatable, presence } });
    return id;
  }

  settle(id: number): Pending | null {
    const holder = this.pending.get(id);
    if (holder === undefined) return null;
    const { call } = holder;
    holder.call = null;
    this.pending.delete(id);
    return call;
  }

  has(id: number): boolean {
    return this.pending.has(id);
  }

  /** Fails the calls that have timed out. Calls are roughly ordered by deadline, so the scan stops at the first call that has time left. */
  sweep(nowMs: number): void {
    for (const [id, { call }] of this.pending) {
      if (call !== null && call.deadlineMs > nowMs) return;
      this.settle(id)?.failed(
        ErrorCode.OUTCOMEUNKNOWN,
        'timed out because the cluster has no leader, or its disks or links are slow; the write may still be applied',
      );
    }
  }

  fail(reason: string, which: 'all' | 'repeatable'): void {
    for (const [id, { call }] of [...this.pending]) {
      if (call === null || (which === 'repeatable' && !call.isRepeatable)) continue;
      this.settle(id);
      if (call.applied === NOT_LOGGED) call.failed(ErrorCode.CONNECTIONLOSS, reason);
      else call.failed(ErrorCode.OUTCOMEUNKNOWN, `${reason}; the write may still be applied`);
    }
  }
}
