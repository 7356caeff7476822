import { RequestedValues, textBytes } from '@grove/tree';
import type { ChangeRecord, ReadCaller, Tree } from '@grove/tree';
import { CauseMessage, ByteWriter, END_OF_ZXID, ErrorCode, decodeCursor, encodeCursor, withRemedy } from '@grove/wire';
import { sha256 } from '@noble/hashes/sha2';
import type { WatchCall, WatchSink } from '../api';
import { SUPER_IDENTITY, type CallerResult } from '../authentication/caller';
import type { Context } from '../context';
import { identityName, withSessionIdentities } from '../fairness/identity-name';
import type { MissedWatch } from '../ports';
import { FRESH_WAIT_MS, NOT_FRESH, RETRY_AFTER_MS } from '../reads/lease';
import { replay } from './change-events';
import type { Emit } from './change-events';
import { DiskReplay, eventsField, isInMemory, isOnDisk, isOnOwnDisk } from './disk-replay';
import type { ReplayClient } from './disk-replay';
import { SharedEvents } from './encoded-events';
import { lacksValues } from './event-details';
import { isVisible, mayReceive } from './event-visibility';
import { decodeMirrorCursor } from './mirror-cursor';
import { EVENTS_PER_RESPONSE, RESPONSE_BYTES_MAX } from './replay-limits';
import { StreamBacklog } from './stream-backlog';
import { SubtreeMirror } from './subtree-mirror';
import type { RecordAt } from './subtree-mirror';

/** Maximum history records examined per tick across all streams, and the minimum number examined for each stream that is served. */
const RECORDS_PER_TURN = 20_000;
const RECORDS_PER_STREAM_MIN = 500;
/** No further stream is served in a tick after this many bytes were sent. */
const BYTES_PER_TURN = 4 * 1024 * 1024;
/** A stream is paused while its unread responses exceed this size. */
const BACKLOG_BYTES_MAX = 1024 * 1024;
/**
 * Interval between bookmarks (responses that only report progress) while the state is changing but none of the changes match the stream.
 */
const PROGRESS_EVERY_MS = 1000;
/**
 * Maximum interval between responses, even if the state is unchanged. Regular responses let clients distinguish an idle replica from a hung
 * one, and keep proxies with idle timeouts (often 30 to 60 s) from closing the stream.
 */
const BOOKMARK_INTERVAL_MS = { byDefault: 5_000, min: 500, max: 60_000 };
/** Maximum number of bookmarks (responses that only report progress) per tick, because thousands of streams may be due at once. */
const BOOKMARKS_PER_TURN = 500;

const NOT_AVAILABLE = 'the requested events are no longer available';
const START_AGAIN = 'read the current state, then start a new watch';

/** Estimated memory overhead of a stream, including the front end's objects. */
const STREAM_BYTES = 2 * 1024;

interface Stream {
  /** Bytes charged to the watch budget. */
  readonly bytes: number;
  readonly call: WatchCall;
  readonly sink: WatchSink;
  readonly authResult: CallerResult;
  readonly reader: ReadCaller;
  /** The identity to which the stream is charged. */
  readonly identity: string;
  /** The values that the stream's events must include, as a bit set of `RequestedValues`. */
  readonly requestedValues: number;
  /** The next history position to examine, or -1 until the stream has started. */
  position: number;
  /** Set while the stream reads from disk, because memory lacks its changes or their values. It then does not use `position`. */
  disk: DiskReplay | null;
  /** Set after a stream with `initialState` has started. It chooses the stream's events, and never reads from disk. */
  mirror: SubtreeMirror | null;
  /** A read from disk has failed for the changes before this history position, so their missing values are marked absent. */
  valuesGoneBefore: number;
  /** The history position of the first change after the stream has started. */
  liveFrom: number;
  /** The zxid and ordinal of the last change examined. */
  zxid: number;
  ordinal: number;
  lastSentMs: number;
  sentZxid: number;
  readonly bookmarkIntervalMs: number;
}

