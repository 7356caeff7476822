import type { Messages } from '../generated/messages';
import { IMPORT_PHASES } from './import-state';

/** The status of a replica. */
export interface ReplicaStatus {
  /** The replica ID, 1 to 9. */
  readonly replica: number;
  /** The Raft role: `leader`, `follower`, `learner` or `candidate`. */
  readonly role: 'leader' | 'follower' | 'learner' | 'candidate';
  /** The current Raft term. */
  readonly term: number;
  /** The ID of the leader; 0 if unknown. */
  readonly leader: number;
  /** The highest log index known to be committed. */
  readonly commitIndex: number;
  /** The highest log index applied. */
  readonly appliedIndex: number;
  /** A checksum of the replicated state at `digestZxid`, as 16 hexadecimal digits. */
  readonly digest: string;
  /** The zxid at which `digest` was computed. */
  readonly digestZxid: number;
  /** The oldest zxid retained in the watch history. */
  readonly historyFirstZxid: number;
  /** The number of znodes. */
  readonly znodes: number;
  /** The number of watches on this replica. */
  readonly watches: number;
  /** The number of live sessions in the cluster. */
  readonly sessions: number;
  /** The number of client connections to this replica. */
  readonly connections: number;
  /** The version of Grove. */
  readonly version: string;
  /** The operating system process ID of the replica. */
  readonly pid: number;
  /** The cluster's feature level, according to the log entries that this replica has applied. */
  readonly featureLevel: number;
  /** True for an observer: a learner that is never promoted automatically. */
  readonly observer?: boolean;
  /** The cluster ID, a UUID. Absent until the replica has caught up for the first time. */
  readonly clusterId?: string;
  /** The progress of a migration from ZooKeeper, as far as this replica has applied it. Absent if no migration has begun. */
  readonly importPhase?: 'importing' | 'finished' | 'exporting';
  /** After a return to ZooKeeper and until the next switch, the zxid of the snapshot that ZooKeeper was given. */
  readonly returnedZxid?: number;
  /** Why the replica does not count as up. Absent if it is ready, its disk is not stalled, and it votes or is an observer. */
  readonly notUpReason?: string;
}

export function toStatusMessage(status: ReplicaStatus): Messages['StatusResponse'] {
  return { ...status, importPhase: IMPORT_PHASES.indexOf(status.importPhase ?? 'none'), returnedZxid: status.returnedZxid ?? 0 };
}

export function fromStatusMessage({ importPhase: number, returnedZxid, ...status }: Messages['StatusResponse']): ReplicaStatus {
  const importPhase = IMPORT_PHASES[number] ?? 'none';
  return importPhase === 'none' ? status : { ...status, importPhase, ...(returnedZxid > 0 && { returnedZxid }) };
}
