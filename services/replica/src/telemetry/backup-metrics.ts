import { Counter, Gauge, type Registry } from 'prom-client';

export interface ScheduledBackupAge {
  /** Time since the last recorded backup or, if there is none, since the replica began to expect one. */
  readonly ageMs: number;
  readonly isRecorded: boolean;
  readonly maxAgeMs: number;
}

export interface BackupMetrics {
  /** Sets the function that returns the age on each scrape. While it returns null, no time series is exported. */
  reportAge(ageMs: () => number | null): void;
  countFailure(): void;
  /** Like `reportAge`, for the scheduled backup. */
  reportScheduledAge(age: () => ScheduledBackupAge | null): void;
}

export function declareBackupMetrics(registers: Registry[]): BackupMetrics {
  let currentAgeMs = (): number | null => null;
  const age: Gauge = new Gauge({
    name: 'grove_backup_age_seconds',
    help: 'Time since the continuous backup last contained every acknowledged write, in seconds, or +Inf if the leader knows of no such time. Only the leader reports it, and only if `--backup-url` is set.',
    registers,
    collect: () => {
      const ageMs = currentAgeMs();
      if (ageMs === null) age.remove();
      else age.set(ageMs / 1_000);
    },
  });
  const failures = new Counter({
    name: 'grove_backup_failures_total',
    help: 'Failed attempts to write, check or prune the continuous backup.',
    registers,
  });
  const enabled = new Gauge({ name: 'grove_backup_enabled', help: '1 if `--backup-url` is set on this replica, otherwise 0.', registers });
  let scheduledAge = (): ScheduledBackupAge | null => null;
  declareScheduledAge(registers, () => scheduledAge());
  return {
    reportAge: (ageMs) => {
      currentAgeMs = ageMs;
      enabled.set(1);
    },
    countFailure: () => failures.inc(),
    reportScheduledAge: (current) => {
      scheduledAge = current;
    },
  };
}

function declareScheduledAge(registers: Registry[], current: () => ScheduledBackupAge | null): void {
  const age: Gauge = new Gauge({
    name: 'grove_scheduled_backup_age_seconds',
    help: 'Time since `grove backup save --dir` last reported a success to this replica, in seconds. With `recorded="false"`, the time for which the replica has waited for the first report. Exported only if `--scheduled-backup-max-age-hours` is set.',
    labelNames: ['recorded'],
    registers,
    collect: () => {
      const backup = current();
      age.reset();
      if (backup !== null) age.set({ recorded: String(backup.isRecorded) }, backup.ageMs / 1_000);
    },
  });
  const maxAge: Gauge = new Gauge({
    name: 'grove_scheduled_backup_max_age_seconds',
    help: 'The value of `--scheduled-backup-max-age-hours`, in seconds.',
    registers,
    collect: () => maxAge.set((current()?.maxAgeMs ?? 0) / 1_000),
  });
}
