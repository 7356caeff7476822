import { whyOutdated, type BackupHeader } from '../../index';
import { LogReplay, clusterMembers, defaultEngineOptions, savedStateLoader, type EngineOptions } from '@grove/engine';
import { openBlock } from '@grove/storage';
import type { SnapshotLoader, Tree } from '@grove/tree';
import { covers, logPath } from '../format/log-path';
import type { LogObject, SnapshotObject } from '../format/object-names';
import type { LoadedSnapshot } from '../format/timeline';
import { MissingObjectError, ObjectError, WrongIdentityError } from '../storage/object-storage';
import type { Catalog } from './catalog';
import { pointText, type Moment, type Point } from './moment';
import { readLogs } from './read-ahead';

/** An error message names at most this many objects. */
const FAULTS_SHOWN = 3;
/** The high bits of a ZooKeeper zxid are its epoch. */
const ZXIDS_PER_EPOCH = 2 ** 32;

/** The requested moment cannot be recovered. The message names the cause, and the nearest moment that can be recovered. */
export class UnrecoverableError extends Error {}

export interface ReadOptions {
  /** Called frequently with a line of text. It may throw to cancel the work. */
  readonly onProgress: (line: string) => void;
  /** The settings of the replica that will own the tree. Default: the default settings. */
  readonly engine?: EngineOptions;
  /** If true, a moment at which ZooKeeper was authoritative is not refused. Default: false. */
  readonly acceptsOutdated?: boolean;
}

export interface PastState {
  readonly tree: Tree;
  /** The header of a backup file of this state. */
  readonly header: Omit<BackupHeader, 'savedMs'>;
  /** Describes the damaged objects that other objects made up for. */
  readonly warnings: readonly string[];
}

export function wrongIdentity(url: string): string {
  return `none of the given identities decrypts a snapshot of ${url}; pass the identity that matches --backup-recipients with --identity`;
}

export function newLoader({ engine }: ReadOptions): SnapshotLoader {
  return savedStateLoader(engine ?? { ...defaultEngineOptions, replica: 0, initialMembers: [] });
}

/** Returns the state at a moment, and never an earlier one. Throws an UnrecoverableError if that is not possible. */
export async function readState(catalog: Catalog, moment: Moment, options: ReadOptions): Promise<PastState> {
  const { head, headFaults, periods } = catalog;
  const newestZxid = Math.max(head?.index ?? 0, periods.at(-1)?.to.zxid ?? 0);
  const limit = {
    zxid: moment.type === 'zxid' ? moment.zxid : moment.type === 'latest' ? newestZxid : Infinity,
    timeMs: moment.type === 'time' ? moment.timeMs : Infinity,
  };
  const faults: string[] = [];
  const { snapshot, header, tree, replay } = await replayTo(catalog, limit, faults, options);

  const reached = { zxid: tree.appliedZxid, timeMs: tree.lastTimeMs };
  // The time of the snapshot or the head counts only if no write follows, because the cluster may have set its time back since.
  const completeMs = Math.max(
    reached.timeMs,
    reached.timeMs === header.timeMs ? snapshot.timeMs : 0,
    head?.index === reached.zxid ? head.completeMs : 0,
  );
  const isReached = replay.isAtLimit || limit.timeMs <= completeMs;
  if (!isReached || (moment.type === 'latest' && headFaults.length > 0)) {
    const causes = [
      ...faults,
      ...catalog.missing.filter(({ zxid }) => zxid === 0 || zxid === reached.zxid + 1).map(({ message }) => message),
    ];
    if (reached.zxid >= newestZxid) causes.push(...headFaults);
    throw unreachable(catalog, { ...reached, timeMs: completeMs }, causes);
  }
  if (options.acceptsOutdated !== true) await requireAuthoritative(catalog, replay, moment, newestZxid, options);
  return {
    tree,
    warnings: faults,
    header: {
      ...header,
      ...reached,
      znodes: tree.znodeCount,
      sessions: tree.sessionCount,
      digest: tree.digest(),
      featureLevel: tree.featureLevel,
      members: replay.config === null ? header.members : clusterMembers(replay.config),
    },
  };
}

/** Returns the state at the limit, or the nearest earlier state that the intact objects reach. */
async function replayTo(
  catalog: Catalog,
  limit: Point,
  faults: string[],
  options: ReadOptions,
): Promise<LoadedSnapshot & { readonly snapshot: SnapshotObject; readonly replay: LogReplay }> {
  const base = await loadBase(catalog, limit, faults, options);
  const replay = new LogReplay(base.tree, { index: base.snapshot.index, term: 0, chain: base.snapshot.chain }, limit);
  await replayLog(catalog, replay, faults, options);
  const { featureLevel } = replay.tree;
  if (featureLevel > (options.engine ?? defaultEngineOptions).featureLevel)
    throw new UnrecoverableError(
      `the cluster had feature level ${featureLevel}, which this version cannot replay; use a newer version of Grove, or an earlier moment with --at`,
    );
  return { ...base, replay };
}

