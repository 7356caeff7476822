import { ALL_END, ALL_START, LogKey, sameKey } from './log-keys';
import { JournaledStore } from './journaled-store';
import { JOURNAL_PAGE_BYTES, type KeyValueOp } from './ports';
import { MemoryJournalFile } from './testing/memory-journal-file';
import { MemoryKeyValueStore } from './testing/memory-key-value-store';
import { encodeCounter } from './record-codec';
import { CallbackQueue, type DiskScheduler } from './testing/scheduling';

const PAGES = 5;
const key = (n: number): Uint8Array => Uint8Array.of(n);
const put = (n: number, value = n, bytes = 1): KeyValueOp => ({ type: 'put', key: key(n), value: new Uint8Array(bytes).fill(value) });
const remove = (n: number): KeyValueOp => ({ type: 'delete', key: key(n) });

/** A scheduler in which reads overtake writes, as they can in a multithreaded store. */
class ReadsFirstScheduler {
  private readonly reads = new CallbackQueue();
  private readonly writes = new CallbackQueue();

  readonly schedule: DiskScheduler = (operation, run) => {
    const queue = operation.kind === 'scan' || operation.kind === 'get' ? this.reads : this.writes;
    queue.schedule(operation, run);
  };

  runOne(): boolean {
    return this.reads.runOne() || this.writes.runOne();
  }

  runAll(): void {
    while (this.runOne());
  }
}

interface Disk {
  readonly queue: ReadsFirstScheduler;
  readonly store: MemoryKeyValueStore;
  readonly journal: MemoryJournalFile;
}

interface Opened extends Disk {
  readonly kv: JournaledStore;
  readonly lost: string | null;
  /** Callbacks that the store scheduled through its `later` option and that the test has not run yet. */
  readonly due: (() => void)[];
  readonly failures: string[];
}

let generations = 0;

function newDisk(): Disk {
  const queue = new ReadsFirstScheduler();
  const options = { schedule: queue.schedule, random: () => 0.5 };
  return { queue, store: new MemoryKeyValueStore(options), journal: new MemoryJournalFile(options, PAGES) };
}

function open(disk: Disk): Opened {
  const due: (() => void)[] = [];
  const failures: string[] = [];
  let result: Opened | null = null;
  const newGeneration = (): Uint8Array => new Uint8Array(8).fill(++generations);
  const options = {
    later: (run: () => void) => void due.push(run),
    newGeneration,
    onFailure: (error: Error) => void failures.push(error.message),
  };
  JournaledStore.open(disk.store, disk.journal, options, (error, opened) => {
    if (error !== null || opened === null) throw error ?? new Error('nothing opened');
    result = { ...disk, kv: opened.store, lost: opened.lost, due, failures };
  });
  disk.queue.runAll();
  if (result === null) throw new Error('open never called back');
  return result;
}

function write({ kv, queue }: Opened, ops: readonly KeyValueOp[], sync = true): void {
  let result: Error | null | undefined;
  kv.batch(ops, sync, (error) => (result = error));
  expect(result).toBeUndefined();
  queue.runAll();
  if (result === undefined) throw new Error('never called back');
  if (result !== null) throw result;
}

/** Opens a store and activates its journal, which takes two synced batches. */
function withActiveJournal(disk = newDisk()): Opened {
  const opened = open(disk);
  write(opened, []);
  write(opened, []);
  return opened;
}

/** Reads the store and maps each key to the first byte of its value. Skips the journal's checkpoint record. */
function readAll({ kv, queue }: Opened): Record<string, number> {
  const found: Record<string, number> = {};
  kv.scan({ gte: ALL_START, lt: ALL_END, limit: 100 }, (error, rows) => {
    if (error !== null) throw error;
    for (const row of rows) if (!sameKey(row.key, LogKey.journal)) found[String(row.key[0])] = row.value[0] ?? -1;
  });
  queue.runAll();
  return found;
}

function crash(disk: Disk, keep: 'all' | 'none', journalKeep: number | 'all' | 'none' = 'all'): void {
  disk.store.crash(keep);
  disk.journal.crash(journalKeep);
}

