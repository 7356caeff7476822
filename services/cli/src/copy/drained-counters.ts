import { posix } from 'node:path';
import { ErrorCode } from '@grove/client';
import { RAISE_WITHOUT_SEQUENTIAL_CHILD_MAX, isSequentialName } from '../backup/sequence-counter';
import { inParallel } from '../client/in-parallel';
import { hasCode } from '../errors/cli-error';
import { lagOf } from '../mirror/counters';
import { GroveSide } from '../mirror/grove-side';
import { sequenceCounterOf } from '../mirror/side';
import { destinationOf } from './copy-plan';
import type { CopyJob, PlannedZnode } from './copy-plan';

const PARENTS_AT_A_TIME = 4;

/**
 * Continues the numbering of parents that have no sequential children now, such as a drained queue. A stat does not show whether the
 * deleted children were sequential, so most of these parents are ordinary znodes. Their counters are therefore raised outside the copy's
 * own writes, where they cannot make a move fail or exceed one multi.
 */
export class DrainedCounters {
  /** The sequence counters of the source, by path. */
  private readonly counters = new Map<string, number>();

  constructor(private readonly job: CopyJob) {}

  /** Parents must be added before their children. */
  add(planned: readonly PlannedZnode[]): void {
    for (const { path, stat } of planned) {
      // A temporary child would make the cluster delete an empty container.
      if (stat.kind !== 'container' && sequenceCounterOf(stat) > 0) this.counters.set(path, sequenceCounterOf(stat));
      if (isSequentialName(path)) this.counters.delete(posix.dirname(path));
    }
  }

  async raise(note: (line: string) => void): Promise<void> {
    const { job } = this;
    const target = new GroveSide(job.client, job.destination);
    const skipped: string[] = [];
    await inParallel(this.counters, PARENTS_AT_A_TIME, async ([path, counter]) => {
      if (!(await raiseTo(job, target, path.slice(job.source.length), counter))) skipped.push(destinationOf(job, path));
    });
    const [first, ...others] = skipped.sort();
    if (first === undefined) return;
    note(
      `new sequential children of ${first}${others.length === 0 ? '' : ` and ${others.length} more`} may reuse earlier numbers: the sequence counter was not copied, because it is more than ${RAISE_WITHOUT_SEQUENTIAL_CHILD_MAX} behind, or permissions or a quota forbid temporary children. With the admin permission and feature level 4, any counter is copied`,
    );
  }
}

/** Returns false if the counter remains too low. */
async function raiseTo({ partsMax }: CopyJob, target: GroveSide, path: string, counter: number): Promise<boolean> {
  try {
    const current = (await target.count(path)) ?? counter;
    if (current < counter && (await target.advance(path, counter))) return true;
    let lag = lagOf(counter, current);
    if (lag > RAISE_WITHOUT_SEQUENTIAL_CHILD_MAX) return false;
    while (lag > 0) {
      const raised = await target.raise(path, Math.min(lag, Math.floor(partsMax / 2)));
      if (typeof raised !== 'number') return raised === 'missing';
      lag -= raised;
    }
    return true;
  } catch (error) {
    if (hasCode(error, ErrorCode.QUOTAEXCEEDED, ErrorCode.NOAUTH)) return false;
    throw error;
  }
}
