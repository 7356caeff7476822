import type { ReadableSource } from './ensemble/ensemble';
import { isSessionOwner } from './files/ephemeral-owner';
import type { ZxidFile } from './files/file-names';
import { FileReader } from './files/file-reader';
import { readSnapshot, type SnapshotSink } from './files/snapshot-file';
import { decodeTransaction } from './files/transaction';
import { MigrationError } from './migration-error';
import { Pacer, type FileProgress } from './progress';
import type { DataTree } from './state/data-tree';
import { bytesOfKey, keyOf } from './state/znode-path';
import { mayFollow } from './zxid';

/**
 * Returns the owners, by path key, of the ephemeral znodes that existed when a snapshot began but were deleted before it reached them.
 *
 * ZooKeeper 3.5 logs a closed session without its znodes, so replay cannot otherwise tell whose pzxid the close has changed. They are
 * derived from the previous snapshot and the logs since. The result is empty if those files are no longer there or are unusable.
 *
 * @param tree The content of `snapshot`.
 */
export async function findDepartedEphemerals(
  source: ReadableSource,
  snapshot: ZxidFile,
  tree: DataTree,
  signal: AbortSignal | undefined,
  onProgress: FileProgress,
): Promise<Map<string, bigint>> {
  for (const previous of source.view.snapshots.filter(({ zxid }) => zxid < snapshot.zxid).reverse()) {
    const owners = new Map<string, bigint>();
    const sessions = new Set<bigint>();
    const note = (path: Uint8Array, stored: bigint): void => {
      if (isSessionOwner(stored, (id) => sessions.has(id))) owners.set(keyOf(path), stored);
    };
    const ignore = (): void => undefined;
    const sink: SnapshotSink = {
      session: (id) => void sessions.add(id),
      acl: ignore,
      trailer: ignore,
      znode: (path, _data, _acl, stat) => note(path, stat.owner),
    };
    try {
      if ((await readSnapshot(new FileReader(source.server.files, signal), previous, sink, new Pacer(signal), onProgress)) !== null)
        continue;
      if (!(await replayOwners(source, previous.zxid, snapshot.zxid, owners, signal))) break;
    } catch (error) {
      if (error instanceof MigrationError) break;
      throw error;
    }
    return new Map([...owners].filter(([key]) => tree.znodes.get(bytesOfKey(key)) === null));
  }
  return new Map();
}

/** Applies the transactions in (from, to] to `owners`. Returns false if the log lacks some of them. */
async function replayOwners(
  { server, view }: ReadableSource,
  from: number,
  to: number,
  owners: Map<string, bigint>,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const closed = new Set<bigint>();
  let last = from;
  for await (const { records, log } of server.read(view.logs, from, { signal, checksPadding: false })) {
    for (const record of records.filter(({ zxid }) => zxid > from)) {
      if (record.zxid > to) break;
      if (!mayFollow(last, record.zxid)) return false;
      last = record.zxid;
      for (const operation of decodeTransaction(record, server.files.locate(log.name)).operations) {
        if (operation.type === 'closeSession') closed.add(operation.id);
        if (operation.type !== 'create' && operation.type !== 'delete') continue;
        if (operation.type === 'create' && operation.isEphemeral) owners.set(keyOf(operation.path), operation.owner);
        else owners.delete(keyOf(operation.path));
      }
    }
    if ((records.at(-1)?.zxid ?? 0) >= to) break;
  }
  for (const [key, owner] of owners) if (closed.has(owner)) owners.delete(key);
  return last === to;
}
