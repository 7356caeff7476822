import { ErrorCode } from '@grove/wire';
import type { WatchCall, WatchSink } from '../api';
import { SUPER_IDENTITY, type CallerResult } from '../authentication/caller';
import type { Context } from '../context';
import { identityName, withSessionIdentities } from '../fairness/identity-name';
import { RETRY_AFTER_MS } from '../reads/lease';
import { SharedEvents } from './encoded-events';
import { StreamBacklog } from './stream-backlog';
import { StreamIndex } from './stream-index';
import { TimerWheel } from './timer-wheel';
import { detached, faultOf, requiredZxidOf } from './watch-call';
import { WatchStream } from './watch-stream';

/** Work is counted in history records examined. These are the limits of each queue in one tick, and the cost of serving a stream. */
const WORK_PER_TICK = { queue: 20_000, timers: 4_000 };
const VISIT_WORK = 20;
/** A stream that is served may do this much work, even if that exceeds the limit of the tick. */
const STREAM_WORK_MIN = 500;
/** Minimum interval between a stream's bookmarks while the state changes without concerning it. */
const PROGRESS_MS_MIN = 1_000;
/** The pace at which all streams are served, if something concerns all of them. */
const SWEPT_PER_MS = 50;

/** Implements the Watch RPC: admits streams, and decides which are served in a tick. A stream without work is served only by its timer. */
export class WatchStreams {
  readonly backlog = new StreamBacklog(this.context.options.maxBacklogBytes);
  readonly index = new StreamIndex((stream) => this.wake(stream));
  /** The work done for the current queue in this tick. */
  work = 0;
  readonly streams = new Set<WatchStream>();
  /** The streams that have work. Those that are far behind have their own queue, so that they do not delay the events of the others. */
  private readonly live = new Set<WatchStream>();
  private readonly behind = new Set<WatchStream>();
  private readonly timers = new TimerWheel<WatchStream>();
  /** The history records that were decoded in this tick, with their encoded events. */
  private readonly records = new Map<number, SharedEvents>();
  private policy: unknown = null;
  /** The time and the history's bounds when all cursors were last refreshed. */
  private refreshed = { atMs: -Infinity, oldestPosition: 0, nextPosition: 0 };

  constructor(private readonly context: Context) {}

  get size(): number {
    return this.streams.size;
  }

  has(stream: WatchStream): boolean {
    return this.streams.has(stream);
  }

  open(request: WatchCall, sink: WatchSink): { cancel(): void } {
    const call = detached(request);
    let stream: WatchStream | null = null;
    let isCancelled = false;
    const onResult = (login: CallerResult): void => {
      if (!isCancelled) this.admit((stream = new WatchStream(this.context, this, call, sink, login)));
    };
    if (call.isOwn === true) onResult({ ok: true, identities: [SUPER_IDENTITY] });
    else this.context.authenticator.ofCall(call.caller, request.credentials, onResult, () => !isCancelled);
    return {
      cancel: () => {
        isCancelled = true;
        if (stream !== null) this.remove(stream);
        this.backlog.forget(sink);
      },
    };
  }

  private admit(stream: WatchStream): void {
    const { barrier, commits, fairness, lease, tree, values, watchBudget } = this.context;
    const { call, reader } = stream;
    // Without the secret, a caller could use up the limits of another session's identity.
    const identities = stream.hasSessionSecret ? withSessionIdentities(tree, reader) : reader.identities;
    const name = identityName(identities);
    const opener = call.opener?.authenticated ?? call.opener?.identities;
    const identity = opener !== undefined && (name === '' || name === SUPER_IDENTITY) ? identityName(opener) : name;
    stream.releaseCharge = watchBudget.charge(stream.bytes, reader.identities, call.caller?.authorization, identity);
    if (stream.releaseCharge === null) return stream.fail(ErrorCode.THROTTLEDOP, watchBudget.refusal);
    this.streams.add(stream);
    const overRate = fairness.rateRefusal(identities);
    if (overRate !== null) return stream.fail(ErrorCode.THROTTLEDOP, overRate, RETRY_AFTER_MS);
    const fault = faultOf(call, tree);
    if (fault !== null) return stream.fail(ErrorCode.BADARGUMENTS, fault);
    if (stream.requestedValues !== 0 || call.initialState === true) values.activate();
    commits.onWatch();
    const requiredZxid = requiredZxidOf(call);
    // A session just created on another replica may not be known here yet.
    const isReached = requiredZxid <= tree.appliedZxid && (reader.sessionId === 0 || tree.session(reader.sessionId) !== undefined);
    // If the call has a session but no zxid or cursor, catch up first: the session may have seen newer state on another replica (P4).
    const isSeen = reader.sessionId === 0 || requiredZxid > 0;
    if (isReached && call.linearizable !== true && (lease.allowsLocalReads() ? isSeen : call.allowReadOnly === true)) return stream.start();
    this.setTimer(stream, this.context.nowMs());
    const isGone = (): boolean => !this.has(stream) || stream.position >= 0;
    barrier.linearizable({ onBarrier: () => (isGone() ? undefined : stream.start()), isGone });
  }

