import type { Attempted, KeyValueOp, KeyValueRow, KeyValueStore, ScanRange } from '@grove/storage';
import type { RetainedLog } from './retained-log/retained-log';
import type { RocksDbStore } from './rocksdb-store';

type Done = (error: Error | null) => void;

/** An upper bound on the memory that RocksDB needs for an operation, apart from its value. */
const OPERATION_BYTES = 64;
/**
 * RocksDB deletes a write-ahead log only after a write buffer has been filled, or on request. Looking for new files several times per
 * write buffer therefore finds every one.
 */
const CAPTURES_PER_WRITE_BUFFER = 4;

/** A log segment that is open for writing. It lets the retained log hold each write-ahead log before RocksDB can delete it. */
export class RetainedSegment implements KeyValueStore {
  private uncapturedBytes = 0;

  constructor(
    private readonly store: RocksDbStore,
    private readonly directory: string,
    private readonly writeBufferBytes: number,
    private readonly retained: RetainedLog,
  ) {
    retained.afterOpen(directory);
  }

  batch(ops: readonly KeyValueOp[], sync: boolean, done: Done): void {
    this.store.batch(ops, sync, (error) => {
      for (const op of ops) this.uncapturedBytes += OPERATION_BYTES + (op.type === 'put' ? op.value.length : 0);
      if (this.uncapturedBytes * CAPTURES_PER_WRITE_BUFFER >= this.writeBufferBytes || this.retained.isCopying) this.capture();
      done(error);
    });
  }

  get(key: Uint8Array, done: (error: Error | null, value: Uint8Array | null) => void): void {
    this.store.get(key, done);
  }

  scan(range: ScanRange, done: (error: Error | null, rows: readonly KeyValueRow[]) => void): void {
    this.store.scan(range, done);
  }

  clear(gte: Uint8Array, lt: Uint8Array, done: Done): void {
    this.capture();
    this.store.clear(gte, lt, done);
  }

  reclaim(done?: Done): void {
    this.capture();
    this.store.reclaim((error) => {
      this.capture();
      done?.(error);
    });
  }

  erase(done: Attempted): void {
    this.capture();
    this.store.erase((error, isDone) => {
      this.capture();
      done(error, isDone);
    });
  }

  close(done: Done): void {
    this.store.close((error) => {
      this.retained.afterClose(this.directory);
      done(error);
    });
  }

  private capture(): void {
    this.uncapturedBytes = 0;
    this.retained.capture();
  }
}
