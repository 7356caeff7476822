import type { EngineApi, EngineStatus } from '@grove/engine';
import { votersOf } from '@grove/raft';
import type { ReplicaGauges } from '../telemetry';
import { version } from '../version';
import { notUpReason } from './readiness';

/** The response of `/status` and of the Status RPC. */
export interface StatusReport extends Omit<EngineStatus, 'config' | 'bootstrapAdvice'> {
  readonly notUpReason?: string;
  readonly version: string;
  readonly pid: number;
  /** The zxid of the last change of the access policy, or 0 if there is none. */
  readonly policyZxid: number;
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
  const whole = engine.status();
  const { config, bootstrapAdvice: _, ...status } = whole;
  const reason = notUpReason(whole);
  const voters = votersOf(config);
  return {
    ...status,
    ...(reason !== null && { notUpReason: reason }),
    version,
    pid: process.pid,
    policyZxid: engine.policyZxid,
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
