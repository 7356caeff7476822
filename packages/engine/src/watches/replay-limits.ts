import type { ReadBudget } from '../reads/read-budget';
import type { Emit } from './change-events';
import { detailsBytes } from './event-details';
import { withoutValues } from './event-visibility';

/**
 * Limits the total size of the znode values in the events that one setWatches request replays. Beyond the limit, events are still sent but
 * their values are marked absent.
 */
export class Replay {
  private valueBytes = 0;

  constructor(
    private readonly maxValueBytes: number,
    private readonly sink: Emit,
  ) {}

  readonly emit: Emit = (type, path, zxid, details, ordinal) => {
    this.valueBytes += detailsBytes(details);
    if (details === undefined || this.valueBytes <= this.maxValueBytes) this.sink(type, path, zxid, details, ordinal);
    else this.sink(type, path, zxid, withoutValues(details), ordinal);
  };
}

/** The costs, in units of the read budget, of examining a history record, restoring a watch and sending an event. */
export const RECORD_WORK = 0.25;
export const WATCH_WORK = 0.5;
export const EVENT_WORK = 1;

export type ReplayBudget = Pick<ReadBudget, 'isSpent' | 'spend'>;
