import { readdir, statfsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { SerialQueue, type Attempted, type KeyValueOp, type KeyValueRow, type KeyValueStore, type ScanRange } from '@grove/storage';
import type rocksdb from 'rocksdb';
import { processMemoryBytes } from '../configuration/process-memory';
import { bindingToLoad } from '../native-binding';
import { openFiles } from '../connections/open-files';
import { BackgroundErrorMonitor, removeOldLogs } from './background-errors';

type Database = ReturnType<typeof rocksdb>;
type Iterator = ReturnType<Database['iterator']>;
type Done = (error: Error | null) => void;

/** The purpose of a store, which determines its RocksDB settings. See packages/storage/DESIGN.md. */
export type StoreUse = 'log' | 'snapshots';

/**
 * Limits on the log's write buffer size, as fractions of process memory and of disk size. The fractions are small because RocksDB holds up
 * to three write buffers in memory. On disk, it compacts four buffer-sized tables at once, which temporarily doubles the space that those
 * tables use.
 */
const WRITE_BUFFER_SHARE_OF_MEMORY = 1 / 32;
const WRITE_BUFFER_SHARE_OF_VOLUME = 1 / 64;
const LOG_WRITE_BUFFER_BYTES_MAX = 64 * 1024 * 1024;

/** Settings of a log segment's database. */
interface SegmentSettings {
  readonly writeBufferSize: number;
  readonly readOnly?: true;
}

export function rocksDbSettings(directory: string, use: StoreUse | SegmentSettings): Readonly<Record<string, unknown>> {
  const common = { compression: false, cacheSize: 1024 * 1024, maxOpenFiles: openFiles.filesPerStore };
  if (typeof use === 'object' && use.readOnly === true) return { ...common, ...use, createIfMissing: false };
  // Setting `infoLogLevel` enables RocksDB's info log, which is the only place that records why a flush or compaction failed.
  const written = { ...common, createIfMissing: true, infoLogLevel: 'error' };
  if (use === 'snapshots') return { ...written, compression: true, writeBufferSize: 8 * 1024 * 1024 };
  return { ...written, writeBufferSize: use === 'log' ? logWriteBufferBytes(directory) : use.writeBufferSize };
}

export function logWriteBufferBytes(directory: string): number {
  const stats = statfsSync(dirname(directory));
  const fitting = Math.min(processMemoryBytes() * WRITE_BUFFER_SHARE_OF_MEMORY, stats.blocks * stats.frsize * WRITE_BUFFER_SHARE_OF_VOLUME);
  return Math.max(1024 * 1024, Math.min(LOG_WRITE_BUFFER_BYTES_MAX, Math.floor(fitting)));
}

/**
 * Maximum number of bytes that one call into the RocksDB binding returns during a scan. This does not limit the whole scan, which may make
 * several calls and is limited only by a count of key-value pairs.
 */
const SCAN_BYTES = 16 * 1024 * 1024;

const FIRST_KEY = Buffer.of(0);
const LAST_KEY = Buffer.of(0xff);
/** Keys that enclose all keys of the log and the snapshot store. */
const OUTER_KEYS = [Buffer.of(0x01), Buffer.of(0xfe)];
const DATA_FILE_NAME = /^\d+\.(log|sst)$/;
/** RocksDB deletes the files that a compaction has replaced on its own threads, and does not report when it has finished. */
const DELETION_WAIT_MS = 1_000;
const DELETION_POLL_MS = 20;

/** Wraps bytes in the Buffer that the binding requires, without copying. */
function view(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/**
 * Opens or creates a RocksDB database. The parent directory must exist. Call `ensureNativeBinding` first, because loading an incompatible
 * binding aborts the process. `onFailure` receives the first error that occurs after the store has opened.
 */
export function openRocksDb(
  directory: string,
  use: StoreUse | SegmentSettings,
  onFailure: (error: Error) => void,
  done: (error: Error | null, store: RocksDbStore | null) => void,
): void {
  // Load the binding lazily, so that importing this file is always safe.
  const open = createRequire(__filename)(bindingToLoad()) as typeof rocksdb;
  const database = open(directory);
  removeOldLogs(directory);
  database.open(rocksDbSettings(directory, use), (error) => {
    if (error !== null && error !== undefined) return done(error, null);
    const store = new RocksDbStore(database, onFailure);
    store.watchBackground(directory);
    done(null, store);
  });
}

/**
 * The RocksDB implementation of KeyValueStore. Batches and clears run one at a time, because the binding would run them on separate threads
 * in no defined order.
 * After the first error, including a flush or compaction error (S63), all later calls fail. RocksDB itself would continue after a failed
 * fsync (S54).
 */
export class RocksDbStore implements KeyValueStore {
  private readonly writes = new SerialQueue();
  private reads = 0;
  private failure: Error | null = null;
  /** Called after the last read completes while the store is closing. */
  private onIdle: (() => void) | null = null;
  private directory: string | null = null;
  private background: BackgroundErrorMonitor | null = null;
  private isReclaiming = false;
  /** Callers of `reclaim` that wait for the next compaction, because the current one may not cover their deletions. */
  private readonly reclaimWaiters: Done[] = [];
  private isClosing = false;
  /** Hook that runs at the start of `close`. */
  onClose: (() => void) | null = null;

  constructor(
    private readonly database: Database,
    private readonly onFailure: (error: Error) => void,
  ) {}

  /** Starts treating flush and compaction errors as store failures. */
  watchBackground(directory: string): void {
    this.directory = directory;
    this.background = new BackgroundErrorMonitor(this.database, directory, (error) => this.recordError(error));
  }

  /** Returns true if the table file, such as `000012.sst`, holds current data. RocksDB deletes a table only after it no longer does. */
  usesTable(name: string): boolean {
    if (this.isClosing) return false;
    // Each table is listed as ` NUMBER:BYTES[...]`.
    return this.database.getProperty('rocksdb.sstables').includes(`\n ${Number.parseInt(name, 10)}:`);
  }

  batch(ops: readonly KeyValueOp[], sync: boolean, done: Done): void {
    // Keys and values are passed without copying, because the binding copies them before its `batch` call returns.
    this.enqueueWrite((end) => {
      const batch = ops.map((op) =>
        op.type === 'put'
          ? { type: 'put' as const, key: view(op.key), value: view(op.value) }
          : { type: 'del' as const, key: view(op.key) },
      );
      this.database.batch(batch, { sync }, end);
    }, done);
  }

  clear(gte: Uint8Array, lt: Uint8Array, done: Done): void {
    this.enqueueWrite((end) => this.database.clear({ gte: view(gte), lt: view(lt) }, end), done);
  }

  get(key: Uint8Array, done: (error: Error | null, value: Uint8Array | null) => void): void {
    if (this.failure !== null) return this.refuse(this.failure, (error) => done(error, null));
    this.reads += 1;
    this.database.getMany([view(key)], { asBuffer: true }, (error, values) => {
      const failure = this.readEnded(error);
      done(failure, failure === null ? (values?.[0] ?? null) : null);
    });
  }

  scan(range: ScanRange, done: (error: Error | null, rows: readonly KeyValueRow[]) => void): void {
    if (this.failure !== null) return this.refuse(this.failure, (error) => done(error, []));
    this.reads += 1;
    const iterator = this.database.iterator({
      gte: view(range.gte),
      lt: view(range.lt),
      limit: range.limit,
      reverse: range.reverse ?? false,
      fillCache: false,
      highWaterMark: SCAN_BYTES,
    });
    this.collect(iterator, [], (error, rows) => {
      iterator.end((endError) => {
        const failure = this.readEnded(error ?? endError);
        done(failure, failure === null ? rows : []);
      });
    });
  }

  /**
   * Compacts the store to free the space of deleted data. RocksDB normally compacts as a side effect of later writes, but on a full disk
   * there are no later writes.
   * At most one compaction runs at a time, concurrently with writes. If the disk has no space for a copy of the live data, the compaction
   * fails and changes nothing. The background error monitor reports all other errors.
   */
  reclaim(done?: Done): void {
    if (done !== undefined) this.reclaimWaiters.push(done);
    if (this.isReclaiming) return;
    const waiters = this.reclaimWaiters.splice(0);
    if (this.isClosing || this.failure !== null) {
      for (const waiter of waiters) this.refuse(this.failure ?? new Error('the store is closed'), waiter);
      return;
    }
    this.isReclaiming = true;
    this.reads += 1;
    this.database.compactRange(FIRST_KEY, LAST_KEY, () => {
      this.isReclaiming = false;
      this.readEnded(null);
      if (this.reclaimWaiters.length > 0) this.reclaim();
      for (const waiter of waiters) waiter(this.failure);
    });
  }

  /**
   * Rewrites all files. A compaction alone may move a table to another level unchanged, so two temporary keys make the newest table overlap
   * every other. RocksDB's result is not available through the binding, so the remaining files show whether it succeeded.
   */
  erase(done: Attempted): void {
    const puts = OUTER_KEYS.map((key): KeyValueOp => ({ type: 'put', key, value: Buffer.alloc(0) }));
    const deletes = OUTER_KEYS.map((key): KeyValueOp => ({ type: 'delete', key }));
    const orFail =
      <Values extends unknown[]>(callback: (...values: Values) => void) =>
      (error: Error | null, ...values: Values): void =>
        error === null ? callback(...values) : done(error, false);
    const verify = (old: readonly string[], leftMs = DELETION_WAIT_MS): void =>
      this.listDataFiles(
        orFail((names) => {
          const isErased = !names.some((name) => old.includes(name));
          if (isErased || leftMs <= 0 || this.isClosing) done(null, isErased);
          else setTimeout(verify, DELETION_POLL_MS, old, leftMs - DELETION_POLL_MS);
        }),
      );
    const rewrite = (old: readonly string[]): void =>
      this.reclaim(
        orFail(() =>
          this.batch(
            deletes,
            false,
            orFail(() => verify(old)),
          ),
        ),
      );
    this.listDataFiles(
      orFail((old) =>
        this.batch(
          puts,
          false,
          orFail(() => rewrite(old)),
        ),
      ),
    );
  }

  private listDataFiles(done: (error: Error | null, names: readonly string[]) => void): void {
    if (this.directory === null) return process.nextTick(done, null, []);
    readdir(this.directory, (error, names) => done(error, error === null ? names.filter((name) => DATA_FILE_NAME.test(name)) : []));
  }

  /** Closes the store after pending writes complete. Later calls fail. */
  close(done: Done): void {
    this.isClosing = true;
    this.onClose?.();
    this.enqueueWrite((end) => {
      this.failure = new Error('the store is closed');
      this.background?.stop();
      // Wait for reads to finish, because the binding does not wait for its iterators.
      const closeNow = (): void => this.database.close(end);
      if (this.reads === 0) closeNow();
      else this.onIdle = closeNow;
    }, done);
  }

  private collect(iterator: Iterator, rows: KeyValueRow[], done: (error: Error | null, rows: readonly KeyValueRow[]) => void): void {
    iterator.next((error, key, value) => {
      if (error !== null && error !== undefined) return done(error, []);
      if (key === undefined || value === undefined) return done(null, rows);
      rows.push({ key, value });
      this.collect(iterator, rows, done);
    });
  }

  private enqueueWrite(run: (end: (error: Error | null | undefined) => void) => void, done: Done): void {
    this.writes.run((next) => {
      const end = (error: Error | null | undefined): void => {
        const failure = this.recordError(error);
        // Start the next write before running the callback, to keep the disk busy.
        next();
        done(failure);
      };
      if (this.failure === null) run(end);
      else this.refuse(this.failure, end);
    });
  }

  private readEnded(error: Error | null | undefined): Error | null {
    this.reads -= 1;
    const failure = this.recordError(error);
    if (this.reads === 0 && this.onIdle !== null) {
      const idle = this.onIdle;
      this.onIdle = null;
      idle();
    }
    return failure;
  }

  private recordError(error: Error | null | undefined): Error | null {
    if (error === null || error === undefined) return null;
    if (this.failure === null) {
      this.failure = error;
      this.background?.stop();
      this.onFailure(error);
    }
    return error;
  }

  private refuse(error: Error, done: Done): void {
    process.nextTick(done, error);
  }
}

/** Matches RocksDB's errors for inconsistent files and for referenced files that are missing. */
const CORRUPTION = /^(Corruption:|IO error: No such file or directory.*a file for (sequentially reading|random read))/;

/** Returns true for corruption errors. The binding distinguishes errors only by their message. */
export function isCorruption(error: unknown): error is { readonly message: string } {
  // Avoid `instanceof`, because an error created by native code may belong to another realm.
  return typeof error === 'object' && error !== null && 'message' in error && CORRUPTION.test(String(error.message));
}
