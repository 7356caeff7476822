import type { ClusterConfig } from '@grove/raft';
import type { TreeApi } from '@grove/tree';
import type { EngineOptions } from '../options';
import type { EnginePorts, Host } from '../ports';
import type { ReadBarrier } from '../reads/read-barrier';
import { ClusterPressure } from './cluster-pressure';
import { DiskReserve } from './disk-reserve';
import { MemoryLimit } from './memory-limit';

export interface ResourceMonitorDeps {
  readonly tree: () => TreeApi;
  readonly config: () => ClusterConfig;
  readonly barrier: ReadBarrier;
  /** Returns true if a reader holds a position in the change history, which must then not shrink. */
  readonly isHistoryInUse: () => boolean;
  /** Called when the replica must stop serving clients because its disk is full. */
  readonly onDiskFull: () => void;
}

/** The monitors of this replica's memory and disk, and of the resource pressure in the whole cluster. */
export interface ResourceMonitors {
  readonly memory: MemoryLimit;
  readonly disk: DiskReserve;
  readonly pressure: ClusterPressure;
}

export function createResourceMonitors(options: EngineOptions, ports: EnginePorts, deps: ResourceMonitorDeps): ResourceMonitors {
  const log: Host['log'] = (level, message, fields) => ports.host.log(level, message, fields);
  const memory = new MemoryLimit({
    maxBytes: options.memoryMaxBytes,
    memory: () => deps.tree().memory(),
    shrinkCaches: (limits) => {
      deps.tree().shrinkCaches(deps.isHistoryInUse() ? { ...limits, historyBytes: Infinity, historyAclBytes: Infinity } : limits);
    },
    log,
  });
  const disk = new DiskReserve({
    space: ports.diskSpace,
    reserveBytes: options.diskReserveBytes,
    snapshotBytes: () => memory.liveBytes,
    log,
  });
  const pressure = new ClusterPressure({
    replica: options.replica,
    memory,
    disk,
    config: deps.config,
    nowMs: () => ports.clock.nowMs(),
    log,
    onStopped: deps.onDiskFull,
    catchUp: (done) => deps.barrier.linearizable({ onBarrier: done }),
  });
  return { memory, disk, pressure };
}
