import { requestedValuesOf, textBytes, type ChangeRecord, type EventTypeNumber, type ReadCaller } from '@grove/tree';
import { ByteWriter, END_OF_ZXID, ErrorCode, decodeCursor, encodeCursor } from '@grove/wire';
import { withRemedy } from '../remedies';
import { sha256 } from '@noble/hashes/sha2.js';
import type { WatchCall, WatchSink } from '../api';
import type { CallerResult } from '../authentication/caller';
import type { Context } from '../context';
import type { MissedWatch } from '../ports';
import { FRESH_WAIT_MS, NOT_FRESH, RETRY_AFTER_MS } from '../reads/lease';
import { outdatedRefusal } from '../reads/outdated-state';
import { eventTypeFor } from './change-events';
import { DiskReplay, eventsField, isInMemory, isOnDisk, isOnOwnDisk, type ReplayClient } from './disk-replay';
import { eventDetails, lacksValues } from './event-details';
import { isVisible, mayReceive } from './event-visibility';
import { EVENTS_PER_RESPONSE, RESPONSE_BYTES_MAX } from './replay-limits';
import { SubtreeMirror } from './subtree-mirror';
import { SLOT_MS } from './timer-wheel';
import { bookmarkIntervalMs, requiredZxidOf, watchOf } from './watch-call';
import type { WatchStreams } from './watch-streams';

/** Estimated memory overhead of a stream, including the front end's objects. */
const STREAM_BYTES = 4_500;
/** The cost of a response, in history records examined. The work of one tick therefore sends about 4 MiB at most. */
const BYTES_PER_WORK = 200;
/** Interval between checks of a session's identities, whose changes are not in the history. */
const SESSION_CHECK_MS = 1_000;
const RETRY_MS_MAX = 500;
const NOT_AVAILABLE = 'the requested events are no longer available';

/**
 * One Watch stream, which is a position in the change history, so no event is lost or duplicated (P7). A slow stream falls behind instead
 * of queueing events. Once its position is dropped from the in-memory history, it continues from the disk history, or ends with COMPACTED
 * if no replica's history reaches back.
 */
export class WatchStream implements ReplayClient {
  /** Bytes charged to the watch budget, besides those of the caller's identities. */
  readonly bytes: number;
  releaseCharge: (() => void) | null = null;
  readonly reader: ReadCaller;
  /** The next history position to examine, or -1 until the stream has started. */
  position = -1;
  /** The zxid and ordinal of the last change examined. */
  zxid = 0;
  ordinal = END_OF_ZXID;
  /** While the stream is in the index: the positions of the changes that concern it, in ascending order. */
  matches: number[] | null = null;
  /** Set while the stream reads from disk, because memory lacks its changes or their values. It then does not use `position`. */
  disk: DiskReplay | null = null;
  /** Set after a stream with `initialState` has started. It chooses the stream's events, and never reads from disk. */
  mirror: SubtreeMirror | null = null;
  timerSlot = Infinity;
  readonly requestedValues: number;
  /** A read from disk has failed for the changes before this history position, so their missing values are marked absent. */
  private valuesGoneBefore = 0;
  /** The history position of the first change after the stream has started. */
  private liveFrom = 0;
  /** The history position of an event that was too large for the backlog, or -1. */
  largePosition = -1;
  private sentMs = this.context.nowMs();
  private sentZxid = -1;
  private sentPolicy: unknown = null;

  constructor(
    private readonly context: Context,
    private readonly streams: WatchStreams,
    readonly call: WatchCall,
    private readonly sink: WatchSink,
    private readonly login: CallerResult,
  ) {
    this.bytes = STREAM_BYTES + textBytes(call.path) + call.startCursor.length + (call.sessionSecret?.length ?? 0);
    this.reader = { sessionId: call.sessionId ?? 0, identities: login.ok ? login.identities : [] };
    this.requestedValues = requestedValuesOf(call);
  }

  get hasSessionSecret(): boolean {
    const { sessionId = 0, sessionSecret = new Uint8Array(0) } = this.call;
    return sessionId !== 0 && this.context.tree.sessionSecretMatches(sessionId, sha256(sessionSecret));
  }

