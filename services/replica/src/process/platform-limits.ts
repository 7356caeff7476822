/**
 * Returns a warning about this platform, or null.
 * On macOS, RocksDB uses `fsync`, which leaves data in the drive's cache. An extra full sync from Node.js would not help, because RocksDB
 * deletes a write-ahead log right after syncing the tables built from it, with no hook in between.
 */
export function platformLimit(platform: NodeJS.Platform): string | null {
  if (platform !== 'darwin') return null;
  return 'macOS is for trying out: acknowledged writes survive the end of the process, but a loss of power may take those that the drive still had in its cache';
}

/** Returns the reason why a replica cannot run on this platform, or null if it can. */
export function platformObstacle(platform: NodeJS.Platform): string | null {
  if (platform !== 'win32') return null;
  return 'Windows cannot sync a folder, so no write would be safe there: run the server under WSL 2 or in a container. The command grove and the client work on Windows as they are';
}
