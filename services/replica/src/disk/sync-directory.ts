import { close, closeSync, constants, fsync, fsyncSync, open, openSync } from 'node:fs';

/** Calls fsync on a directory, to make its entries durable. */
export function syncDirectory(directory: string, done: (error: Error | null) => void): void {
  open(directory, constants.O_RDONLY, (openError, fd) => {
    if (openError !== null) return done(openError);
    fsync(fd, (syncError) => close(fd, (closeError) => done(syncError ?? closeError ?? null)));
  });
}

/** Calls fsync on a directory or a file, and blocks until it has finished. */
export function syncPath(path: string): void {
  const fd = openSync(path, 'r');
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}
