import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { FileHistoryStore, type SegmentRetention } from '@grove/history';
import type { HistoryUsage, Logger } from '../telemetry';
import type { HistoryInfo } from '@grove/wire';
import type { Configuration } from '../configuration/configuration';
import type { RetainedLog } from '../disk/retained-log/retained-log';

/** Shutdown waits at most this long for the history's disk. The next start replays what was not written. */
const CLOSE_WAIT_MS = 1_000;

/** A log that is not stored in files has no history. */
const NO_SEGMENTS: SegmentRetention = {
  bytes: () => 0,
  enable: () => Promise.resolve(),
  disable: () => Promise.resolve(),
  dropBefore: () => Promise.resolve(),
};

/** A replica's history on disk. The engine records into `store`, and queries read `directory`. */
export class HistoryRecording {
  private constructor(
    private readonly configuration: Configuration,
    readonly directory: string,
    readonly store: FileHistoryStore,
  ) {}

  /** Must be called after the data directory has been locked, and before the engine starts. Never rejects. */
  static async open(configuration: Configuration, retainedLog: RetainedLog | undefined, logger: Logger): Promise<HistoryRecording> {
    const directory = join(configuration.dataDir, 'history');
    const store = await FileHistoryStore.open({
      directory,
      retentionMs: retainedLog === undefined ? 0 : configuration.history.retentionMs,
      maxBytes: configuration.history.diskMaxBytes,
      segments: retainedLog ?? NO_SEGMENTS,
      log: (level, message, fields) => logger.log(level, message, fields),
    });
    if (retainedLog !== undefined) retainedLog.onFailure = (error): void => store.fail(error);
    return new HistoryRecording(configuration, directory, store);
  }

  info(): HistoryInfo {
    const { store, configuration } = this;
    return {
      replica: configuration.engine.replica,
      ranges: store.currentRanges(),
      bytes: store.bytes,
      maxBytes: configuration.history.diskMaxBytes,
      retentionMs: configuration.history.retentionMs,
      inactiveReason: store.inactiveReason,
      purgedZxid: store.purgedZxid,
    };
  }

  /** Returns null if the history is disabled. */
  usage(): HistoryUsage | null {
    const { store } = this;
    if (this.configuration.history.retentionMs === 0) return null;
    return { bytes: store.bytes, isRecording: store.inactiveReason === '', oldestTimeMs: store.ranges[0]?.first.timeMs ?? null };
  }

  /** Resolves after another process can read the changes up to an applied zxid, or at once if they are not recorded. Never rejects. */
  flush(zxid: number): Promise<void> {
    return this.store.flush(zxid);
  }

  /** Must be called after the engine has stopped. */
  close(): Promise<void> {
    return Promise.race([this.store.close(), pause(CLOSE_WAIT_MS, undefined, { ref: false })]);
  }
}
