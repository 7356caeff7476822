import {
  decodeJournalMark,
  encodeJournalHeader,
  encodeJournalMark,
  journalRecordBytes,
  NO_GENERATION,
  readJournalHeader,
  readJournalRecords,
  sameGeneration,
  writeJournalRecord,
  type JournalGeneration,
  type JournalMark,
} from './journal-codec';
import { crc32c } from './crc32c';
import { ALL_END, ALL_START, LogKey, sameKey } from './log-keys';
import { attempt } from './optional-methods';
import { SerialQueue } from './serial-queue';
import {
  JOURNAL_PAGE_BYTES,
  type Attempted,
  type JournalFile,
  type KeyValueOp,
  type KeyValueRow,
  type KeyValueStore,
  type ScanRange,
} from './ports';
import { CHECKSUM_BYTES } from './record-codec';

type Done = (error: Error | null) => void;

export interface JournaledStoreOptions {
  /** Runs a callback after a short delay. Used to flush journaled operations to the store. */
  readonly later: (run: () => void) => void;
  /** Returns 8 random bytes. */
  readonly newGeneration: () => JournalGeneration;
  /** Called if a background write fails. The process must exit. */
  readonly onFailure: (error: Error) => void;
}

export interface OpenedJournal {
  readonly store: JournaledStore;
  /** Describes why acknowledged batches may be missing from the store, or null if no batches are missing. */
  readonly lost: string | null;
}

/**
 * Maximum size of a journal record. Larger batches bypass the journal, because writing them twice would cost more than syncing the store.
 */
const RECORD_BYTES_MAX = 4 * JOURNAL_PAGE_BYTES;

type JournalState =
  /** The journal's header or some of its unflushed records are unreadable. The journal cannot be used until the store has been synced. */
  | { readonly kind: 'stale'; readonly generation: JournalGeneration | null }
  /** The header marks the journal as empty. */
  | { readonly kind: 'blank' }
  | { readonly kind: 'active'; readonly generation: JournalGeneration };

/**
 * A key-value store that makes small synced batches durable with a single journal write, and flushes them to the underlying store later,
 * together and unsynced (see DESIGN.md). Reads include journaled batches.
 * Batches and clears take effect one at a time, in call order. After the first error, every call fails.
 */
export class JournaledStore implements KeyValueStore {
  private state: JournalState;
  /** Sequence number of the newest record in the journal or the store. */
  private sequence: number;
  /** Sequence number of the newest checkpoint (`JournalMark`) written to the store, including writes in flight. */
  private markedSequence: number;
  /** Identifies the current process run in journal records (see `JournalRecord.bootId`). */
  private bootId: number;
  /**
   * File offset at which the next journal record is written. If the offset is at the end of the file, the journal cannot be used until the
   * store has been synced.
   */
  private position: number;
  /** True if the store has unsynced writes that are not in the journal. The next synced batch must make them durable too. */
  private hasUnsynced = false;
  /**
   * False until this process has written the journal header. The header that was read at startup may not be on disk: if an earlier write
   * failed, the header may exist only in the page cache, where no sync would persist it.
   */
  private headerIsOnDisk = false;
  private readonly pages = new Uint8Array(RECORD_BYTES_MAX);
  /** Operations in the journal that have not been flushed to the store. */
  private unflushed: KeyValueOp[] = [];
  private flushScheduled = false;
  /** True while the journal is being overwritten with zeros. Batches bypass it meanwhile. */
  private isErasing = false;
  private isClosing = false;
  /** Number of batches in flight to the underlying store. */
  private batchesInFlight = 0;
  private readonly writes = new SerialQueue();
  private failure: Error | null = null;

  private constructor(
    private readonly store: KeyValueStore,
    private readonly journal: JournalFile,
    private readonly options: JournaledStoreOptions,
    { state, bootId, sequence, unflushed }: Omit<JournalInspection, 'lost'>,
  ) {
    this.state = state;
    this.bootId = bootId;
    this.sequence = sequence;
    this.markedSequence = 0;
    this.position = journal.byteLength;
    this.unflushed = unflushed;
  }

