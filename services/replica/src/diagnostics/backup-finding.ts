import type { Finding } from '@grove/wire';
import type { BackupHealth } from '../backup/backup-supervisor';

/** The same threshold as in the alert GroveBackupStale. */
const AGE_MS_MAX = 120_000;

/** Reports a continuous backup that is out of date. A new leader does not know the age at first, which is only a warning. */
export function* staleBackup({ backup = null }: { readonly backup?: BackupHealth | null }): Iterable<Omit<Finding, 'ofCluster'>> {
  if (backup === null || backup.ageMs <= AGE_MS_MAX) return;
  if (backup.leaderForMs <= AGE_MS_MAX && !backup.hasFailed) {
    yield {
      severity: 'warning',
      name: 'backup-unconfirmed',
      problem: `the backup storage has not confirmed a current backup since the leader was elected ${Math.round(backup.leaderForMs / 1_000)} s ago`,
      remedy: 'check again after the first upload. If this lasts, check --backup-url and the network path from the leader to the storage',
    };
    return;
  }
  yield {
    severity: 'problem',
    name: 'backup-stale',
    problem:
      backup.ageMs > backup.leaderForMs
        ? 'the leader has not been able to write the continuous backup'
        : `the continuous backup lacks the writes of the last ${Math.round(backup.ageMs / 60_000)} minutes`,
    remedy: `search the leader's log for "continuous backup failed", which names the cause`,
  };
}
