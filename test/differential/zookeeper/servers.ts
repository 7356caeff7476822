import { GroveCluster } from '../../cluster/grove-cluster';
import { newDataDirectory } from '../../cluster/repository';
import { ZooKeeperServer } from '../../cluster/zookeeper-server';

/** An expiry check interval so long that no znode expires during a comparison. */
const NEVER_MS = 3_600_000;
/** Expiry check interval for the timed scripts. */
const SOON_MS = 500;

/** Server configuration: `still` disables time-driven changes, and `timed` makes them happen quickly. */
export type Pace = 'still' | 'timed';

export function startReference(classPath: string, pace: Pace = 'still'): Promise<ZooKeeperServer> {
  return ZooKeeperServer.start(newDataDirectory('reference'), classPath, {
    sweepMs: pace === 'still' ? NEVER_MS : SOON_MS,
    enforcesQuota: true,
  });
}

export function startGrove(replicas: number, pace: Pace = 'still'): Promise<GroveCluster> {
  return GroveCluster.start({
    name: 'differential',
    replicas,
    zooKeeper: true,
    flags: { 'reap-interval-ms': pace === 'still' ? NEVER_MS : SOON_MS },
    // Match the reference ZooKeeper's configuration.
  });
}
