import { requestedValuesOf, type ReadCaller } from '@grove/tree';
import { END_OF_ZXID, ErrorCode, OperationField, decodeWatchResponse, type RequestView, type SessionResponseBuilder } from '@grove/wire';
import type { Context } from '../context';
import type { ChangePosition, MissedEventsPort, MissedWatch } from '../ports';
import type { WaitingReader } from '../reads/read-budget';
import {
  DiskReplay,
  eventsField,
  firstMissedZxid,
  isInMemory,
  isInMemoryWithValues,
  isOnDisk,
  type ReplayClient,
} from '../watches/disk-replay';
import { MemoryReplay, hasFewValuesAfter } from '../watches/memory-replay';
import type { AlreadyReplayed } from '../watches/missed-changes';
import { isPersistent, positionOf } from '../watches/watch-rearm';
import { decodeSetWatches, type SetWatches, type WatchToSet } from '../watches/watch-requests';
import type { ClientBacklog } from './client-backlog';
import { HeldEvents } from './held-events';
import { HeldRequests } from './held-requests';
import type { RequestQueue } from './request-queue';
import type { SessionConnection } from './session-connection';

/**
 * The session's other requests wait for the replay, so the disk is abandoned after this long without progress. The replay then continues
 * from memory, or its setWatches requests fail with COMPACTED.
 */
const STALLED_MS_MAX = 60_000;

/** The parts of a connection that a replay uses. */
export interface ReplayDeps {
  readonly context: Context;
  readonly connection: SessionConnection;
  readonly queue: RequestQueue;
  readonly builder: SessionResponseBuilder;
  readonly backlog: ClientBacklog;
  /** Called before the held requests are passed back to the connection, with the IDs of the requests whose events were replayed. */
  onFinished(requestIds: ReadonlySet<number>, replayed: AlreadyReplayed): void;
}

/**
 * Replays the missed events of a session's persistent watches at the pace of its client, from disk or from memory. Its setWatches requests
 * are then executed as usual from the position that was reached. Entries are applied meanwhile. Those requests and all later ones are held,
 * and writes are not forwarded, so no response can overtake an event (P6).
 *
 * Consecutive setWatches requests with the same position share one replay, which reports each event once.
 */
export class SessionReplay implements ReplayClient, WaitingReader {
  /** `reading` while a read of the disk is under way, and `between` before, between and after such reads. */
  private phase: 'between' | 'reading' | 'finished' = 'between';
  /** All events up to this position have been sent. */
  private position: ChangePosition;
  /** Null if there is no disk history, or after it has failed. */
  private disk: DiskReplay | null;
  private readonly memory = new MemoryReplay();
  private readonly held: HeldRequests;
  private readonly requestIds = new Set<number>();
  private readonly watches: WatchToSet[] = [];
  /** The paths of the one-shot watches in the same requests. A replayed event consumes such a watch. */
  private readonly oneShotPaths = new Set<string>();
  private readonly own = new Set<string>();
  private readonly below = new Set<string>();
  /** True while a further setWatches request can share this replay. */
  private isJoinable = true;
  private live: HeldEvents | null = null;
  private deadlineMs: number;
  private holdsApply = false;

  private constructor(
    private readonly deps: ReplayDeps,
    private readonly port: MissedEventsPort | undefined,
    private readonly from: ChangePosition,
  ) {
    this.position = from;
    this.disk = port === undefined ? null : new DiskReplay(port, deps.context, this, from);
    this.held = new HeldRequests(deps.context);
    this.deadlineMs = deps.context.nowMs() + STALLED_MS_MAX;
  }

  /**
   * Returns a replay if only the disk has the events or values that this setWatches request has missed, or if there are too many values to
   * send at once. Pass the request to `hold` next.
   */
  static ifNeeded(deps: ReplayDeps, frame: Uint8Array, view: RequestView): SessionReplay | null {
    const { context } = deps;
    const { tree, ports } = context;
    const request = decodeSetWatches(frame.subarray(view.operationStart, view.operationEnd));
    const position = request === null ? null : positionOf(request);
    if (request === null || position === null) return null;
    const port = ports.missedEvents;
    const hasValues = request.paths.some(needsValues);
    const isComplete = hasValues ? isInMemoryWithValues(tree, position) : isInMemory(tree.history, position);
    const needsDisk = !isComplete && isOnDisk(port, position);
    if (!needsDisk && (!hasValues || !isInMemory(tree.history, position) || hasFewValuesAfter(tree, position))) return null;
    if (!isReplayable(context, request, context.watches.countOf(deps.connection))) return null;
    return new SessionReplay(deps, port, position);
  }

  get reader(): ReadCaller {
    return this.deps.connection.reader;
  }

  /** The zxid up to which all events have been sent. */
  get deliveredZxid(): number {
    return firstMissedZxid(this.position) - 1;
  }

  /** Holds a request until the replay has finished. */
  hold(frame: Uint8Array, request: RequestView): void {
    if (!this.held.push(frame, request)) {
      this.deps.connection.end(ErrorCode.THROTTLEDOP, 'too many requests are waiting for missed watch events to be replayed');
      return;
    }
    this.isJoinable &&= request.operationField === OperationField.setWatches;
    if (this.isJoinable) this.join(request.id, decodeSetWatches(frame.subarray(request.operationStart, request.operationEnd)));
  }

  private join(id: number, request: SetWatches | null): void {
    const position = request === null ? null : positionOf(request);
    if (request === null || position?.zxid !== this.from.zxid || position.ordinal !== this.from.ordinal) return;
    if (!isReplayable(this.deps.context, request, this.watches.length)) return;
    this.requestIds.add(id);
    for (const watch of request.paths) {
      if (isPersistent(watch)) {
        this.watches.push(watch);
        this.memory.add(watch);
      } else this.oneShotPaths.add(watch.path);
    }
    if (this.phase === 'reading') this.disk?.start();
    else this.wake();
  }

