import { ErrorCode, GroveError, TransactionListener, type GroveClient, type SessionWatchEvent, type WatchHandle } from '../index';
import { CachedZnodes, type CacheChange } from './cached-znodes';
import { hasCode } from './errors';
import type { Sessions } from './sessions';
import { SetupLoop } from './setup-loop';
import { parentOf, retryThrottled } from './znodes';

/** Which znodes are mirrored: only the root, also its children, or all its descendants. */
export type Depth = 'root' | 'children' | 'subtree';

/** The delay of a reload that is not urgent. It grows with the subtree, so that such reloads take about 1% of the time. */
const AUDIT_MS = 1_000;
const AUDIT_MS_PER_ZNODE = 1;

type Transaction = readonly SessionWatchEvent[];

/** Keeps a copy of a subtree current, with one watch and a listing in each session. The copy changes by whole transactions. */
export class SubtreeMirror {
  /** A reload replaces this object. */
  znodes = new CachedZnodes();
  /** Resolves after the first load. */
  readonly ready: Promise<void>;
  readonly listeners = new Set<(change: CacheChange) => void>();
  private readonly setupLoop: SetupLoop;
  private watch: { readonly client: GroveClient; readonly handle: WatchHandle; readonly removeAccessListener: () => void } | null = null;
  /** The transactions since the start of the load in progress. Null between loads. */
  private backlog: Transaction[] | null = null;
  /** False from a missed change until the next load. Applying later changes would produce a state that never existed. */
  private isFollowing = false;
  /** False if `znodes` has znodes that are no longer readable, or if a reload is due. */
  private isCurrent = false;
  private isReloadRequested = false;
  private isAuditScheduled = false;
  private isStopped = false;

  constructor(
    private readonly sessions: Sessions,
    private readonly path: string,
    private readonly depth: Depth,
  ) {
    this.setupLoop = new SetupLoop(sessions, path, async (client) => {
      let isDone = false;
      while (!isDone && !this.isStopped) isDone = await this.load(client).finally(() => (this.backlog = null));
    });
    this.ready = this.setupLoop.ready;
  }

  get isLive(): boolean {
    return this.isCurrent && this.isFollowing && this.watch?.client.isCaughtUp === true;
  }

  stop(): void {
    this.isStopped = true;
    this.setupLoop.stop();
    this.listeners.clear();
    this.removeWatch();
  }

  private reload(): void {
    this.isCurrent = false;
    this.isReloadRequested = true;
    this.setupLoop.rerun();
  }

  /** Schedules a reload to detect changes that have no event. */
  private scheduleAudit(): void {
    if (this.isAuditScheduled) return;
    this.isAuditScheduled = true;
    void this.sessions.sleep(AUDIT_MS + AUDIT_MS_PER_ZNODE * this.znodes.size).then(() => {
      this.isAuditScheduled = false;
      this.setupLoop.rerun();
    });
  }

  private async addWatch(client: GroveClient): Promise<void> {
    this.removeWatch();
    const listener = new TransactionListener(
      (events) => {
        this.backlog?.push(events);
        if (this.isFollowing) this.notify(this.apply(this.znodes, events));
      },
      () => this.listeners.size > 0,
    );
    const handle = await client.watchTransactions(this.path, listener, {
      recursive: this.depth !== 'root',
      types: ['created', 'dataChanged', 'deleted'],
      withData: true,
      onLost: () => {
        this.removeWatch();
        this.reload();
      },
    });
    this.watch = { client, handle, removeAccessListener: client.onAccessChange(() => this.reload()) };
    if (this.isStopped) this.removeWatch();
  }

  /** Does not wait for the replica's response, because the cluster may be down. */
  private removeWatch(): void {
    this.isFollowing = false;
    this.watch?.removeAccessListener();
    this.watch?.handle.remove().catch(() => undefined);
    this.watch = null;
  }

  /** The watch precedes the listing, so the backlog has every change that the pages lack. Returns false if the watch was lost. */
  private async load(client: GroveClient): Promise<boolean> {
    if (this.watch?.client !== client) await this.addWatch(client);
    this.isReloadRequested = false;
    const backlog: Transaction[] = (this.backlog = []);
    const next = await this.list(client);
    const hidden = await this.findHidden(client, next);
    if (this.watch === null) return false;
    this.isFollowing = true;
    for (const events of backlog) {
      this.apply(next, events);
      for (const { type, path } of events) if (type === 'deleted') hidden.delete(path);
    }
    const kept = hidden.size === 0 ? [] : [...this.znodes.values()].filter(({ path }) => hidden.has(this.topMissing(next, path) ?? ''));
    const denied = kept[0] && this.topMissing(next, kept[0].path);
    for (const znode of kept) next.put(znode.path, znode.data, znode);
    const changes = this.listeners.size === 0 ? [] : this.znodes.changesTo(next);
    this.znodes = next;
    this.isCurrent = denied === undefined && !this.isReloadRequested;
    this.notify(changes);
    if (denied !== undefined) this.reportDenial(denied);
    return true;
  }

