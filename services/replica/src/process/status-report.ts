import type { EngineApi, EngineStatus } from '@grove/engine';
import { votersOf } from '@grove/raft';
import type { ReplicaGauges } from '@grove/telemetry';
import { version } from '../version';

/** The response of `/status` and of the Status RPC. */
export interface StatusReport {
  readonly replica: number;
  readonly role: EngineStatus['role'];
  readonly term: number;
  readonly leader: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly digest: string;
  readonly digestZxid: number;
  readonly historyFirstZxid: number;
  readonly historyBytes: number;
  readonly znodes: number;
  readonly quotasExceeded: number;
  readonly diskFreeBytes: number | null;
  readonly diskLow: boolean;
  readonly memoryBytes: number;
  readonly memoryMaxBytes: number;
  readonly refusedForMemory: boolean;
  readonly refusedForDisk: boolean;
  readonly shortReplicas: readonly number[];
  readonly limitation: string | null;
  readonly diskWaitingMs: number;
  readonly watches: number;
  readonly sessions: number;
  readonly connections: number;
  readonly version: string;
  readonly pid: number;
  readonly ready: boolean;
  readonly diverged: boolean;
  readonly featureLevel: number;
  /** The cluster ID. Absent if this replica has none yet. */
  readonly clusterId?: string;
  /** The progress of an import from ZooKeeper. Absent if no import has begun. */
  readonly importPhase?: 'importing' | 'finished' | 'exporting';
  /** After a return to ZooKeeper, the zxid of the snapshot that it was given. */
  readonly returnedZxid?: number;
  /** True for a learner that is never promoted to voter. */
  readonly observer: boolean;
  readonly members: readonly {
    readonly id: number;
    readonly voter: boolean;
    readonly observer: boolean;
    readonly peerAddress: string;
    readonly clientAddress: string;
  }[];
}

export function statusReport(engine: EngineApi): StatusReport {
  const { config, ...status } = engine.status();
  const voters = votersOf(config);
  return {
    ...status,
    version,
    pid: process.pid,
    observer: config.members.some(({ id, observer }) => id === status.replica && observer === true),
    members: config.members.map(({ id, observer, peerAddress, clientAddress }) => ({
      id,
      voter: voters.includes(id),
      observer: observer === true,
      peerAddress,
      clientAddress,
    })),
  };
}

export function gauges(engine: EngineApi, diskReserveBytes: number): ReplicaGauges {
  const status = engine.status();
  return {
    ...status,
    isLeader: status.role === 'leader',
    hasLeader: status.leader !== 0,
    members: status.config.members.length,
    diskReserveBytes,
  };
}
