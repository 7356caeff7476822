import { closeSync, openSync, rmSync, statfsSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { ReplicaStatus } from '../../cluster/grove-cluster';
import { until } from '../../cluster/until';
import type { Nemesis } from '../nemesis';

/** If free space falls below this value, a replica rejects client writes, and a leader also transfers leadership. */
export const DISK_RESERVE_BYTES = 24 * 1024 * 1024;
const CHUNK = Buffer.alloc(64 * 1024);
/**
 * How long to wait for a replica to detect a full disk. The wait is long because free space is polled only every two seconds, and a log
 * whose space is preallocated does not run out of space immediately.
 */
const DETECTION_TIMEOUT_MS = 30_000;

/** Fills the file system until only `leftBytes` remain free, or completely if `leftBytes` is 0. */
function fill(directory: string, file: string, leftBytes: number): void {
  const descriptor = openSync(file, 'w');
  const free = (): number => {
    const { bavail, bsize } = statfsSync(directory);
    return bavail * bsize;
  };
  for (let size = CHUNK.length; size > 0 && (leftBytes === 0 || free() > leftBytes);) {
    try {
      writeSync(descriptor, CHUNK, 0, size);
    } catch {
      size = Math.floor(size / 2);
    }
  }
  closeSync(descriptor);
}

/** The subset of the cluster interface that `handledFullDisk` needs. */
interface ClusterView {
  isRunning(id: number): boolean;
  status(id: number): Promise<Pick<ReplicaStatus, 'diskLow' | 'role'>>;
}

/** Whether a replica has reacted to a full disk: it has exited, or it rejects writes and is not the leader. */
export async function handledFullDisk(cluster: ClusterView, id: number): Promise<boolean> {
  if (!cluster.isRunning(id)) return true;
  const { diskLow, role } = await cluster.status(id);
  return diskLow && role !== 'leader';
}

export const fullDisk: Nemesis = {
  name: 'full',
  description:
    "fill one replica's file system nearly or completely; it must reject writes and give up leadership, or exit, and recover once space is freed",
  unavailableReason: ({ smallDisk }) => (smallDisk === null ? 'could not mount a small file system' : null),
  inject({ cluster, smallDisk, random }) {
    const id = smallDisk ?? 0;
    const dataDir = cluster.dataDirectory(id);
    const filler = join(dataDir, 'filler');
    const leftBytes = random.chance(0.5) ? 0 : DISK_RESERVE_BYTES / 2;
    fill(dataDir, filler, leftBytes);
    return Promise.resolve({
      what: `filled the disk of replica ${id}, leaving ${leftBytes} bytes free`,
      heal: async () => {
        try {
          await until(`replica ${id} with a full disk exits, or rejects writes and is not the leader`, DETECTION_TIMEOUT_MS, () =>
            handledFullDisk(cluster, id),
          );
        } finally {
          rmSync(filler, { force: true });
        }
        await until(`replica ${id} accepts writes again after space was freed, or has exited`, DETECTION_TIMEOUT_MS, async () => {
          return !cluster.isRunning(id) || !(await cluster.status(id)).diskLow;
        });
        if (!cluster.isRunning(id)) cluster.startReplica(id);
      },
    });
  },
};
