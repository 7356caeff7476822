import type { Tree } from '@grove/tree';
import { PressureFlag } from '@grove/wire';
import type { EngineStatus } from '../api';
import type { Context } from '../context';
import type { EngineOptions } from '../options';
import type { Recovered } from '../startup/startup';
import { storedLevel } from '../startup/upgrade-gate';

/** The part of the status that depends on the replica's lifecycle. */
type Lifecycle = Pick<EngineStatus, 'connections' | 'ready' | 'levelProblem' | 'bootstrapAdvice'>;
type TreeField =
  | 'digest'
  | 'digestZxid'
  | 'historyFirstZxid'
  | 'historyBytes'
  | 'znodes'
  | 'quotasExceeded'
  | 'sessions'
  | 'featureLevel'
  | 'clusterId'
  | 'importPhase';

const DISK_LOW = 'the disk of this replica is nearly full';
export const DISK_FULL = 'the disk of this replica is full: replication is paused until space is freed';

/** Returns the status of a replica that has not joined a cluster. `recovered` is null until the data directory has been opened. */
export function startingStatus(options: EngineOptions, recovered: Recovered | null, lifecycle: Lifecycle): EngineStatus {
  const tree = recovered?.tree;
  return {
    replica: options.replica,
    role: 'learner',
    term: recovered?.hardState.term ?? 0,
    leader: 0,
    commitIndex: 0,
    appliedIndex: recovered?.position.index ?? 0,
    ...treeStatus(tree),
    featureLevel: (recovered && storedLevel(recovered)) ?? 0,
    diskFreeBytes: null,
    diskLow: false,
    memoryBytes: tree?.memory().liveBytes ?? 0,
    memoryMaxBytes: options.memoryMaxBytes,
    refusedForMemory: false,
    refusedForDisk: false,
    shortReplicas: [],
    diskWaitingMs: 0,
    limitation: null,
    watches: 0,
    ...lifecycle,
    diverged: false,
    config: { members: [] },
  };
}

export function memberStatus(context: Context, lifecycle: Lifecycle): EngineStatus {
  const { disk, eviction, pressure, raft, requestMemory, sessions, tree, watchBudget, watches, watchStreams } = context;
  const clientBytes = watches.bytes + watchBudget.callBytes + watchStreams.backlog.bytes + requestMemory.bytes + sessions.streamBytes;
  return {
    replica: context.replica,
    role: raft.role,
    term: raft.term,
    leader: context.leader.id ?? 0,
    commitIndex: raft.commitIndex,
    appliedIndex: context.apply.appliedIndex,
    ...treeStatus(tree),
    diskFreeBytes: disk.freeBytes,
    diskLow: disk.isReached,
    memoryBytes: context.memory.liveBytes + clientBytes,
    memoryMaxBytes: context.options.memoryMaxBytes,
    memoryUsage: context.memory.usage,
    watchLimitReached: watchBudget.hasRefusedRecently,
    refusedForMemory: (pressure.refused & PressureFlag.memory) !== 0,
    refusedForDisk: (pressure.refused & PressureFlag.disk) !== 0,
    shortReplicas: pressure.refused === 0 ? [] : pressure.shortReplicas,
    diskWaitingMs: raft.diskWaitingMs,
    limitation: context.intake.isBehind ? DISK_FULL : pressure.refused !== 0 ? pressure.reason : disk.isReached ? DISK_LOW : null,
    watches: watches.size + watchStreams.size,
    ...lifecycle,
    ...(eviction.cause !== null && { evictionCause: eviction.cause }),
    diverged: context.divergence.isDiverged,
    removed: context.membership.isRemoved,
    ...(raft.role === 'leader' && { clusterTimeOffsetMs: context.logClock.errorMs() }),
    ...(tree.imports.phase === 'importing' && tree.imports.lastSourceZxid > 0 && { returnedZxid: tree.imports.lastSourceZxid }),
    config: context.committedConfig,
  };
}

function treeStatus(tree: Tree | undefined): Pick<EngineStatus, TreeField> {
  return {
    digest: tree?.digest() ?? '',
    digestZxid: tree?.appliedZxid ?? 0,
    historyFirstZxid: tree?.history.firstZxid ?? 0,
    historyBytes: tree?.history.heldBytes ?? 0,
    znodes: tree?.znodeCount ?? 0,
    quotasExceeded: tree?.quotaOverruns().length ?? 0,
    sessions: tree?.sessionCount ?? 0,
    featureLevel: tree?.featureLevel ?? 0,
    ...(tree !== undefined && tree.clusterId !== '' && { clusterId: tree.clusterId }),
    ...(tree !== undefined && tree.imports.phase !== 'none' && { importPhase: tree.imports.phase }),
  };
}