/**
 * Implements the Watch RPC. Each stream tracks its position in the change history, so no event is lost or duplicated (P7). A slow stream
 * uses no extra memory: it falls behind. Once its position is dropped from the in-memory history, it continues from the disk history, or
 * ends with COMPACTED if no replica's history reaches back.
 */
export class WatchStreams {
  private readonly streams = new Set<Stream>();
  private readonly streamsByIdentity = new Map<string, number>();
  /** No stream has work before this time, unless the state advances past `idleZxid`. */
  private idleUntilMs = 0;
  private idleZxid = -1;

  /** Memory used by the open streams in bytes, not counting their unread responses. */
  bytes = 0;
  private readonly backlog = new StreamBacklog(this.context.options.maxBacklogBytes);
  private bytesInTurn = 0;

  constructor(private readonly context: Context) {}

  get unreadBytes(): number {
    return this.backlog.bytes;
  }

  get size(): number {
    return this.streams.size;
  }

  open(request: WatchCall, sink: WatchSink): { cancel(): void } {
    const call = detached(request);
    let stream: Stream | null = null;
    let isCancelled = false;
    const onResult = (authResult: CallerResult): void => {
      if (!isCancelled) stream = this.add(call, sink, authResult);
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

  private add(call: WatchCall, sink: WatchSink, authResult: CallerResult): Stream {
    const nowMs = this.context.nowMs();
    const requestedValues =
      (call.withData === true ? RequestedValues.data : 0) | (call.withPreviousData === true ? RequestedValues.previousData : 0);
    const reader = { sessionId: call.sessionId ?? 0, identities: authResult.ok ? authResult.identities : [] };
    // Without the secret, a caller could use up the limits of another session's identity.
    const identities = this.hasSessionSecret(call) ? withSessionIdentities(this.context.tree, reader) : reader.identities;
    const stream: Stream = {
      bytes: STREAM_BYTES + textBytes(call.path) + call.startCursor.length + (call.sessionSecret?.length ?? 0),
      call,
      sink,
      authResult,
      reader,
      identity: identityName(identities) || identityName(call.opener?.identities ?? []),
      requestedValues,
      position: -1,
      disk: null,
      mirror: null,
      valuesGoneBefore: 0,
      liveFrom: 0,
      zxid: 0,
      ordinal: 0,
      lastSentMs: nowMs,
      sentZxid: -1,
      bookmarkIntervalMs: bookmarkIntervalMs(call.bookmarkIntervalMs ?? 0),
    };
    const ownStreams = this.streamsByIdentity.get(stream.identity) ?? 0;
    if (!this.context.watchBudget.admits(stream.bytes, ownStreams, stream.identity)) {
      this.fail(stream, ErrorCode.THROTTLEDOP, this.context.watchBudget.refusal);
      return stream;
    }
    const overRate = this.context.fairness.rateRefusal(identities);
    if (overRate !== null) {
      this.fail(stream, ErrorCode.THROTTLEDOP, overRate, RETRY_AFTER_MS);
      return stream;
    }
    this.streams.add(stream);
    this.streamsByIdentity.set(stream.identity, ownStreams + 1);
    this.bytes += stream.bytes;
    this.idleUntilMs = 0;
    if (requestedValues !== 0 || call.initialState === true) this.context.values.activate();
    this.context.commits.onWatch();
    // A session just created on another replica may not be known here yet.
    const { sessionId = 0, allowReadOnly = false } = call;
    const knowsSession = sessionId === 0 || this.context.tree.session(sessionId) !== undefined;
    const fault = faultOf(call, this.context.tree);
    if (fault !== null) this.fail(stream, ErrorCode.BADARGUMENTS, fault);
    else {
      const requiredZxid = requiredZxidOf(call);
      // If the call has a session but no zxid or cursor, catch up first: the session may have seen newer state on another replica (P4).
      const isSeen = sessionId === 0 || requiredZxid > 0;
      if (
        requiredZxid <= this.context.tree.appliedZxid &&
        knowsSession &&
        call.linearizable !== true &&
        (this.context.lease.allowsLocalReads() ? isSeen : allowReadOnly)
      ) {
        this.start(stream, nowMs);
      } else {
        this.context.barrier.linearizable({
          onBarrier: () => {
            if (this.streams.has(stream) && stream.position < 0) this.start(stream, nowMs);
          },
          isGone: () => !this.streams.has(stream),
        });
      }
    }
    return stream;
  }

  /**
   * Authorizes the stream. If the caller is not allowed to see the path, ends the stream and returns false. Keeping the stream open without
   * events would wrongly suggest that nothing had changed (P7).
   */
  private authorize(stream: Stream): boolean {
    const { authenticator } = this.context;
    const { call, authResult, reader } = stream;
    const refusal = authResult.ok ? authenticator.refusalOf(reader) : null;
    if (!authResult.ok) this.fail(stream, authResult.code, authResult.message);
    else if (refusal !== null) this.fail(stream, ErrorCode.AUTHFAILED, refusal);
    else if (isVisible(this.context.tree, reader, call.path, false) && stream.mirror?.isRefused !== true) return true;
    else {
      authenticator.record('watch', reader, ErrorCode.NOAUTH, call.path);
      this.fail(stream, ErrorCode.NOAUTH, '');
    }
    return false;
  }

  private hasSessionSecret({ sessionId = 0, sessionSecret = new Uint8Array(0) }: WatchCall): boolean {
    return sessionId !== 0 && this.context.tree.sessionSecretMatches(sessionId, sha256(sessionSecret));
  }

  private start(stream: Stream, nowMs: number): void {
    const { tree } = this.context;
    const { call } = stream;
    // A mirror whose cursor is ahead of the cluster starts again.
    const requiredZxid = call.initialState === true ? call.minZxid : requiredZxidOf(call);
    if (requiredZxid > tree.appliedZxid) {
      this.fail(stream, ErrorCode.BADARGUMENTS, `the cluster has not reached zxid ${requiredZxid}, from which this watch must start`);
      return;
    }
    if (stream.reader.sessionId !== 0 && !this.hasSessionSecret(stream.call)) {
      this.fail(stream, ErrorCode.SESSIONEXPIRED, 'session not found, or wrong session secret');
      return;
    }
    if (call.initialState === true) stream.mirror = new SubtreeMirror(tree, call, stream.reader, stream);
    if (!this.authorize(stream)) return;
    const cursor = call.startCursor.length === 0 ? null : decodeCursor(call.startCursor);
    stream.liveFrom = tree.history.nextPosition;
    if (stream.mirror !== null) stream.mirror.start();
    else if (cursor === null) {
      stream.zxid = tree.appliedZxid;
      stream.ordinal = END_OF_ZXID;
      stream.position = tree.history.nextPosition;
    } else {
      stream.zxid = cursor.zxid;
      stream.ordinal = cursor.ordinal;
      if (!this.seek(stream)) {
        this.fail(stream, ErrorCode.COMPACTED, `${NOT_AVAILABLE}: the history begins at zxid ${tree.history.firstZxid}; ${START_AGAIN}`);
        return;
      }
    }
    // The first response confirms the cursor, so it waits while it is unknown whether another replica retains it.
    if (stream.disk === null || isOnOwnDisk(this.context.ports.missedEvents, stream)) this.confirm(stream, nowMs);
    this.context.requestFlush();
  }

  /** Sends the first response, which has no events, unless it has been sent. */
  private confirm(stream: Stream, nowMs: number): void {
    if (stream.sentZxid < 0) this.respond(stream, EMPTY_EVENTS, 0, stream.zxid, stream.ordinal, nowMs);
  }

  /** Continues the stream after its cursor, from memory if possible and otherwise from disk. Returns false if neither reaches back. */
  private seek(stream: Stream): boolean {
    const { history } = this.context.tree;
    stream.disk = null;
    const isRecent = isInMemory(history, stream);
    stream.position = isRecent ? history.positionAfter(stream.zxid, stream.ordinal) : 0;
    return isRecent || this.readFromDisk(stream);
  }

  /** Continues the stream after its cursor from disk. Returns false if no disk history can reach back. */
  private readFromDisk(stream: Stream): boolean {
    const port = this.context.ports.missedEvents;
    const cursor = { zxid: stream.zxid, ordinal: stream.ordinal };
    if (!isOnDisk(port, cursor)) return false;
    stream.disk = new DiskReplay(port, this.context, this.replayClient(stream), cursor);
    stream.disk.start();
    return true;
  }

  private replayClient(stream: Stream): ReplayClient {
    const followDisk = (): void => {
      stream.zxid = stream.disk?.position.zxid ?? stream.zxid;
      stream.ordinal = stream.disk?.position.ordinal ?? stream.ordinal;
      this.idleUntilMs = 0;
      this.context.requestFlush();
    };
    return {
      reader: stream.reader,
      onRead: () => [missedWatchOf(stream.call)],
      onEvents: (events) => {
        if (!this.authorize(stream)) return;
        this.confirm(stream, this.context.nowMs());
        followDisk();
        if (events.length > 0) this.respond(stream, eventsField(events), events.length, stream.zxid, stream.ordinal, this.context.nowMs());
      },
      onComplete: () => {
        followDisk();
        if (!this.seek(stream)) this.failBehind(stream);
      },
      onUnavailable: (reason) => {
        const { history } = this.context.tree;
        if (!isInMemory(history, stream)) {
          this.fail(stream, ErrorCode.COMPACTED, `${NOT_AVAILABLE}: ${reason}; ${START_AGAIN}`);
          return;
        }
        stream.valuesGoneBefore = history.nextPosition;
        followDisk();
        this.seek(stream);
      },
    };
  }

  private failBehind(stream: Stream): void {
    const { firstZxid } = this.context.tree.history;
    const message = `the watch fell too far behind: the change history begins at zxid ${firstZxid}, but this stream was at zxid ${stream.zxid}`;
    this.fail(stream, ErrorCode.COMPACTED, `${message}; ${START_AGAIN}`);
  }

  /** Advances all streams at the end of a tick. The streams share the decoded history records and the encoded events. */
  flush(nowMs: number): void {
    if (this.backlog.bytes > 0) this.backlog.recount(nowMs);
    if (this.streams.size === 0) return;
    const { tree } = this.context;
    const isFresh = this.context.lease.allowsLocalReads();
    if (isFresh && nowMs < this.idleUntilMs && tree.appliedZxid === this.idleZxid) return;
    const history = tree.history;
    const cache = new Map<number, SharedEvents>();
    const recordAt = (position: number): SharedEvents => {
      let record = cache.get(position);
      if (record === undefined) {
        record = new SharedEvents(tree, position, history.at(position));
        cache.set(position, record);
      }
      return record;
    };
    // All streams share one budget, so that many streams resuming at once cannot block the event loop.
    let budget = RECORDS_PER_TURN;
    this.bytesInTurn = 0;
    let bookmarks = BOOKMARKS_PER_TURN;
    // Wake up regularly, because tokens can expire while the state is unchanged.
    let idleUntilMs = nowMs + PROGRESS_EVERY_MS;
    const served: Stream[] = [];
    for (const stream of this.streams) {
      if (stream.position < 0) {
        if (nowMs - stream.lastSentMs >= FRESH_WAIT_MS) this.onStartTimeout(stream, nowMs);
        idleUntilMs = 0;
        continue;
      }
      if (!this.authorize(stream)) continue;
      if (this.backlog.isStalled(stream.sink, nowMs)) {
        this.fail(stream, ErrorCode.THROTTLEDOP, 'the client is not reading its events: resume from the last cursor');
        continue;
      }
      if (this.isBlocked(stream)) {
        idleUntilMs = 0;
        continue;
      }
      if (stream.disk === null && stream.mirror === null && stream.position < history.oldestPosition && !this.seek(stream)) {
        this.failBehind(stream);
        continue;
      }
      if (stream.disk !== null) stream.disk.proceed();
      else if (stream.position < history.nextPosition || stream.mirror?.hasWork === true) {
        idleUntilMs = 0;
        if (budget <= 0) {
          this.context.requestFlush();
          break;
        }
        const from = stream.position;
        const records = Math.max(RECORDS_PER_STREAM_MIN, budget);
        if (stream.mirror === null) {
          this.advance(stream, tree, recordAt, nowMs, records);
          budget -= stream.position - from;
        } else budget -= this.advanceMirror(stream, stream.mirror, recordAt, nowMs, records);
        if (this.bytesInTurn >= BYTES_PER_TURN) budget = 0;
        served.push(stream);
      } else advanceToApplied(stream, tree);
      let dueMs = bookmarkDueMs(stream);
      // Send a progress bookmark if one is due. If the stream has not advanced, the bookmark tells the client that nothing has changed.
      // Only a caught-up replica may send such a bookmark.
      if (dueMs <= nowMs && bookmarks > 0 && (isFresh || stream.zxid > stream.sentZxid) && this.streams.has(stream)) {
        bookmarks -= 1;
        this.respond(stream, EMPTY_EVENTS, 0, stream.zxid, stream.ordinal, nowMs);
        dueMs = bookmarkDueMs(stream);
      }
      idleUntilMs = Math.min(idleUntilMs, dueMs);
    }
    if (bookmarks === 0) this.context.requestFlush();
    this.idleUntilMs = idleUntilMs;
    this.idleZxid = tree.appliedZxid;
    if (budget > 0) return;
    // Move the served streams to the back, for round-robin fairness.
    for (const stream of served) {
      if (this.streams.delete(stream)) this.streams.add(stream);
    }
  }

  /** Handles a stream that could not start because this replica did not reach the required zxid in time. */
  private onStartTimeout(stream: Stream, nowMs: number): void {
    const { call } = stream;
    if (call.allowReadOnly === true && call.linearizable !== true && requiredZxidOf(call) <= this.context.tree.appliedZxid)
      this.start(stream, nowMs);
    else this.fail(stream, ErrorCode.CONNECTIONLOSS, NOT_FRESH, RETRY_AFTER_MS);
  }

  private advance(stream: Stream, tree: Tree, recordAt: RecordAt, nowMs: number, records: number): void {
    const history = tree.history;
    const until = Math.min(history.nextPosition, stream.position + records);
    // The buffer for encoded events is allocated lazily, because most streams have no events in most ticks.
    let events: ByteWriter | null = null;
    let count = 0;
    for (; stream.position < until; stream.position += 1) {
      const record = recordAt(stream.position);
      const { change } = record;
      if (this.needsValuesFromDisk(stream, tree, change) && this.readFromDisk(stream)) break;
      stream.zxid = change.zxid;
      stream.ordinal = change.ordinal;
      forEachEvent(stream, tree, change, (type, path) => {
        events ??= new ByteWriter(256);
        events.presentBytesField(1, record.eventFor(stream.reader, type, path, stream.requestedValues).encoded(true));
        count += 1;
      });
      const full = takeFull(events, count);
      if (full !== null) {
        this.respond(stream, full, count, change.zxid, change.ordinal, nowMs);
        events = null;
        count = 0;
        if (this.isBlocked(stream)) {
          stream.position += 1;
          return;
        }
      }
    }
    advanceToApplied(stream, tree);
    const unsentEvents = takeUnsentEvents(events);
    if (unsentEvents !== null) this.respond(stream, unsentEvents, count, stream.zxid, stream.ordinal, nowMs);
    if (stream.position < history.nextPosition) this.context.requestFlush();
  }

  /** Sends a mirror's next responses. Returns the work done, in history records. */
  private advanceMirror(stream: Stream, mirror: SubtreeMirror, recordAt: RecordAt, nowMs: number, records: number): number {
    let work = 0;
    while (stream.position < this.context.tree.history.nextPosition || mirror.hasWork) {
      if (this.isBlocked(stream)) break;
      if (work >= records || (work > 0 && this.bytesInTurn >= BYTES_PER_TURN)) {
        this.context.requestFlush();
        break;
      }
      work += mirror.advance(recordAt, records - work);
      if (mirror.isRefused && !this.authorize(stream)) break;
      if (mirror.hasNews) this.respond(stream, EMPTY_EVENTS, mirror.eventCount, stream.zxid, stream.ordinal, nowMs);
    }
    return work;
  }

  /** Returns true if memory lacks a value for an event of the stream's next change, as it does for the changes in a snapshot. */
  private needsValuesFromDisk(stream: Stream, tree: Tree, change: ChangeRecord): boolean {
    const { position, requestedValues } = stream;
    if (requestedValues === 0 || position < stream.valuesGoneBefore || tree.valuesAt(position) !== null) return false;
    // A replica that is configured to keep no values must not run a query for every live event.
    if (position >= stream.liveFrom && tree.valuesAt(tree.history.nextPosition - 1) === null) return false;
    let isLacking = false;
    forEachEvent(stream, tree, change, (type) => {
      isLacking ||= lacksValues(tree, position, change, type, requestedValues);
    });
    return isLacking;
  }

  private respond(stream: Stream, events: Uint8Array, count: number, zxid: number, ordinal: number, nowMs: number): void {
    const writer = new ByteWriter(events.length + 64);
    writer.append(events);
    writer.integerField(2, ordinal === END_OF_ZXID ? zxid : zxid - 1);
    if (stream.mirror === null) writer.bytesField(3, encodeCursor(zxid, ordinal));
    else stream.mirror.writeResponse(writer);
    stream.lastSentMs = nowMs;
    stream.sentZxid = zxid;
    this.bytesInTurn += writer.byteLength;
    stream.sink.send(writer.take());
    this.backlog.onSent(stream.sink, nowMs);
    if (count > 0) this.context.host.observe.watchEvents(count);
  }

  private isBlocked({ sink }: Stream): boolean {
    return sink.backlogBytes() > BACKLOG_BYTES_MAX || !this.backlog.admits(sink);
  }

  private remove(stream: Stream): void {
    stream.disk?.cancel();
    if (!this.streams.delete(stream)) return;
    this.bytes -= stream.bytes;
    const ownStreams = this.streamsByIdentity.get(stream.identity) ?? 0;
    if (ownStreams > 1) this.streamsByIdentity.set(stream.identity, ownStreams - 1);
    else this.streamsByIdentity.delete(stream.identity);
  }

  private fail(stream: Stream, code: number, message: string, retryAfterMs?: number): void {
    this.remove(stream);
    this.backlog.onEnded(stream.sink, this.context.nowMs());
    stream.sink.end(code, withRemedy(code, message), retryAfterMs);
  }

  /** Ends the streams that have a position in the history. Those that wait to start have missed nothing, and mirrors start again. */
  endStarted(code: number, message: string): void {
    for (const stream of [...this.streams]) if (stream.position >= 0 && stream.mirror === null) this.fail(stream, code, message);
  }

  /** Ends the started streams whose clients do not allow stale results. They can resume from their cursors on another replica (P7). */
  endUnlessStaleAllowed(code: number, message: string): void {
    for (const stream of [...this.streams])
      if (stream.position >= 0 && stream.call.allowReadOnly !== true) this.fail(stream, code, message);
  }

  /** Ends all streams, for example on shutdown or after a snapshot is installed. Clients resume from their cursors. */
  endAll(code: number, message: string): void {
    for (const stream of [...this.streams]) this.fail(stream, code, message);
  }
}

const EMPTY_EVENTS = new Uint8Array(0);

/**
 * Returns a copy of the call for the stream to keep. The copy has no credentials, no duplicate event types, and no buffer views that would
 * keep the whole request in memory.
 */
function detached(call: WatchCall): WatchCall {
  const { startCursor, sessionSecret = [], types } = call;
  return {
    ...call,
    credentials: [],
    types: [...new Set(types)],
    startCursor: new Uint8Array(startCursor),
    sessionSecret: Uint8Array.from(sessionSecret),
  };
}

/** Emits the events of a change that the stream has requested and may receive. */
function forEachEvent({ call, reader }: Stream, tree: Tree, change: ChangeRecord, emit: Emit): void {
  replay(call.recursive ? 'persistentRecursive' : 'persistent', call.path, change, (type, path, zxid) => {
    if ((call.types.length === 0 || call.types.includes(type)) && mayReceive(tree, reader, change, type)) emit(type, path, zxid);
  });
}

function missedWatchOf({ path, recursive, types, withData = false, withPreviousData = false }: WatchCall): MissedWatch {
  return { path, recursive, types: types.reduce((mask, type) => mask | (1 << type), 0), withData, withPreviousData };
}

/** Returns the newest zxid that the client has seen. The stream must not start from an older state. */
function requiredZxidOf(call: WatchCall): number {
  return Math.max(call.minZxid, cursorZxidOf(call) ?? 0);
}

/** Returns the newest zxid that the start cursor reflects, or undefined if there is no valid cursor. */
function cursorZxidOf({ startCursor, initialState }: WatchCall): number | undefined {
  return initialState === true ? decodeMirrorCursor(startCursor)?.newestZxid : decodeCursor(startCursor)?.zxid;
}

/** Returns the reason why a call is invalid, or null. */
function faultOf(call: WatchCall, tree: Tree): string | null {
  const { initialState = false, maxDepth = 0 } = call;
  if (!tree.isValidPath(call.path)) return CauseMessage.INVALID_PATH;
  if (call.startCursor.length > 0 && cursorZxidOf(call) === undefined) return 'the start cursor of the watch is not valid';
  if (initialState && (call.types.length > 0 || call.withPreviousData === true))
    return 'initial_state cannot be combined with types or with_previous_data';
  if (maxDepth < 0 || (maxDepth > 0 && !(initialState && call.recursive)))
    return 'max_depth must not be negative, and requires initial_state and recursive';
  return null;
}

/** Advances the stream's cursor to the applied zxid if the stream has examined every change. */
function advanceToApplied(stream: Stream, tree: Tree): void {
  if (stream.position !== tree.history.nextPosition || tree.appliedZxid < stream.zxid) return;
  stream.zxid = tree.appliedZxid;
  stream.ordinal = END_OF_ZXID;
}

/** Returns the maximum interval between two responses of a stream, given the interval that the client requested. */
export function bookmarkIntervalMs(requestedMs: number): number {
  const { byDefault, min, max } = BOOKMARK_INTERVAL_MS;
  return requestedMs <= 0 ? byDefault : Math.min(max, Math.max(min, requestedMs));
}

/** Returns the time when the stream's next bookmark (a response that only reports progress) is due. */
function bookmarkDueMs(stream: Stream): number {
  const { lastSentMs, bookmarkIntervalMs: intervalMs } = stream;
  return lastSentMs + (stream.zxid > stream.sentZxid ? Math.min(PROGRESS_EVERY_MS, intervalMs) : intervalMs);
}

/**
 * Returns the encoded events if they fill a response, otherwise null. This is a separate function because TypeScript wrongly narrows the
 * caller's `events` variable to null.
 */
function takeFull(events: ByteWriter | null, count: number): Uint8Array | null {
  return events !== null && (count >= EVENTS_PER_RESPONSE || events.byteLength >= RESPONSE_BYTES_MAX) ? events.take() : null;
}

function takeUnsentEvents(events: ByteWriter | null): Uint8Array | null {
  return events === null ? null : events.take();
}
