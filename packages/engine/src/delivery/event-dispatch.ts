import { EventType, WatchTable, type ChangeRecord, type EventTypeNumber } from '@grove/tree';
import { END_OF_ZXID, encodeCursor } from '@grove/wire';
import { POLICY_PATH } from '@grove/access-policy';
import type { SessionWatcher } from '../connections/session-watcher';
import type { Context } from '../context';
import { SharedEvents } from '../watches/encoded-events';
import { changesReadAccess, isVisible, mayReceive } from '../watches/event-visibility';

/** Per-tick limits on changes examined, events sent and bytes sent. */
export const CHANGES_PER_TICK = 2_000;
export const EVENTS_PER_TICK = 2_000;
const BYTES_PER_TICK = 4 * 1024 * 1024;
/** Time limit for delivering events in one tick, and how often the clock is read to check that limit. */
const DISPATCH_MS_PER_TICK = 8;
const EVENTS_PER_CLOCK_CHECK = 64;
/**
 * If an entry with several changes can produce at most this many events, its events are delivered in one tick and need no resume cursors.
 */
const UNSPLIT_EVENTS_MAX = 100;

/** Creates the table of the watches that this replica's sessions have set. */
export function createWatchTable(context: Context): WatchTable<SessionWatcher> {
  return new WatchTable(
    () => context.values.activate(),
    () => context.commits.onWatch(),
    (connection, path, type) => isVisible(context.tree, connection.reader, path, type === EventType.dataChanged),
  );
}

/**
 * Delivers watch events to the sessions on this replica, in the order of the change history.
 *
 * READ permission is checked against the ACL at the time of the change: the znode's own ACL, or the parent's for a child event. As in
 * ZooKeeper, a one-shot watch is consumed even if its event is suppressed. A change to the access policy or an ACL can hide events, so
 * watchers whose READ permission changes receive a bookmark (a progress notification) with `access_changed` set.
 *
 * An entry with many events is delivered over several ticks. During that time (`isPending`), no entry is applied and no session is
 * answered, so no client sees the entry before its events (P6). If the entry has several changes, each event carries a cursor for resuming
 * within the zxid (P7), and a bookmark marks the end of the zxid. Events are never queued: only a position in the history and the current
 * change's watchers are stored.
 */
export class EventDispatch {
  /** True while some events of the last entry have not been sent. */
  isPending = false;
  /**
   * The position in the change history of the next change to deliver. The `change` field holds the previous change until all watchers of
   * that change have been notified.
   */
  private position = this.context.tree.history.nextPosition;
  private change: ChangeRecord | null = null;
  /** The encoded events of `change`. Null outside `dispatch`. */
  private shared: SharedEvents | null = null;
  /** True if the current entry's events carry cursors and may span several ticks. */
  private inParts = false;
  /** True if the current entry must be delivered in one tick, because it has several changes and no cursors. */
  private isUnsplittable = false;
  private readonly awaitingBookmark = new Set<SessionWatcher>();
  /**
   * The connections that must be notified that an ACL or the access policy has changed. They are notified in the bookmark (progress
   * notification) that follows this entry's events.
   */
  private readonly accessChanged = new Set<SessionWatcher>();
  private eventsLeft = 0;
  private bytesLeft = 0;
  private tickStartMs = 0;
  private eventsSent = 0;

  constructor(private readonly context: Context) {}

  /** Drops pending events after the state is replaced. */
  restart(): void {
    this.position = this.context.tree.history.nextPosition;
    this.isPending = false;
    this.change = null;
    this.context.watches.cancelDelivery();
    this.awaitingBookmark.clear();
    this.accessChanged.clear();
  }

  /** The zxid up to which all events have been sent. */
  get deliveredZxid(): number {
    const { appliedZxid } = this.context.tree;
    return this.isPending ? appliedZxid - 1 : appliedZxid;
  }