  /** Continues at the end of this tick. */
  wake(): void {
    this.deps.context.readBudget.wait(this);
  }

  /** Called after the connection has produced output. */
  onOutput(): void {
    if (this.phase === 'between' && this.deps.queue.length === 0) this.wake();
  }

  /** Called periodically. */
  checkProgress(nowMs: number): void {
    if (nowMs > this.deadlineMs && this.phase === 'reading') this.onUnavailable();
  }

  get identity(): string {
    return this.deps.connection.identity;
  }

  drain(): void {
    const { context, queue, backlog, builder } = this.deps;
    // The replay first waits for the responses to earlier requests, because they may change the session's identities.
    if (this.phase === 'finished' || queue.length > 0) return;
    if (backlog.isFull(builder.byteLength)) this.releaseApply();
    else if (this.phase === 'reading') this.disk?.proceed();
    else if (!context.events.isPending) this.advance();
    else {
      // The held events must end with a complete entry, so keep the next entry from being applied.
      if (!this.holdsApply) context.apply.hold(this);
      this.holdsApply = true;
      this.wake();
    }
  }

  onRead(): readonly MissedWatch[] {
    this.live?.release();
    this.live = new HeldEvents(this.deps.context, this.deps.connection, this.watches);
    return this.watches.map(({ kind, path, options }) => ({
      path,
      recursive: kind === 'persistentRecursive',
      ...(options ?? { types: 0, withData: false, withPreviousData: false }),
    }));
  }

  onEvents(events: readonly Uint8Array[]): void {
    this.moveTo(this.disk?.position ?? this.position);
    this.send(events);
    this.wake();
  }

  onComplete(): void {
    this.moveTo(this.disk?.position ?? this.position);
    this.phase = 'between';
    this.wake();
  }

  onUnavailable(): void {
    this.isJoinable = false;
    this.disk?.cancel();
    this.disk = null;
    this.live?.release();
    this.phase = 'between';
    this.wake();
  }

  private moveTo(position: ChangePosition): void {
    if (position.zxid !== this.position.zxid || position.ordinal !== this.position.ordinal)
      this.deadlineMs = this.deps.context.nowMs() + STALLED_MS_MAX;
    this.isJoinable = false;
    this.position = position;
  }

  /** Sends the held events. Then reads from disk, sends a page from memory, or hands over, whichever the position requires. */
  private advance(): void {
    const { context, connection, backlog, builder } = this.deps;
    const { tree } = context;
    const frames = this.live?.take() ?? null;
    if (frames !== null) {
      for (const events of frames) this.send(events);
      this.moveTo({ zxid: tree.appliedZxid, ordinal: END_OF_ZXID });
    }
    this.releaseApply();
    // A full backlog would delay the setWatches requests, and their position could leave the in-memory history meanwhile.
    if (!connection.isServed || backlog.isFull(builder.byteLength)) return;
    const { position, disk } = this;
    const hasValues = this.watches.some(needsValues);
    const hasEvents = isInMemory(tree.history, position);
    if (disk !== null && !(hasValues ? isInMemoryWithValues(tree, position) : hasEvents) && isOnDisk(this.port, position)) {
      this.phase = 'reading';
      this.deadlineMs = context.nowMs() + STALLED_MS_MAX;
      disk.position = position;
      disk.start();
    } else if (hasValues && hasEvents && !hasFewValuesAfter(tree, position)) {
      const page = this.memory.page(tree, connection.reader, position, context.readBudget);
      this.moveTo(page.position);
      this.send(page.events);
      this.wake();
    } else {
      const held = this.held.take();
      this.abort();
      this.deps.onFinished(this.requestIds, { position, own: this.own, below: this.below });
      for (const { frame, request } of held) connection.takeRequest(frame, request);
    }
  }

  /** Sends events in one frame. */
  private send(events: readonly Uint8Array[]): void {
    const { builder, connection } = this.deps;
    if (events.length === 0 || !connection.isServed) return;
    for (const event of events) builder.encodedEvent(event);
    connection.sendBuffered();
    if (this.oneShotPaths.size === 0) return;
    for (const { type, path } of decodeWatchResponse(eventsField(events))?.events ?? []) {
      if (!this.oneShotPaths.has(path)) continue;
      if (type !== 'childrenChanged') this.own.add(path);
      if (type === 'childrenChanged' || type === 'deleted') this.below.add(path);
    }
  }

  /** Cancels the replay and frees its memory. */
  abort(): void {
    const { context } = this.deps;
    this.phase = 'finished';
    this.disk?.cancel();
    this.live?.release();
    this.releaseApply();
    context.readBudget.forget(this);
    this.held.take();
  }

  private releaseApply(): void {
    if (this.holdsApply) this.deps.context.writes.releaseApply(this);
    this.holdsApply = false;
  }
}

function needsValues({ options }: WatchToSet): boolean {
  return requestedValuesOf(options) !== 0;
}

/**
 * Returns true if the request has persistent watches and is valid. ZooKeeper clients are excluded, because they do not expect missed
 * events and keep their watches in any case.
 */
function isReplayable(context: Context, request: SetWatches, otherWatches: number): boolean {
  const { paths } = request;
  if (request.asZooKeeper === true || otherWatches + paths.length > context.options.maxWatchesPerSession) return false;
  return paths.some(isPersistent) && paths.every(({ path }) => context.tree.isValidPath(path));
}
