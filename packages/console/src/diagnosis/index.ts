/** Combines and evaluates the replicas' diagnostics for the CLI and the web console. Performs no I/O. */
export { isResponding } from './asked-replica';
export type { ProbedReplica, ProbeFailure } from './asked-replica';
export { diagnoseCluster } from './judge';
export { addSession, mergedSessions } from './known-sessions';
export type { KnownSession } from './known-sessions';
export { roundedRate, trafficRates } from './traffic-rates';
export type { Rate, TrafficRates } from './traffic-rates';
export { laggingReplicas, highestCommitIndex, overviewOf } from './whole-cluster';
export type { ClusterFinding, Lag, ClusterOverview } from './whole-cluster';
