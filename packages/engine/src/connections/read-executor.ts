import type { ReadOutcome } from '@grove/tree';
import { ByteWriter, END_OF_ZXID, ErrorCode, OperationField, encodeCursor, type SessionResponseBuilder } from '@grove/wire';
import { withRemedy } from '../remedies';
import type { Context } from '../context';
import { readWork } from '../reads/read-budget';
import { emptyResponse } from '../responses/empty-response';
import { explained } from '../responses/failed-response';
import type { Emit } from '../watches/change-events';
import type { AlreadyReplayed } from '../watches/missed-changes';
import { missedSince } from '../watches/past-watch';
import { decodeAddWatch } from '../watches/watch-requests';
import { impossibleAt, type OvertakenRead } from './overtaken-reads';
import type { SessionWatcher } from './session-watcher';
import type { SessionConnection } from './session-connection';
import { OVER_BUDGET, changeWatches, hasCapacityFor, isWatchOperation, setWatches, type WatchContext } from './watch-operations';

/** A frame is sent once it reaches this size, so large responses in one tick are split across frames. */
export const FRAME_BYTES_MAX = 512 * 1024;

const EMPTY = new Uint8Array(0);

/** Scratch result shared by all sessions. It is valid only until the next read. */
const outcome: ReadOutcome = { code: 0, answer: EMPTY, rows: 0, watch: null };

/** Executes one session's reads and registers their watches. `SessionReads` decides when each read runs. */
export class ReadExecutor {
  /** The setWatches request at the head of the queue, if that request is being processed over several ticks. Otherwise null. */
  private pendingSetWatches: Generator<undefined, number> | null = null;
  private holdsApply = false;
  /** The setWatches requests of the last `SessionReplay`, and its result. */
  lastReplay: { readonly requestIds: ReadonlySet<number>; readonly replayed: AlreadyReplayed } | null = null;

  constructor(
    private readonly context: Context,
    private readonly watcher: SessionConnection,
    private readonly builder: SessionResponseBuilder,
  ) {}

  /** Executes a read. Returns the cost to charge against this tick's read budget. */
  read(id: number, field: number, frame: Uint8Array, start: number, end: number): number {
    const { context, watcher } = this;
    let work = 1;
    const overtaken = watcher.overtaken?.take(id);
    if (overtaken !== undefined) work = this.respondToOvertaken(id, field, frame.subarray(start, end), overtaken);
    else if (field === OperationField.sync || isWatchOperation(field)) {
      this.respondToWatchRequest(
        id,
        field,
        field === OperationField.sync ? 0 : changeWatches(field, frame.subarray(start, end), this.watching()),
      );
    } else {
      context.tree.read(frame, start, end, outcome, watcher.reader);
      work = readWork(outcome.rows, outcome.answer.length);
      const watch = outcome.watch;
      if (watch === null || (outcome.code !== 0 && (watch.kind !== 'exists' || outcome.code !== ErrorCode.NONODE))) {
        this.builder.answer(id, explained(outcome, field, watcher.caller));
      } else if (
        !hasCapacityFor(watch.kind, watch.path, watcher, context.watches, context.options.maxWatchesPerSession, context.watchBudget)
      ) {
        this.refuseWatch(id);
      } else {
        this.builder.answer(id, outcome.answer);
        // ZooKeeper registers an exists watch on an existing znode as a data watch. The difference does not matter here, because both kinds
        // of watch fire on the same events.
        context.watches.add(watch.kind, watch.path, watcher);
      }
    }
    context.readBudget.spend(work);
    context.frames.markDirty(watcher);
    return work;
  }

  /** Sends the response to a request that takes effect as of an earlier zxid, with the events that its watch has had since then. */
  private respondToOvertaken(id: number, field: number, operation: Uint8Array, { zxid, past }: OvertakenRead): number {
    const { tree, watches, options, watchBudget, readBudget } = this.context;
    const { watcher, builder } = this;
    const watch = past?.watch ?? (field === OperationField.addWatch ? decodeAddWatch(operation) : null);
    const isWatched = watch !== null && watch !== 'badMode' && tree.isValidPath(watch.path);
    const missed = isWatched ? missedSince(tree, watcher.reader, watch, zxid, readBudget) : { events: EMPTY, isActive: false };
    if (missed === null) {
      builder.answer(id, impossibleAt(zxid).answer);
      return 1;
    }
    let code = 0;
    if (past === null) code = changeWatches(field, operation, this.watching());
    else if (isWatched && missed.isActive) {
      if (hasCapacityFor(watch.kind, watch.path, watcher, watches, options.maxWatchesPerSession, watchBudget))
        watches.add(watch.kind, watch.path, watcher);
      else code = ErrorCode.THROTTLEDOP;
    }
    if (code !== 0) {
      this.respondToWatchRequest(id, field, code, zxid);
      return 1;
    }
    const response = new ByteWriter();
    response.append(past === null ? emptyResponse(zxid, field) : explained(past, field));
    response.append(missed.events);
    const work = readWork(0, response.byteLength);
    builder.answer(id, response.take());
    return work;
  }

  get isSettingWatches(): boolean {
    return this.pendingSetWatches !== null;
  }