  /** Opens the journaled store and loads the journal records that the underlying store does not have yet. Writes nothing to disk. */
  static open(
    store: KeyValueStore,
    journal: JournalFile,
    options: JournaledStoreOptions,
    done: (error: Error | null, opened: OpenedJournal | null) => void,
  ): void {
    journal.read((journalError, content) => {
      if (journalError !== null) return done(journalError, null);
      store.get(LogKey.journal, (markError, stored) => {
        if (markError !== null) return done(markError, null);
        store.get(LogKey.bootCounter, (bootCounterError, bootCounter) => {
          if (bootCounterError !== null) return done(bootCounterError, null);
          store.scan({ gte: ALL_START, lt: ALL_END, limit: 1 }, (scanError, rows) => {
            if (scanError !== null) return done(scanError, null);
            const { lost, ...found } = inspectJournal(content, stored, bootIdOf(bootCounter), rows.length === 0);
            done(null, { store: new JournaledStore(store, journal, options, found), lost });
          });
        });
      });
    });
  }

  batch(ops: readonly KeyValueOp[], sync: boolean, done: Done): void {
    this.enqueue((end) => {
      if (sync && !this.hasUnsynced && this.state.kind === 'active' && this.fits(ops))
        return this.writeToJournal(this.state.generation, ops, end);
      this.hasUnsynced = !sync;
      this.writeToStore(ops, sync, end);
    }, done);
  }

  /** Deletes a key range. The journal is durably emptied first, so that journal records are never replayed into a cleared store. */
  clear(gte: Uint8Array, lt: Uint8Array, done: Done): void {
    this.enqueue((end) => {
      const clearNow = (error: Error | null): void => {
        if (error !== null) return end(error);
        this.bootId = 0;
        this.hasUnsynced = true;
        this.store.clear(gte, lt, end);
      };
      if (this.state.kind !== 'active') {
        // The readable records of a corrupted journal must be applied before the clear.
        if (this.unflushed.length === 0) clearNow(null);
        else this.writeToStore([], false, clearNow);
        return;
      }
      this.writeToStore([], true, (error) => {
        if (error === null) this.writeHeader(NO_GENERATION, clearNow);
        else end(error);
      });
    }, done);
  }

  get(key: Uint8Array, done: (error: Error | null, value: Uint8Array | null) => void): void {
    this.flushBeforeRead((error) => (error === null ? this.store.get(key, done) : done(error, null)));
  }

  scan(range: ScanRange, done: (error: Error | null, rows: readonly KeyValueRow[]) => void): void {
    this.flushBeforeRead((error) => (error === null ? this.store.scan(range, done) : done(error, [])));
  }

  closeSegment(done: Attempted): void {
    this.flushBeforeRead((error) => (error === null ? attempt(this.store, 'closeSegment', done) : done(error, false)));
  }

  /** Overwrites all journal records, in small pieces between other writes, and then erases the store. Only one call may be in flight. */
  erase(done: Attempted): void {
    const eraseFrom = (offset: number, error: Error | null): void => {
      if (error !== null) return done(error, false);
      if (offset >= this.journal.byteLength || this.isClosing) {
        this.isErasing = false;
        return this.isClosing ? done(null, false) : attempt(this.store, 'erase', done);
      }
      const zeros = this.pages.subarray(0, this.journal.byteLength - offset);
      this.enqueue(
        (end) => this.journal.write(zeros, offset, end),
        (writeError) => eraseFrom(offset + zeros.length, writeError),
      );
    };
    this.enqueue(
      (end) => {
        this.isErasing = true;
        // This also clears the old bytes that would otherwise pad later records.
        this.pages.fill(0);
        // Write the checkpoint even if it is unchanged, because a store may skip the sync for an empty batch.
        this.markedSequence = -1;
        this.writeToStore([], true, end);
      },
      (error) => eraseFrom(JOURNAL_PAGE_BYTES, error),
    );
  }

