import { Gauge, type Registry } from 'prom-client';

export interface HistoryUsage {
  readonly bytes: number;
  readonly isRecording: boolean;
  /** The time of the oldest retained state, or null if none is retained. */
  readonly oldestTimeMs: number | null;
}

/** Registers the gauges of the history on disk. `usage` is called on each scrape, and returns null if the history is disabled. */
export function declareHistoryUsage(registry: Registry, usage: () => HistoryUsage | null): void {
  const declare = (name: string, help: string, valueOf: (current: HistoryUsage) => number): void => {
    const gauge: Gauge = new Gauge({
      name,
      help,
      registers: [registry],
      collect: () => {
        const current = usage();
        gauge.set(current === null ? 0 : valueOf(current));
      },
    });
  };
  declare('grove_history_disk_bytes', 'Disk space that the history uses, in bytes.', ({ bytes }) => bytes);
  declare('grove_history_recording', '1 if the history on disk includes the current state, otherwise 0.', ({ isRecording }) =>
    Number(isRecording),
  );
  declare(
    'grove_history_oldest_timestamp_seconds',
    'Time of the oldest state in the history on disk, as a Unix timestamp in seconds. 0 if no history is retained.',
    ({ oldestTimeMs }) => (oldestTimeMs ?? 0) / 1_000,
  );
}