  private reportDenial(path: string): void {
    // The deletion of an unreadable znode has no event.
    this.scheduleAudit();
    const error = new GroveError(ErrorCode.NOAUTH, path, 'the znode is no longer readable, so the cache keeps its last state');
    this.sessions.notify({ type: 'failed', path: this.path, error });
  }

  private async list(client: GroveClient): Promise<CachedZnodes> {
    const znodes = new CachedZnodes();
    if (this.depth === 'root') {
      const root = await client.getData(this.path).catch((error: unknown) => {
        if (!hasCode(error, ErrorCode.NONODE)) throw error;
      });
      if (root !== undefined) znodes.put(this.path, root.data, root.stat);
      return znodes;
    }
    for await (const { nodes, unreadable } of client.getSubtreePages(this.path, { maxDepth: this.depth === 'children' ? 1 : 0 })) {
      if (unreadable.includes(this.path)) throw new GroveError(ErrorCode.NOAUTH, this.path);
      for (const { path, data, stat } of nodes) znodes.put(path, data, stat);
    }
    return znodes;
  }

  /** Returns the highest cached znode, from `path` upward, that `listed` lacks. Returns undefined if `listed` has `path`. */
  private topMissing(listed: CachedZnodes, path: string): string | undefined {
    if (listed.get(path) !== undefined || this.znodes.get(path) === undefined) return undefined;
    return path === this.path ? path : (this.topMissing(listed, parentOf(path)) ?? path);
  }

  /** Returns the roots of the cached subtrees that `listed` lacks, but that may still exist. A listing omits what the access policy hides. */
  private async findHidden(client: GroveClient, listed: CachedZnodes): Promise<Set<string>> {
    const hidden = new Set<string>();
    const missing = [...this.znodes.values()].filter(({ path }) => this.topMissing(listed, path) === path);
    await Promise.all(
      missing.map(async ({ path }) => {
        try {
          await retryThrottled(this.sessions, () => client.getData(path));
        } catch (error) {
          if (hasCode(error, ErrorCode.NONODE)) return;
          if (!hasCode(error, ErrorCode.NOAUTH)) throw error;
        }
        hidden.add(path);
      }),
    );
    return hidden;
  }

  private apply(znodes: CachedZnodes, transaction: Transaction): CacheChange[] {
    // A page can show a later state. An equal zxid is applied, because one multi can change a znode twice.
    const events = transaction.filter(({ path, zxid }) => this.covers(path) && zxid >= (znodes.get(path)?.mzxid ?? 0));
    if (events.some(({ type, stat }) => type !== 'deleted' && stat === undefined)) {
      // The replica no longer has a value, or withholds it.
      this.isFollowing = false;
      this.reload();
      return [];
    }
    const changes: CacheChange[] = [];
    for (const { path, data, stat, type } of events) {
      let change: CacheChange | null = null;
      if (type === 'deleted') change = znodes.delete(path);
      // If the parent is unreadable, only a listing shows whether the znode belongs in the cache.
      else if (path !== this.path && (znodes.get(path) ?? znodes.get(parentOf(path))) === undefined) this.scheduleAudit();
      else if (stat !== undefined) change = znodes.put(path, data ?? new Uint8Array(0), stat);
      if (change !== null) changes.push(change);
    }
    return changes;
  }

  private covers(path: string): boolean {
    return this.depth !== 'children' || path === this.path || parentOf(path) === this.path;
  }

  private notify(changes: readonly CacheChange[]): void {
    if (this.listeners.size === 0) return;
    const listeners = [...this.listeners];
    for (const change of changes) {
      for (const listener of listeners) {
        try {
          // A listener could not read a cache that has been closed.
          if (this.listeners.has(listener) && !this.sessions.isClosed) listener(change);
        } catch (error) {
          // The error is uncaught, as from any event listener, but must not hide the other changes.
          queueMicrotask(() => {
            throw error;
          });
        }
      }
    }
  }
}
