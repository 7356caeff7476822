import { chmodSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { listDataCopies } from './data-copies';

const OTHERS = 0o007;

/**
 * Removes other users' permissions from the data, which a copy or an earlier version may have left. The group keeps its permissions,
 * because Kubernetes grants access through `fsGroup`. The data directory itself may be shared, or belong to root.
 */
export function restrictAccess(dataDir: string): void {
  for (const name of ['log', 'snapshots', 'history', 'journal', ...listDataCopies(dataDir)]) {
    const path = join(dataDir, name);
    const mode = statSync(path, { throwIfNoEntry: false })?.mode ?? 0;
    try {
      if ((mode & OTHERS) !== 0) chmodSync(path, mode & 0o7770);
    } catch {
      // Some volumes have fixed modes, or an owner that their platform chooses.
    }
  }
}