  /**
   * Waits for earlier writes, flushes the journal to the store, and then closes the journal and the store. Every synced batch is then
   * durable in the store.
   */
  close(done: Done): void {
    this.isClosing = true;
    this.enqueue((end) => {
      const closeBoth = (writeError: Error | null): void => {
        this.store.close((storeError) => this.journal.close((journalError) => end(writeError ?? storeError ?? journalError)));
      };
      const isOnDisk = this.unflushed.length === 0 && (this.state.kind !== 'active' || this.position === JOURNAL_PAGE_BYTES);
      if (isOnDisk) closeBoth(null);
      else this.writeToStore([], true, closeBoth);
    }, done);
  }

  /**
   * Returns true if the batch can be written to the journal. A batch that updates the boot counter (the number of times the log has been
   * opened) always bypasses the journal, because the journal records from the previous process run must reach the store first.
   */
  private fits(ops: readonly KeyValueOp[]): boolean {
    if (this.isErasing || ops.some(({ key }) => sameKey(key, LogKey.bootCounter))) return false;
    const bytes = journalRecordBytes(ops);
    return bytes <= RECORD_BYTES_MAX && this.position + bytes <= this.journal.byteLength;
  }

  private writeToJournal(generation: JournalGeneration, ops: readonly KeyValueOp[], end: Done): void {
    const bytes = journalRecordBytes(ops);
    writeJournalRecord(this.pages, generation, { sequence: this.sequence + 1, bootId: this.bootId, ops });
    this.journal.write(this.pages.subarray(0, bytes), this.position, (error) => {
      if (error !== null) return end(error);
      this.position += bytes;
      this.sequence += 1;
      for (const op of ops) this.unflushed.push(op);
      this.scheduleFlush();
      end(null);
    });
  }

  private scheduleFlush(): void {
    if (this.flushScheduled) return;
    this.flushScheduled = true;
    this.options.later(() => {
      this.flushScheduled = false;
      if (this.failure === null && this.unflushed.length > 0) this.writeToStore([], false, (error) => this.reportBackgroundError(error));
    });
  }

  /** Writes one atomic batch to the store: the unflushed journal operations, then `ops`, then the updated journal checkpoint. */
  private writeToStore(ops: readonly KeyValueOp[], sync: boolean, end: Done): void {
    const { state, unflushed } = this;
    this.unflushed = [];
    for (const op of ops) if (op.type === 'put' && sameKey(op.key, LogKey.bootCounter)) this.bootId = bootIdOf(op.value);
    const combinedOps = unflushed.length === 0 ? [...ops] : unflushed.concat(ops);
    // If the journal is empty, a synced batch puts it into use by assigning a new generation ID.
    const generation = state.kind !== 'blank' ? state.generation : sync ? this.options.newGeneration() : null;
    if (generation !== null && (state.kind === 'blank' || this.sequence !== this.markedSequence)) {
      combinedOps.push(markOf({ generation, sequence: this.sequence }));
      this.markedSequence = this.sequence;
    }
    this.batchesInFlight += 1;
    this.store.batch(combinedOps, sync, (error) => {
      this.batchesInFlight -= 1;
      if (error !== null || !sync) return end(error);
      if (state.kind === 'active') {
        if (!this.headerIsOnDisk) return this.writeHeader(state.generation, end);
        this.position = JOURNAL_PAGE_BYTES;
        return end(null);
      }
      // Rewrite the journal header. This erases any evidence of data loss in the journal, which is safe because the caller has already
      // recorded the loss in the store.
      this.writeHeader(state.kind === 'blank' && generation !== null ? generation : NO_GENERATION, end);
    });
  }

  private writeHeader(generation: JournalGeneration, end: Done): void {
    this.journal.write(encodeJournalHeader(generation), 0, (error) => {
      if (error !== null) return end(error);
      this.headerIsOnDisk = true;
      this.state = sameGeneration(generation, NO_GENERATION) ? { kind: 'blank' } : { kind: 'active', generation };
      this.position = JOURNAL_PAGE_BYTES;
      end(null);
    });
  }

