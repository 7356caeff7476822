import type { BackupFeedApi } from '@grove/engine';

export const RETAINER_POLL_MS = 1_000;
/** Every replica keeps the log of this many polls beyond the interval, so that it can continue the backup if it becomes the leader. */
const RETAINED_POLLS = 15;

/** Tells log compaction which blocks the continuous backup may still need. */
export class LogRetainer {
  /** The applied index at the recent polls, oldest first. */
  private readonly appliedIndexes: number[] = [];

  constructor(private readonly intervalMs: number) {}

  /** `ageMs` is the age of the backup on the leader, and null on other replicas. */
  poll(feed: BackupFeedApi | undefined, ageMs: number | null): void {
    const { appliedIndexes } = this;
    appliedIndexes.push(feed?.status()?.appliedIndex ?? 0);
    if (appliedIndexes.length > RETAINED_POLLS + this.intervalMs / RETAINER_POLL_MS) appliedIndexes.shift();
    const isBehind = (ageMs ?? 0) > (appliedIndexes.length - 1) * RETAINER_POLL_MS;
    feed?.retainLogAfter(isBehind ? 0 : (appliedIndexes[0] ?? 0));
  }
}
