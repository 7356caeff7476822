import { JOURNAL_PAGE_BYTES, readJournalRecords, type JournalFile, type JournalMark } from '@grove/storage';
import { Phase, type EventOwner } from './event-queue';
import type { SimulatedDisk } from './simulated-disk';

export interface PagesWrite {
  /** The caller's buffer. It is copied only when the disk executes the write, in order to detect callers that modify it too early. */
  readonly pages: Uint8Array;
  readonly offset: number;
}

/** Maximum number of writes that the deliberate bug `journal-write-lost` can undo. */
const LOST_WRITES_MAX = 8;

/**
 * A simulated journal (write-ahead log): a fixed-size file that is overwritten in place. A completed write is durable. A write interrupted
 * by a crash or an error may persist any prefix of its pages.
 */
export class SimulatedJournal {
  readonly byteLength: number;
  private content: Uint8Array;
  private inFlight: PagesWrite | null = null;
  /** The contents that the latest writes replaced, oldest first. The deliberate bug `journal-write-lost` uses them to undo those writes. */
  private readonly undoLog: PagesWrite[] = [];
  private generation = 0;

  constructor(
    private readonly disk: SimulatedDisk,
    pages: number,
    /** Called when the durable content changes. */
    private readonly onDurable: (content: Uint8Array, change?: PagesWrite) => void,
  ) {
    this.byteLength = pages * JOURNAL_PAGE_BYTES;
    this.content = new Uint8Array(this.byteLength);
  }

  read(owner: EventOwner, done: (error: Error | null, content: Uint8Array) => void): void {
    const { disk } = this;
    this.finishAt(disk.queue.nowMs + disk.latencyMs(disk.plan.readMs), () => {
      const content = this.content.slice();
      disk.queue.after(0, owner, Phase.io, () => done(null, content));
    });
  }

  write(owner: EventOwner, pages: Uint8Array, offset: number, done: (error: Error | null) => void): void {
    if (offset % JOURNAL_PAGE_BYTES !== 0 || pages.length % JOURNAL_PAGE_BYTES !== 0) throw new Error('journal write is not page-aligned');
    if (offset < 0 || offset + pages.length > this.byteLength) throw new Error('journal write extends past the end of the file');
    if (this.inFlight !== null) throw new Error('concurrent journal writes');
    const { disk } = this;
    const { queue, random } = disk;
    const write = { pages, offset };
    this.inFlight = write;
    // A full disk fails only some journal writes. The journal is preallocated, so most file systems can still overwrite it when the disk is
    // full, but some cannot.
    const isFull = disk.fullUntilMs > queue.nowMs && random.chance(0.3);
    const failed = disk.failNextWrite || isFull;
    if (failed) {
      disk.failNextWrite = false;
      disk.writeFailed = true;
    }
    this.finishAt(queue.nowMs + disk.syncLatencyMs(), () => {
      this.inFlight = null;
      this.carryOut(write, failed ? this.randomPrefixBytes(write) : pages.length);
      const error = isFull ? 'ENOSPC: no space left (simulated)' : 'EIO: input/output error (simulated)';
      queue.after(0, owner, Phase.io, () => done(failed ? new Error(error) : null));
    });
  }

  close(owner: EventOwner, done: (error: Error | null) => void): void {
    const { disk } = this;
    this.finishAt(disk.queue.nowMs + disk.latencyMs(disk.plan.writeMs), () => disk.queue.after(0, owner, Phase.io, () => done(null)));
  }

  crash(powerLoss: boolean): void {
    this.generation++;
    const { inFlight } = this;
    this.inFlight = null;
    if (inFlight !== null) this.carryOut(inFlight, this.randomPrefixBytes(inFlight));
    if (powerLoss && this.undoLog.length > 0) {
      for (const before of this.undoLog.splice(this.disk.random.below(this.undoLog.length + 1)).reverse()) {
        this.content.set(before.pages, before.offset);
      }
    }
    if (this.undoLog.length > 0 || inFlight !== null) this.reportDurable();
    this.undoLog.length = 0;
  }

  wipe(): void {
    this.generation++;
    this.inFlight = null;
    this.undoLog.length = 0;
    this.content = new Uint8Array(this.byteLength);
  }

