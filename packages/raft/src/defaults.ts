import type { RaftOptions } from './types';

/**
 * Production defaults. They tolerate an event loop stall of 200 ms, because such a stall plus one heartbeat interval does not exceed the
 * minimum election timeout. A hung leader is replaced within half a second.
 */
export const raftDefaults: Omit<RaftOptions, 'id' | 'incarnation'> = {
  heartbeatIntervalMs: 50,
  electionTimeoutMsMin: 300,
  electionTimeoutMsMax: 450,
  quickElectionDelayMsMax: 20,
  persistStallMs: 400,
  appendWindowBytes: 8 * 1024 * 1024,
  appendMessageBytesMax: 1024 * 1024,
  logCacheBytes: 64 * 1024 * 1024,
};

/** Throws a RangeError for the first option that is out of range. */
export function checkOptions(options: RaftOptions): void {
  const positive: readonly (keyof RaftOptions)[] = [
    'heartbeatIntervalMs',
    'electionTimeoutMsMin',
    'electionTimeoutMsMax',
    'quickElectionDelayMsMax',
    'persistStallMs',
    'appendWindowBytes',
    'appendMessageBytesMax',
    'logCacheBytes',
  ];
  for (const name of positive) {
    const value = options[name];
    if (typeof value !== 'number' || !(value > 0)) throw new RangeError(`${name} must be greater than 0, got ${value}`);
  }
  if (options.electionTimeoutMsMax <= options.electionTimeoutMsMin) {
    throw new RangeError(
      `electionTimeoutMsMax (${options.electionTimeoutMsMax}) must be greater than electionTimeoutMsMin (${options.electionTimeoutMsMin})`,
    );
  }
  if (options.heartbeatIntervalMs >= options.electionTimeoutMsMin) {
    throw new RangeError(
      `heartbeatIntervalMs (${options.heartbeatIntervalMs}) must be less than electionTimeoutMsMin (${options.electionTimeoutMsMin})`,
    );
  }
}
