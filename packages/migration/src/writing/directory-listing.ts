import { readNumber } from '../ensemble/server';
import { logsAmong, snapshotsAmong } from '../files/file-names';
import { FileReader } from '../files/file-reader';
import type { ServerFiles } from '../server-files';
import { counterOf, epochOf, zxidOf } from '../zxid';

/** What the names of a server's files and its small files show. No snapshot or log is read. */
export interface DirectoryListing {
  readonly id: number | null;
  readonly logs: readonly string[];
  /** The zxid of the newest snapshot. */
  readonly snapshotZxid: number | null;
  readonly acceptedEpoch: number;
  /** The highest epoch that the server has accepted or has a file from. It grows with every election. */
  readonly epoch: number;
}

export async function listDirectories(server: ServerFiles, signal: AbortSignal): Promise<DirectoryListing> {
  const reader = new FileReader(server, signal);
  const files = await reader.list();
  const [logs, snapshots] = [logsAmong(files), snapshotsAmong(files)];
  const newestZxid = Math.max(logs.at(-1)?.zxid ?? 0, snapshots.at(-1)?.zxid ?? 0);
  const acceptedEpoch = (await readNumber(reader, files, 'acceptedEpoch')) ?? 0;
  return {
    id: await readNumber(reader, files, 'myid'),
    logs: logs.map(({ name }) => name),
    snapshotZxid: snapshots.at(-1)?.zxid ?? null,
    acceptedEpoch,
    epoch: Math.max(acceptedEpoch, epochOf(newestZxid)),
  };
}

/**
 * Returns the zxid for a snapshot of Grove's state at `groveZxid`. It is in a later epoch than any zxid that a client can have seen, or
 * ZooKeeper would refuse that client. It grows with Grove's zxid, because of two snapshots, the one with the higher zxid counts as newer.
 */
export function snapshotZxidFor(groveZxid: number, servers: readonly DirectoryListing[]): number {
  return zxidOf(Math.max(epochOf(groveZxid), ...servers.map(({ acceptedEpoch }) => acceptedEpoch)) + 1, counterOf(groveZxid));
}
