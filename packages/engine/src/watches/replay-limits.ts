import type { ReadBudget } from '../reads/read-budget';

/** The costs, in units of the read budget, of examining a history record, restoring a watch and sending an event. */
export const RECORD_WORK = 0.25;
export const WATCH_WORK = 0.5;
export const EVENT_WORK = 1;

/** Maximum events and bytes per response of a Watch stream. */
export const EVENTS_PER_RESPONSE = 1000;
export const RESPONSE_BYTES_MAX = 512 * 1024;

export type ReplayBudget = Pick<ReadBudget, 'isSpent' | 'spend'>;