  /**
   * Restores watches and replays missed events within this tick's budget. Returns false if the request must continue in a later tick. The
   * apply loop is paused until the request finishes, so the request sees a single state and live events follow the replayed ones.
   */
  setWatches(id: number, operation: Uint8Array): boolean {
    const { context, watcher } = this;
    const pendingSetWatches = this.pendingSetWatches ?? this.begin(id, operation);
    const step = pendingSetWatches.next();
    // If restoring one-shot watches fails, clients do not report the error to the application. End the stream instead of returning an
    // error, so that the client reconnects, possibly to a replica that has capacity.
    if (step.value === OVER_BUDGET) watcher.end(ErrorCode.THROTTLEDOP, context.watchBudget.refusal);
    if (step.value === ErrorCode.THROTTLEDOP) watcher.end(ErrorCode.THROTTLEDOP, this.countRefusal());
    if (step.done === true || watcher.isEnded) context.watchBudget.release(watcher);
    if (watcher.isEnded) {
      // The connection has ended, so remove any watches that the last step of the setWatches request added afterwards.
      context.watches.removeWatcher(watcher);
      return false;
    }
    context.frames.markDirty(watcher);
    if (step.done !== true) {
      this.hold(pendingSetWatches);
      return false;
    }
    this.pendingSetWatches = null;
    this.release(pendingSetWatches);
    this.respondToWatchRequest(id, OperationField.setWatches, step.value);
    return true;
  }

  /** Defers a setWatches request to a later tick, and pauses the apply loop so that the request still sees the current state. */
  setWatchesLater(id: number, operation: Uint8Array): void {
    this.hold(this.begin(id, operation));
  }

  /** Called when the connection ends. Releases the reserved watch memory and lets the apply loop resume. */
  abort(): void {
    this.context.watchBudget.release(this.watcher);
    if (this.pendingSetWatches !== null) this.release(this.pendingSetWatches);
    this.pendingSetWatches = null;
  }

  private begin(id: number, operation: Uint8Array): Generator<undefined, number> {
    const replayed = this.lastReplay?.requestIds.has(id) === true ? this.lastReplay.replayed : undefined;
    const pendingSetWatches = setWatches(operation, { ...this.watching(), replayed }, this.replay(), this.context.readBudget, () => {
      const { appliedZxid } = this.context.tree;
      this.watcher.bookmark(appliedZxid, encodeCursor(appliedZxid, END_OF_ZXID), true);
    });
    this.pendingSetWatches = pendingSetWatches;
    return pendingSetWatches;
  }

  private hold(pendingSetWatches: object): void {
    if (this.holdsApply) return;
    this.holdsApply = true;
    this.context.apply.hold(pendingSetWatches);
  }

  private release(pendingSetWatches: object): void {
    if (!this.holdsApply) return;
    this.holdsApply = false;
    this.context.writes.releaseApply(pendingSetWatches);
  }

  private watching(): WatchContext<SessionWatcher> {
    const { watches, options, authenticator, watchBudget: budget } = this.context;
    const { watcher } = this;
    return {
      tree: this.context.tree,
      watches,
      watcher,
      reader: watcher.reader,
      authenticator,
      budget,
      maxWatches: options.maxWatchesPerSession,
    };
  }

  /**
   * Returns the function that sends replayed events. These events are exempt from the backlog limit, because otherwise a client that missed
   * many events could never resume. `SessionReplay` has already sent them if they have many values.
   */
  private replay(): Emit {
    const { builder, watcher } = this;
    let [lastZxid, lastOrdinal] = [0, 0];
    return (type, path, zxid, details, ordinal) => {
      // The two events of one change share a cursor, so they must stay in the same frame.
      if (builder.byteLength >= FRAME_BYTES_MAX && (zxid !== lastZxid || ordinal !== lastOrdinal)) watcher.sendBuffered();
      if (watcher.isEnded) return;
      [lastZxid, lastOrdinal] = [zxid, ordinal ?? 0];
      const hasCursor = watcher.hasEventCursors && ordinal !== undefined;
      builder.event(type, path, zxid, hasCursor ? { ...details, cursor: encodeCursor(zxid, ordinal) } : details);
    };
  }

  private respondToWatchRequest(id: number, field: number, code: number, zxid = this.context.tree.appliedZxid): void {
    if (code === 0) this.builder.answer(id, emptyResponse(zxid, field));
    else if (code === ErrorCode.THROTTLEDOP) this.refuseWatch(id, zxid);
    else
      this.builder.failure(
        id,
        zxid,
        code,
        (code === ErrorCode.NOAUTH ? this.watcher.caller?.certificateRejection : undefined) ?? withRemedy(code, '', field),
        0,
      );
  }

  private countRefusal(): string {
    return `a session can have at most ${this.context.options.maxWatchesPerSession} watches: remove some watches, or increase --session-watches-max`;
  }

  private refuseWatch(id: number, zxid = this.context.tree.appliedZxid): void {
    const { options, admission, watches, watchBudget } = this.context;
    const message = watches.countOf(this.watcher) >= options.maxWatchesPerSession ? this.countRefusal() : watchBudget.refusal;
    this.builder.failure(id, zxid, ErrorCode.THROTTLEDOP, message, admission.retryAfterMs());
  }
}