  copyFrom({ content }: SimulatedJournal): void {
    this.content = content.slice();
  }

  /** Simulates the loss of the file. The next startup recreates it, filled with zeros. */
  lose(): boolean {
    this.wipe();
    this.disk.damaged = true;
    this.reportDurable();
    return true;
  }

  /**
   * Flips one bit of the journal's header, or of a record that has not been merged into the store yet. Returns false if the journal has
   * never been used.
   *
   * The last record is never corrupted, because a replica could mistake that corruption for a torn, unacknowledged write. It can tell the
   * two apart only if the tail marker (a file that records the end of the log) has reached the disk.
   */
  corrupt(mark: JournalMark | null): boolean {
    // The journal has never been used, so there is nothing to lose.
    if (mark === null) return false;
    const { random } = this.disk;
    const header = { from: 0, bytes: HEADER_BYTES };
    const records = this.recordsAfter(mark).slice(0, -1);
    const { from, bytes } = records.length === 0 || random.chance(0.15) ? header : random.pick(records);
    const at = from + random.below(bytes);
    this.content[at] = (this.content[at] ?? 0) ^ (1 << random.below(8));
    this.disk.damaged = true;
    this.reportDurable();
    return true;
  }

  /** Returns the byte ranges of the records after `mark`, which are the records not yet merged into the store. */
  private recordsAfter(mark: JournalMark): { from: number; bytes: number }[] {
    const found: { from: number; bytes: number }[] = [];
    let from = JOURNAL_PAGE_BYTES;
    for (const { sequence } of readJournalRecords(this.content, mark).records) {
      const body = new DataView(this.content.buffer, from).getUint32(BODY_LENGTH_AT, true);
      const bytes = RECORD_HEADER_BYTES + body;
      if (sequence > mark.sequence) found.push({ from, bytes });
      from += Math.ceil(bytes / JOURNAL_PAGE_BYTES) * JOURNAL_PAGE_BYTES;
    }
    return found;
  }

  /** Returns the byte length of a random prefix of the write's pages, from none to all. */
  private randomPrefixBytes({ pages }: PagesWrite): number {
    return JOURNAL_PAGE_BYTES * this.disk.random.below(pages.length / JOURNAL_PAGE_BYTES + 1);
  }

  private carryOut({ pages, offset }: PagesWrite, bytes: number): void {
    if (this.disk.plan.journalIsSkipped) {
      this.undoLog.push({ pages: this.content.slice(offset, offset + bytes), offset });
      if (this.undoLog.length > LOST_WRITES_MAX) this.undoLog.shift();
    }
    this.content.set(pages.subarray(0, bytes), offset);
    if (this.undoLog.length === 0 && bytes === pages.length) this.onDurable(this.content, { pages, offset });
    else this.reportDurable();
  }

  private reportDurable(): void {
    const content = this.content.slice();
    for (const before of this.undoLog.toReversed()) content.set(before.pages, before.offset);
    this.onDurable(content);
  }

  private finishAt(atMs: number, finish: () => void): void {
    const { generation, disk } = this;
    disk.finishAt(atMs, () => generation === this.generation, finish);
  }
}

/**
 * Sizes from the journal format in packages/storage. `HEADER_BYTES` is the used part of the first page, and `RECORD_HEADER_BYTES` is the
 * header of each record.
 */
const HEADER_BYTES = 20;
const RECORD_HEADER_BYTES = 32;
const BODY_LENGTH_AT = 24;

export class JournalPort implements JournalFile {
  constructor(
    private readonly journal: SimulatedJournal,
    private readonly owner: EventOwner,
    private readonly effect: () => void,
  ) {}

  get byteLength(): number {
    return this.journal.byteLength;
  }

  read(done: (error: Error | null, content: Uint8Array) => void): void {
    this.effect();
    this.journal.read(this.owner, done);
  }

  write(pages: Uint8Array, offset: number, done: (error: Error | null) => void): void {
    this.effect();
    this.journal.write(this.owner, pages, offset, done);
  }

  close(done: (error: Error | null) => void): void {
    this.effect();
    this.journal.close(this.owner, done);
  }
}
