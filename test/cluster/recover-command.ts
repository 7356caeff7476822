import { execFile } from 'node:child_process';
import type { GroveCluster } from './grove-cluster';
import { REPLICA_PROGRAM } from './replica-program';

export interface RecoverResult {
  readonly code: number;
  readonly out: string;
  readonly output: string;
}

/** Runs `grove-replica recover` with the replica's settings. */
export function recover(cluster: GroveCluster, id: number, ...more: readonly string[]): Promise<RecoverResult> {
  return new Promise((done) => {
    execFile(process.execPath, [REPLICA_PROGRAM, 'recover', ...more, ...cluster.settings(id)], (error, out, stderr) => {
      done({ code: typeof error?.code === 'number' ? error.code : error === null ? 0 : -1, out, output: stderr });
    });
  });
}
