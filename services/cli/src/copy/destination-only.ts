import { posix } from 'node:path';
import { walkBatches } from '../client/walk-batches';
import type { CopyJob } from './copy-plan';

/**
 * Returns the roots of the subtrees in the destination that were not copied from the source, sorted. After an incomplete move, such a znode
 * was either moved already or deleted from the source by another client. The two cases cannot be distinguished.
 */
export async function destinationOnly(job: CopyJob, copied: Pick<ReadonlySet<string>, 'has'>): Promise<string[]> {
  const { client, source, destination } = job;
  if (!job.isMove || !job.overwrites) return [];
  const roots: string[] = [];
  await walkBatches(client, [{ path: destination, stat: await client.exists(destination) }], {
    enter: (znodes) => {
      for (const { path } of znodes) {
        const original = source + path.slice(destination.length);
        if (!copied.has(original) && copied.has(posix.dirname(original))) roots.push(path);
      }
    },
  });
  return roots.sort();
}