  /**
   * Calls back once the underlying store contains every completed write. Reads must wait for this, because they do not consult the journal.
   */
  private flushBeforeRead(callback: Done): void {
    if (this.failure !== null) return this.failAsync(this.failure, callback);
    if (this.unflushed.length === 0 && this.batchesInFlight === 0) return callback(null);
    // If all operations are already being written, this batch is empty and only waits for those writes.
    this.writeToStore([], false, (error) => {
      this.reportBackgroundError(error);
      callback(error);
    });
  }

  private reportBackgroundError(error: Error | null): void {
    if (error === null || this.failure !== null) return;
    this.failure = error;
    this.options.onFailure(error);
  }

  /** Reports the failure through an empty batch, so that the callback is never synchronous. */
  private failAsync(failure: Error, done: Done): void {
    this.store.batch([], false, () => done(failure));
  }

  private enqueue(run: (end: Done) => void, done: Done): void {
    this.writes.run((next) => {
      const end: Done = (error) => {
        this.failure ??= error;
        // Start the next write before calling `done`, so that the disk is not idle while the callback runs.
        next();
        done(error);
      };
      if (this.failure === null) run(end);
      else this.failAsync(this.failure, end);
    });
  }
}

function markOf(mark: JournalMark): KeyValueOp {
  return { type: 'put', key: LogKey.journal, value: encodeJournalMark(mark) };
}

/**
 * Derives the boot ID from the boot counter record. The record's trailing checksum is excluded, because the CRC of data followed by its own
 * CRC is a constant.
 */
function bootIdOf(bootCounter: Uint8Array | null): number {
  return bootCounter === null ? 0 : crc32c(bootCounter, 0, Math.max(0, bootCounter.length - CHECKSUM_BYTES));
}

interface JournalInspection {
  readonly state: JournalState;
  readonly bootId: number;
  readonly sequence: number;
  readonly unflushed: KeyValueOp[];
  readonly lost: string | null;
}

/** Compares the journal with the checkpoint in the store, to find unflushed records and detect data loss. */
function inspectJournal(content: Uint8Array, stored: Uint8Array | null, bootId: number, storeIsEmpty: boolean): JournalInspection {
  const stale: JournalInspection = { state: { kind: 'stale', generation: null }, bootId, sequence: 0, unflushed: [], lost: null };
  const generation = readJournalHeader(content);
  const mark = stored === null ? null : decodeJournalMark(stored);
  if (generation !== null && sameGeneration(generation, NO_GENERATION)) return { ...stale, state: { kind: 'blank' } };
  if (stored === null) {
    // The data directory is new, or was written by a version without a journal.
    if (generation === null || storeIsEmpty) return stale;
    return { ...stale, lost: "the log's journal checkpoint is missing" };
  }
  if (mark === null) return { ...stale, lost: "the log's journal checkpoint is corrupted" };
  if (generation === null) return { ...stale, lost: 'the journal is missing or corrupted' };
  if (!sameGeneration(generation, mark.generation)) return { ...stale, lost: 'the journal does not belong to this log' };
  const { records, hasGap, isBroken } = readJournalRecords(content, mark);
  if (hasGap) return { ...stale, lost: 'records are missing between the end of the log and the start of the journal' };
  const fresh = records.filter(({ sequence }) => sequence > mark.sequence);
  // If a record's boot ID differs from the store's boot ID, a Grove version without journal support wrote to the store after that record
  // was written.
  if (fresh.some((record) => record.bootId !== bootId))
    return { ...stale, lost: 'the log was modified without its journal, probably by an older version of Grove' };
  return {
    bootId,
    state: { kind: isBroken ? 'stale' : 'active', generation },
    sequence: fresh[fresh.length - 1]?.sequence ?? mark.sequence,
    unflushed: fresh.flatMap(({ ops }) => ops),
    lost: isBroken ? 'a journal record is corrupted' : null,
  };
}
