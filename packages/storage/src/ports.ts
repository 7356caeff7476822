/**
 * The I/O interfaces of the storage layer. A replica implements them with RocksDB and files. The simulator uses in-memory implementations
 * that lose unsynced data and inject errors, hangs and bit flips.
 * A callback runs at most once and never synchronously. Write callbacks run in call order. The caller must not modify a buffer until its
 * callback has run.
 */

export type KeyValueOp =
  | { readonly type: 'put'; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly type: 'delete'; readonly key: Uint8Array };

export interface KeyValueRow {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export interface ScanRange {
  /** Lower bound, inclusive. */
  readonly gte: Uint8Array;
  /** Upper bound, exclusive. */
  readonly lt: Uint8Array;
  /** Maximum number of key-value pairs to return. */
  readonly limit: number;
  readonly reverse?: boolean;
}

/** Receives the result of an operation that can be repeated if it did not succeed. */
export type Attempted = (error: Error | null, isDone: boolean) => void;

/** A store ordered by key bytes. Every error is fatal: the process exits, because a disk that failed once cannot be trusted. */
export interface KeyValueStore {
  /** Applies the operations atomically. With `sync`, the callback runs after this batch and all earlier ones are durable. */
  batch(ops: readonly KeyValueOp[], sync: boolean, done: (error: Error | null) => void): void;
  get(key: Uint8Array, done: (error: Error | null, value: Uint8Array | null) => void): void;
  /** Returns up to `limit` key-value pairs in key order. */
  scan(range: ScanRange, done: (error: Error | null, rows: readonly KeyValueRow[]) => void): void;
  /** Deletes every key in [gte, lt), without syncing. */
  clear(gte: Uint8Array, lt: Uint8Array, done: (error: Error | null) => void): void;
  /** Asks the store to reclaim the space of deleted keys early. `done` runs after the attempt, which needs free disk space. */
  reclaim?(done?: (error: Error | null) => void): void;
  /** Directs later writes to a new log segment. `isDone` is false if there is no space for one. */
  closeSegment?(done: Attempted): void;
  /**
   * Removes the deleted values from the store's files, except from the newest log segment. `isDone` is false if old files remain, for
   * example because there is no space to rewrite them.
   */
  erase?(done: Attempted): void;
  close(done: (error: Error | null) => void): void;
}

/**
 * A small file, separate from the log, that records the term, the vote and the end of the log, so that a lost log tail can be detected. A
 * write replaces the content atomically: the file has two slots, and a read returns the newer of the valid slots.
 */
export interface TailMarkerFile {
  read(done: (error: Error | null, content: Uint8Array | null) => void): void;
  /** With `sync`, the callback runs after the content is durable. */
  write(content: Uint8Array, sync: boolean, done: (error: Error | null) => void): void;
  close(done: (error: Error | null) => void): void;
}

/** Journal page size. Records are page-aligned, so a torn write cannot damage an earlier record. */
export const JOURNAL_PAGE_BYTES = 4096;

/** A fixed-size file that is overwritten in place. A new file is filled with zeros. */
export interface JournalFile {
  /** Size of the file, in bytes. Always a multiple of `JOURNAL_PAGE_BYTES`. */
  readonly byteLength: number;
  /** Reads the entire file. */
  read(done: (error: Error | null, content: Uint8Array) => void): void;
  /** Overwrites full pages and calls back once they are durable. Only one write may be in flight. */
  write(pages: Uint8Array, offset: number, done: (error: Error | null) => void): void;
  close(done: (error: Error | null) => void): void;
}

/** The directory of log segments. Each segment is a key-value store, numbered from 1. */
export interface SegmentDirectory {
  /** Numbers of the segments that existed at startup. */
  readonly numbers: readonly number[];
  /**
   * Opens a segment for writing, creating it durably if needed. `done` receives null instead of a store if there is no disk space for a new
   * segment.
   */
  open(number: number, done: (error: Error | null, store: KeyValueStore | null) => void): void;
  /** Opens a closed segment for reading. `done` receives null instead of a store if the segment is missing or corrupted. */
  read(number: number, done: (error: Error | null, store: KeyValueStore | null) => void): void;
  /** Deletes a segment. The deletion need not be atomic or durable. */
  remove(number: number, done: (error: Error | null) => void): void;
}
