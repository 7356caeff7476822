import { zxidOfPreviousPage, type ReadCaller, type ReadOutcome } from '@grove/tree';
import { EntryKind, ErrorCode, OperationField, pooledCopy, unaryKinds } from '@grove/wire';
import { REQUEST_MEMORY_FULL, TOO_MANY_CALLS, isWrite } from '../admission/admission';
import { withoutUnsetLimits } from '../admission/quota-limits';
import type { ResponseBytes, MembershipCall, SessionCredentials, UnaryCall } from '../api';
import type { Context } from '../context';
import { withSessionIdentities } from '../fairness/identity-name';
import { slotsOf, type IdentityShare } from '../fairness/identity-share';
import { FRESH_WAIT_MS, NOT_FRESH, RETRY_AFTER_MS } from '../reads/lease';
import { outdatedReadRefusal, outdatedRefusal } from '../reads/outdated-state';
import { readWork } from '../reads/read-budget';
import { emptyResponse } from '../responses/empty-response';
import { explained, failedResponse } from '../responses/failed-response';
import { SESSION_CLOSING, isClosing } from '../sessions/closing-sessions';
import { hashSessionSecret } from '../sessions/session-secret';
import { DelayedCalls } from './delayed-calls';
import { IdempotentWrites, type Arrival } from './idempotent-writes';
import { CALL_TIMEOUT_MS, NOT_LOGGED, PendingCalls, type Applied, type Fail } from './pending-calls';

export const SESSION_NOT_FOUND = 'session not found, or wrong session secret';

const REQUEST_ID_BYTES = 16;
/** Reads smaller than this do not count towards the request memory limit; the limit on concurrent calls already bounds their memory. */
const COUNTED_READ_BYTES_MIN = 4 * 1024;

/** Reads that are available as unary calls. `sync` is handled separately. */
const readFields = new Set<number>(
  unaryKinds.map((kind) => OperationField[kind]).filter((field) => !isWrite(field) && field !== OperationField.sync),
);

/** The consistency that a read requires. */
export type ReadConsistency = Pick<UnaryCall, 'sessionId' | 'linearizable' | 'minZxid' | 'allowReadOnly'>;

const NOT_SERVING = 'this replica has stopped serving: call another replica';

/** The consistency options for a linearizable read. */
export const LINEARIZABLE: ReadConsistency = { sessionId: 0, linearizable: true, minZxid: 0 };

/** A local read that waits for the replica to catch up. */
interface LocalRead {
  readonly deadlineMs: number;
  /** If true, the read runs even if the replica fails to catch up. */
  readonly allowReadOnly: boolean;
  readonly failed: Fail;
  readonly callback: () => void;
}

/** Handles calls made without a session stream. Calls are not ordered relative to each other, and each gets one response. */
export class UnaryCalls {
  readonly pending = new PendingCalls(this.context);
  /** Reads that wait for this replica to catch up, ordered by deadline. */
  private readonly catchingUp = new Map<number, LocalRead>();
  private nextId = 1;
  private waitingReads = 0;
  private readonly readOutcome: ReadOutcome = { code: 0, answer: new Uint8Array(0), rows: 0, watch: null };

  private readonly delayed = new DelayedCalls(this.context);
  private readonly idempotent = new IdempotentWrites(this.context, this.pending);

  constructor(private readonly context: Context) {}

  call(call: UnaryCall, done: (response: ResponseBytes) => void): void {
    const { requestMemory, admission } = this.context;
    const field = fieldOf(call.operation);
    const bytes = call.operation.length;
    // Writes are not counted here, because the forwarder accounts for their memory.
    if (bytes < COUNTED_READ_BYTES_MIN || isWrite(field)) this.start(call, field, done);
    else if (requestMemory.admits(Infinity, bytes)) {
      requestMemory.bytes += bytes;
      this.start(call, field, (response) => {
        requestMemory.bytes -= bytes;
        done(response);
      });
    } else {
      done(failedResponse(this.context.tree.appliedZxid, ErrorCode.THROTTLEDOP, REQUEST_MEMORY_FULL, admission.retryAfterMs()));
    }
  }

