import { readEphemerals } from '../sessions/read-ephemerals';
import { locksAmong, type BusyLock } from './locks-among';

const SHOWN_MAX = 12;

export interface BusyLocks {
  readonly locks: readonly BusyLock[];
  /** Number of sessions scanned. */
  readonly sessions: number;
  /** True if the scan covered every session and all of their ephemeral znodes. Otherwise, a lock may have more clients than were counted. */
  readonly isComplete: boolean;
}

/** Returns the most contended locks. */
export async function busiestLocks(): Promise<BusyLocks> {
  const { paths, sessions, isComplete } = await readEphemerals();
  return { locks: locksAmong(paths).slice(0, SHOWN_MAX), sessions, isComplete };
}
