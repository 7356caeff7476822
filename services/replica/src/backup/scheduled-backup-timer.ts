import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger, ScheduledBackupAge } from '../telemetry';

const FILE_NAME = 'scheduled-backup.json';
const SAVE_INTERVAL_MS = 60_000;

interface SavedTimer {
  readonly ageMs: number;
  /** The part of `ageMs` that was measured on the monotonic clock. */
  readonly runningMs: number;
  readonly isRecorded: boolean;
  /** The Unix time at which `ageMs` was measured. */
  readonly savedMs: number;
}

/**
 * Measures the time since a scheduled backup was last reported to this replica. The timer runs on the monotonic clock and is saved in the
 * data directory. The wall clock measures only downtime. Setting that clock back reduces the downtime, which a clock that was ahead
 * may have inflated, but never the running time.
 */
export class ScheduledBackupTimer {
  private readonly saver = setInterval(() => void this.save(), SAVE_INTERVAL_MS).unref();
  private saving = Promise.resolve();
  /** The monotonic time at which the running time was 0. */
  private startMs: number;
  /** The Unix time at which the age was 0, by the wall clock at startup. */
  private readonly wallStartMs: number;
  private downtimeMs: number;
  private isRecorded: boolean;

  private constructor(
    private readonly file: string,
    private readonly maxAgeMs: number,
    private readonly logger: Logger,
    saved: SavedTimer | null,
  ) {
    const runningMs = saved?.runningMs ?? 0;
    this.startMs = performance.now() - runningMs;
    this.downtimeMs = saved === null ? 0 : Math.max(0, saved.ageMs - runningMs + Date.now() - saved.savedMs);
    this.wallStartMs = Date.now() - runningMs - this.downtimeMs;
    this.isRecorded = saved?.isRecorded ?? false;
  }

  /** If `maxAgeMs` is 0, returns null and deletes the saved timer, so that a later schedule starts from 0. */
  static async start(dataDir: string, maxAgeMs: number, logger: Logger): Promise<ScheduledBackupTimer | null> {
    const file = join(dataDir, FILE_NAME);
    const warn = ({ code, message: reason }: NodeJS.ErrnoException): null => {
      if (code !== 'ENOENT') logger.log('warn', 'ignoring the saved age of the scheduled backup', { file, reason });
      return null;
    };
    if (maxAgeMs === 0) return rm(file).then(() => null, warn);
    const timer = new ScheduledBackupTimer(file, maxAgeMs, logger, await readTimer(file).catch(warn));
    await timer.save();
    return timer;
  }

  age(): ScheduledBackupAge {
    return { ageMs: this.measure().ageMs, isRecorded: this.isRecorded, maxAgeMs: this.maxAgeMs };
  }

  /** Resets the age to 0. Never rejects. */
  record(): Promise<void> {
    this.startMs = performance.now();
    this.downtimeMs = 0;
    this.isRecorded = true;
    return this.save();
  }

  /** Saves the timer, so that a recent clock step does not distort the downtime. Never rejects. */
  stop(): Promise<void> {
    clearInterval(this.saver);
    return this.save();
  }

  private measure(): Pick<SavedTimer, 'ageMs' | 'runningMs'> {
    const runningMs = Math.round(performance.now() - this.startMs);
    return { runningMs, ageMs: Math.max(runningMs, Math.min(runningMs + this.downtimeMs, Date.now() - this.wallStartMs)) };
  }

  /** A lost save can only make the backup seem older after a restart, so a failure is not fatal. */
  private save(): Promise<void> {
    const { file, logger } = this;
    this.saving = this.saving
      .then(async () => {
        const saved: SavedTimer = { ...this.measure(), isRecorded: this.isRecorded, savedMs: Date.now() };
        await writeFile(`${file}.part`, JSON.stringify(saved), { mode: 0o600, flush: true });
        await rename(`${file}.part`, file);
      })
      .catch((error: unknown) => logger.log('warn', 'failed to save the age of the scheduled backup', { file, reason: String(error) }));
    return this.saving;
  }
}

async function readTimer(file: string): Promise<SavedTimer> {
  const saved = JSON.parse(await readFile(file, 'utf8')) as SavedTimer;
  const isValid =
    [saved.ageMs, saved.runningMs, saved.savedMs].every((ms) => Number.isSafeInteger(ms) && ms >= 0) &&
    typeof saved.isRecorded === 'boolean';
  if (!isValid) throw new Error('the file is corrupted');
  return saved;
}