  /** Delivers as many events as one tick allows. Returns false, and sets `isPending`, if some events remain. */
  dispatch(): boolean {
    const { history } = this.context.tree;
    const next = history.nextPosition;
    if (!this.isPending) {
      if (this.context.watches.size > 0 && this.position < history.oldestPosition) {
        // One entry made more changes than the change history holds, so some events are lost. Report this so that clients do not assume
        // that they received every event.
        this.context.sessions.endAll(
          'watch events were lost because the change history was compacted: reattach the session and set its watches again',
        );
      }
      this.position = this.context.watches.size === 0 ? next : Math.max(this.position, history.oldestPosition);
      if (this.position === next) return true;
      const changes = next - this.position;
      this.inParts = changes > 1 && (changes * this.context.watches.watchers > UNSPLIT_EVENTS_MAX || this.hasLargeValues(next));
      this.isUnsplittable = changes > 1 && !this.inParts;
    }
    this.isPending = !this.deliverUpTo(next);
    this.shared = null;
    if (this.eventsSent > 0) this.context.host.observe.watchEvents(this.eventsSent);
    this.eventsSent = 0;
    return !this.isPending;
  }

  /** Returns true if the values of the changes before position `next`, sent to every watcher, would exceed the byte limit of a tick. */
  private hasLargeValues(next: number): boolean {
    const { tree } = this.context;
    let bytes = 0;
    for (let position = this.position; position < next; position += 1) {
      const values = tree.valuesAt(position);
      bytes += (values?.data?.length ?? 0) + (values?.previousData?.length ?? 0);
    }
    return bytes * this.context.watches.watchers > BYTES_PER_TICK;
  }

  /** Returns false if delivery must continue in the next tick. */
  private deliverUpTo(next: number): boolean {
    this.eventsLeft = EVENTS_PER_TICK;
    this.bytesLeft = BYTES_PER_TICK;
    this.tickStartMs = this.context.nowMs();
    if (this.change !== null) {
      if (!this.context.watches.resumeDelivery(this.deliver, this.isSpent)) return false;
      this.change = null;
    }
    const { history } = this.context.tree;
    const end = Math.min(next, this.position + CHANGES_PER_TICK);
    // Stop early if no watches remain. This is safe because no watch can be set until delivery finishes.
    while (this.position < end && this.context.watches.size > 0) {
      if (this.isSpent()) return false;
      this.change = history.at(this.position);
      this.shared = null;
      this.position += 1;
      if (this.change.kind === 'aclChanged' || this.change.path === POLICY_PATH) this.noteAccessChange(this.change);
      if (!this.context.watches.onChange(this.change, this.deliver, this.isSpent)) return false;
      this.change = null;
    }
    if (this.context.watches.size === 0) this.position = next;
    return this.position === next && this.closeZxid();
  }

  private noteAccessChange(change: ChangeRecord): void {
    const { tree, watches } = this.context;
    for (const connection of change.path === POLICY_PATH ? watches.allWatchers() : watches.watchersOf(change.path)) {
      if (!changesReadAccess(tree, connection.reader, change)) continue;
      this.accessChanged.add(connection);
      this.awaitingBookmark.add(connection);
    }
  }

  private readonly deliver = (connection: SessionWatcher, type: EventTypeNumber, path: string, requestedValues: number): void => {
    const { change } = this;
    if (change === null) return;
    const { tree } = this.context;
    // A suppressed event also counts against the budget.
    this.eventsLeft -= 1;
    if (!mayReceive(tree, connection.reader, change, type)) return;
    this.shared ??= new SharedEvents(tree, this.position - 1, change);
    const event = this.shared.eventFor(connection.reader, type, path, requestedValues);
    this.bytesLeft -= event.valueBytes + path.length;
    connection.event(event, this.inParts);
    if (this.inParts) this.awaitingBookmark.add(connection);
    this.eventsSent += 1;
  };

  private readonly isSpent = (): boolean => {
    if (this.isUnsplittable) return false;
    if (this.eventsLeft <= 0 || this.bytesLeft <= 0) return true;
    return this.eventsLeft % EVENTS_PER_CLOCK_CHECK === 0 && this.context.nowMs() - this.tickStartMs > DISPATCH_MS_PER_TICK;
  };

  private closeZxid(): boolean {
    if (this.awaitingBookmark.size === 0) return true;
    const { appliedZxid } = this.context.tree;
    const cursor = encodeCursor(appliedZxid, END_OF_ZXID);
    for (const connection of this.awaitingBookmark) {
      if (this.isSpent()) return false;
      this.awaitingBookmark.delete(connection);
      connection.bookmark(appliedZxid, cursor, this.accessChanged.delete(connection));
      this.eventsLeft -= 1;
    }
    return true;
  }
}
