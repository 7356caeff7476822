import type { Finding } from '@grove/wire';

/** The same threshold as in the alert GroveBackupStale. */
const AGE_SECONDS_MAX = 120;

export interface BackupHealth {
  /** The value of `grove_backup_age_seconds`, or 0 if this replica does not report it. */
  readonly ageSeconds: number;
  readonly failures: number;
}

/** Reports a continuous backup that is out of date. A new leader does not know the age at first, which is not a fault by itself. */
export function* staleBackup({ backup }: { readonly backup?: BackupHealth }): Iterable<Omit<Finding, 'ofCluster'>> {
  if (backup === undefined || backup.ageSeconds <= AGE_SECONDS_MAX || (backup.ageSeconds === Infinity && backup.failures === 0)) return;
  yield {
    severity: 'warning',
    name: 'backup-stale',
    problem:
      backup.ageSeconds === Infinity
        ? 'the leader has not been able to write the continuous backup'
        : `the continuous backup lacks the writes of the last ${Math.round(backup.ageSeconds / 60)} minutes`,
    remedy: `search the leader's log for "continuous backup failed", which names the cause`,
  };
}
