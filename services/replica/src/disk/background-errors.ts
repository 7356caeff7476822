import { closeSync, fstatSync, openSync, readdirSync, readSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { runEvery } from '../process/poll-timer';

/** The part of the RocksDB binding that reads database properties. */
export interface Properties {
  getProperty(name: string): string;
}

/**
 * Number of polls to wait for the cause of an error to appear in RocksDB's info log. RocksDB increments its error counter just before it
 * logs the cause.
 */
const POLLS_FOR_REASON = 2;
/** Number of bytes at the end of RocksDB's info log to search for the cause of an error. */
const TAIL_BYTES = 64 * 1024;

/** RocksDB's info log in the database directory. Older logs have a timestamp suffix. */
const LOG_NAME = 'LOG';
/**
 * The text of the out-of-space error. After this error, RocksDB deletes the partial output file and retries every second, so it may recover
 * without intervention.
 */
const NO_SPACE = 'No space left on device';
const REASON = /Waiting after background (flush|compaction) error: (.*?)(?:, )?Accumulated background error counts/g;

/**
 * Detects failed RocksDB flushes and compactions.
 * The binding opens RocksDB with `paranoid_checks` off. RocksDB then retries failed background work every second without failing any call,
 * and all writes block forever once the write buffers are full. The only signs of the failure are an error counter and a line in the info
 * log.
 * This class does not report a full disk as an error, because a compaction needs space only temporarily and all data is still in the
 * write-ahead log. A write that needs disk space immediately fails with its own error.
 */
export class BackgroundErrorMonitor {
  private readonly stopPolling: () => void;
  private pollsWithoutReason = 0;
  /**
   * The value of RocksDB's error counter after the most recent out-of-space error. Those errors are tolerated, so only a higher count
   * indicates a new error.
   */
  private toleratedErrors = 0;

  /** `onError` is called at most once. Its message starts with RocksDB's error category, like the errors from other RocksDB calls. */
  constructor(
    private readonly database: Properties,
    private readonly directory: string,
    private readonly onError: (error: Error) => void,
  ) {
    this.stopPolling = runEvery(1_000, () => this.poll(), 5_000);
  }

  /** Stops polling. Call this before closing the database, because reading a property of a closed database crashes the binding. */
  stop(): void {
    this.stopPolling();
  }

  private poll(): void {
    const errors = Number(this.database.getProperty('rocksdb.background-errors'));
    if (errors === this.toleratedErrors) return;
    const reason = findErrorReason(this.directory);
    if (reason === null && ++this.pollsWithoutReason < POLLS_FOR_REASON) return;
    if (reason?.includes(NO_SPACE) === true) {
      this.toleratedErrors = errors;
      this.pollsWithoutReason = 0;
      return;
    }
    this.stop();
    this.onError(new Error(reason ?? `a flush or compaction failed in ${this.directory}; RocksDB's LOG file does not show the cause`));
  }
}

/** Deletes old info logs. RocksDB starts a new info log every time the database is opened, and would otherwise keep up to 1,000 of them. */
export function removeOldLogs(directory: string): void {
  let names: readonly string[];
  try {
    names = readdirSync(directory);
  } catch {
    // The database does not exist yet.
    return;
  }
  for (const name of names) if (name === LOG_NAME || name.startsWith(`${LOG_NAME}.old.`)) rmSync(join(directory, name), { force: true });
}

function findErrorReason(directory: string): string | null {
  let text: string;
  try {
    text = tailOf(join(directory, LOG_NAME));
  } catch {
    // The cause is unknown, because RocksDB also failed to write its info log.
    return null;
  }
  const last = [...text.matchAll(REASON)].pop();
  return last === undefined ? null : `${last[2] ?? ''} (in a ${last[1] ?? ''})`;
}

function tailOf(path: string): string {
  const file = openSync(path, 'r');
  try {
    const { size } = fstatSync(file);
    const bytes = Buffer.alloc(Math.min(size, TAIL_BYTES));
    return bytes.toString('utf8', 0, readSync(file, bytes, 0, bytes.length, size - bytes.length));
  } finally {
    closeSync(file);
  }
}