  start(): void {
    const { call, reader } = this;
    const { tree, ports } = this.context;
    // A mirror whose cursor is ahead of the cluster starts again.
    const requiredZxid = call.initialState === true ? call.minZxid : requiredZxidOf(call);
    if (requiredZxid > tree.appliedZxid)
      return this.fail(ErrorCode.BADARGUMENTS, `the cluster has not reached zxid ${requiredZxid}, from which this watch must start`);
    if (reader.sessionId !== 0 && !this.hasSessionSecret)
      return this.fail(ErrorCode.SESSIONEXPIRED, 'session not found, or wrong session secret');
    const outdated = call.linearizable === true ? outdatedRefusal(tree) : null;
    if (outdated !== null) return this.fail(outdated.code, outdated.message);
    if (call.initialState === true) this.mirror = new SubtreeMirror(tree, call, reader, this);
    if (!this.authorize()) return;
    const cursor = call.startCursor.length === 0 ? null : decodeCursor(call.startCursor);
    this.position = this.liveFrom = tree.history.nextPosition;
    this.zxid = cursor?.zxid ?? tree.appliedZxid;
    this.ordinal = cursor?.ordinal ?? END_OF_ZXID;
    if (this.mirror !== null) this.mirror.start();
    else if (cursor !== null && !this.seek(`${NOT_AVAILABLE}: the history begins at zxid ${tree.history.firstZxid}`)) return;
    this.streams.wake(this);
    this.context.requestFlush();
    // The first response confirms the cursor, so it waits while it is unknown whether another replica retains it.
    if (this.disk === null || isOnOwnDisk(ports.missedEvents, this)) this.respond();
  }

  /** Sends the next events, until about `workMax` history records are examined, and a bookmark if one is due. Sets the stream's timer. */
  serve(workMax: number, nowMs: number): void {
    const { call, streams } = this;
    const { tree } = this.context;
    if (this.position < 0) {
      // This replica has not reached the required zxid in time.
      if (nowMs + SLOT_MS <= this.sentMs + FRESH_WAIT_MS) streams.setTimer(this, this.sentMs + FRESH_WAIT_MS);
      else if (call.allowReadOnly === true && call.linearizable !== true && requiredZxidOf(call) <= tree.appliedZxid) this.start();
      else this.fail(ErrorCode.CONNECTIONLOSS, NOT_FRESH, RETRY_AFTER_MS);
      return;
    }
    if (!this.authorize()) return;
    if (streams.backlog.isStalled(this.sink, nowMs))
      return this.fail(ErrorCode.THROTTLEDOP, 'the client is not reading its events: resume from the last cursor');
    if (!this.isBlocked) {
      if (this.skip() < tree.history.oldestPosition && this.disk === null && this.mirror === null && !this.seek()) return;
      if (this.disk !== null) this.disk.proceed();
      else if (this.mirror !== null) this.sendMirror(this.mirror, streams.work + workMax);
      else this.sendEvents(streams.work + workMax);
    }
    if (!streams.has(this)) return;
    if (this.isBlocked) {
      if (this.mirror !== null) this.mirror.isSlow = this.hasWork;
      return streams.setTimer(this, retryMs(this.sentMs, nowMs));
    }
    if (this.disk === null && this.hasWork) streams.requeue(this);
    else if (this.disk === null) this.onCaughtUp();
    streams.setTimer(this, Math.min(this.sendBookmark(nowMs), nowMs + Math.max(SLOT_MS, this.loginValidMs)));
  }

  /** Passes over the changes that the index has found not to concern the stream. Returns the next position to examine. */
  skip(): number {
    const { matches } = this;
    const { index } = this.streams;
    while ((matches?.[0] ?? Infinity) < this.position) matches?.shift();
    if (matches?.[0] !== undefined) this.position = matches[0];
    else if (matches !== null && index.position >= this.position) this.moveTo(index, index.position);
    return this.position;
  }

  private moveTo({ zxid, ordinal }: { zxid: number; ordinal: number }, position: number): void {
    this.zxid = zxid;
    this.ordinal = ordinal;
    this.position = position;
  }

  private get hasWork(): boolean {
    return this.skip() < this.context.tree.history.nextPosition || this.mirror?.hasWork === true;
  }

