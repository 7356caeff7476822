import { statfs } from 'node:fs';
import type { DiskSpace } from '@grove/engine';

/** Reports the free space on a directory's file system, excluding the space reserved for root. */
export function diskSpace(directory: string): DiskSpace {
  return {
    freeBytes: (done) => {
      statfs(directory, (error, found) => done(error === null ? found.bavail * found.frsize : null));
    },
  };
}
