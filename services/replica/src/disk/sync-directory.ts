import { close, constants, fsync, open } from 'node:fs';

/** Calls fsync on a directory, to make its entries durable. */
export function syncDirectory(directory: string, done: (error: Error | null) => void): void {
  open(directory, constants.O_RDONLY, (openError, fd) => {
    if (openError !== null) return done(openError);
    fsync(fd, (syncError) => close(fd, (closeError) => done(syncError ?? closeError ?? null)));
  });
}