test('writes small synced batches only to the journal and flushes them to the store together, unsynced', () => {
  const opened = withActiveJournal();
  const { store, journal, due, queue } = opened;
  const before = { writes: store.writes, syncs: store.syncs, journal: journal.writes };
  write(opened, [put(1)]);
  write(opened, [put(2), remove(1)]);
  write(opened, [put(3)]);
  expect({ writes: store.writes, syncs: store.syncs, journal: journal.writes }).toEqual({ ...before, journal: before.journal + 3 });
  expect(due).toHaveLength(1);
  due.shift()?.();
  queue.runAll();
  expect({ writes: store.writes, syncs: store.syncs }).toEqual({ writes: before.writes + 1, syncs: before.syncs });
  expect(readAll(opened)).toEqual({ 2: 2, 3: 3 });
  expect({ writes: store.writes, due }).toEqual({ writes: before.writes + 1, due: [] });
});

test('reads include journaled batches and flushes in flight', () => {
  const opened = withActiveJournal();
  write(opened, [put(1)]);
  expect(readAll(opened)).toEqual({ 1: 1 });
  write(opened, [put(2)]);
  // Start the read while the flush is in flight.
  opened.due.shift()?.();
  expect(readAll(opened)).toEqual({ 1: 1, 2: 2 });
  write(opened, [put(3)]);
  let value: Uint8Array | null = null;
  opened.kv.get(key(3), (_, found) => (value = found));
  opened.queue.runAll();
  expect(value).toEqual(Uint8Array.of(3));
});

test.each([
  ['too large for the journal', [put(2, 2, 20_000)], true],
  ['not synced', [put(2)], false],
])('a batch that is %s goes to the store after all journaled batches', (_, ops, sync) => {
  const opened = withActiveJournal();
  const { journal } = opened;
  write(opened, [put(1), put(2, 9)]);
  const { writes } = journal;
  write(opened, ops, sync);
  expect(journal.writes).toBe(writes);
  expect(opened.store.dump().map((row) => [row.key[0], row.value[0]])).toEqual(
    expect.arrayContaining([
      [1, 1],
      [2, 2],
    ]),
  );
});

test('syncs the store and wraps around when the journal is full', () => {
  const opened = withActiveJournal();
  const { store, journal } = opened;
  const before = { syncs: store.syncs, journal: journal.writes };
  // Fill every journal page after the header, write one batch that no longer fits, and then write two more batches.
  for (let n = 1; n <= PAGES - 1 + 1 + 2; n++) write(opened, [put(n)]);
  expect({ syncs: store.syncs, journal: journal.writes }).toEqual({ syncs: before.syncs + 1, journal: before.journal + PAGES - 1 + 2 });
  for (const keep of ['all', 'none'] as const) {
    crash(opened, keep);
    expect(readAll(open(opened))).toEqual({ 1: 1, 2: 2, 3: 3, 4: 4, 5: 5, 6: 6, 7: 7 });
  }
});

test.each([
  ['nothing', 'none', false],
  ['a part', 1, false],
  ['all', 'all', true],
] as const)('a crash during a journal write keeps %s of that write, and all acknowledged writes', (_, journalKeep, isPresent) => {
  const opened = withActiveJournal();
  write(opened, [put(1)]);
  // This record spans two pages.
  opened.kv.batch([put(2, 2, JOURNAL_PAGE_BYTES)], true, () => {
    throw new Error('was acknowledged');
  });
  crash(opened, 'none', journalKeep);
  const again = open(opened);
  expect(again.lost).toBeNull();
  expect(readAll(again)).toEqual(isPresent ? { 1: 1, 2: 2 } : { 1: 1 });
  write(again, [put(3)]);
  crash(again, 'none');
  expect(readAll(open(again))).toEqual(isPresent ? { 1: 1, 2: 2, 3: 3 } : { 1: 1, 3: 3 });
});

