import type { HistoryInfo } from '@grove/wire';
import type { QueryProcess } from './query-process';
import type { QuerySlots } from './query-slots';

/** The part of the history's recording that queries depend on. */
export interface RecordedHistory {
  info(): HistoryInfo;
  /** Resolves after everything that was recorded up to this zxid is readable by the query process. */
  flush(zxid: number): Promise<void>;
}

/** What calls and replays share. */
export interface QueryDeps {
  readonly history: RecordedHistory;
  readonly slots: QuerySlots;
  readonly runner: QueryProcess;
}

/** Flushes the history up to `zxid`. Rejects as soon as `signal` is aborted, even if the disk hangs. */
export async function flushed(history: RecordedHistory, zxid: number, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  const { promise: aborted, resolve: onAbort } = Promise.withResolvers<unknown>();
  signal.addEventListener('abort', onAbort);
  await Promise.race([history.flush(zxid), aborted]);
  signal.removeEventListener('abort', onAbort);
  signal.throwIfAborted();
}
