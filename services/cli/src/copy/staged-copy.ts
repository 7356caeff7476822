import { posix } from 'node:path';
import { ErrorCode, GroveError } from '@grove/client';
import type { MultiPart, Stat } from '@grove/client';
import { isSequentialName } from '../backup/sequence-counter';
import { inParallel } from '../client/in-parallel';
import { retryThrottled } from '../client/retry-throttled';
import { batchesOf, walkBatches } from '../client/walk-batches';
import type { ListedZnode } from '../client/walk-batches';
import { SequenceCounters } from '../mirror/counters';
import { GroveSide } from '../mirror/grove-side';
import type { Progress } from '../output/progress';
import { FRAMING_BYTES, commit, deleteUnchanged, destinationOf, isConflict, planZnodes, sizeOfPart } from './copy-plan';
import type { CopyJob } from './copy-plan';
import { DrainedCounters } from './drained-counters';

/** Copies and moves subtrees that do not fit in one multi. */

/** Limits for one multi. A replica applies a multi in one event loop iteration, so small batches keep latency low for other clients. */
const BATCH_PARTS = 500;
const BATCH_BYTES = 1024 * 1024;
const RETRIES_AT_A_TIME = 100;

/** Identifies the source znodes whose current state was copied. */
export interface CopyRecord {
  /** A zxid from before the source was first listed. A znode whose mzxid is not greater existed unchanged throughout the copy. */
  readonly startZxid: number;
  /** The copied ACL versions that are not 0. A change to an ACL does not show in the mzxid. */
  readonly aversions: ReadonlyMap<string, number>;
  /** The kind of every source znode that a move copied, by path. Empty for a copy. */
  readonly kinds: ReadonlyMap<string, Stat['kind']>;
}

/** Splits items so that each batch stays within both limits. An item needs `parts` operations. */
function multiBatches<T>(job: CopyJob, items: readonly T[], parts: number, bytesOf: (item: T) => number): Iterable<T[]> {
  const bytesMax = Math.min(BATCH_BYTES, job.bytesMax);
  const itemBytesMin = (parts * bytesMax) / Math.min(BATCH_PARTS, job.partsMax);
  return batchesOf(items, (item) => Math.max(itemBytesMin, bytesOf(item)), bytesMax);
}

async function walkSource(job: CopyJob, visitor: Parameters<typeof walkBatches>[2]): Promise<void> {
  await walkBatches(job.client, [{ path: job.source, stat: await job.client.exists(job.source) }], visitor);
}

/**
 * Throws NOAUTH if the root of the source cannot be deleted. The server also denies that delete if the access policy hides or protects a
 * descendant, which no listing shows. A multi that deletes one znode twice always fails, so it changes nothing.
 */
export async function checkDeletable(job: CopyJob): Promise<void> {
  const part: MultiPart = { type: 'delete', path: job.source, version: null };
  try {
    await commit(job, [part, part]);
  } catch (error) {
    if (!isConflict(error)) throw error;
  }
}

export async function copyInBatches(job: CopyJob, progress: Progress, note: (line: string) => void): Promise<CopyRecord> {
  const { client, source, destination } = job;
  const { zxid: startZxid } = await client.sync();
  if ((await client.exists(source)) === null) throw new GroveError(ErrorCode.NONODE, source);
  const aversions = new Map<string, number>();
  const kinds = new Map<string, Stat['kind']>();
  const drained = new DrainedCounters(job);
  const counters = new SequenceCounters({ source: new GroveSide(client, source), target: new GroveSide(client, destination), note });
  if (job.parentParts.length > 0) await commit(job, job.parentParts);
  await walkSource(job, {
    enter: async (znodes) => {
      for (const batch of multiBatches(job, znodes, 1, ({ stat }) => stat?.dataLength ?? 0)) {
        const planned = await planZnodes(job, batch);
        const parts = planned.map(({ part }) => part);
        for (const some of multiBatches(job, parts, 1, sizeOfPart)) await commit(job, some);
        for (const { path, stat } of planned) {
          if (job.isMove) kinds.set(path, stat.kind);
          if (job.isMove && stat.aversion !== 0) aversions.set(path, stat.aversion);
          if (path !== source && isSequentialName(path)) counters.add(posix.dirname(path).slice(source.length));
        }
        drained.add(planned);
        progress.advance(planned.length);
      }
    },
  });
  await counters.raise();
  await drained.raise(note);
  return { startZxid, aversions, kinds };
}

/**
 * Deletes the source znodes that were copied and have not changed since, children first. Other znodes and their ancestors remain. Returns
 * the stale copies: the roots of the subtrees in the destination whose originals were deleted by someone else.
 */
export async function deleteCopied(job: CopyJob, { startZxid, aversions, kinds }: CopyRecord, progress: Progress): Promise<string[]> {
  const unmoved = new Set(kinds.keys());
  const markMoved = (path: string): void => {
    unmoved.delete(path);
    // The cluster itself may delete a container or a TTL znode after the move has deleted its children.
    const parent = posix.dirname(path);
    if (unmoved.has(parent) && kinds.get(parent) !== 'persistent') markMoved(parent);
  };
  const deletion = ({ path, stat }: ListedZnode): MultiPart[][] =>
    stat === null || stat.kind === 'ephemeral' || stat.mzxid > startZxid || stat.aversion !== (aversions.get(path) ?? 0)
      ? []
      : [[{ type: 'check', path: destinationOf(job, path), version: null }, deleteUnchanged(job, path, stat)]];
  const tryCommit = async (deletions: readonly MultiPart[][]): Promise<boolean> => {
    try {
      await commit(job, deletions.flat());
      for (const { type, path } of deletions.flat()) if (type === 'delete') markMoved(path);
      progress.advance(deletions.length);
      return true;
    } catch (error) {
      if (isConflict(error)) return false;
      throw error;
    }
  };
  const bytesOf = (parts: readonly MultiPart[]): number => parts.reduce((sum, part) => sum + sizeOfPart(part), FRAMING_BYTES);
  await walkSource(job, {
    leave: async (znodes) => {
      for (const batch of multiBatches(job, znodes.flatMap(deletion), 2, bytesOf)) {
        if (await tryCommit(batch)) continue;
        await inParallel(batch, RETRIES_AT_A_TIME, async (one) => {
          await tryCommit([one]);
        });
      }
    },
  });
  return staleCopies(job, unmoved);
}

/** The copies are reported instead of deleted, because they are the only ones left if another move of the source deleted the originals. */
async function staleCopies(job: CopyJob, unmoved: ReadonlySet<string>): Promise<string[]> {
  const { client } = job;
  const exists = async (path: string): Promise<boolean> => (await retryThrottled(() => client.exists(path), client)) !== null;
  const stale = new Set<string>();
  await inParallel(unmoved, RETRIES_AT_A_TIME, async (path) => {
    if (!(await exists(path)) && (await exists(destinationOf(job, path)))) stale.add(destinationOf(job, path));
  });
  return [...stale].filter((path) => !stale.has(posix.dirname(path))).sort();
}
