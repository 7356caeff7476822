import { Raft, type RaftOptions } from '@grove/raft';
import { blockCodec } from '@grove/storage';
import type { Context } from '../context';
import type { EngineOptions } from '../options';

export function createRaft({ options, ports, startup }: Pick<Context, 'options' | 'ports' | 'startup'>): Raft {
  const { incarnation, hardState, snapshot, blocks, logStart, damaged, committed } = startup.recovered;
  const { isNewCluster } = startup;
  const random = (): number => ports.random.next();
  const start = { hardState, snapshot, blocks, logStart, config: startup.config, damaged, committed, isNewCluster, random };
  return new Raft(raftOptions(options, incarnation), blockCodec, start, ports.clock.nowMs());
}

function raftOptions(options: EngineOptions, incarnation: string): RaftOptions {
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