  private start(call: UnaryCall, field: number, done: (response: ResponseBytes) => void): void {
    const fail: Fail = (code, message, retryAfterMs = 0) => {
      done(failedResponse(this.context.tree.appliedZxid, code, message, retryAfterMs));
    };
    const { requestId = NO_BYTES } = call;
    if (requestId.length !== 0 && requestId.length !== REQUEST_ID_BYTES) {
      fail(ErrorCode.BADARGUMENTS, `a request ID must be ${REQUEST_ID_BYTES} bytes long`);
      return;
    }
    const arrival = requestId.length === 0 ? null : this.idempotent.onArrival(requestId, call.zxidBeforeFirstAttempt ?? 0);
    this.resolveCaller(call, fail, (caller) => {
      const { identities } = caller;
      const share = this.context.fairness.shareOf(call.isExempt === true ? [] : withSessionIdentities(this.context.tree, caller));
      const writes = isWrite(field);
      // A call does not overtake waiting calls, except that a read need not wait for the write window.
      const mayStart = share.waitingCalls === 0 || (!writes && share.rate === Infinity);
      if (mayStart && share.tryStart(writes)) this.dispatch(call, field, arrival, identities, share, done, fail);
      else {
        const start = (): void => this.dispatch(call, field, arrival, identities, share, done, fail);
        this.delayed.add({
          share,
          isWrite: writes,
          bytes: call.operation.length,
          deadlineMs: this.context.nowMs() + CALL_TIMEOUT_MS,
          start,
          fail,
        });
      }
    });
  }

  /** Authenticates a call from its connection, its credentials and, if it names a session, the session's secret. */
  resolveCaller(
    call: SessionCredentials & Pick<MembershipCall, 'caller' | 'credentials' | 'isOwn' | 'isAttached'>,
    fail: (code: number, message: string) => void,
    callback: (caller: ReadCaller) => void,
  ): void {
    const { authenticator, divergence } = this.context;
    authenticator.ofCall(call.caller, call.credentials, (authResult) => {
      // Authentication can take a while, and `failAll` does not know of the calls that wait for it.
      if (divergence.isDiverged) {
        fail(ErrorCode.CONNECTIONLOSS, NOT_SERVING);
        return;
      }
      if (!authResult.ok) {
        fail(authResult.code, authResult.message);
        return;
      }
      const caller = { sessionId: call.sessionId, identities: authResult.identities };
      const admit = (isKnown: boolean): void => {
        const refusal = isKnown && call.isOwn !== true ? authenticator.refusalOf(caller) : null;
        if (!isKnown) fail(ErrorCode.SESSIONEXPIRED, SESSION_NOT_FOUND);
        else if (refusal !== null) fail(ErrorCode.AUTHFAILED, refusal);
        else if (isClosing(this.context.tree, call.sessionId)) fail(ErrorCode.CONNECTIONLOSS, SESSION_CLOSING);
        else {
          // Only an accepted call renews its session.
          if (call.sessionId !== 0) this.context.reports.recordActivity(call.sessionId, call.caller?.name);
          callback(caller);
        }
      };
      if (call.sessionId === 0 || call.isAttached === true) admit(true);
      else this.verifySecret(call, admit, fail);
    });
  }

  /**
   * Returns true if the caller is a superuser. Call this twice: once immediately, and again with `isFinal` after catching up with the
   * leader, because the caller's superuser role may have been revoked.
   */
  permitsSuperuser(operation: string, caller: ReadCaller, isFinal = false): boolean {
    const { isSuperuser } = this.context.tree.callers.principalOf(caller);
    if (isFinal || !isSuperuser) this.context.authenticator.record(operation, caller, isSuperuser ? ErrorCode.OK : ErrorCode.NOAUTH);
    return isSuperuser;
  }

  /** Runs `callback` after catching up with the leader, or on the local state if no leader responds in time. */
  catchUp(callback: () => void): void {
    this.whenCaughtUp(true, callback, callback);
  }

