/**
 * Returns a warning if writes are not fully durable on this platform, or null otherwise.
 * On macOS, RocksDB uses `fsync`, which leaves data in the drive's cache. An extra full sync from Node.js would not help, because it would
 * come too late: RocksDB syncs the tables built from a write-ahead log and then immediately deletes that log, with no hook between the two
 * steps.
 */
export function platformWarning(platform: NodeJS.Platform): string | null {
  if (platform !== 'darwin') return null;
  return 'macOS is supported for development only: acknowledged writes survive a process crash, but a power loss can lose writes that are still in the drive cache';
}

/** Returns the reason why a replica cannot run on this platform, or null if it can. */
export function unsupportedPlatformReason(platform: NodeJS.Platform): string | null {
  if (platform !== 'win32') return null;
  return 'the server cannot run on Windows, which cannot sync directories to make writes durable; use WSL 2 or a container. The grove CLI and the client library work on Windows';
}
