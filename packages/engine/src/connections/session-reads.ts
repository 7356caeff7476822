import { ErrorCode, OperationField, type RequestView, type SessionResponseBuilder } from '@grove/wire';
import { REQUEST_MEMORY_FULL } from '../admission/admission';
import type { Context } from '../context';
import { outdatedReadRefusal } from '../reads/outdated-state';
import { BLOCKING_WORK_PER_TICK, BlockingReadAllowance, type WaitingReader } from '../reads/read-budget';
import { emptyResponse } from '../responses/empty-response';
import type { AlreadyReplayed } from '../watches/missed-changes';
import type { ClientBacklog } from './client-backlog';
import { FRAME_BYTES_MAX, ReadExecutor } from './read-executor';
import { QueuedKind, type QueuedKindNumber, type RequestQueue } from './request-queue';
import type { SessionConnection } from './session-connection';

const TOO_MANY_BLOCKING_READS = 'too many reads are queued before a write in this session: wait for their responses before writing';
/** If queued reads already retain this many bytes of frames, a new read copies its operation instead of retaining its whole frame. */
const SHARED_FRAME_BYTES_MAX = 1024 * 1024;
const EMPTY = new Uint8Array(0);

/**
 * Answers one session's reads and rejected requests in queue order (P2). A read waits until earlier writes are applied, the state is fresh
 * enough, the client's backlog has space, and the tick has read budget left.
 */
export class SessionReads implements WaitingReader {
  private readonly executor: ReadExecutor;
  private readonly blockingAllowance = new BlockingReadAllowance();
  /** True while a write of this session must wait for the session's earlier reads. The apply loop is blocked during that time. */
  private blocksApply = false;
  private waitingForZxid = 0;
  /** Number of queued reads, and an upper bound on the arrival time of the oldest queued read. */
  private waitingReads = 0;
  private waitingSinceMs = 0;

  constructor(
    private readonly context: Context,
    private readonly connection: SessionConnection,
    private readonly queue: RequestQueue,
    private readonly builder: SessionResponseBuilder,
    private readonly backlog: ClientBacklog,
  ) {
    this.executor = new ReadExecutor(context, connection, builder);
  }

  get identity(): string {
    return this.connection.identity;
  }

  take(frame: Uint8Array, request: RequestView): void {
    const field = request.operationField;
    if (field === 0) {
      this.fail(request.id, ErrorCode.UNIMPLEMENTED, '');
      return;
    }
    if (this.queue.length >= this.context.options.maxOutstandingRequests) {
      this.fail(request.id, ErrorCode.THROTTLEDOP, this.context.admission.tooManyOutstanding);
      return;
    }
    const start = request.operationStart;
    const end = request.operationEnd;
    const refusal = this.context.admission.readRefusal(field, frame, start, end);
    if (refusal !== null) {
      this.fail(request.id, refusal.code, refusal.message);
      return;
    }
    const isLinearizable = field === OperationField.sync || request.consistency === 2;
    // A local read at a stale replica waits like a linearizable one, which bounds its staleness (P13).
    if (isLinearizable || (!this.context.lease.allowsLocalReadsInTick() && this.connection.isLive)) {
      const ticket = this.enqueue(isLinearizable ? QueuedKind.linearizable : QueuedKind.catchingUp, frame, request);
      // Request the read index now, so that this wait overlaps with the wait for earlier writes.
      if (ticket !== null) this.readyWhenLinearizable(ticket);
      return;
    }
    const { context } = this;
    const isFirst = this.queue.length === 0 && request.minZxid <= context.tree.appliedZxid && field !== OperationField.setWatches;
    if (isFirst && !context.events.isPending && !context.readBudget.isSpent && !this.isFull()) {
      this.read(request.id, field, frame, start, end);
      context.traffic.countReads(1);
      return;
    }
    const ticket = this.enqueue(QueuedKind.read, frame, request);
    if (ticket === null) return;
    // The requested zxid may not exist at all. Check with the leader, because otherwise the read could block the queue forever.
    if (request.minZxid > context.tree.appliedZxid) this.readyWhenLinearizable(ticket);
    if (this.queue.length === 1) this.drain();
  }

