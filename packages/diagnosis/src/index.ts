/**
 * The operator logic of the CLI and the web console: evaluates diagnostics, history and queues, reaches a member, and closes sessions. Performs no
 * I/O itself.
 */
export { isResponding } from './probed-replica';
export type { ProbedReplica, ProbeFailure } from './probed-replica';
export { diagnoseCluster } from './diagnose';
export { addSession, mergedSessions } from './known-sessions';
export type { KnownSession } from './known-sessions';
export { identityRates, roundedRate, trafficRates } from './traffic-rates';
export type { IdentityRate, Rate, TrafficRates } from './traffic-rates';
export { laggingReplicas, highestCommitIndex, isPartial, isUp, overviewOf, replicaCountText } from './cluster-overview';
export type { ClusterFinding, Lag, ClusterOverview } from './cluster-overview';
export { DeletionBurst, findEarlierDeletions } from './deletion-burst';
export type { BurstChange, ChangeReader, EarlierDeletions } from './deletion-burst';
export { expectsScheduledBackup } from './backup-findings';
export { TYPICAL_RESPONSE_MS, foreignAddressReason, isSameCluster, reachMember } from './reach-member';
export { awaitSessionsEnd, refuseSession } from './close-sessions';
export type { SessionCloser } from './close-sessions';
export { explainQueue, itemLists, type ItemList, type QueueDescription, type QueueItem } from './queue-report';
