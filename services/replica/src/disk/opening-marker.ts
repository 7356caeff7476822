import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * An empty file that exists in a store's directory while a process opens and first reads the store. If it is present at startup, the
 * previous startup crashed or was killed. The file is not synced, because the page cache survives a process crash.
 */
export class OpeningMarker {
  private readonly path: string;
  /** Whether an earlier process left the marker behind. */
  readonly wasLeftBehind: boolean;

  constructor(storeDirectory: string) {
    this.path = join(storeDirectory, 'OPENING');
    this.wasLeftBehind = existsSync(this.path);
  }

  set(): void {
    try {
      writeFileSync(this.path, '');
    } catch {
      // Ignore the error. Either the store is new and has no directory yet, or the disk is full or read-only, which RocksDB will report.
    }
  }

  clear(): void {
    try {
      rmSync(this.path, { force: true });
    } catch {
      // Ignore the error: a leftover marker only causes an extra corruption check at the next startup.
    }
  }
}