  /** Queues a read and returns its ticket, or returns null if it was rejected because queued requests use too much memory. */
  private enqueue(kind: QueuedKindNumber, frame: Uint8Array, request: RequestView): number | null {
    const { queue } = this;
    const { requestMemory } = this.context;
    const { id, minZxid, operationField: field, operationStart: start, operationEnd: end } = request;
    const sharesFrame =
      queue.keeps(frame) ||
      (queue.frameBytes + frame.length <= SHARED_FRAME_BYTES_MAX && requestMemory.admits(queue.frameBytes, frame.length));
    if (!sharesFrame && !requestMemory.admits(queue.frameBytes, end - start)) {
      // If setWatches is rejected, end the stream, because clients do not report a failure to restore one-shot watches to the application.
      if (field === OperationField.setWatches) this.connection.end(ErrorCode.THROTTLEDOP, REQUEST_MEMORY_FULL);
      else this.fail(id, ErrorCode.THROTTLEDOP, REQUEST_MEMORY_FULL);
      return null;
    }
    this.beginWaiting();
    if (sharesFrame) return queue.push(kind, id, minZxid, frame, field, start, end);
    return queue.push(kind, id, minZxid, new Uint8Array(frame.subarray(start, end)), field, 0, end - start);
  }

  private beginWaiting(): void {
    if (this.waitingReads === 0) this.waitingSinceMs = this.context.nowMs();
    this.waitingReads += 1;
  }

  /** Marks the request as ready once all previously acknowledged writes are applied here. */
  private readyWhenLinearizable(ticket: number): void {
    this.context.barrier.linearizable({
      onBarrier: () => {
        this.queue.markReady(ticket);
        this.drain();
      },
      isGone: () => this.connection.isEnded,
    });
  }

  /**
   * Called before a write of this session is applied. Runs the reads that are queued before the write, because they must not see it (P2).
   * Returns false if the reads need another tick.
   *
   * The state is fresh enough even for linearizable reads. The write was proposed after the reads arrived, so every write that was
   * acknowledged before they arrived has a lower zxid and is already applied.
   */
  finishBeforeWrite(): boolean {
    this.blocksApply = !this.drain(true);
    return !this.blocksApply;
  }

  /**
   * Answers the ready requests at the head of the queue. With `all`, answers every read up to the next write, ready or not. Returns false
   * if some requests must wait for the next tick.
   */
  drain(all = false): boolean {
    // An entry's watch events must be sent before any response that reflects the entry. All sessions are resumed after the events are sent.
    if (this.context.events.isPending) return true;
    const { readBudget } = this.context;
    const { tree } = this.context;
    let isDone = true;
    let isBehindSetWatches = false;
    let reads = 0;
    let workBeforeWrite = 0;
    while (this.queue.length > 0 && this.connection.isServed) {
      const kind = this.queue.headKind();
      if (kind === QueuedKind.write) break;
      const id = this.queue.headId();
      const detail = this.queue.headDetail();
      const refusal = this.queue.headRefusal();
      if (refusal !== null) {
        this.queue.pop();
        this.sendFailure(id, refusal.code, refusal.message);
        continue;
      }
      // Pause if the client's backlog is full, unless a write of this session is about to be applied: the read must run first so that it
      // does not see that write.
      if (!all && !this.executor.isSettingWatches && this.isFull()) break;
      const isReady = all || this.queue.headReady();
      if (kind !== QueuedKind.read && !isReady) break;
      if (detail > tree.appliedZxid) {
        if (!isReady) {
          this.waitFor(detail);
          break;
        }
        this.queue.pop();
        this.waitingReads -= 1;
        this.sendFailure(id, ErrorCode.BADARGUMENTS, `the cluster has not reached zxid ${detail}, the minimum zxid of this read`);
        continue;
      }
      const field = this.queue.headField();
      // Reads that block the apply loop have their own budget, so that other reads cannot starve them.
      const isSpent = all && field !== OperationField.setWatches ? workBeforeWrite >= BLOCKING_WORK_PER_TICK : readBudget.isSpent;
      const isRefused = isSpent && all && field !== OperationField.setWatches && this.blockingAllowance.isSpent(this.context.nowMs());
      if (isSpent && !isRefused) {
        // Consecutive setWatches requests must see the same state. Otherwise a watch set by the first request could deliver an event that
        // the second request also replays.
        if (isBehindSetWatches && field === OperationField.setWatches) this.executor.setWatchesLater(id, this.headOperation());
        readBudget.wait(this);
        isDone = false;
        break;
      }
      isBehindSetWatches = field === OperationField.setWatches;
      if (isBehindSetWatches && !this.executor.setWatches(id, this.headOperation())) {
        if (!this.connection.isEnded) readBudget.wait(this);
        isDone = false;
        break;
      }
      const frame = this.queue.headFrame() ?? EMPTY;
      const start = this.queue.headStart();
      const end = this.queue.headEnd();
      this.queue.pop();
      if (reads === 0) this.reportIfSlow(kind, detail, field, frame, start, end);
      reads += 1;
      if (isRefused) this.sendFailure(id, ErrorCode.THROTTLEDOP, TOO_MANY_BLOCKING_READS);
      else if (!isBehindSetWatches) {
        const outdated = kind === QueuedKind.linearizable ? outdatedReadRefusal(tree, field, frame, start, end) : null;
        if (outdated !== null) {
          this.sendFailure(id, outdated.code, outdated.message);
          continue;
        }
        const work = this.read(id, field, frame, start, end);
        if (all) workBeforeWrite += work;
        if (all || this.blocksApply) this.blockingAllowance.spend(work);
      }
    }
    if (reads > 0) {
      this.context.traffic.countReads(reads);
      this.waitingReads -= reads;
      if (this.waitingReads > 0) this.waitingSinceMs = this.context.nowMs();
    }
    return isDone;
  }

