/** Evaluates the replicas' diagnostics and history for the CLI and the web console. Performs no I/O. */
export { isResponding } from './probed-replica';
export type { ProbedReplica, ProbeFailure } from './probed-replica';
export { diagnoseCluster } from './diagnose';
export { addSession, mergedSessions } from './known-sessions';
export type { KnownSession } from './known-sessions';
export { identityRates, roundedRate, trafficRates } from './traffic-rates';
export type { IdentityRate, Rate, TrafficRates } from './traffic-rates';
export { laggingReplicas, highestCommitIndex, isUp, overviewOf, replicaCountText } from './cluster-overview';
export type { ClusterFinding, Lag, ClusterOverview } from './cluster-overview';
export { DeletionBurst, findEarlierDeletions } from './deletion-burst';
export type { BurstChange, ChangeReader, EarlierDeletions } from './deletion-burst';
export { expectsScheduledBackup } from './backup-findings';
