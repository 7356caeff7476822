import { closeSync, fstatSync, openSync, readdirSync, readSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** What is asked of an open RocksDB. */
export interface Properties {
  getProperty(name: string): string;
}

/** Asking costs 2 µs. */
const LOOK_INTERVAL_MS = 250;
/** RocksDB counts an error just before it logs the reason. */
const LOOKS_FOR_REASON = 4;
/** So much of the end of its log is read for the reason. */
const TAIL_BYTES = 64 * 1024;

/** RocksDB's own log, in the folder of the database; earlier ones are kept under this name and a time. */
const LOG_NAME = 'LOG';
/** Then RocksDB removes what it had begun, and tries again each second: it may succeed by itself. */
const NO_SPACE = 'No space left on device';
const REASON = /Waiting after background (flush|compaction) error: (.*?)(?:, )?Accumulated background error counts/g;

/**
 * Finds out that a flush or a compaction has failed.
 *
 * The binding opens RocksDB with `paranoid_checks` off, and then such an error counts as none there: the work is tried again each second, no call
 * fails, and when the write buffers are full every write waits for ever. Only a counter rises, and the reason stands in RocksDB's log.
 *
 * A full disk is none of these errors. A compaction needs room for a while, and there is more when something was deleted; all that was written is still in the
 * write-ahead log. What must not wait for it, the log's own writes, fails by itself.
 */
export class BackgroundErrors {
  private readonly timer: NodeJS.Timeout;
  private looksInVain = 0;
  /** Errors that were for want of space. */
  private borne = 0;

  /** `onError` is called once. The message begins with RocksDB's word for the kind of error, as those of its calls do. */
  constructor(
    private readonly database: Properties,
    private readonly folder: string,
    private readonly onError: (error: Error) => void,
  ) {
    this.timer = setInterval(() => this.look(), LOOK_INTERVAL_MS).unref();
  }

  /** To be called before the database is closed: the binding does not survive a question after that. */
  stop(): void {
    clearInterval(this.timer);
  }

  private look(): void {
    const errors = Number(this.database.getProperty('rocksdb.background-errors'));
    if (errors === this.borne) return;
    const reason = reasonIn(this.folder);
    if (reason === null && ++this.looksInVain < LOOKS_FOR_REASON) return;
    if (reason?.includes(NO_SPACE) === true) {
      this.borne = errors;
      this.looksInVain = 0;
      return;
    }
    this.stop();
    this.onError(new Error(reason ?? `a flush or a compaction failed in ${this.folder}, and RocksDB's log does not tell why`));
  }
}

/** RocksDB begins a log of its own with each opening and keeps a thousand earlier ones: they are of no use here. */
export function removeOldLogs(folder: string): void {
  let names: readonly string[];
  try {
    names = readdirSync(folder);
  } catch {
    // A new database.
    return;
  }
  for (const name of names) if (name === LOG_NAME || name.startsWith(`${LOG_NAME}.old.`)) rmSync(join(folder, name), { force: true });
}

function reasonIn(folder: string): string | null {
  let text: string;
  try {
    text = tailOf(join(folder, LOG_NAME));
  } catch {
    // It could not be written either.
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
