import { ClosedSegments, FIRST_SEGMENT } from './closed-segments';
import { blockKey, BLOCKS_END, BLOCKS_START, firstIndexOf, isBefore, LogKey, RECORDS_END, RECORDS_START, sameKey } from './log-keys';
import { SerialQueue } from './serial-queue';
import type { Attempted, KeyValueOp, KeyValueRow, KeyValueStore, ScanRange, SegmentDirectory } from './ports';
import { decodeIdentity } from './record-codec';
import { decodeList, firstIndexAfterBase, listAfter, putList, clampSegments, type SegmentList } from './segment-list';

type Done = (error: Error | null) => void;
type Rows = (error: Error | null, rows: readonly KeyValueRow[]) => void;

export interface SegmentOptions {
  /** A segment is closed soon after this many bytes have been written to it. */
  readonly segmentBytes: number;
  /** The feature level that enables segments. Below this level, the log uses only the first segment. */
  readonly level: number;
  /** Called if a background operation fails. The process must exit. */
  readonly onFailure: (error: Error) => void;
}

/** Estimated storage overhead per key-value pair, in bytes. */
const ROW_BYTES = 32;
const RECORDS_MAX = 100;

/**
 * Stores the log as a sequence of log segments. Each segment is a separate store that is deleted as a unit, so that RocksDB never has to
 * flush or compact a log block (see "Log segments" in DESIGN.md).
 *
 * Every batch goes only to the newest segment and is therefore atomic. That segment also holds all metadata records and, for each older
 * segment, the range of indexes that is still part of the log. Only the log's access patterns are supported: `get` reads metadata records,
 * scans run forward, and `clear` deletes everything.
 */
export class SegmentedStore implements KeyValueStore {
  private readonly writes = new SerialQueue();
  private readonly openings = new SerialQueue();
  private readonly closed: ClosedSegments;
  /** The newest segment list that is known to be durable. */
  private syncedList: SegmentList | null = null;
  /** The next segment, still empty. It is opened in the background while writes continue. */
  private next: KeyValueStore | null = null;
  private writtenBytes = 0;
  private failure: Error | null = null;

  private constructor(
    private readonly first: KeyValueStore,
    private readonly directory: SegmentDirectory,
    private readonly options: SegmentOptions,
    private number: number,
    private newest: KeyValueStore,
    private list: SegmentList,
  ) {
    const older = new Set([FIRST_SEGMENT, ...directory.numbers].filter((other) => other < number));
    this.closed = new ClosedSegments(first, directory, older, options.onFailure);
  }

  /**
   * Opens the newest segment that contains the log's metadata records. If the records are corrupted in that segment, an older segment is
   * used instead. Log verification then detects, from the tail marker file, that the end of the log is missing.
   */
  static open(
    first: KeyValueStore,
    directory: SegmentDirectory,
    options: SegmentOptions,
    done: (error: Error | null, store: SegmentedStore | null) => void,
  ): void {
    const numbers = directory.numbers.toSorted((a, b) => a - b);
    const tryLast = (): void => {
      const number = numbers.pop();
      if (number === undefined) return done(null, new SegmentedStore(first, directory, options, FIRST_SEGMENT, first, []));
      directory.open(number, (openError, store) => {
        if (store === null) return done(openError ?? new Error(`not enough disk space to open log segment ${number}`), null);
        store.get(LogKey.identity, (getError, identity) => {
          if (getError !== null) return store.close(() => done(getError, null));
          if (identity === null) return store.close((error) => (error === null ? tryLast() : done(error, null)));
          store.get(LogKey.segments, (error, list) =>
            done(error, error === null ? new SegmentedStore(first, directory, options, number, store, decodeList(list)) : null),
          );
        });
      });
    };
    tryLast();
  }

  batch(ops: readonly KeyValueOp[], sync: boolean, done: Done): void {
    this.enqueue(done, (end) => {
      const list = listAfter(this.list, ops);
      const fullBatch = list === this.list ? ops : [...ops, putList(list)];
      // If this batch removes a segment from the list, sync the batch now so that the segment can be deleted. Do not wait for a later
      // synced batch: if the disk is full, there may never be one.
      const dropsSegment = list.length < this.list.length;
      this.list = list;
      // Pass an empty batch straight through. It cannot count as synced, because a store may skip the sync for an empty batch.
      if (ops.length === 0) return this.newest.batch(ops, sync, end);
      // Sync the last batch of a segment, because the next segment will record that all of this segment's blocks are part of the log.
      const { next } = this;
      const isSynced = sync || dropsSegment || next !== null;
      this.newest.batch(fullBatch, isSynced, (error) => {
        if (error !== null) return end(error);
        if (isSynced && list !== this.syncedList) {
          this.syncedList = list;
          this.closed.keepOnly(list);
        }
        if (next !== null) return this.rollOverTo(next, end);
        this.countWritten(ops);
        end(null);
      });
    });
  }

  clear(gte: Uint8Array, lt: Uint8Array, done: Done): void {
    this.enqueue(done, (end) => {
      this.list = [];
      this.newest.clear(gte, lt, end);
    });
  }

  get(key: Uint8Array, done: (error: Error | null, value: Uint8Array | null) => void): void {
    this.newest.get(key, done);
  }