  private dispatch(
    call: UnaryCall,
    field: number,
    arrival: Arrival | null,
    identities: readonly string[],
    share: IdentityShare,
    done: (response: ResponseBytes) => void,
    fail: Fail,
  ): void {
    const { context } = this;
    context.trafficSampler.count(field, call.operation, 0, call.operation.length, call.sessionId, call.caller, share.name);
    if (isWrite(field) && field !== OperationField.close && field !== OperationField.addAuth) {
      const slots = slotsOf(call.operation.length);
      share.addInFlight(slots);
      const onAnswer = (response: ResponseBytes): void => {
        share.removeInFlight(slots);
        done(response);
      };
      const onFailure: Fail = (code, message, retryAfterMs) => {
        share.removeInFlight(slots);
        fail(code, message, retryAfterMs);
      };
      this.write(call, field, arrival, identities, onAnswer, onFailure);
      return;
    }
    if (readFields.has(field)) {
      const refusal = context.admission.readRefusal(field, call.operation, 0, call.operation.length);
      if (refusal !== null) {
        fail(refusal.code, refusal.message);
        return;
      }
      // The previous page of a subtree may have been read on a replica that is ahead of this one.
      const isBehind =
        field === OperationField.getSubtree && zxidOfPreviousPage(call.operation, 0, call.operation.length) > context.tree.appliedZxid;
      this.whenFresh(isBehind ? { ...call, linearizable: true } : call, fail, () => {
        // The session may have ended since its secret was verified.
        if (call.sessionId !== 0 && context.tree.session(call.sessionId) === undefined) {
          fail(ErrorCode.SESSIONEXPIRED, SESSION_NOT_FOUND);
          return;
        }
        const caller: ReadCaller = { sessionId: call.sessionId, identities };
        this.withinReadBudget(share.name, fail, () => {
          const outdated = call.linearizable ? outdatedReadRefusal(context.tree, field, call.operation, 0, call.operation.length) : null;
          if (outdated !== null) return fail(outdated.code, outdated.message);
          const { readOutcome } = this;
          context.tree.read(call.operation, 0, call.operation.length, readOutcome, caller);
          context.readBudget.spend(readWork(readOutcome.rows, readOutcome.answer.length));
          context.traffic.countReads(1);
          done(pooledCopy(explained(readOutcome, field)));
        });
      });
      return;
    }
    if (field === OperationField.sync) {
      this.whenFresh({ ...call, linearizable: true }, fail, () => {
        const outdated = outdatedRefusal(context.tree);
        if (outdated !== null) fail(outdated.code, outdated.message);
        else done(emptyResponse(context.tree.appliedZxid, OperationField.sync));
      });
      return;
    }
    fail(ErrorCode.UNIMPLEMENTED, 'this operation is not supported as a unary call');
  }

  private write(
    call: UnaryCall,
    field: number,
    arrival: Arrival | null,
    identities: readonly string[],
    done: (response: ResponseBytes) => void,
    fail: Fail,
    isCaughtUp = false,
  ): void {
    const { context } = this;
    const { lockSessionId = 0 } = call;
    const refusal =
      context.admission.refusal(field, call.operation, 0, call.operation.length, 0, false, call) ??
      context.budget.charge(field, call.operation, 0, call.operation.length, call.sessionId, identities);
    if (refusal?.code === ErrorCode.UNIMPLEMENTED && !isCaughtUp) {
      // A replica that has just started or is lagging may not have applied the cluster's feature level yet.
      this.whenFresh(LINEARIZABLE, fail, () => this.write(call, field, arrival, identities, done, fail, true));
      return;
    }
    if (refusal !== null) {
      fail(refusal.code, refusal.message, refusal.code === ErrorCode.THROTTLEDOP ? context.admission.retryAfterMs() : 0);
      return;
    }
    context.traffic.countWrite();
    const submission = {
      kind: EntryKind.command,
      sessionId: call.sessionId,
      operation: field === OperationField.setQuota ? withoutUnsetLimits(call.operation) : call.operation,
      requestId: call.requestId ?? NO_BYTES,
      lockSessionId,
      quotaWarnsOnly: context.admission.mayExceedQuota,
      responseBytesMax: context.budget.responseBytesMaxOf(field),
      chargeBytes: context.budget.lastChargeBytes,
      caller: identities,
      presence: call.caller?.presence,
    };
    const applied: Applied = (_zxid, outcome) => {
      context.traffic.countResponse();
      // A closing session that had no ephemeral znode ends at once, so its client must not rely on one that it has created since.
      if (isClosing(context.tree, call.sessionId)) fail(ErrorCode.OUTCOMEUNKNOWN, SESSION_CLOSING);
      else done(pooledCopy(explained(outcome, field)));
    };
    if (arrival === null) this.pending.submit(submission, applied, fail);
    else this.idempotent.submit(submission, arrival, applied, fail);
  }

  /** Runs `callback` in this tick if the read budget allows, otherwise in a later tick. */
  private withinReadBudget(identity: string, fail: Fail, callback: () => void): void {
    const { admission, options, readBudget } = this.context;
    if (!readBudget.isSpent) {
      callback();
      return;
    }
    if (this.waitingReads >= options.maxOutstandingRequests) {
      fail(ErrorCode.THROTTLEDOP, TOO_MANY_CALLS, admission.retryAfterMs());
      return;
    }
    this.waitingReads += 1;
    const id = this.pending.add(
      () => undefined,
      () => {
        fail(ErrorCode.OPERATIONTIMEOUT, 'the read timed out in the queue because the replica is overloaded');
      },
    );
    readBudget.wait({
      identity,
      drain: () => {
        this.waitingReads -= 1;
        if (this.pending.settle(id) !== null) callback();
      },
    });
  }