  private get isBlocked(): boolean {
    const isBulk = this.disk !== null || this.position < this.liveFrom || this.mirror?.isListing === true;
    return !this.streams.backlog.admits(this.sink, isBulk ? 'bulk' : this.largePosition === this.position ? 'large' : 'small');
  }

  /** Enters the index, and so advances to the applied zxid. */
  private onCaughtUp(): void {
    if (this.matches === null) this.streams.index.add(this);
    this.skip();
  }

  /** The time after which the stream must be authorized again, even if the policy has not changed. */
  private get loginValidMs(): number {
    const { tree, clock } = this.context;
    return this.reader.sessionId !== 0 ? SESSION_CHECK_MS : tree.callers.principalOf(this.reader).expiresAtMs - clock.wallMs();
  }

  /** Sends a bookmark (a response that only reports progress) if one is due. Returns the time of the next check. */
  private sendBookmark(nowMs: number): number {
    const intervalMs = bookmarkIntervalMs(this.call.bookmarkIntervalMs ?? 0);
    const progressMs = Math.min(intervalMs, this.streams.progressIntervalMs(this.sentMs));
    const hasAdvanced = this.zxid > this.sentZxid;
    // The clients that share a stream check their own permissions, and must do so again after a change of the policy.
    const isUrgent = this.call.opener !== undefined && this.sentPolicy !== this.context.tree.callers.policy;
    const dueMs = this.sentMs + (isUrgent ? 0 : hasAdvanced ? progressMs : intervalMs);
    if (dueMs >= nowMs + SLOT_MS) return Math.min(dueMs, (this.sentMs + progressMs >= nowMs + SLOT_MS ? this.sentMs : nowMs) + progressMs);
    // A bookmark that has not advanced tells the client that nothing has changed, which only a caught-up replica knows.
    if (!hasAdvanced && !this.context.lease.allowsLocalReads()) return retryMs(dueMs, nowMs);
    this.respond();
    return nowMs + progressMs;
  }

  /**
   * Authorizes the stream. If the caller is not allowed to see the path, ends the stream and returns false. Keeping the stream open without
   * events would wrongly suggest that nothing had changed (P7).
   */
  private authorize(): boolean {
    const { authenticator, tree } = this.context;
    const { call, login, reader } = this;
    const refusal = login.ok ? authenticator.refusalOf(reader) : null;
    if (!login.ok) this.fail(login.code, login.message);
    else if (refusal !== null) this.fail(ErrorCode.AUTHFAILED, refusal);
    else if (isVisible(tree, reader, call.path, false) && this.mirror?.isRefused !== true) return true;
    else {
      authenticator.record('watch', reader, ErrorCode.NOAUTH, call.path);
      this.fail(ErrorCode.NOAUTH, '');
    }
    return false;
  }

  /** Continues after the cursor, from memory if possible and otherwise from disk. If neither reaches back, ends the stream. */
  private seek(cause?: string): boolean {
    const { history } = this.context.tree;
    this.disk = null;
    this.streams.index.remove(this);
    if (isInMemory(history, this)) this.position = history.positionAfter(this.zxid, this.ordinal);
    else if (!this.readFromDisk()) {
      cause ??= `the watch fell too far behind: the change history begins at zxid ${history.firstZxid}, but this stream was at zxid ${this.zxid}`;
      this.fail(ErrorCode.COMPACTED, `${cause}; read the current state, then start a new watch`);
    }
    return this.streams.has(this);
  }

  /** Continues after the cursor from disk. Returns false if no disk history can reach back. */
  private readFromDisk(): boolean {
    const port = this.context.ports.missedEvents;
    if (!isOnDisk(port, this)) return false;
    this.streams.index.remove(this);
    this.disk = new DiskReplay(port, this.context, this, { zxid: this.zxid, ordinal: this.ordinal });
    this.disk.start();
    return true;
  }

  onRead(): readonly MissedWatch[] {
    return [watchOf(this.call)];
  }

  onEvents(events: readonly Uint8Array[]): void {
    if (!this.authorize()) return;
    if (this.sentZxid < 0) this.respond();
    this.followDisk();
    if (events.length > 0) this.respond(eventsField(events), events.length);
  }

  onComplete(): void {
    this.followDisk();
    this.seek();
  }

