import { ClosedStretches, FIRST_STRETCH } from './closed-stretches';
import { blockKey, BLOCKS_END, BLOCKS_START, firstIndexOf, isBefore, LogKey, RECORDS_END, RECORDS_START, sameKey } from './log-keys';
import { OneAtATime } from './one-at-a-time';
import type { KeyValueOp, KeyValueRow, KeyValueStore, ScanRange, StretchFolder } from './ports';
import { decodeIdentity } from './record-codec';
import { decodeList, firstIndexBehind, listAfter, putList, within, type StretchList } from './stretch-list';

type Done = (error: Error | null) => void;
type Rows = (error: Error | null, rows: readonly KeyValueRow[]) => void;

export interface StretchOptions {
  /** A stretch ends soon after so many bytes were written to it. */
  readonly stretchBytes: number;
  /** Below this feature level a volume has its first stretch alone. */
  readonly level: number;
  /** Something failed that no call waits for: the process must end all the same. */
  readonly onFailure: (error: Error) => void;
}

/** What a store needs for a row beside its value. */
const ROW_BYTES = 32;
const RECORDS_MAX = 100;

/**
 * The log's store as a row of stores, which are deleted whole: no block is ever flushed or compacted (DESIGN.md, "Stretches").
 *
 * Every batch goes to the newest stretch alone, so it stays atomic. That stretch also has all records, and the list of what counts in the others.
 * Only for what a log does: `get` is for records, scans go forward, and `clear` is of everything.
 */
export class StretchedStore implements KeyValueStore {
  private readonly writes = new OneAtATime();
  private readonly openings = new OneAtATime();
  private readonly closed: ClosedStretches;
  /** The newest list that is known to be on disk. */
  private syncedList: StretchList | null = null;
  /** Empty, and opened while writes go on. */
  private next: KeyValueStore | null = null;
  private writtenBytes = 0;
  private failure: Error | null = null;

  private constructor(
    private readonly first: KeyValueStore,
    private readonly folder: StretchFolder,
    private readonly options: StretchOptions,
    private number: number,
    private newest: KeyValueStore,
    private list: StretchList,
  ) {
    const older = new Set([FIRST_STRETCH, ...folder.numbers].filter((other) => other < number));
    this.closed = new ClosedStretches(first, folder, older, options.onFailure);
  }

  /** The newest stretch is the last one that got the records. If damage has taken them, an older one counts, and the witness shows the missing tail. */
  static open(
    first: KeyValueStore,
    folder: StretchFolder,
    options: StretchOptions,
    done: (error: Error | null, store: StretchedStore | null) => void,
  ): void {
    const numbers = [...folder.numbers].sort((a, b) => a - b);
    const tryLast = (): void => {
      const number = numbers.pop();
      if (number === undefined) return done(null, new StretchedStore(first, folder, options, FIRST_STRETCH, first, []));
      folder.open(number, (openError, store) => {
        if (store === null) return done(openError ?? new Error(`no room to open stretch ${number} of the log`), null);
        store.get(LogKey.identity, (getError, identity) => {
          if (getError !== null) return store.close(() => done(getError, null));
          if (identity === null) return store.close((error) => (error === null ? tryLast() : done(error, null)));
          store.get(LogKey.stretches, (error, list) =>
            done(error, error === null ? new StretchedStore(first, folder, options, number, store, decodeList(list)) : null),
          );
        });
      });
    };
    tryLast();
  }

  batch(ops: readonly KeyValueOp[], sync: boolean, done: Done): void {
    this.inTurn(done, (end) => {
      const list = listAfter(this.list, ops);
      const whole = list === this.list ? ops : [...ops, putList(list)];
      // A full disk waits for the space of a dropped stretch, and no further batch may come.
      const dropsStretch = list.length < this.list.length;
      this.list = list;
      // A store need not sync an empty batch.
      if (ops.length === 0) return this.newest.batch(ops, sync, end);
      // The last batch of a stretch is synced: the next stretch vouches for all of it.
      const { next } = this;
      const isSynced = sync || dropsStretch || next !== null;
      this.newest.batch(whole, isSynced, (error) => {
        if (error !== null) return end(error);
        if (isSynced && list !== this.syncedList) {
          this.syncedList = list;
          this.closed.keepOnly(list);
        }
        if (next !== null) return this.turnTo(next, end);
        this.count(ops);
        end(null);
      });
    });
  }

