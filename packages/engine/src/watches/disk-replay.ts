import type { HistoryView, ReadCaller, Tree } from '@grove/tree';
import { ByteWriter, END_OF_ZXID, ErrorCode } from '@grove/wire';
import { QueryPermissions } from '../authentication/query-permissions';
import type { Context } from '../context';
import { identityName, withSessionIdentities } from '../fairness/identity-name';
import type { ChangePosition, MissedEventsEnd, MissedEventsPort, MissedEventsRead, MissedWatch } from '../ports';

/** The number of reads in a row that may fail for a temporary reason, such as a crash of the process that runs them. */
const FAILURES_MAX = 3;

/** Returns the zxid of the oldest change that a watch at this position has not seen. */
export function firstMissedZxid({ zxid, ordinal }: ChangePosition): number {
  return ordinal === END_OF_ZXID ? zxid + 1 : zxid;
}

/** Returns true if the in-memory history has every change after this position. */
export function isInMemory(history: HistoryView, position: ChangePosition): boolean {
  return firstMissedZxid(position) >= history.firstZxid;
}

/** Returns true if the in-memory history has every change after this position, and their values. Values are dropped oldest first. */
export function isInMemoryWithValues(tree: Tree, position: ChangePosition): boolean {
  const { history } = tree;
  if (!isInMemory(history, position)) return false;
  const first = history.positionAfter(position.zxid, position.ordinal);
  return first === history.nextPosition || tree.valuesAt(first) !== null;
}

/** Returns true if this replica's disk history has every change after this position. */
export function isOnOwnDisk(port: MissedEventsPort | undefined, position: ChangePosition): boolean {
  return port?.retains(firstMissedZxid(position) - 1) === true;
}

/** Returns true if this replica's disk history has every change after this position, or if another replica's may have them. */
export function isOnDisk(port: MissedEventsPort | undefined, position: ChangePosition): port is MissedEventsPort {
  return isOnOwnDisk(port, position) || port?.peerMayRetain?.(firstMissedZxid(position) - 1) === true;
}

/** Encodes events as the `events` field of a WatchResponse. */
export function eventsField(events: readonly Uint8Array[]): Uint8Array {
  const writer = new ByteWriter(events.reduce((bytes, event) => bytes + event.length + 8, 0));
  for (const event of events) writer.presentBytesField(1, event);
  return writer.take();
}

/** The client for which a `DiskReplay` reads. */
export interface ReplayClient {
  readonly reader: ReadCaller;
  /** Called before each read, which ends at the current state. Returns the watches to read for. */
  onRead(): readonly MissedWatch[];
  /** Passes the next events, which may be none. The replay then pauses until `proceed` is called. */
  onEvents(events: readonly Uint8Array[]): void;
  /** Called after the events up to the state of the last `onRead`. */
  onComplete(): void;
  /** Called if the events after the replay's position cannot be read. */
  onUnavailable(reason: string): void;
}

/**
 * Reads the events that a client has missed from the disk history, while the replica keeps applying entries. `position` covers exactly
 * the events that were passed to the client, and an interrupted read restarts there, so no event is lost or duplicated (P7).
 */
export class DiskReplay {
  private read: MissedEventsRead | null = null;
  private isPaused = false;
  private failures = 0;

  constructor(
    private readonly port: MissedEventsPort,
    private readonly context: Context,
    private readonly client: ReplayClient,
    public position: ChangePosition,
  ) {}

  /** Queues a read from `position`, and cancels any earlier read. */
  start(): void {
    this.cancel();
    const { client } = this;
    let permissions: QueryPermissions | null = null;
    this.read = this.port.read({
      identity: identityName(withSessionIdentities(this.context.tree, client.reader)),
      begin: () => {
        permissions = new QueryPermissions(this.context.tree, client.reader);
        return { watches: client.onRead(), after: this.position, view: permissions.view };
      },
      onPage: ({ events, position }) => {
        if (permissions?.isCurrent(this.context.tree) !== true) {
          this.start();
          return;
        }
        if (position.zxid !== this.position.zxid || position.ordinal !== this.position.ordinal) this.failures = 0;
        this.position = position;
        this.isPaused = true;
        client.onEvents(events);
      },
      onEnd: (end) => {
        this.onEnd(end, permissions?.view.nowZxid ?? 0);
      },
    });
  }

  /** Requests the next events. Has no effect unless the replay is paused. */
  proceed(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    if (this.read === null) this.start();
    else this.read.next();
  }

  cancel(): void {
    this.read?.cancel();
    this.read = null;
    this.isPaused = false;
  }

  private onEnd(end: MissedEventsEnd, nowZxid: number): void {
    this.read = null;
    if (end.type === 'complete') {
      this.position = { zxid: nowZxid, ordinal: END_OF_ZXID };
      this.client.onComplete();
    } else if (end.type === 'failed' && (end.code !== ErrorCode.CONNECTIONLOSS || (this.failures += 1) >= FAILURES_MAX))
      this.client.onUnavailable(end.message);
    // A paused replay waits for its client instead of occupying a place in the queue.
    else if (!this.isPaused) this.start();
  }
}
