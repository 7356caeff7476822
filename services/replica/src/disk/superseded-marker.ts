import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { syncPath } from './sync-directory';

/** The name makes the marker one of the stores, so that a recovery sets it aside with them. */
const MARKER = 'witness.superseded';

/** Records that the cluster was recovered without this data. Otherwise, such replicas could form a quorum while the recovered one is down. */
export function markSuperseded(dataDir: string): void {
  writeFileSync(join(dataDir, MARKER), '', { flush: true });
  syncPath(dataDir);
}

export function refuseIfSuperseded(dataDir: string): void {
  const marker = join(dataDir, MARKER);
  if (!existsSync(marker)) return;
  throw new Error(
    `this data directory predates a recovery of the cluster; move the directory aside and restart with an empty one. If that recovery was a mistake, stop the recovered replicas and delete ${marker}; their writes are then lost, and fencing tokens go backwards`,
  );
}