  clear(gte: Uint8Array, lt: Uint8Array, done: Done): void {
    this.inTurn(done, (end) => {
      this.list = [];
      this.newest.clear(gte, lt, end);
    });
  }

  get(key: Uint8Array, done: (error: Error | null, value: Uint8Array | null) => void): void {
    this.newest.get(key, done);
  }

  scan(range: ScanRange, done: Rows): void {
    const { gte, lt, limit } = range;
    const stretch = this.list.find(({ from, to }) => isBefore(gte, blockKey(to)) && isBefore(blockKey(from), lt));
    if (stretch === undefined) return this.newest.scan(range, done);
    const from = blockKey(stretch.from);
    const to = blockKey(stretch.to);
    const goesOn = isBefore(to, lt);
    this.closed.scan(stretch.number, { gte: isBefore(gte, from) ? from : gte, lt: goesOn ? to : lt, limit }, (error, rows) => {
      if (error !== null || rows.length === limit || !goesOn) return done(error, rows);
      this.closed.rest();
      this.scan({ gte: to, lt, limit: limit - rows.length }, (restError, rest) => done(restError, [...rows, ...rest]));
    });
  }

  reclaim(): void {
    this.newest.reclaim?.();
  }

  close(done: Done): void {
    this.inTurn(done, (end) =>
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

  /** Where no further stretch can be had, this one goes on as any store does, and it is tried again after as many bytes. */
  private count(ops: readonly KeyValueOp[]): void {
    for (const op of ops) this.writtenBytes += ROW_BYTES + (op.type === 'put' ? op.value.length : 0);
    if (this.writtenBytes < this.options.stretchBytes) return;
    this.writtenBytes = 0;
    this.openings.run((end) => {
      if (this.next !== null) return end();
      this.openNext((error, store) => {
        if (error !== null) this.options.onFailure(error);
        this.next = store;
        end();
      });
    });
  }

  private openNext(done: (error: Error | null, store: KeyValueStore | null) => void): void {
    this.newest.get(LogKey.identity, (error, record) => {
      const identity = record === null ? null : decodeIdentity(record, Infinity);
      if (identity === null || !('level' in identity) || identity.level < this.options.level) return done(error, null);
      const number = this.number + 1;
      // One that has lost its records may have this number.
      this.folder.remove(number, (removeError) => (removeError === null ? this.folder.open(number, done) : done(removeError, null)));
    });
  }

  /** One synced batch makes `next` the newest stretch. A crash before it leaves that one empty. */
  private turnTo(next: KeyValueStore, done: Done): void {
    const { newest, number } = this;
    newest.scan({ gte: RECORDS_START, lt: RECORDS_END, limit: RECORDS_MAX }, (recordsError, records) => {
      if (recordsError !== null) return done(recordsError);
      newest.scan({ gte: BLOCKS_START, lt: BLOCKS_END, limit: 1, reverse: true }, (scanError, [last]) => {
        if (scanError !== null) return done(scanError);
        const start = firstIndexBehind(records.find(({ key }) => sameKey(key, LogKey.base))?.value);
        const to = last === undefined ? 0 : (firstIndexOf(last.key) ?? 0) + 1;
        const list = within([...this.list, { number, from: this.list.at(-1)?.to ?? 0, to }], start, Infinity);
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

  /** The first error is final. */
  private inTurn(done: Done, write: (end: Done) => void): void {
    this.writes.run((next) => {
      const end: Done = (error) => {
        this.failure ??= error;
        next();
        done(error);
      };
      if (this.failure === null) write(end);
      else this.newest.get(LogKey.stretches, () => end(this.failure));
    });
  }
}