test('the first error is fatal: a journal error goes to the caller, a flush error to onFailure', () => {
  const opened = withActiveJournal();
  opened.journal.failWrite(1, new Error('EIO'));
  expect(() => write(opened, [put(1)])).toThrow('EIO');
  expect(() => write(opened, [put(2)])).toThrow('EIO');
  expect(() => write(opened, [put(2)], false)).toThrow('EIO');
  expect(() => readAll(opened)).toThrow('EIO');

  const other = withActiveJournal();
  write(other, [put(1)]);
  other.store.failWrite(1, new Error('ENOSPC'));
  other.due.shift()?.();
  other.queue.runAll();
  expect(other.failures).toEqual(['ENOSPC']);
  expect(() => write(other, [put(2)])).toThrow('ENOSPC');
  // The acknowledged batch is still in the journal.
  crash(other, 'none');
  expect(readAll(open(other))).toEqual({ 1: 1 });
});

test('a synced batch makes earlier unsynced batches durable', () => {
  const opened = withActiveJournal();
  write(opened, [put(1)], false);
  write(opened, [put(2)]);
  write(opened, [put(3)]);
  crash(opened, 'none');
  expect(readAll(open(opened))).toEqual({ 1: 1, 2: 2, 3: 3 });
});

test('callbacks run in call order', () => {
  const opened = withActiveJournal();
  const results: string[] = [];
  opened.kv.batch([put(1)], true, () => results.push('small'));
  opened.kv.batch([put(2, 2, 20_000)], true, () => results.push('large'));
  opened.kv.batch([put(3)], true, () => results.push('small again'));
  opened.kv.clear(key(1), key(2), () => results.push('clear'));
  opened.kv.close(() => results.push('close'));
  opened.queue.runAll();
  expect(results).toEqual(['small', 'large', 'small again', 'clear', 'close']);
});

test('only writes made after a clear remain, before and after a restart', () => {
  const opened = withActiveJournal();
  write(opened, [put(1)]);
  opened.kv.clear(ALL_START, ALL_END, () => undefined);
  opened.queue.runAll();
  expect(readAll(opened)).toEqual({});
  for (const n of [2, 3, 4]) write(opened, [put(n)]);
  crash(opened, 'none');
  const again = open(opened);
  expect(again.lost).toBeNull();
  expect(readAll(again)).toEqual({ 2: 2, 3: 3, 4: 4 });
});

test('journaled records never reappear in a cleared store, regardless of when power is lost', () => {
  for (let turn = 0; ; turn++) {
    const opened = withActiveJournal();
    write(opened, [put(1)]);
    let cleared = false;
    opened.kv.clear(ALL_START, ALL_END, () => (cleared = true));
    for (let n = 0; n < turn; n++) opened.queue.runOne();
    crash(opened, turn % 2 === 0 ? 'none' : 'all');
    const again = open(opened);
    expect({ turn, lost: again.lost }).toEqual({ turn, lost: null });
    // `clear` does not sync, so the key may survive the crash even if the call completed.
    if (!cleared) continue;
    expect([{}, { 1: 1 }]).toContainEqual(readAll(again));
    if (turn % 2 === 1) {
      expect(readAll(again)).toEqual({});
      return;
    }
  }
});

test.each([
  ['', false],
  [', including a flush in flight,', true],
])('after a graceful shutdown the store durably contains everything%s without the journal', (_, isMoved) => {
  const opened = withActiveJournal();
  write(opened, [put(1)]);
  if (isMoved) expect(readAll(opened)).toEqual({ 1: 1 });
  const { syncs } = opened.store;
  opened.kv.close((error) => expect(error).toBeNull());
  opened.queue.runAll();
  expect(opened.store.syncs).toBe(syncs + 1);
  crash(opened, 'none');
  opened.journal.lose();
  expect(opened.store.dump().some((row) => row.key[0] === 1)).toBe(true);
});

test('opens a store written by a version without a journal unchanged', () => {
  const disk = newDisk();
  disk.store.batch([put(1)], true, () => undefined);
  disk.queue.runAll();
  const opened = open(disk);
  expect(opened.lost).toBeNull();
  expect(readAll(opened)).toEqual({ 1: 1 });
});

