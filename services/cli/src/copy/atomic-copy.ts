import { posix } from 'node:path';
import type { MultiPart } from '@grove/client';
import { isSequentialName } from '../backup/sequence-counter';
import type { ListedZnode } from '../client/walk-batches';
import { lagOf } from '../mirror/counters';
import { sequenceCounterOf, temporaryChildren } from '../mirror/side';
import { deleteUnchanged, destinationOf, planZnodes, sizeOfPart } from './copy-plan';
import type { CopyJob, PlannedZnode } from './copy-plan';

/** The number of znodes that are read at a time, which keeps the requests below a session's limit. */
const READS_AT_A_TIME = 500;

export interface AtomicCopy {
  readonly parts: readonly MultiPart[];
  readonly planned: readonly PlannedZnode[];
}

/** Returns one multi that copies or moves `znodes` (parents first), or null if it would exceed the server's limits. */
export async function planAtomicCopy(job: CopyJob, znodes: readonly ListedZnode[]): Promise<AtomicCopy | null> {
  const planned: PlannedZnode[] = [];
  for (let at = 0; at < znodes.length; at += READS_AT_A_TIME)
    planned.push(...(await planZnodes(job, znodes.slice(at, at + READS_AT_A_TIME))));
  const counters = counterParts(job, planned);
  if (counters === null) return null;
  // The deletes come first, so that a move within a quota needs no spare capacity.
  const deletes = job.isMove ? planned.map(({ path, stat }) => deleteUnchanged(job, path, stat)).reverse() : [];
  const parts = [...deletes, ...job.parentParts, ...planned.map(({ part }) => part), ...counters];
  const fits = parts.length <= job.partsMax && parts.reduce((sum, part) => sum + sizeOfPart(part), 0) <= job.bytesMax;
  return fits ? { parts, planned } : null;
}

/** Returns the operations that raise the sequence counters of parents with sequential children, or null if there are too many. */
function counterParts(job: CopyJob, planned: readonly PlannedZnode[]): MultiPart[] | null {
  const created = new Map<string, number>();
  const sequenced = new Set<string>();
  for (const { path, existing } of planned) {
    const parent = posix.dirname(path);
    if (existing === null) created.set(parent, (created.get(parent) ?? 0) + 1);
    if (isSequentialName(path)) sequenced.add(parent);
  }
  const parts: MultiPart[] = [];
  for (const { path, stat, existing } of planned.filter((each) => sequenced.has(each.path))) {
    let lag = lagOf(sequenceCounterOf(stat), (existing === null ? 0 : sequenceCounterOf(existing)) + (created.get(path) ?? 0));
    if (parts.length + 2 * lag > job.partsMax) return null;
    while (lag > 0) {
      for (const child of temporaryChildren(destinationOf(job, path), lag)) {
        parts.push(
          { type: 'create', path: child, data: new Uint8Array(0), kind: 'persistent', sequential: false },
          { type: 'delete', path: child, version: null },
        );
        lag -= 1;
      }
    }
  }
  return parts;
}