  onUnavailable(reason: string): void {
    const { history } = this.context.tree;
    if (!isInMemory(history, this))
      return this.fail(ErrorCode.COMPACTED, `${NOT_AVAILABLE}: ${reason}; read the current state, then start a new watch`);
    this.valuesGoneBefore = history.nextPosition;
    this.onComplete();
  }

  private followDisk(): void {
    this.moveTo(this.disk?.position ?? this, this.position);
    this.streams.wake(this);
    this.context.requestFlush();
  }

  private sendEvents(workEnd: number): void {
    const { call, reader, streams } = this;
    const { tree } = this.context;
    const events = new ByteWriter(64);
    let count = 0;
    for (; this.hasWork && streams.work < workEnd; streams.work += 1) {
      const record = streams.recordAt(this.position);
      const { change } = record;
      const type = eventTypeFor(call, change);
      if (type !== null && (call.types.length === 0 || call.types.includes(type)) && mayReceive(tree, reader, change, type)) {
        if (this.needsValuesFromDisk(change, type) && this.readFromDisk()) break;
        const event = record.eventFor(reader, type, call.recursive ? change.path : call.path, this.requestedValues);
        if (event.valueBytes > streams.backlog.responseBytesMax) {
          this.largePosition = this.position;
          break;
        }
        events.presentBytesField(1, event.encoded(true));
        count += 1;
      }
      this.moveTo(change, this.position + 1);
      if (count < EVENTS_PER_RESPONSE && events.byteLength < Math.min(RESPONSE_BYTES_MAX, streams.backlog.responseBytesMax)) continue;
      this.respond(events.take(), count);
      count = 0;
      if (this.isBlocked) return;
    }
    if (!this.hasWork && streams.has(this)) this.onCaughtUp();
    if (count > 0) this.respond(events.view(), count);
  }

  private sendMirror(mirror: SubtreeMirror, workEnd: number): void {
    const { streams } = this;
    while (this.hasWork && streams.work < workEnd && !this.isBlocked) {
      streams.work += mirror.advance(streams.recordAt, workEnd - streams.work, streams.backlog.responseBytesMax);
      if (mirror.isRefused && !this.authorize()) return;
      if (mirror.hasNews) this.respond(undefined, mirror.eventCount);
    }
  }

  /** Returns true if memory lacks a value for the event of the stream's next change, as it does for the changes in a snapshot. */
  private needsValuesFromDisk(change: ChangeRecord, type: EventTypeNumber): boolean {
    const { position, requestedValues } = this;
    const { tree } = this.context;
    if (requestedValues === 0 || position < this.valuesGoneBefore || tree.valuesAt(position) !== null) return false;
    // A replica that is configured to keep no values must not run a query for every live event.
    if (position >= this.liveFrom && tree.valuesAt(tree.history.nextPosition - 1) === null) return false;
    return lacksValues(eventDetails(tree, position, change, type, requestedValues));
  }

  private respond(events?: Uint8Array, count = 0): void {
    const { zxid, ordinal, streams } = this;
    const writer = new ByteWriter((events?.length ?? 0) + 64);
    if (events !== undefined) writer.append(events);
    writer.integerField(2, ordinal === END_OF_ZXID ? zxid : zxid - 1);
    if (this.mirror === null) writer.bytesField(3, encodeCursor(zxid, ordinal));
    else this.mirror.writeResponse(writer);
    this.sentMs = this.context.nowMs();
    this.sentZxid = zxid;
    this.sentPolicy = this.context.tree.callers.policy;
    streams.work += writer.byteLength / BYTES_PER_WORK;
    this.sink.send(writer.take());
    streams.backlog.onSent(this.sink, this.sentMs);
    if (count > 0) this.context.host.observe.watchEvents(count);
  }

  fail(code: number, message: string, retryAfterMs?: number): void {
    this.streams.remove(this);
    this.streams.backlog.onEnded(this.sink, this.context.nowMs());
    this.sink.end(code, withRemedy(code, message), retryAfterMs);
  }
}

/** Returns the time of the next check of a condition that has not held since `sinceMs`. Checks become rarer the longer it lasts. */
function retryMs(sinceMs: number, nowMs: number): number {
  return nowMs + Math.min(RETRY_MS_MAX, Math.max(SLOT_MS, (nowMs - sinceMs) / 4));
}