/** Returns a disk with key 1 synced in the store and keys 2, 3 and 4 in the journal. */
function volume(): Opened {
  const opened = withActiveJournal();
  write(opened, [put(1, 1, 20_000)]);
  for (const n of [2, 3, 4]) write(opened, [put(n)]);
  crash(opened, 'none');
  return opened;
}

test('S23 corrupting any journal byte is harmless or reported as data loss, except in the newest record, which is treated as never acknowledged', () => {
  const verdicts = new Map<string, number>();
  // Test each byte offset that the header and the three records use, plus some of the padding.
  for (const at of [0, 1, 2, 3].flatMap((page) => Array.from({ length: 64 }, (_, n) => page * JOURNAL_PAGE_BYTES + n))) {
    const disk = volume();
    const { content } = disk.journal;
    content[at] = (content[at] ?? 0) ^ (1 << (at % 8));
    const again = open(disk);
    const page = Math.floor(at / JOURNAL_PAGE_BYTES);
    const rows = readAll(again);
    const verdict = again.lost !== null ? 'reported' : Object.keys(rows).length === 4 ? 'intact' : 'newest missing';
    if (verdict === 'newest missing') expect({ at, page, rows }).toEqual({ at, page: 3, rows: { 1: 1, 2: 2, 3: 3 } });
    expect({ at, rows }).toEqual({ at, rows: expect.objectContaining({ 1: 1, ...(page > 1 ? { 2: 2 } : {}) }) as object });
    verdicts.set(verdict, (verdicts.get(verdict) ?? 0) + 1);
  }
  expect([...verdicts.keys()].sort()).toEqual(['intact', 'newest missing', 'reported']);
});

test.each<[string, (disk: Disk) => void, RegExp]>([
  ['a lost journal', ({ journal }) => journal.lose(), /the journal is missing or corrupted/],
  ['the journal of another data directory', ({ journal }) => journal.content.set(volume().journal.content), /does not belong to this log/],
  [
    'a lost mark',
    ({ store }) => void store.dropRange(LogKey.journal, Uint8Array.of(...LogKey.journal, 0)),
    /journal checkpoint is missing/,
  ],
  ['a damaged mark', ({ store }) => void store.flipByte(LogKey.journal, 3), /journal checkpoint is corrupted/],
])('S23 %s is reported at every startup until the store has been synced', (_, damage, expectedLoss) => {
  const disk = volume();
  damage(disk);
  const opened = open(disk);
  expect(opened.lost).toMatch(expectedLoss);
  crash(disk, 'all');
  const again = open(disk);
  expect(again.lost).toMatch(expectedLoss);
  write(again, [put(9)]);
  const healed = open(disk);
  expect(healed.lost).toBeNull();
  write(healed, [put(10)]);
  write(healed, [put(11)]);
  crash(disk, 'none');
  const last = open(disk);
  expect(last.lost).toBeNull();
  expect(readAll(last)).toMatchObject({ 1: 1, 9: 9, 10: 10, 11: 11 });
});

test('S23 if a version without a journal has since written to the store, old journal records are reported as lost and not replayed', () => {
  const opened = withActiveJournal();
  const bootCounter = (value: number): KeyValueOp => ({ type: 'put', key: LogKey.bootCounter, value: encodeCounter(value) });
  write(opened, [bootCounter(7), put(1)]);
  write(opened, [put(2)]);
  crash(opened, 'none');
  opened.store.batch([bootCounter(8), put(2, 99)], true, () => undefined);
  opened.queue.runAll();
  const again = open(opened);
  expect(again.lost).toMatch(/modified without its journal/);
  expect(readAll(again)).toMatchObject({ 1: 1, 2: 99 });
});