/** Throws if the clients used ZooKeeper at the replayed moment, so that the state is not what they saw. */
async function requireAuthoritative(
  catalog: Catalog,
  { tree, lastMigratedZxid }: LogReplay,
  moment: Moment,
  newestZxid: number,
  options: ReadOptions,
): Promise<void> {
  const when = moment.type === 'latest' ? 'at the end of the backup' : 'at that moment';
  const reason = whyOutdated(tree);
  if (reason !== null) {
    const remedy =
      lastMigratedZxid === null
        ? 'choose a moment at which Grove was authoritative with --at'
        : `pass --at ${lastMigratedZxid} for Grove's last state before the return`;
    throw new UnrecoverableError(`${when}, ${reason}. Use ZooKeeper's own data, or ${remedy}`);
  }
  // Only a later state shows whether an import followed. An import needs an empty cluster and skips epoch 0, so most moments are ruled out.
  const mayPrecedeImport = tree.imports.whyClosed() === null || (tree.appliedZxid < ZXIDS_PER_EPOCH && newestZxid >= ZXIDS_PER_EPOCH);
  if (tree.imports.phase !== 'none' || tree.appliedZxid >= newestZxid || !mayPrecedeImport) return;
  const { imports } = (await replayTo(catalog, { zxid: newestZxid, timeMs: Infinity }, [], options)).tree;
  if (imports.phase === 'none') return;
  const later = imports.finishedZxid === 0 ? 'after an import has finished' : `from zxid ${imports.finishedZxid} on`;
  throw new UnrecoverableError(
    `${when}, ZooKeeper was authoritative: the cluster had not imported its data yet. Use ZooKeeper's own data, or choose a moment ${later}`,
  );
}

/** Loads the newest intact snapshot that is not after the limit. */
async function loadBase(
  { timeline, snapshots, missing }: Catalog,
  limit: Point,
  faults: string[],
  options: ReadOptions,
): Promise<LoadedSnapshot & { readonly snapshot: SnapshotObject }> {
  let undecrypted = 0;
  for (const snapshot of snapshots.filter(({ index, timeMs }) => index <= limit.zxid && timeMs <= limit.timeMs).reverse()) {
    let bytes = 0;
    try {
      const loaded = await timeline.loadSnapshot(snapshot, newLoader(options), (chunkBytes) => {
        bytes += chunkBytes;
        options.onProgress(`loading the snapshot at zxid ${snapshot.index}: ${(bytes / 1e6).toFixed(1)} MB`);
      });
      return { ...loaded, snapshot };
    } catch (error) {
      if (!(error instanceof ObjectError)) throw error;
      faults.push(error.message);
      if (error instanceof WrongIdentityError) undecrypted += 1;
    }
  }
  if (undecrypted > 0 && undecrypted === faults.length) throw new UnrecoverableError(wrongIdentity(timeline.url));
  const [first] = snapshots;
  if (first !== undefined && faults.length === 0) {
    const earliest = pointText({ zxid: first.index, timeMs: first.timeMs });
    throw new UnrecoverableError(`the backup does not reach back that far. The earliest recoverable moment is ${earliest}`);
  }
  const causes = listed([...faults, ...missing.filter(({ zxid }) => zxid === 0).map(({ message }) => message)]);
  throw new UnrecoverableError(`${causes}. Without a snapshot, neither this moment nor an earlier one can be recovered`);
}

/** Applies the log until the limit or a hole. If an object is damaged or was merged, overlapping objects are tried instead. */
async function replayLog({ timeline, logs }: Catalog, replay: LogReplay, faults: string[], { onProgress }: ReadOptions): Promise<void> {
  const applyPath = async (path: readonly LogObject[]): Promise<readonly [LogObject, ObjectError] | null> => {
    for await (const [log, blocks] of readLogs(timeline, path)) {
      if (blocks instanceof ObjectError) return [log, blocks];
      const fresh = blocks.filter(({ lastIndex }) => lastIndex > replay.position.index);
      if (fresh[0] !== undefined && !openBlock(fresh[0].bytes, replay.position).ok)
        return [log, new ObjectError(timeline.urlOf(log.key), `does not continue the log at zxid ${replay.position.index}`)];
      for (const block of fresh) replay.add(block);
      if (replay.isAtLimit) break;
      onProgress(`replaying the log: at ${pointText({ zxid: log.index, timeMs: log.timeMs })}`);
    }
    return null;
  };
  const unusable = new Set<string>();
  const usable = (listed: readonly LogObject[]): LogObject[] => listed.filter(({ key }) => !unusable.has(key));
  for (let known = logs; !replay.isAtLimit;) {
    const failure = await applyPath(logPath(usable(known), replay.position.index));
    if (failure === null) return;
    const [log, error] = failure;
    unusable.add(log.key);
    const isMissing = error instanceof MissingObjectError;
    if (isMissing) known = await timeline.logsAfter(replay.position.index);
    if (!isMissing || !usable(known).some((other) => covers(other, log))) faults.push(error.message);
  }
}

function unreachable({ snapshots }: Catalog, reached: Point, causes: readonly string[]): UnrecoverableError {
  const next = snapshots.find(({ index }) => index > reached.zxid);
  const end = next === undefined ? 'the backup ends before that moment' : 'that moment is in a gap of the backup';
  const later =
    next !== undefined && causes.length === 0 ? ` The backup continues at ${pointText({ zxid: next.index, timeMs: next.timeMs })}.` : '';
  return new UnrecoverableError(
    `${causes.length === 0 ? end : listed(causes)}.${later} The nearest earlier moment that can be recovered is ${pointText(reached)}; to use it, pass --at ${reached.zxid}`,
  );
}

function listed(faults: readonly string[]): string {
  const more = faults.length > FAULTS_SHOWN ? [`${faults.length - FAULTS_SHOWN} more objects cannot be used`] : [];
  return [...faults.slice(0, FAULTS_SHOWN), ...more].join('; ');
}
