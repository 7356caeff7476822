import type { LogPosition } from '../files/log-file';
import { FileChangedError, MigrationError } from '../migration-error';
import type { ServerFiles } from '../server-files';
import { epochOf, zxidOf } from '../zxid';
import { Server, type ReadOptions, type ServerView } from './server';

/** How often a read is repeated because a running server changed a file underneath it. */
export const READ_ATTEMPTS = 5;
/** How many truncated tails a search for a shared transaction steps over. */
const SHARED_SEARCH_STEPS = 8;

/** Whether a server's log has a transaction in common with the history that is being converted, or contradicts it. */
export type HistoryRelation = 'shared' | 'foreign' | 'unknown';

export interface Source {
  readonly server: Server;
  /** The result of the last scan that succeeded. */
  view: ServerView | null;
  /** Why the last scan failed. */
  failure: Error | null;
  historyRelation: HistoryRelation;
  /** The zxid of the last record when a search for a shared transaction last found nothing. */
  searchedZxid: number | null;
}

export type ReadableSource = Source & { view: ServerView };

export function isReadable(source: Source): source is ReadableSource {
  return source.view !== null && source.failure === null;
}

/** Like ZooKeeper, derives the epoch from the zxid if the server has no file for it. */
export function epochOfView({ currentEpoch, lastZxid }: ServerView): number {
  return currentEpoch ?? epochOf(lastZxid);
}

/** The servers whose files were given. */
export class Ensemble {
  readonly sources: readonly Source[];
  /** An upper bound on the zxids that any server has assigned or shown to a client. */
  zxidBound = 0;

  /** @param skipsDamaged Whether a server with a damaged file is treated like one that cannot be reached. */
  constructor(
    servers: readonly ServerFiles[],
    private readonly skipsDamaged: boolean,
  ) {
    this.sources = servers.map((files) => ({
      server: new Server(files),
      view: null,
      failure: null,
      historyRelation: 'unknown',
      searchedZxid: null,
    }));
  }

  /**
   * Scans all servers. Returns the usable ones in the order of ZooKeeper's election, most recent first, and throws if there is none.
   *
   * @param preferred Wins a tie.
   */
  async scan(options: ReadOptions, preferred: Source | null): Promise<[ReadableSource, ...ReadableSource[]]> {
    await Promise.all(this.sources.map((source) => this.scanSource(source, options)));
    options.signal?.throwIfAborted();
    const refusal = this.sources.find(({ failure }) => failure instanceof MigrationError && failure.file !== undefined)?.failure ?? null;
    if (refusal !== null && !this.skipsDamaged) throw refusal;
    const ranked = this.sources
      .filter(isReadable)
      .sort(
        (a, b) =>
          epochOfView(b.view) - epochOfView(a.view) ||
          b.view.lastZxid - a.view.lastZxid ||
          Number(b.view.lastRecord !== null) - Number(a.view.lastRecord !== null) ||
          Number(b === preferred) - Number(a === preferred),
      );
    await compareHistories(ranked, options.signal);
    const [best, ...others] = ranked.filter(({ historyRelation }) => historyRelation !== 'foreign');
    if (best !== undefined) return [best, ...others];
    throw this.sources.find(({ failure }) => failure !== null)?.failure ?? new MigrationError('no-data', 'no ZooKeeper server was given.');
  }

  private async scanSource(source: Source, options: ReadOptions): Promise<void> {
    try {
      const view = await scanSteadily(source.server, options);
      source.view = view;
      source.failure = null;
      this.zxidBound = Math.max(this.zxidBound, view.lastZxid, zxidOf(Math.max(view.currentEpoch ?? 0, view.acceptedEpoch ?? 0), 0));
    } catch (error) {
      if (options.signal?.aborted !== true) source.failure = error as Error;
    }
  }
}

/** Scans a server, again if a file changes meanwhile. */
export async function scanSteadily(server: Server, options: ReadOptions): Promise<ServerView> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await server.scan(options);
    } catch (error) {
      if (!(error instanceof FileChangedError) || attempt === READ_ATTEMPTS) throw error;
    }
  }
}

/** ZooKeeper's files do not name their ensemble, so servers are compared by their transactions. The first choice defines the history. */
async function compareHistories(ranked: readonly ReadableSource[], signal: AbortSignal | undefined): Promise<void> {
  const logged = ranked.filter(({ view }) => view.lastRecord !== null);
  const reference =
    logged.find(({ historyRelation }) => historyRelation === 'shared') ??
    logged.find(({ historyRelation }) => historyRelation === 'unknown');
  if (reference === undefined) return;
  reference.historyRelation = 'shared';
  for (const source of logged) {
    const zxid = source.view.lastRecord?.zxid ?? 0;
    if (source.historyRelation !== 'unknown' || source.searchedZxid === zxid) continue;
    source.historyRelation = await compareLogs(source, reference, signal);
    // If the reference is behind, it may yet log a transaction that the source has.
    if (reference.view.lastZxid >= zxid) source.searchedZxid = zxid;
  }
}

/** Searches backwards for a zxid that is in both logs. */
async function compareLogs(source: ReadableSource, reference: ReadableSource, signal: AbortSignal | undefined): Promise<HistoryRelation> {
  let known: LogPosition | null = source.view.lastRecord;
  for (let step = 0; step < SHARED_SEARCH_STEPS && known !== null; step += 1) {
    const { server, view } = step % 2 === 0 ? reference : source;
    const found: LogPosition | null = await server.recordAtOrBefore(view.logs, known.zxid, signal);
    if (found?.zxid === known.zxid) return found.stamp === known.stamp ? 'shared' : 'foreign';
    known = found;
  }
  return 'unknown';
}