  /** Reports a slow read. Only the first read of a batch is checked, because it has waited longest. */
  private reportIfSlow(kind: number, minZxid: number, field: number, frame: Uint8Array, start: number, end: number): void {
    const { slow } = this.context;
    const ms = this.context.nowMs() - this.waitingSinceMs;
    if (ms < slow.slowMs) return;
    const { sessionId, caller } = this.connection;
    const waitedFor = kind !== QueuedKind.read ? 'leader' : minZxid > 0 ? 'state' : 'queue';
    slow.read({ field, frame, start, end, sessionId, caller, ms, waitedFor });
  }

  private headOperation(): Uint8Array {
    return (this.queue.headFrame() ?? EMPTY).subarray(this.queue.headStart(), this.queue.headEnd());
  }

  private waitFor(zxid: number): void {
    if (this.waitingForZxid === zxid) return;
    this.waitingForZxid = zxid;
    this.context.barrier.atLeast(zxid, {
      onBarrier: () => {
        this.waitingForZxid = 0;
        this.drain();
      },
      isGone: () => this.connection.isEnded,
    });
  }

  /** Executes a read, and returns the cost to charge against this tick's read budget. */
  private read(id: number, field: number, frame: Uint8Array, start: number, end: number): number {
    const work = this.executor.read(id, field, frame, start, end);
    if (this.builder.byteLength >= FRAME_BYTES_MAX) this.connection.flush();
    return work;
  }

  /**
   * Sends a response that has a status code but no result, in queue order. A successful addAuth is also answered this way, with the code
   * OK.
   */
  fail(id: number, code: number, message: string): void {
    if (this.queue.length === 0 && !this.context.events.isPending) this.sendFailure(id, code, message);
    else this.queue.refuse(this.queue.push(QueuedKind.failure, id, 0, null, 0, 0, 0), { code, message });
  }

  private sendFailure(id: number, code: number, message: string): void {
    const zxid = this.connection.overtaken?.take(id)?.zxid ?? this.context.tree.appliedZxid;
    const retryAfterMs = code === ErrorCode.THROTTLEDOP ? this.context.admission.retryAfterMs() : 0;
    if (code === ErrorCode.OK) this.builder.answer(id, emptyResponse(zxid, OperationField.addAuth));
    else this.builder.failure(id, zxid, code, message, retryAfterMs);
    this.context.frames.markDirty(this.connection);
    this.connection.endAfter(id);
  }

  /** Records that the missed events of these setWatches requests were already replayed. */
  onReplayed(requestIds: ReadonlySet<number>, replayed: AlreadyReplayed): void {
    this.executor.lastReplay = { requestIds, replayed };
  }

  wasReplayed(id: number): boolean {
    return this.executor.lastReplay?.requestIds.has(id) === true;
  }

  /** Cancels pending reads when the connection ends. */
  abort(): void {
    this.context.readBudget.forget(this);
    this.executor.abort();
  }

  /** Returns true if the client's backlog is full and reads must pause. */
  private isFull(): boolean {
    return this.backlog.isFull(this.builder.byteLength);
  }
}
