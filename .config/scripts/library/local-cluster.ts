/** The exports that only the package with the server has. */
export { startCluster, startReplica, StartError } from '@grove/local-cluster';
export type { ClusterOptions, LocalCluster, LocalReplica, ReplicaOptions } from '@grove/local-cluster';
