import type { Json } from '@grove/wire';
import { parentOf } from '@grove/wire/client/znode-path';
import { CallError } from '../calls';
import { followChanges } from '../follow-changes';
import { Store } from '../store';
import { callInOrder, observeZxid, resetSeenZxid } from './in-order';
import { TreeRows } from './tree-rows';

const pageSize = 10_000;
/** Maximum number of children to load for one znode. Browsers cannot render an element that is much taller than this many rows. */
const childrenMax = 400_000;
/** Maximum number of znode stats to cache. If the stat of a visible row was evicted, it is reloaded on demand. */
const cachedStatsMax = 5_000;
const flashMs = 1_600;
/**
 * Poll interval for the stats of the visible znodes. The stats are polled because watching data changes in the whole tree would be too
 * expensive.
 */
const pollIntervalMs = 1_000;
/** Minimum interval between two renders. */
const renderIntervalMs = 80;

interface CachedStat {
  readonly stat: Json.Stat | null;
  /** The zxid of the change that made this entry stale, or 0 if it is current. */
  readonly staleSinceZxid: number;
}

/** Keeps the expanded part of the tree in sync with the cluster. */
class TreeStore {
  readonly rows = new TreeRows();
  /** A counter that is incremented on every visible change to the tree, so that components re-render. */
  readonly version = new Store(0);
  readonly failure = new Store<unknown>(null);
  private readonly stats = new Map<string, CachedStat>();
  private readonly changedAtMs = new Map<string, number>();
  private shown: readonly string[] = [];
  private readonly reading = new Map<string, AbortController>();
  private isReadingStats = false;
  private isDrawing = false;
  private drawnAtMs = -Infinity;

  /** Starts watching the cluster. Returns a function that stops watching. */
  follow(): () => void {
    this.rows.open('/');
    const stop = followChanges('/', ['EVENT_TYPE_NODE_CREATED', 'EVENT_TYPE_NODE_DELETED'], {
      onEvents: (events) => this.apply(events),
      onReset: (zxid) => {
        resetSeenZxid();
        observeZxid(zxid);
        this.failure.set(null);
        this.stats.clear();
        for (const path of this.rows.openPaths) void this.read(path);
      },
      onFailure: (error: CallError) => this.failure.set(error),
    });
    const timer = setInterval(() => void this.pollStats(), pollIntervalMs);
    return () => {
      stop();
      clearInterval(timer);
      for (const reading of this.reading.values()) reading.abort();
    };
  }

  toggle(path: string): void {
    if (this.rows.isOpen(path)) this.close(path);
    else this.open(path);
  }

  open(path: string): void {
    this.failure.set(null);
    if (this.rows.isOpen(path)) return;
    this.rows.open(path);
    void this.read(path);
  }

  close(path: string): void {
    this.reading.get(path)?.abort();
    this.rows.close(path);
    this.draw();
  }

  /** Returns the cached stat of a znode, or null if the stat has not been loaded. */
  statOf(path: string): Json.Stat | null {
    return this.stats.get(path)?.stat ?? null;
  }

  /** Returns true if the znode changed recently enough to be highlighted. */
  isFresh(path: string): boolean {
    return performance.now() - (this.changedAtMs.get(path) ?? -Infinity) < flashMs;
  }

  /** Sets the visible paths, and loads their stats if they are missing or stale. */
  async setVisiblePaths(paths: readonly string[]): Promise<void> {
    this.shown = paths;
    const missing = paths.filter((path) => {
      const fact = this.stats.get(path);
      return fact === undefined || fact.staleSinceZxid > 0;
    });
    await this.readStats(missing);
  }

  private async pollStats(): Promise<void> {
    if (!document.hidden) await this.readStats(this.shown);
  }

  private async readStats(paths: readonly string[]): Promise<void> {
    if (this.isReadingStats || paths.length === 0) return;
    this.isReadingStats = true;
    let hasChanged = false;
    try {
      const request = { parts: paths.map((path) => ({ exists: { path } })) };
      const { results, zxid } = await callInOrder('MultiRead', request);
      if (this.stats.size > cachedStatsMax) this.stats.clear();
      for (const [index, path] of paths.entries()) {
        const before = this.stats.get(path);
        const staleSinceZxid = before?.staleSinceZxid ?? 0;
        const stat = results[index]?.exists?.stat ?? null;
        if (before === undefined || staleSinceZxid > 0 || before.stat?.mzxid !== stat?.mzxid) hasChanged = true;
        if (before !== undefined && before.stat !== null && before.stat.mzxid !== stat?.mzxid)
          this.changedAtMs.set(path, performance.now());
        this.stats.set(path, {
          stat,
          staleSinceZxid: staleSinceZxid > Number(zxid) ? staleSinceZxid : 0,
        });
      }
      if (hasChanged) this.draw();
    } catch {
      // Ignore the error. The next poll retries the request, and the page header reports connection failures.
    } finally {
      this.isReadingStats = false;
    }
  }

  /** Loads all children page by page, and renders each page as it arrives. */
  private async read(path: string): Promise<void> {
    this.reading.get(path)?.abort();
    const reading = new AbortController();
    this.reading.set(path, reading);
    this.rows.clear(path);
    this.draw();
    try {
      let pageToken = '';
      do {
        const request = { path, pageSize, ...(pageToken !== '' && { pageToken }) };
        const page = await callInOrder('GetChildren', request, reading.signal);
        if (reading.signal.aborted) return;
        this.rows.addPage(path, page.children, Number(page.zxid));
        this.draw();
        pageToken = page.nextPageToken;
      } while (pageToken !== '' && this.rows.childrenKnown(path) < childrenMax);
      this.rows.finish(path, pageToken === '');
    } catch (error) {
      if (reading.signal.aborted) return;
      // Ignore NONODE: the znode was deleted, and the watch will report the deletion.
      if (!(error instanceof CallError && error.reason === 'NONODE')) this.failure.set(error);
      if (path !== '/') this.rows.close(path);
    } finally {
      if (this.reading.get(path) === reading) this.reading.delete(path);
    }
    this.draw();
  }

  private apply(events: readonly Json.WatchEvent[]): void {
    observeZxid(events.at(-1)?.zxid);
    const nowMs = performance.now();
    if (this.changedAtMs.size > cachedStatsMax) this.changedAtMs.clear();
    for (const { type, path, zxid } of events) {
      if (type === 'EVENT_TYPE_NODE_DELETED') this.rows.deleted(path, Number(zxid));
      else this.changedAtMs.set(path, nowMs);
      if (type === 'EVENT_TYPE_NODE_CREATED') this.rows.created(path);
      this.markStale(path, Number(zxid));
      this.markStale(parentOf(path), Number(zxid));
    }
    this.draw();
  }

  private markStale(path: string, zxid: number): void {
    const fact = this.stats.get(path);
    if (fact !== undefined) this.stats.set(path, { stat: fact.stat, staleSinceZxid: zxid });
  }

  /** Schedules a render. All changes made before that render runs are drawn together. */
  private draw(): void {
    if (this.isDrawing) return;
    this.isDrawing = true;
    const render = (): void => {
      this.isDrawing = false;
      this.drawnAtMs = performance.now();
      this.version.set(this.version.get() + 1);
    };
    setTimeout(() => requestAnimationFrame(render), this.drawnAtMs + renderIntervalMs - performance.now());
  }
}

/** The page's only TreeStore. It lives at module level so that the tree view keeps its state while other views are open. */
export const tree = new TreeStore();