  scan(range: ScanRange, done: Rows): void {
    const { gte, lt, limit } = range;
    const segment = this.list.find(({ from, to }) => isBefore(gte, blockKey(to)) && isBefore(blockKey(from), lt));
    if (segment === undefined) return this.newest.scan(range, done);
    const from = blockKey(segment.from);
    const to = blockKey(segment.to);
    const continues = isBefore(to, lt);
    this.closed.scan(segment.number, { gte: isBefore(gte, from) ? from : gte, lt: continues ? to : lt, limit }, (error, rows) => {
      if (error !== null || rows.length === limit || !continues) return done(error, rows);
      this.closed.releaseReader();
      this.scan({ gte: to, lt, limit: limit - rows.length }, (laterError, laterRows) => done(laterError, [...rows, ...laterRows]));
    });
  }

  reclaim(done?: Done): void {
    this.newest.reclaim?.(done);
  }

  closeSegment(done: Attempted): void {
    this.prepareNext((isOpen) =>
      this.enqueue(
        (error) => done(error, error === null && isOpen),
        (end) =>
          this.newest.batch([putList(this.list)], true, (error) => {
            // An earlier batch may already have rolled over.
            if (error === null && this.next !== null) this.rollOverTo(this.next, end);
            else end(error);
          }),
      ),
    );
  }

  erase(done: Attempted): void {
    this.enqueue(
      (error) => (error === null ? this.removeAbandoned(this.directory.numbers, done) : done(error, false)),
      (end) =>
        this.newest.batch([putList(this.list)], true, (error) => {
          if (error === null) this.closed.keepOnly(this.list);
          end(error);
        }),
    );
  }

  close(done: Done): void {
    this.enqueue(done, (end) =>
      this.openings.run(() => {
        this.failure = new Error('the store is closed');
        const stores = [...new Set([this.closed, this.next ?? this.newest, this.newest, this.first])];
        const closeNext: Done = (error) => {
          const store = stores.shift();
          if (store === undefined || error !== null) end(error);
          else store.close(closeNext);
        };
        closeNext(null);
      }),
    );
  }

  /**
   * Counts the bytes written, and opens the next segment once the current segment reaches the size limit. If the next segment cannot be
   * opened, the current segment keeps growing, and the attempt is repeated after another `segmentBytes` bytes.
   */
  private countWritten(ops: readonly KeyValueOp[]): void {
    for (const op of ops) this.writtenBytes += ROW_BYTES + (op.type === 'put' ? op.value.length : 0);
    if (this.writtenBytes < this.options.segmentBytes) return;
    this.writtenBytes = 0;
    this.prepareNext(() => undefined);
  }

  /** Deletes the segments after the newest one, which a corrupted log can leave behind, and then erases the closed segments. */
  private removeAbandoned(numbers: readonly number[], done: Attempted): void {
    this.openings.run((end) => {
      const [number, ...remaining] = numbers.filter((other) => other > this.number + 1);
      if (number === undefined) {
        end();
        return this.closed.erase(done);
      }
      this.directory.remove(number, (error) => {
        end();
        if (error === null) this.removeAbandoned(remaining, done);
        else done(error, false);
      });
    });
  }

  /** Opens the next segment, unless it is already open. */
  private prepareNext(done: (isOpen: boolean) => void): void {
    this.openings.run((end) => {
      const finish = (): void => {
        const isOpen = this.next !== null;
        end();
        done(isOpen);
      };
      if (this.next !== null) return finish();
      this.openNext((error, store) => {
        if (error !== null) this.options.onFailure(error);
        this.next = store;
        finish();
      });
    });
  }

  private openNext(done: (error: Error | null, store: KeyValueStore | null) => void): void {
    this.newest.get(LogKey.identity, (error, record) => {
      const identity = record === null ? null : decodeIdentity(record, Infinity);
      if (identity === null || !('level' in identity) || identity.level < this.options.level) return done(error, null);
      const number = this.number + 1;
      // Delete any existing segment with this number first, because an unused segment without metadata records may have been left behind.
      this.directory.remove(number, (removeError) => (removeError === null ? this.directory.open(number, done) : done(removeError, null)));
    });
  }

  /** Makes `next` the newest segment with one synced batch. A crash before that batch leaves `next` empty. */
  private rollOverTo(next: KeyValueStore, done: Done): void {
    const { newest, number } = this;
    newest.scan({ gte: RECORDS_START, lt: RECORDS_END, limit: RECORDS_MAX }, (recordsError, records) => {
      if (recordsError !== null) return done(recordsError);
      newest.scan({ gte: BLOCKS_START, lt: BLOCKS_END, limit: 1, reverse: true }, (scanError, [last]) => {
        if (scanError !== null) return done(scanError);
        const start = firstIndexAfterBase(records.find(({ key }) => sameKey(key, LogKey.base))?.value);
        const to = last === undefined ? 0 : (firstIndexOf(last.key) ?? 0) + 1;
        const list = clampSegments([...this.list, { number, from: this.list.at(-1)?.to ?? 0, to }], start, Infinity);
        next.batch([...records.map((row): KeyValueOp => ({ type: 'put', ...row })), putList(list)], true, (error) => {
          if (error !== null) return done(error);
          this.list = list;
          this.number = number + 1;
          this.newest = next;
          this.next = null;
          this.writtenBytes = 0;
          this.closed.add(number, newest);
          this.closed.keepOnly(list);
          done(null);
        });
      });
    });
  }

  /** Serializes writes. After the first error, every write fails. */
  private enqueue(done: Done, write: (end: Done) => void): void {
    this.writes.run((next) => {
      const end: Done = (error) => {
        this.failure ??= error;
        next();
        done(error);
      };
      if (this.failure === null) write(end);
      else this.newest.get(LogKey.segments, () => end(this.failure));
    });
  }
}
