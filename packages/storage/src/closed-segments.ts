import { BLOCKS_END, BLOCKS_START } from './log-keys';
import { attempt } from './optional-methods';
import { SerialQueue } from './serial-queue';
import type { Attempted, KeyValueRow, KeyValueStore, ScanRange, SegmentDirectory } from './ports';
import type { SegmentList } from './segment-list';

type Done = (error: Error | null) => void;

/**
 * Segment number of the log's root key-value store. The root store stays open to hold the database lock. It also keeps its metadata records
 * after later segments are created, so that an older Grove version can still read the format version from those records and refuse to open
 * the data directory.
 */
export const FIRST_SEGMENT = 0;

/** Reads and deletes closed log segments. Opening a segment loads all of it into memory, so at most one is open at a time. */
export class ClosedSegments {
  private readonly jobs = new SerialQueue();
  private reader: { readonly number: number; readonly store: KeyValueStore } | null = null;

  constructor(
    private readonly first: KeyValueStore,
    private readonly directory: SegmentDirectory,
    private readonly onDisk: Set<number>,
    private readonly onFailure: (error: Error) => void,
  ) {}

  add(number: number, store: KeyValueStore): void {
    this.onDisk.add(number);
    if (number !== FIRST_SEGMENT) this.inBackground((done) => store.close(done));
  }

  /** Scans a key range of segment `number`. Returns no key-value pairs if the segment has been deleted. */
  scan(number: number, range: ScanRange, done: (error: Error | null, rows: readonly KeyValueRow[]) => void): void {
    if (number === FIRST_SEGMENT) return this.first.scan(range, done);
    this.jobs.run((end) => {
      const finish: typeof done = (error, rows) => {
        end();
        done(error, rows);
      };
      if (this.reader?.number === number) return this.reader.store.scan(range, finish);
      this.closeReader((closeError) => {
        if (closeError !== null) return finish(closeError, []);
        this.directory.read(number, (error, store) => {
          if (store === null) return finish(error, []);
          this.reader = { number, store };
          store.scan(range, finish);
        });
      });
    });
  }

  /** Closes the open segment to free its memory. Call it when no further reads are expected. */
  releaseReader(): void {
    this.inBackground((done) => this.closeReader(done));
  }

  /** Deletes the segments that are not in `list`. Call it only after `list` is durable. */
  keepOnly(list: SegmentList): void {
    const kept = new Set(list.map(({ number }) => number));
    for (const number of this.onDisk) {
      if (kept.has(number)) continue;
      this.onDisk.delete(number);
      this.releaseReader();
      this.inBackground((done) => (number === FIRST_SEGMENT ? this.emptyFirst(done) : this.directory.remove(number, done)));
    }
  }

  /** Waits for the deletions that `keepOnly` has started, and then erases the first segment, whose files are never deleted as a whole. */
  erase(done: Attempted): void {
    this.jobs.run((end) =>
      attempt(this.first, 'erase', (error, isDone) => {
        end();
        done(error, isDone);
      }),
    );
  }

  close(done: Done): void {
    this.jobs.run(() => this.closeReader(done));
  }

  private emptyFirst(done: Done): void {
    this.first.clear(BLOCKS_START, BLOCKS_END, (error) => {
      this.first.reclaim?.();
      done(error);
    });
  }

  private closeReader(done: Done): void {
    const { reader } = this;
    this.reader = null;
    if (reader === null) done(null);
    else reader.store.close(done);
  }

  private inBackground(job: (done: Done) => void): void {
    this.jobs.run((end) =>
      job((error) => {
        if (error !== null) this.onFailure(error);
        end();
      }),
    );
  }
}