  /**
   * Runs `callback` once the state is fresh enough. Calls `fail` on timeout or if the cluster has not reached `minZxid`.
   *
   * A read that has a session but no `minZxid` waits until this replica has caught up with the leader, because the session may have seen
   * newer state on another replica (P4).
   */
  whenFresh(consistency: ReadConsistency, fail: Fail, callback: () => void): void {
    const { linearizable, minZxid, allowReadOnly = false } = consistency;
    if (!linearizable && minZxid <= this.context.tree.appliedZxid) {
      const mayBeBehind = consistency.sessionId === 0 || minZxid > 0;
      if (this.context.lease.allowsLocalReads() ? mayBeBehind : allowReadOnly) callback();
      else this.whenCaughtUp(allowReadOnly, fail, callback);
      return;
    }
    const id = this.pending.add(NOT_LOGGED, (code, message) => {
      if (code === ErrorCode.CONNECTIONLOSS) fail(code, message, RETRY_AFTER_MS);
      else fail(ErrorCode.OPERATIONTIMEOUT, 'the replica did not catch up with the leader in time');
    });
    const isGone = (): boolean => !this.pending.has(id);
    if (!linearizable) {
      this.context.barrier.atLeast(minZxid, {
        onBarrier: () => {
          if (this.pending.settle(id) !== null) callback();
        },
        isGone,
      });
    }
    // This replica has not reached `minZxid`. Only the leader can confirm that this zxid exists.
    this.context.barrier.linearizable({
      onBarrier: () => {
        if (this.pending.settle(id) === null) return;
        if (minZxid <= this.context.tree.appliedZxid) callback();
        else fail(ErrorCode.BADARGUMENTS, `the cluster has not reached zxid ${minZxid}, the minimum zxid of this call`);
      },
      isGone,
    });
  }

  private whenCaughtUp(allowReadOnly: boolean, failed: Fail, callback: () => void): void {
    const id = this.nextId;
    this.nextId += 1;
    this.catchingUp.set(id, { deadlineMs: this.context.nowMs() + FRESH_WAIT_MS, allowReadOnly, failed, callback });
    this.context.barrier.linearizable({
      onBarrier: () => {
        if (this.catchingUp.delete(id)) callback();
      },
      isGone: () => !this.catchingUp.has(id),
    });
  }

  /**
   * Verifies a session's secret. If the session is unknown, first catches up with the leader, because the session may be newer than the
   * local state. Calls `failed` if catching up fails; the session must not be reported as expired in that case.
   */
  verifySecret(credentials: SessionCredentials, done: (known: boolean) => void, failed: Fail): void {
    const hash = hashSessionSecret(credentials.sessionSecret);
    if (this.context.tree.sessionSecretMatches(credentials.sessionId, hash)) {
      done(true);
      return;
    }
    if (this.context.tree.session(credentials.sessionId) !== undefined) {
      done(false);
      return;
    }
    this.whenFresh(LINEARIZABLE, failed, () => {
      done(this.context.tree.sessionSecretMatches(credentials.sessionId, hash));
    });
  }

  /** Fails calls that have timed out. Called periodically. */
  sweep(nowMs: number): void {
    this.idempotent.poll(nowMs);
    this.delayed.sweep(nowMs);
    for (const [id, read] of this.catchingUp) {
      if (read.deadlineMs > nowMs) break;
      this.catchingUp.delete(id);
      if (read.allowReadOnly) read.callback();
      else read.failed(ErrorCode.CONNECTIONLOSS, NOT_FRESH, RETRY_AFTER_MS);
    }
    this.pending.sweep(nowMs);
  }

  /** Fails all pending calls when the replica stops serving. */
  failAll(): void {
    this.failRepeatable(NOT_SERVING);
    this.pending.fail(NOT_SERVING, 'all');
  }

  /** Fails the calls that can be repeated elsewhere. A write without a request ID keeps waiting, because its outcome would be unknown. */
  failRepeatable(reason: string): void {
    this.delayed.failAll();
    for (const [id, read] of [...this.catchingUp]) {
      if (this.catchingUp.delete(id)) read.failed(ErrorCode.CONNECTIONLOSS, reason);
    }
    this.pending.fail(reason, 'repeatable');
  }
}

/** Returns the field number in an operation's tag (1 or 2 bytes), or 0 if there is no tag. */
function fieldOf(operation: Uint8Array): number {
  const first = operation[0] ?? 0;
  if (first < 0x80) return first >> 3;
  return ((first & 0x7f) | ((operation[1] ?? 0) << 7)) >> 3;
}

const NO_BYTES = new Uint8Array(0);
