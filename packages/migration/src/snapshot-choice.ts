import { findDepartedEphemerals } from './departed-ephemerals';
import type { ReadableSource } from './ensemble/ensemble';
import type { ServerView } from './ensemble/server';
import type { ZxidFile } from './files/file-names';
import { FileReader } from './files/file-reader';
import { OPEN_ACL_NUMBER, readSnapshot } from './files/snapshot-file';
import { MigrationError } from './migration-error';
import { Pacer, type FileProgress, type LoadProgress } from './progress';
import { Replay } from './state/replay';
import { SnapshotBuilder } from './state/snapshot-builder';
import { epochOf, zxidOf } from './zxid';

/** The znodes of a new ZooKeeper 3.4. */
const BUILT_IN_PATHS = ['', '/zookeeper', '/zookeeper/quota'];

export interface LoadedSnapshot {
  readonly replay: Replay;
  readonly location: string;
  /** The newer snapshots that were skipped. */
  readonly incomplete: readonly MigrationError[];
}

interface SnapshotOptions {
  readonly signal: AbortSignal | undefined;
  readonly onProgress: (progress: LoadProgress) => void;
}

/** Loads the newest complete snapshot of the first server that has one. If there is no snapshot, starts from an empty tree. */
export async function loadNewestSnapshot(ranked: readonly ReadableSource[], options: SnapshotOptions): Promise<LoadedSnapshot> {
  const incomplete: MigrationError[] = [];
  for (const source of ranked) {
    const { server, view } = source;
    for (const file of view.snapshots.toReversed()) {
      const result = await loadSnapshot(source, file, options).catch((error: unknown) => {
        // A new leader rewrites its newest snapshot in place, which looks like damage to a concurrent reader.
        if (error instanceof MigrationError && error.code === 'damaged') return loadSnapshot(source, file, options);
        throw error;
      });
      if (result instanceof Replay) return { replay: result, location: server.files.locate(file.name), incomplete };
      incomplete.push(result);
    }
  }
  if (incomplete[0] !== undefined) throw incomplete[0];
  const [first] = ranked
    .flatMap(({ server, view }) => {
      const log = firstLogOfHistory(view);
      return log === null ? [] : [{ zxid: log.zxid, location: server.files.locate(log.name) }];
    })
    .sort((a, b) => a.zxid - b.zxid);
  if (first !== undefined) return { replay: emptyReplay(first.zxid - 1), location: first.location, incomplete };
  const labels = ranked.map(({ server }) => server.files.label).join(', ');
  const cause = `there is no ZooKeeper snapshot in ${labels}, and no log that starts with the first transaction`;
  const remedy = 'Give the dataDir that zoo.cfg names. If ZooKeeper 3.4 has not written a snapshot yet, restart it with a low snapCount.';
  throw new MigrationError('no-data', `${cause}. ${remedy}`);
}

/**
 * ZooKeeper 3.4 writes no snapshot until its log has grown. Returns the log that begins with the first zxid of a standalone server or of an
 * ensemble. A later epoch proves nothing, because an earlier log may have been deleted.
 */
function firstLogOfHistory({ logs: [log], lastRecord, currentEpoch }: ServerView): ZxidFile | null {
  // A member's log without its epoch file is a dataLogDir alone, which would pass for a standalone server.
  if (log === undefined || lastRecord === null || (epochOf(lastRecord.zxid) > 0 && currentEpoch === null)) return null;
  return log.zxid === zxidOf(0, 1) || log.zxid === zxidOf(1, 1) ? log : null;
}

function emptyReplay(zxid: number): Replay {
  const builder = new SnapshotBuilder();
  const stat = { czxid: 0, mzxid: 0, pzxid: 0, ctimeMs: 0, mtimeMs: 0, version: 0, creations: 0, aversion: 0, owner: 0n };
  for (const path of BUILT_IN_PATHS) builder.znode(Buffer.from(path), new Uint8Array(0), OPEN_ACL_NUMBER, stat);
  return new Replay(builder.tree, zxid, 0);
}

async function loadSnapshot(
  source: ReadableSource,
  file: ZxidFile,
  { signal, onProgress }: SnapshotOptions,
): Promise<Replay | MigrationError> {
  const builder = new SnapshotBuilder();
  const { tree } = builder;
  const report: FileProgress = (location, done, total) => {
    onProgress({ stage: 'snapshot', file: location, done, total, znodes: tree.znodes.count });
  };
  const incomplete = await readSnapshot(new FileReader(source.server.files, signal), file, builder, new Pacer(signal), report);
  if (incomplete !== null) return incomplete;
  const departed = builder.hasTrailer ? undefined : await findDepartedEphemerals(source, file, tree, signal, report);
  return new Replay(tree, file.zxid, builder.horizon, departed);
}