test('a boot counter update goes to the store, and later records carry the new boot ID', () => {
  const opened = withActiveJournal();
  const bootCounter = (value: number): KeyValueOp => ({ type: 'put', key: LogKey.bootCounter, value: encodeCounter(value) });
  write(opened, [put(1)]);
  write(opened, [bootCounter(1)]);
  expect(readAll(opened)).toMatchObject({ 1: 1 });
  write(opened, [put(2)]);
  crash(opened, 'all');
  const again = open(opened);
  expect(again.lost).toBeNull();
  write(again, [bootCounter(2)]);
  write(again, [put(3)]);
  crash(again, 'none');
  const last = open(opened);
  expect(last.lost).toBeNull();
  expect(readAll(last)).toMatchObject({ 1: 1, 2: 2, 3: 3 });
});

test('S23 a gap between the store and the journal is reported, and the journal is not replayed', () => {
  const opened = withActiveJournal();
  for (const n of [1, 2, 3, 4]) write(opened, [put(n)]);
  // The journal is full, so the store is synced and the journal wraps around.
  write(opened, [put(5)]);
  write(opened, [put(6)]);
  opened.store.loseTail(1);
  crash(opened, 'none');
  const again = open(opened);
  expect(again.lost).toMatch(/missing between the end of the log and the start of the journal/);
  expect(readAll(again)).toEqual({});
});

test('a record replayed from a corrupted journal is not replayed again over newer writes', () => {
  const disk = volume();
  const { content } = disk.journal;
  const second = 2 * JOURNAL_PAGE_BYTES + 39;
  content[second] = (content[second] ?? 0) ^ 1;
  const opened = open(disk);
  expect(opened.lost).toMatch(/a journal record is corrupted/);
  // The newer value reaches the store, but the header that empties the journal is lost.
  opened.kv.batch([put(2, 77)], true, () => undefined);
  opened.queue.runOne();
  crash(disk, 'none', 'none');
  const again = open(disk);
  expect(readAll(again)).toEqual({ 1: 1, 2: 77 });
  // After the journal has been reset, the old records that followed the corrupted one are no longer reported as data loss.
  for (const n of [5, 6]) write(again, [put(n)]);
  crash(disk, 'none');
  const healed = open(disk);
  expect(healed.lost).toBeNull();
  expect(readAll(healed)).toEqual({ 1: 1, 2: 77, 5: 5, 6: 6 });
});

/** Returns a disk whose journal is full of records that the store already has. */
function fullyFlushed(): Opened {
  const opened = withActiveJournal();
  for (const n of [1, 2, 3, 4, 5]) write(opened, [put(n)]);
  return opened;
}

test('S23 corruption of already flushed records is not reported as a loss', () => {
  for (const page of [1, 2, 3, 4]) {
    const disk = fullyFlushed();
    const at = page * JOURNAL_PAGE_BYTES + 33;
    disk.journal.content[at] = (disk.journal.content[at] ?? 0) ^ 1;
    crash(disk, 'none');
    const again = open(disk);
    expect({ page, lost: again.lost }).toEqual({ page, lost: null });
    expect(readAll(again)).toEqual({ 1: 1, 2: 2, 3: 3, 4: 4, 5: 5 });
  }
});

test('a torn record after a wraparound is not reported as a loss, although older records follow it', () => {
  const disk = fullyFlushed();
  disk.kv.batch([put(6, 6, JOURNAL_PAGE_BYTES)], true, () => undefined);
  crash(disk, 'none', 1);
  const again = open(disk);
  expect(again.lost).toBeNull();
  expect(readAll(again)).toEqual({ 1: 1, 2: 2, 3: 3, 4: 4, 5: 5 });
});

test('S23 a stale page is reported if a newer record follows it', () => {
  const disk = fullyFlushed();
  const old = disk.journal.content.slice();
  for (const n of [6, 7, 8]) write(disk, [put(n)]);
  const second = 2 * JOURNAL_PAGE_BYTES;
  disk.journal.content.set(old.subarray(second, second + JOURNAL_PAGE_BYTES), second);
  crash(disk, 'none');
  const again = open(disk);
  expect(again.lost).toMatch(/a journal record is corrupted/);
  expect(readAll(again)).toMatchObject({ 5: 5, 6: 6 });
});
