import { GroveCluster, type GroveClusterOptions } from './grove-cluster';

/**
 * Starts a cluster whose members advertise the client addresses that `advertised` returns instead of their own. That is how a cluster looks
 * through a tunnel, or from a network in which the members' names mean something else.
 */
export async function startMisaddressed(options: GroveClusterOptions, advertised: (id: number) => string): Promise<GroveCluster> {
  const flags = { ...options.flags };
  const cluster = await GroveCluster.make({ ...options, flags });
  flags['members'] = cluster.ids.map((id) => `${id}=${cluster.peerAddress(id)}/${advertised(id)}`).join(',');
  try {
    cluster.startAll();
    await cluster.waitReady();
  } catch (error) {
    await cluster.close({ keepData: true });
    throw error;
  }
  return cluster;
}
