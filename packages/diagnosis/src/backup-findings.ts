import type { ClusterFinding, ClusterOverview } from './cluster-overview';
import type { ProbedReplica } from './probed-replica';

const MAX_AGE_FIGURE = 'scheduled-backup-max-age-ms';
const CONTINUOUS_FIGURE = 'continuous-backups-count';
const HOUR_MS = 3_600_000;

function valuesOf(replicas: readonly ProbedReplica[], figure: string): number[] {
  return replicas.flatMap(({ examination }) => examination?.figures[figure] ?? []);
}

export function expectsScheduledBackup({ examination }: ProbedReplica): boolean {
  return examination?.figures[MAX_AGE_FIGURE] !== undefined;
}

/** A cluster that listens only on loopback is taken for a development cluster. */
export function* missingBackup({ probed }: ClusterOverview): Iterable<ClusterFinding> {
  const isExposed = valuesOf(probed, 'exposed-hosts-count').includes(1);
  if (!isExposed || probed.some(expectsScheduledBackup) || valuesOf(probed, CONTINUOUS_FIGURE).includes(1)) return;
  yield {
    severity: 'warning',
    name: 'no-backup',
    problem: 'no backup is configured, so the data cannot be recovered if the data directories are lost',
    remedy: 'set --backup-url on every replica, or schedule `grove backup save --dir` and set --scheduled-backup-max-age-hours',
    replicas: [],
  };
}

/**
 * Applies the same rule as the alert GroveScheduledBackupOverdue. The newest record counts, because a replica may have missed a report.
 * Without any record, the longest wait counts, so that a new replica does not restart the timer.
 */
export function* overdueScheduledBackup({ probed }: ClusterOverview): Iterable<ClusterFinding> {
  if (!probed.some(expectsScheduledBackup)) return;
  const maxAgeMs = Math.max(...valuesOf(probed, MAX_AGE_FIGURE));
  const recorded = valuesOf(probed, 'scheduled-backup-age-ms');
  const ageMs = recorded.length > 0 ? Math.min(...recorded) : Math.max(...valuesOf(probed, 'scheduled-backup-waiting-ms'));
  if (ageMs <= maxAgeMs) return;
  yield {
    severity: 'problem',
    name: 'scheduled-backup-overdue',
    problem: `no scheduled backup has succeeded for ${(ageMs / HOUR_MS).toFixed(1)} hours; --scheduled-backup-max-age-hours is ${maxAgeMs / HOUR_MS}`,
    remedy:
      "check the schedule and the log of the job that runs `grove backup save --dir`, and run the job again. It needs superuser credentials, free disk space, and the replicas' version of `grove`",
    replicas: [],
  };
}

/** Only the leader writes the continuous backup, so the backup stops while a replica without the setting is the leader. */
export function* unconfiguredContinuousBackup({ probed, leader }: ClusterOverview): Iterable<ClusterFinding> {
  const replicas = probed.flatMap(({ replica, examination }) =>
    replica !== null && examination?.figures[CONTINUOUS_FIGURE] === 0 && examination.status.role !== 'learner' ? [replica] : [],
  );
  if (replicas.length === 0 || !valuesOf(probed, CONTINUOUS_FIGURE).includes(1)) return;
  const isStopped = replicas.includes(leader);
  yield {
    severity: isStopped ? 'problem' : 'warning',
    name: 'backup-not-configured',
    problem: `only other replicas have --backup-url, so the continuous backup ${isStopped ? 'is not running' : 'stops if this replica becomes the leader'}`,
    remedy: 'give every replica the same --backup-* settings',
    replicas,
  };
}
