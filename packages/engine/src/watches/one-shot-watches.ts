import { EventType, Visibility, type EventTypeNumber, type ReadCaller, type Tree } from '@grove/tree';
import { eventOf } from './change-events';
import type { AlreadyReplayed, MissedChanges } from './missed-changes';
import type { SetWatches, WatchToSet } from './watch-requests';

interface FiredEvent {
  readonly type: EventTypeNumber;
  readonly path: string;
  readonly zxid: number;
}

/** Decides which one-shot watches of a setWatches request have fired, and collects their events. See `rearm` for the rules. */
export class OneShotWatches {
  private readonly fired: FiredEvent[] = [];
  private readonly firedKeys = new Set<string>();

  constructor(
    private readonly request: SetWatches,
    private readonly tree: Tree,
    private readonly reader: ReadCaller,
    private readonly missed: MissedChanges,
    /** True if the history in memory reaches back to the request's position. */
    private readonly isHistoryComplete: boolean,
    private readonly replayed: AlreadyReplayed | undefined,
  ) {}

  /** Returns true if the watch has fired, or false if the caller must set it again. */
  fireIfChanged({ kind, path }: WatchToSet): boolean {
    const { request, tree, reader, missed, replayed } = this;
    const since = request.relativeZxid;
    const visibility = tree.callers.visibilityOf(path, reader);
    if (visibility === Visibility.none) return false;
    let stat = tree.lookup(path);
    if (stat !== null && visibility !== Visibility.full) {
      // The zxids in the Stat also reflect changes that the reader is not allowed to see, so derive the zxids from the visible changes in
      // the change history instead. If the history is incomplete, fire the watch so that the client reads the znode again.
      const pzxid = this.isHistoryComplete ? (missed.lastBelow.get(path)?.zxid ?? stat.czxid) : tree.appliedZxid;
      stat = { ...stat, pzxid, mzxid: visibility === Visibility.name ? stat.czxid : stat.mzxid };
    }
    const last = missed.last.get(path);
    if (kind === 'child') {
      if (missed.replayedBelow.has(path) || replayed?.below.has(path) === true) return true;
      if (stat === null) this.fire(EventType.deleted, path, last?.zxid ?? tree.appliedZxid, last?.acl);
      else if (stat.pzxid > since)
        this.fire(EventType.childrenChanged, path, stat.pzxid, missed.lastBelow.get(path)?.parentAcl ?? stat.acl);
      else return false;
      return true;
    }
    if (missed.replayedOwn.has(path) || replayed?.own.has(path) === true) return true;
    const first = missed.first.get(path);
    if (kind === 'exists' && request.asZooKeeper) {
      if (stat === null) return false;
      this.fire(EventType.created, path, stat.czxid, stat.acl);
    } else if (kind === 'exists' && first !== undefined) this.fire(eventOf(first), path, first.zxid, first.acl);
    else if (stat === null && kind === 'data') this.fire(EventType.deleted, path, last?.zxid ?? tree.appliedZxid, last?.acl);
    else if (stat !== null && kind === 'exists' && stat.czxid > since) this.fire(EventType.created, path, stat.czxid, stat.acl);
    else if (stat !== null && (stat.czxid > since || stat.mzxid > since))
      this.fire(EventType.dataChanged, path, stat.mzxid, last?.acl ?? stat.acl);
    else return false;
    return true;
  }

  /** Returns the events to send, in zxid order. */
  events(): readonly FiredEvent[] {
    return this.fired.sort((a, b) => a.zxid - b.zxid);
  }

  /** Queues an event. `acl` is the ACL at the time of the change, or undefined if it is unknown. */
  private fire(type: EventTypeNumber, path: string, zxid: number, acl: number | undefined): void {
    const key = `${type} ${path}`;
    if (this.firedKeys.has(key) || (acl !== undefined && !this.tree.mayRead(acl, this.reader))) return;
    this.firedKeys.add(key);
    this.fired.push({ type, path, zxid });
  }
}
