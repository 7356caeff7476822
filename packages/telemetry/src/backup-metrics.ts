import { Counter, Gauge, type Registry } from 'prom-client';

export interface BackupMetrics {
  /** Sets the function that returns the age on each scrape. While it returns null, no time series is exported. */
  reportAge(ageMs: () => number | null): void;
  countFailure(): void;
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
  return {
    reportAge: (ageMs) => {
      currentAgeMs = ageMs;
    },
    countFailure: () => failures.inc(),
  };
}
