export type { BackupMetrics, ScheduledBackupAge } from './backup-metrics';
export { declareCertificateExpiry, type CertificateExpiry } from './certificate-metrics';
export { declareHistoryUsage, type HistoryUsage } from './history-metrics';
export { createMetrics, type Metrics, type ReplicaGauges, type ZooKeeperRefusal } from './metrics';
export { createLogger, type Logger, type LogFields, type LogLevelName } from './logger';
export { EventLoopLagMonitor, type EventLoopLag } from './event-loop-lag';
export { WeightedHistogram } from './weighted-histogram';
export type { PlaintextPort } from './plaintext-metrics';
export { alignedDelayMs } from './aligned-delay';
