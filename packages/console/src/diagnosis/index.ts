/** Combines and evaluates the replicas' diagnostics for the CLI and the web console. Performs no I/O. */
export { isAnswering } from './asked-replica';
export type { AskedReplica, Silence } from './asked-replica';
export { judgeCluster } from './judge';
export { addSession, mergedSessions } from './known-sessions';
export type { KnownSession } from './known-sessions';
export { roundedRate, trafficRates } from './traffic-rates';
export type { Rate, TrafficRates } from './traffic-rates';
export { behindOf, committedOf, wholeOf } from './whole-cluster';
export type { ClusterFinding, Lag, WholeCluster } from './whole-cluster';
