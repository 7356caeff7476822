import type { RaftOptions } from '@grove/raft';
import type { EngineOptions } from '../options';

export function raftOptions(options: EngineOptions, incarnation: string): RaftOptions {
  return {
    id: options.replica,
    incarnation,
    heartbeatIntervalMs: options.heartbeatIntervalMs,
    electionTimeoutMsMin: options.electionTimeoutMsMin,
    // The settings allow empty ranges, but Raft needs some randomness to break ties.
    electionTimeoutMsMax: Math.max(options.electionTimeoutMsMax, options.electionTimeoutMsMin + 1),
    quickElectionDelayMsMax: Math.max(options.quickElectionDelayMsMax, 1),
    persistStallMs: options.persistStallMs,
    appendWindowBytes: options.appendWindowBytes,
    appendMessageBytesMax: options.appendMessageBytesMax,
    logCacheBytes: options.logCacheBytes,
  };
}
