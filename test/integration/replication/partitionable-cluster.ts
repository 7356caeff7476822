import { linksBetween } from '../../chaos/network';
import { PEER_ROUTE, ProxiedNetwork } from '../../chaos/proxied-network';
import { GroveCluster, type GroveClusterOptions } from '../../cluster/grove-cluster';

/** Cuts a replica off from its peers. Clients can still reach it. Returns a function that heals the partition. */
type Isolate = (id: number) => () => void;

/** Runs `body` with three replicas whose peer connections go through proxies. If `body` fails, keeps the data and logs. */
export async function withPartitionableCluster<T>(
  options: GroveClusterOptions,
  body: (cluster: GroveCluster, isolate: Isolate) => Promise<T>,
): Promise<T> {
  const network = new ProxiedNetwork();
  const cluster = await GroveCluster.make({
    ...options,
    nodeArgsOf: () => ['--require', PEER_ROUTE],
    envOf: (_, id) => network.environment(id),
  });
  let keepData = true;
  try {
    await network.start(cluster);
    cluster.startAll();
    await cluster.waitReady();
    const others = (id: number): number[] => cluster.ids.filter((each) => each !== id);
    const result = await body(cluster, (id) => network.cut(linksBetween([id], others(id))));
    keepData = false;
    return result;
  } finally {
    await cluster.close({ keepData });
    await network.close();
  }
}