  /** Serves the streams that have work or whose timer is due, at the end of a tick. */
  flush(nowMs: number): void {
    this.backlog.recount(nowMs);
    if (this.streams.size === 0) return;
    this.index.update(this.context.tree);
    this.sweepIfNeeded(nowMs);
    for (const queue of [this.live, this.behind]) {
      this.work = 0;
      for (const stream of queue) {
        if (this.work >= WORK_PER_TICK.queue) break;
        queue.delete(stream);
        this.serve(stream, queue === this.live && stream.matches === null ? 0 : WORK_PER_TICK.queue - this.work, nowMs);
      }
    }
    this.work = 0;
    for (let due = this.timers.due(nowMs); due !== undefined && this.work < WORK_PER_TICK.timers; due = this.timers.due(nowMs)) {
      for (const stream of due) {
        this.timers.clear(stream);
        this.serve(stream, 0, nowMs);
        if (this.work >= WORK_PER_TICK.timers) break;
      }
    }
    if (this.records.size > 0) this.records.clear();
    if (this.live.size + this.behind.size > 0 || this.work >= WORK_PER_TICK.timers) this.context.requestFlush();
  }

  private serve(stream: WatchStream, workMax: number, nowMs: number): void {
    this.work += VISIT_WORK;
    stream.serve(Math.max(STREAM_WORK_MIN, workMax), nowMs);
  }

  /**
   * Serves all streams soon if the policy has changed. Without a disk history, also does so before their clients' cursors can be
   * compacted: each time that half of the history in memory has been replaced.
   */
  private sweepIfNeeded(nowMs: number): void {
    const { options, ports, tree } = this.context;
    const { oldestPosition, nextPosition, heldBytes } = tree.history;
    const { refreshed } = this;
    const isFilling = oldestPosition > refreshed.oldestPosition || heldBytes > options.historyMaxBytes / 2;
    const isAging = ports.missedEvents === undefined && isFilling && refreshed.nextPosition < (oldestPosition + nextPosition) / 2;
    if (isAging && nowMs - refreshed.atMs >= PROGRESS_MS_MIN) this.refreshed = { atMs: nowMs, oldestPosition, nextPosition };
    else if (this.policy === tree.callers.policy) return;
    this.policy = tree.callers.policy;
    let count = 0;
    for (const stream of this.streams) this.timers.set(stream, nowMs + Math.floor((count += 1) / SWEPT_PER_MS));
  }

  /**
   * Returns the interval between the bookmarks of a stream that last responded at `sentMs`, while the state changes without concerning it.
   * All streams together get at most 1,000 such bookmarks per second, besides those that their clients have requested.
   */
  progressIntervalMs(sentMs: number): number {
    return Math.max(PROGRESS_MS_MIN, sentMs < this.refreshed.atMs ? 0 : this.streams.size);
  }

  readonly recordAt = (position: number): SharedEvents => {
    const { tree } = this.context;
    let record = this.records.get(position);
    if (record === undefined) this.records.set(position, (record = new SharedEvents(tree, position, tree.history.at(position))));
    return record;
  };

  /** Queues a stream that has new work, for the next `flush`. Returns the number of queued streams. */
  wake(stream: WatchStream): number {
    if (!this.behind.has(stream) && this.has(stream)) this.live.add(stream);
    return this.live.size + this.behind.size;
  }

  /** Queues a stream that could not finish its work. */
  requeue(stream: WatchStream): void {
    this.behind.add(stream);
  }

  setTimer(stream: WatchStream, dueMs: number): void {
    if (this.has(stream)) this.timers.set(stream, dueMs);
  }

  remove(stream: WatchStream): void {
    stream.disk?.cancel();
    if (!this.streams.delete(stream)) return;
    this.live.delete(stream);
    this.behind.delete(stream);
    this.timers.clear(stream);
    this.index.remove(stream);
    stream.releaseCharge?.();
  }

  /** Ends the streams for which `isEnded` returns true. Their clients can resume from their cursors (P7). */
  end(code: number, message: string, isEnded: (stream: WatchStream) => boolean = () => true): void {
    for (const stream of [...this.streams]) if (this.has(stream) && isEnded(stream)) stream.fail(code, message);
  }
}
