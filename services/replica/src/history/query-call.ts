import { setTimeout as pause } from 'node:timers/promises';
import { identityName, type HistoryAccess, type PartSink, type SessionResult } from '@grove/engine';
import { HistoryError } from '@grove/history';
import { ErrorCode } from '@grove/wire';
import { reportFault } from '../connections/fault-scope';
import { flushed, type QueryDeps } from './query-deps';
import type { Query } from './query-protocol';

/** A query pauses while its client has this many unread bytes. */
const BACKLOG_BYTES_MAX = 1024 * 1024;
/** A call ends if its client reads nothing for this long: `contended` while other queries wait for a slot, and `uncontended` otherwise. */
export const STALLED_MS = { contended: 5_000, uncontended: 300_000 };
/** The interval at which a full backlog is polled doubles from `min` to `max`. */
const POLL_MS = { min: 2, max: 100 };

const CANCELLED = new HistoryError(ErrorCode.CONNECTIONLOSS, 'the call was cancelled');

/** Runs a query as the caller, and yields its encoded responses. */
export type RunQuery = (query: Exclude<Query, { type: 'missedEvents' }>) => AsyncIterable<Uint8Array>;

/** What distinguishes one streaming call from another. */
export interface CallPlan {
  /** The operation and path for the audit log. */
  readonly operation: string;
  readonly path: string;
  admit(done: (result: SessionResult<HistoryAccess>) => void): void;
  /** Yields the encoded responses. */
  responses(run: RunQuery, access: HistoryAccess): AsyncIterable<Uint8Array>;
}

/** One streaming call of HistoryService: admission, a slot, the flush, and then responses at the pace of the client. */
export class QueryCall {
  /** Resolves after the call has ended and its work has stopped. */
  readonly finished: Promise<void>;
  private readonly abort = new AbortController();
  private purgedZxid = 0;
  /** False after the first part, which may have been sent or restored. */
  private isRepeatable = true;

  constructor(
    private readonly deps: QueryDeps,
    private readonly plan: CallPlan,
    private readonly sink: PartSink,
  ) {
    this.finished = this.serve().catch(reportFault);
  }

  cancel(reason = CANCELLED): void {
    this.abort.abort(reason);
  }

  private async serve(): Promise<void> {
    const { plan, sink } = this;
    const admission = await new Promise<SessionResult<HistoryAccess>>((resolve) => plan.admit(resolve));
    if (!admission.ok) {
      sink.end(admission.code, admission.message, admission.retryAfterMs);
      return;
    }
    try {
      await this.deps.slots.use(
        'call',
        identityName(admission.value.view.identities),
        this.abort.signal,
        () => this.stream(admission.value),
        () => this.isRepeatable,
      );
      sink.end(ErrorCode.OK, '');
    } catch (error) {
      if (!(error instanceof HistoryError)) {
        sink.end(ErrorCode.RUNTIMEINCONSISTENCY, "the call failed with an internal error: see the replica's log");
        throw error;
      }
      const { code, message } = error;
      if (code === ErrorCode.NOAUTH) admission.value.auditDenial(plan.operation, plan.path);
      if (code === ErrorCode.THROTTLEDOP) admission.value.countRejection();
      sink.end(code, message, 0, error.causeName);
    }
  }

  private async stream(access: HistoryAccess): Promise<void> {
    const { history } = this.deps;
    await flushed(history, access.view.nowZxid, this.abort.signal);
    const { ranges, inactiveReason, purgedZxid } = history.info();
    if (ranges.length === 0) throw new HistoryError(ErrorCode.COMPACTED, `this replica has no history: ${inactiveReason}`);
    this.purgedZxid = purgedZxid;
    for await (const response of this.plan.responses((query) => this.run(query, access), access)) {
      await this.whenWritable(access);
      this.sink.send(response);
    }
  }

  /** Checks the caller before each part and before a failure, because an error such as NONODE also reveals something. */
  private async *run(query: Parameters<RunQuery>[0], access: HistoryAccess): AsyncGenerator<Uint8Array> {
    try {
      for await (const part of this.deps.runner.run(query, access.view, this.abort.signal)) {
        this.check(access);
        this.isRepeatable = false;
        yield part;
      }
    } catch (error) {
      if (error instanceof HistoryError && error.code === ErrorCode.NONODE) this.check(access);
      throw error;
    }
  }

  /** @throws HistoryError if the call must not send another response. */
  private check(access: HistoryAccess): void {
    this.abort.signal.throwIfAborted();
    const refusal = access.revocation();
    if (refusal !== null) throw new HistoryError(refusal.code, refusal.message);
    if (this.deps.history.info().purgedZxid !== this.purgedZxid)
      throw new HistoryError(ErrorCode.COMPACTED, 'the history was purged during this call');
  }

  private async whenWritable(access: HistoryAccess): Promise<void> {
    let backlogBytes = Infinity;
    let progressMs = 0;
    for (let pollMs = POLL_MS.min; ; pollMs = Math.min(2 * pollMs, POLL_MS.max)) {
      this.check(access);
      const bytes = this.sink.backlogBytes();
      if (bytes < BACKLOG_BYTES_MAX) return;
      if (bytes < backlogBytes) progressMs = performance.now();
      backlogBytes = bytes;
      if (performance.now() - progressMs >= (this.deps.slots.isContended ? STALLED_MS.contended : STALLED_MS.uncontended))
        throw new HistoryError(ErrorCode.THROTTLEDOP, 'the client is not reading its responses: read them faster, or query less at a time');
      await pause(pollMs);
    }
  }
}
