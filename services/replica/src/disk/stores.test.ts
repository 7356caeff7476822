import { randomBytes } from 'node:crypto';
import { cpSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  blockCodec,
  endOf,
  JournaledStore,
  LOG_ORIGIN,
  LogStore,
  type LogStoreOptions,
  type JournaledStoreOptions,
  type KeyValueStore,
  type OpenedLog,
} from '@grove/storage';
import type { Block } from '@grove/raft';
import { JOURNAL_IS_SUPPORTED } from './journal-file';
import { openStores as openStoresOf, type Stores } from './stores';

const directory = mkdtempSync(join(tmpdir(), 'grove-stores-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Opens the stores for a test that does not expect a disk failure. */
const openStores = (dataDir: string): Promise<Stores> =>
  openStoresOf(dataDir, (error) => {
    throw error;
  });

const run = (call: (done: (error: Error | null) => void) => void): Promise<void> =>
  new Promise((resolve, reject) => call((error) => (error === null ? resolve() : reject(error))));

const openLog = (stores: Stores, log: KeyValueStore = stores.log, options: Partial<LogStoreOptions> = {}): Promise<OpenedLog> =>
  new Promise((resolve, reject) =>
    LogStore.open(log, stores.tailMarker, { clusterName: 'test', ...options }, (error, opened) =>
      opened === null ? reject(error ?? new Error('nothing')) : resolve(opened),
    ),
  );

/** Options that disable the timer that copies data from the journal (the log's write-ahead file) to RocksDB. */
const NEVER: JournaledStoreOptions = {
  later: () => undefined,
  newGeneration: () => randomBytes(8),
  onFailure: (error) => {
    throw error;
  },
};

/** Opens the log as the engine does: on top of RocksDB and the journal (a write-ahead file). */
async function openJournaled(stores: Stores): Promise<OpenedLog> {
  const { journal } = stores;
  if (journal === undefined) throw new Error('no journal');
  const { store, lost } = await new Promise<{ store: KeyValueStore; lost: string | null }>((resolve, reject) =>
    JournaledStore.open(stores.log, journal, NEVER, (error, opened) =>
      opened === null ? reject(error ?? new Error('nothing')) : resolve(opened),
    ),
  );
  // Never update the tail marker (the file that records the end of the log). The marker then lags behind the log, as it does after the
  // process is killed, and cannot reveal that data is missing.
  return openLog(stores, store, { lost, later: NEVER.later });
}

async function close(stores: Stores): Promise<void> {
  await run((done) => stores.log.close(done));
  await run((done) => stores.snapshots.close(done));
  await run((done) => stores.tailMarker.close(done));
  const { journal } = stores;
  if (journal !== undefined) await run((done) => journal.close(done));
}

/**
 * Creates a data directory with 40 individually synced log blocks, and closes its stores. RocksDB reads its write-ahead log in 32 KiB
 * units, and skips the rest of a unit after a corrupted record. Together the blocks span several units, so the skipped data can be in the
 * middle of the log.
 */
async function filled(dataDir: string): Promise<Block[]> {
  const stores = await openStores(dataDir);
  const opened = await openLog(stores);
  if (opened.kind !== 'empty') throw new Error(opened.kind);
  await run((done) => opened.store.format('one', 'test', done));
  await run((done) => opened.store.persist({ term: 1, votedFor: 1 }, null, [], done));
  const blocks: Block[] = [];
  for (let n = 0; n < 40; n++) {
    const last = blocks[blocks.length - 1];
    blocks.push(blockCodec.seal(last === undefined ? LOG_ORIGIN : endOf(last), 1, 'entries', 2, new Uint8Array(3_000).fill(n)));
    await run((done) => opened.store.persist(null, null, blocks.slice(-1), done));
  }
  await close(stores);
  return blocks;
}

test('a log in RocksDB is intact after reopening', async () => {
  const dataDir = join(directory, 'whole');
  const blocks = await filled(dataDir);
  const stores = await openStores(dataDir);
  const opened = await openLog(stores);
  if (opened.kind !== 'formed') throw new Error(opened.kind);
  expect(opened).toMatchObject({ damaged: false, bootCounter: 2, hardState: { term: 1, votedFor: 1 } });
  expect(opened.blocks.map((block) => block.chain)).toEqual(blocks.map((block) => block.chain));
  await close(stores);
});

test('S53 the checksum chain detects a flipped byte in the write-ahead log that RocksDB ignores', async () => {
  for (const part of [0.2, 0.5, 0.9]) {
    const dataDir = join(directory, `flipped-${part}`);
    const blocks = await filled(dataDir);
    const [wal] = readdirSync(join(dataDir, 'log'))
      .filter((name) => name.endsWith('.log'))
      .map((name) => join(dataDir, 'log', name))
      .sort((a, b) => statSync(b).size - statSync(a).size);
    if (wal === undefined) throw new Error('no write-ahead log');
    const bytes = readFileSync(wal);
    const at = Math.floor(bytes.length * part);
    bytes[at] = (bytes[at] ?? 0) ^ 0x01;
    writeFileSync(wal, bytes);
    const stores = await openStores(dataDir);
    const opened = await openLog(stores);
    if (opened.kind !== 'formed') throw new Error(opened.kind);
    expect(opened.damaged).toBe(true);
    expect(opened.hardState).toEqual({ term: 1, votedFor: 1 });
    expect(opened.blocks.length).toBeGreaterThan(40 * part * 0.8 - 2);
    expect(opened.blocks.length).toBeLessThan(40);
    expect(opened.blocks.map((block) => block.chain)).toEqual(blocks.slice(0, opened.blocks.length).map((block) => block.chain));
    await close(stores);
  }
});

test('a corrupted RocksDB is set aside, and the data directory is not treated as new', async () => {
  const dataDir = join(directory, 'corrupt');
  await filled(dataDir);
  writeFileSync(join(dataDir, 'log', 'CURRENT'), 'nonsense');
  const stores = await openStores(dataDir);
  expect(readdirSync(dataDir).sort()).toEqual([
    ...(JOURNAL_IS_SUPPORTED ? ['journal'] : []),
    'log',
    'log.corrupt-1',
    'snapshots',
    'witness',
  ]);
  expect(await openLog(stores)).toMatchObject({ kind: 'termLost', reason: expect.stringContaining('incarnation one') as string });
  await close(stores);
});

describe('S23 a RocksDB with a missing file', () => {
  const misnameManifest = (database: string): void => writeFileSync(join(database, 'CURRENT'), 'MANIFEST-040003\n');

  test.each(['log', 'snapshots'])('is set aside at startup if the manifest of %s is missing', async (use) => {
    const dataDir = join(directory, `no manifest of ${use}`);
    await filled(dataDir);
    misnameManifest(join(dataDir, use));
    const stores = await openStores(dataDir);
    expect((await openLog(stores)).kind).toBe(use === 'log' ? 'termLost' : 'formed');
    await close(stores);
    expect(readdirSync(dataDir)).toContain(`${use}.corrupt-1`);
  });

  test("is set aside if the newest log segment's manifest is missing", async () => {
    const dataDir = join(directory, 'no manifest of a segment');
    await filled(dataDir);
    cpSync(join(dataDir, 'log'), join(dataDir, 'copy'), { recursive: true });
    renameSync(join(dataDir, 'copy'), join(dataDir, 'log', 'stretch-1'));
    misnameManifest(join(dataDir, 'log', 'stretch-1'));
    const stores = await openStores(dataDir);
    expect((await openLog(stores)).kind).toBe('termLost');
    await close(stores);
  });

  test('is set aside at the next startup if a table is missing', async () => {
    const dataDir = join(directory, 'no table');
    const key = Uint8Array.of(1);
    let stores = await openStores(dataDir);
    await run((done) => stores.snapshots.batch([{ type: 'put', key, value: key }], true, done));
    await close(stores);
    // Opening the store flushes the data to a table.
    await close(await openStores(dataDir));
    for (const name of readdirSync(join(dataDir, 'snapshots'))) if (name.endsWith('.sst')) rmSync(join(dataDir, 'snapshots', name));
    const onFailure = jest.fn();
    stores = await openStoresOf(dataDir, onFailure);
    await expect(run((done) => stores.snapshots.get(key, done))).rejects.toThrow('No such file');
    expect(onFailure).toHaveBeenCalledTimes(1);
    // Reopen a copy of the data directory, because a store that has failed cannot be closed.
    const later = join(directory, 'no table, later');
    cpSync(dataDir, later, { recursive: true });
    await expect(close(stores)).rejects.toThrow('No such file');
    await close(await openStores(later));
    expect(readdirSync(later)).toContain('snapshots.corrupt-1');
  });
});

const onJournal = JOURNAL_IS_SUPPORTED ? describe : describe.skip;

onJournal('the journal beside them (needs Linux)', () => {
  const sealed = (from: OpenedLog & { kind: 'formed' | 'empty' }, chain: Block[], n: number): Promise<void> => {
    const last = chain[chain.length - 1];
    chain.push(blockCodec.seal(last === undefined ? LOG_ORIGIN : endOf(last), 1, 'entries', 1, new Uint8Array(300).fill(n)));
    return run((done) => from.store.persist(null, null, chain.slice(-1), done));
  };

  /** Writes log blocks that are acknowledged but not yet in RocksDB, and then copies the data directory to simulate a killed process. */
  async function abandoned(name: string): Promise<{ readonly dataDir: string; readonly blocks: readonly Block[] }> {
    const stores = await openStores(join(directory, name));
    const opened = await openJournaled(stores);
    if (opened.kind !== 'empty') throw new Error(opened.kind);
    await run((done) => opened.store.format('one', 'test', done));
    await run((done) => opened.store.persist({ term: 1, votedFor: 1 }, null, [], done));
    const blocks: Block[] = [];
    for (let n = 0; n < 40; n++) await sealed(opened, blocks, n);
    const dataDir = join(directory, `${name}-left`);
    // RocksDB holds its lock until the process exits, so use a copy.
    cpSync(join(directory, name), dataDir, { recursive: true });
    return { dataDir, blocks };
  }

  const chainsOf = (blocks: readonly Block[]): number[] => blocks.map(({ chain }) => chain);

  test('S01 blocks that are only in the journal are recovered, also after a second restart', async () => {
    const { dataDir, blocks } = await abandoned('journaled');
    expect(statSync(join(dataDir, 'journal')).size).toBe(4 * 1024 * 1024);
    const all = [...blocks];
    for (let start = 1; start <= 3; start++) {
      const stores = await openStores(dataDir);
      const opened = await openJournaled(stores);
      if (opened.kind !== 'formed') throw new Error(opened.kind);
      expect(opened).toMatchObject({ damaged: false, bootCounter: 1 + start, hardState: { term: 1, votedFor: 1 } });
      expect(chainsOf(opened.blocks)).toEqual(chainsOf(all));
      await sealed(opened, all, 100 + start);
      await run((done) => opened.store.close(done));
      await run((done) => stores.snapshots.close(done));
      await run((done) => stores.tailMarker.close(done));
    }
    // After a graceful shutdown, RocksDB has all the blocks.
    const stores = await openStores(dataDir);
    const opened = await openLog(stores);
    if (opened.kind !== 'formed') throw new Error(opened.kind);
    expect(chainsOf(opened.blocks)).toEqual(chainsOf(all));
    await close(stores);
  });

  test('blocks that are only in the journal are missing if the log is opened without the journal', async () => {
    const { dataDir, blocks } = await abandoned('unread');
    const stores = await openStores(dataDir);
    const opened = await openLog(stores);
    if (opened.kind !== 'formed') throw new Error(opened.kind);
    expect(opened.blocks.length).toBeLessThan(blocks.length / 2);
    await close(stores);
  });

  test('S23 a missing, emptied, truncated or foreign journal is reported as log damage', async () => {
    const other = await abandoned('of-another');
    const corruptions: readonly (readonly [string, (journal: string) => void, RegExp])[] = [
      ['gone', (journal) => rmSync(journal), /missing or corrupted/],
      ['zeroed', (journal) => writeFileSync(journal, Buffer.alloc(4 * 1024 * 1024)), /missing or corrupted/],
      ['empty', (journal) => writeFileSync(journal, ''), /missing or corrupted/],
      // Truncate the journal partway through its records, so that the remaining records still look intact.
      ['cut-short', (journal) => truncateSync(journal, 20 * 4096), /missing or corrupted/],
      ['of-other', (journal) => cpSync(join(other.dataDir, 'journal'), journal), /does not belong to this log/],
    ];
    for (const [name, corrupt, reason] of corruptions) {
      const { dataDir, blocks } = await abandoned(name);
      corrupt(join(dataDir, 'journal'));
      const stores = await openStores(dataDir);
      const opened = await openJournaled(stores);
      if (opened.kind !== 'formed') throw new Error(opened.kind);
      expect({ name, damaged: opened.damaged, damage: opened.damage }).toEqual({
        name,
        damaged: true,
        damage: expect.stringMatching(reason) as string,
      });
      expect(chainsOf(opened.blocks)).toEqual(chainsOf(blocks).slice(0, opened.blocks.length));
      await close(stores);
    }
  });
});

describe('a segmented log', () => {
  const intact = join(directory, 'segmented');
  const blocks: Block[] = [];

  beforeAll(async () => {
    blocks.push(...(await filled(intact)));
    const stores = await openStoresOf(intact, NEVER.onFailure, 65_536);
    const opened = await openLog(stores);
    if (opened.kind !== 'formed') throw new Error(opened.kind);
    opened.store.noteLevel(3);
    while (!readdirSync(join(intact, 'log')).includes('stretch-4')) {
      blocks.push(blockCodec.seal(opened.store.logEnd, 1, 'entries', 2, new Uint8Array(500)));
      await run((done) => opened.store.persist(null, null, blocks.slice(-1), done));
    }
    await close(stores);
    await expect(run((done) => stores.log.close(done))).rejects.toThrow('the store is closed');
  }, 30_000);

  const remove = (pattern: RegExp) => (segment: string) => {
    for (const name of readdirSync(segment)) if (pattern.test(name)) rmSync(join(segment, name));
  };

  test.each([
    ['is intact', false, () => undefined],
    ['is missing', true, remove(/./)],
    ['lacks CURRENT', true, remove(/^CURRENT$/)],
    ['lacks its manifest', true, remove(/^MANIFEST/)],
    ['has an invalid CURRENT', true, (segment: string) => writeFileSync(join(segment, 'CURRENT'), 'nonsense')],
  ])('opens the log if a closed segment %s (damage reported: %s)', async (name, damaged, damage) => {
    const dataDir = join(directory, name);
    cpSync(intact, dataDir, { recursive: true });
    damage(join(dataDir, 'log', 'stretch-1'));
    const stores = await openStores(dataDir);
    const opened = await openLog(stores, stores.log, { levelMax: 3 });
    await close(stores);
    if (opened.kind !== 'formed') throw new Error(opened.kind);
    expect([opened.damaged, opened.blocks.length < blocks.length]).toEqual([damaged, damaged]);
  });
});
