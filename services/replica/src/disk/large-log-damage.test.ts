import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Block, ClusterConfig } from '@grove/raft';
import { blockCodec, endOf, LOG_ORIGIN, LogStore, SnapshotStore, type OpenedLog } from '@grove/storage';
import type rocksdb from 'rocksdb';
import { RocksDbStore } from './rocksdb-store';
import { openStores, type Stores } from './stores';
import { openTailMarkerFile, type FileTailMarker } from './tail-marker-file';

/** Number of log blocks (batches of entries) to write. With a small write buffer, this is enough to produce several RocksDB table files. */
const BLOCKS = 3_000;
const BODY_BYTES = 600;
const WRITE_BUFFER_BYTES = 256 * 1024;
const APPENDED_AT_ONCE = 50;
const SNAPSHOT_CHUNKS = 20;
const CHUNK_BYTES = 32 * 1024;
const SNAPSHOT_AT = 10;
/** Number of positions to corrupt in the middle of each file, in addition to its start and its end (index and footer). */
const MIDDLE_OFFSETS = 2;

const CONFIG: ClusterConfig = {
  members: [{ id: 1, incarnation: 'one', voter: true, peerAddress: 'localhost:7421', clientAddress: 'localhost:7411' }],
};

const directory = mkdtempSync(join(tmpdir(), 'grove-large-log-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const run = (call: (done: (error: Error | null) => void) => void): Promise<void> =>
  new Promise((resolve, reject) => call((error) => (error === null ? resolve() : reject(error))));

/**
 * Opens a store with small write buffers, so that a few megabytes of log produce the kinds of RocksDB files that would normally take
 * gigabytes.
 */
function smallBuffers(path: string): Promise<RocksDbStore> {
  const database = (createRequire(__filename)('rocksdb') as typeof rocksdb)(path);
  return new Promise((resolve, reject) =>
    database.open({ createIfMissing: true, compression: false, writeBufferSize: WRITE_BUFFER_BYTES }, (error) =>
      error === null || error === undefined ? resolve(new RocksDbStore(database, reject)) : reject(error),
    ),
  );
}

function openLog(stores: Pick<Stores, 'log' | 'tailMarker'>): Promise<OpenedLog> {
  return new Promise((resolve, reject) =>
    LogStore.open(stores.log, stores.tailMarker, { clusterName: 'test' }, (error, opened) =>
      opened === null ? reject(error ?? new Error('nothing')) : resolve(opened),
    ),
  );
}

function openSnapshots(stores: Pick<Stores, 'snapshots'>): Promise<SnapshotStore> {
  return new Promise((resolve, reject) =>
    SnapshotStore.open(stores.snapshots, { kept: 2, onError: reject }, (error, store) =>
      store === null ? reject(error ?? new Error('nothing')) : resolve(store),
    ),
  );
}

async function close(stores: Stores): Promise<void> {
  // Ignore errors from `close`, because a store that has failed reports the same failure again when it is closed.
  const files = [stores.log, stores.snapshots, stores.tailMarker, ...(stores.journal === undefined ? [] : [stores.journal])];
  for (const store of files) await run((done) => store.close(done)).catch(() => undefined);
}

const metaOf = (index: number): { index: number; term: number; chain: number; config: ClusterConfig } => ({
  index,
  term: 1,
  chain: 7,
  config: CONFIG,
});

/**
 * Writes a snapshot and enough varied log blocks to fill several RocksDB tables. Returns each block's `chain` value (the running checksum
 * of the log).
 */
async function written(dataDir: string): Promise<readonly number[]> {
  mkdirSync(dataDir, { recursive: true });
  const stores = {
    log: await smallBuffers(join(dataDir, 'log')),
    snapshots: await smallBuffers(join(dataDir, 'snapshots')),
    tailMarker: await new Promise<FileTailMarker>((resolve, reject) =>
      openTailMarkerFile(join(dataDir, 'witness'), (error, file) => (file === null ? reject(error ?? new Error('none')) : resolve(file))),
    ),
  };
  const opened = await openLog(stores);
  if (opened.kind !== 'empty') throw new Error(opened.kind);
  const { store } = opened;
  await run((done) => store.format('one', 'test', done));
  await run((done) => store.persist({ term: 1, votedFor: 1 }, null, [], done));
  const blocks: Block[] = [];
  let end = LOG_ORIGIN;
  for (let n = 0; n < BLOCKS; n++) {
    const block =
      n % 100 === 50
        ? blockCodec.seal(end, 1, 'config', 1, blockCodec.encodeConfig(CONFIG))
        : n % 100 === 51
          ? blockCodec.seal(end, 1, 'noop', 1, new Uint8Array(0))
          : blockCodec.seal(end, 1, 'entries', 1 + (n % 3), new Uint8Array(BODY_BYTES).fill(n));
    blocks.push(block);
    end = endOf(block);
  }
  for (let from = 0; from < BLOCKS; from += APPENDED_AT_ONCE) {
    await run((done) => store.persist(null, null, blocks.slice(from, from + APPENDED_AT_ONCE), done));
  }
  const writer = (await openSnapshots(stores)).begin(metaOf(SNAPSHOT_AT), 'digest');
  for (let n = 0; n < SNAPSHOT_CHUNKS; n++)
    await run((done) => {
      writer?.add(Uint8Array.from({ length: CHUNK_BYTES }, (_, i) => (i * n) & 0xff));
      writer?.write(done);
    });
  await run((done) => writer?.finish((error) => done(error)));
  await close(stores);
  return blocks.map(({ chain }) => chain);
}

interface Volume {
  readonly dataDir: string;
  readonly chains: readonly number[];
}

let intact: Volume;
beforeAll(async () => {
  const dataDir = join(directory, 'intact');
  intact = { dataDir, chains: await written(dataDir) };
}, 60_000);

/** Returns the oldest and the newest of the files that match `pattern`. */
function filesOf(use: 'log' | 'snapshots' | '.', pattern: RegExp): string[] {
  return readdirSync(join(intact.dataDir, use))
    .filter((name) => pattern.test(name))
    .sort()
    .filter((_, n, all) => n === 0 || n === all.length - 1)
    .map((name) => join(use, name));
}

function flip(file: string, at: number): void {
  const bytes = readFileSync(file);
  bytes[at] = (bytes[at] ?? 0) ^ 0x10;
  writeFileSync(file, bytes);
}

function offsetsToCorrupt(length: number): number[] {
  // A file of this size is the tail marker, which records the end of the log. Corrupt the magic number, the counter and the content in each
  // of the file's two slots.
  if (length === 8192) return [0, 5, 40, 4096, 4101, 4136];
  const between = Array.from({ length: MIDDLE_OFFSETS }, (_, n) => Math.floor(((n + 0.5) * length) / MIDDLE_OFFSETS));
  return [...new Set([0, ...between, length - 60, length - 5, length - 1])].filter((at) => at >= 0 && at < length);
}

type Verdict = 'intact' | 'damaged' | 'new member' | 'refused';

/**
 * Reopens the stores, retrying as a process supervisor would. If a startup fails, it must report the cause, and the next startup must
 * recover. A startup must never silently return a shortened log or an altered snapshot.
 */
async function restarted(volume: string, at: string): Promise<Verdict> {
  let dataDir = volume;
  for (let start = 0; start < 3; start++) {
    // Retry on a copy of the data directory to simulate a new process, because a RocksDB database that has failed stays open in this
    // process.
    if (start > 0) dataDir = copyOf(dataDir);
    let stores: Stores;
    try {
      stores = await openStores(dataDir, () => undefined);
    } catch (error) {
      expect({ at, message: String(error) }).toEqual({ at, message: expect.stringMatching(/\w{5}/) as string });
      continue;
    }
    try {
      const opened = await openLog(stores);
      await checkSnapshots(stores, at);
      if (opened.kind === 'termLost') return 'new member';
      if (opened.kind !== 'formed') throw new Error(`${at}: a volume in use is called ${opened.kind}`);
      const chains = opened.blocks.map(({ chain }) => chain);
      expect({ at, prefix: chains }).toEqual({ at, prefix: intact.chains.slice(0, chains.length) });
      expect(opened.hardState).toEqual({ term: 1, votedFor: 1 });
      if (opened.damaged) {
        expect(opened.damage).toMatch(/\w{5}/);
        return 'damaged';
      }
      expect({ at, blocks: chains.length }).toEqual({ at, blocks: BLOCKS });
      return 'intact';
    } catch (error) {
      // Only RocksDB's corruption errors are expected here.
      if (!String(error).startsWith('Error: Corruption:')) throw error;
    } finally {
      await close(stores);
    }
  }
  return 'refused';
}

async function checkSnapshots(stores: Stores, at: string): Promise<void> {
  const store = await openSnapshots(stores);
  for (const { meta, digest, chunks } of store.list()) {
    const valid = await new Promise<boolean>((resolve, reject) =>
      store.verify(meta.index, (error, right) => (error === null ? resolve(right) : reject(error))),
    );
    if (valid) expect({ at, meta, digest, chunks }).toEqual({ at, meta: metaOf(SNAPSHOT_AT), digest: 'digest', chunks: SNAPSHOT_CHUNKS });
  }
}

let copies = 0;

function copyOf(dataDir: string): string {
  const copy = join(directory, `copy-${(copies += 1)}`);
  cpSync(dataDir, copy, { recursive: true });
  return copy;
}

async function damagedEverywhere(files: readonly string[]): Promise<Map<Verdict, number>> {
  const seen = new Map<Verdict, number>();
  for (const file of files) {
    for (const offset of offsetsToCorrupt(readFileSync(join(intact.dataDir, file)).length)) {
      const dataDir = copyOf(intact.dataDir);
      flip(join(dataDir, file), offset);
      const verdict = await restarted(dataDir, `${file}, byte ${offset}`);
      seen.set(verdict, (seen.get(verdict) ?? 0) + 1);
      for (let n = 1; n <= copies; n++) rmSync(join(directory, `copy-${n}`), { recursive: true, force: true });
    }
  }
  return seen;
}

test('S23 thousands of blocks in several tables are read back intact', async () => {
  const tables = readdirSync(join(intact.dataDir, 'log')).filter((name) => name.endsWith('.sst'));
  expect(tables.length).toBeGreaterThan(2);
  expect(await restarted(copyOf(intact.dataDir), 'untouched')).toBe('intact');
});

test.each([
  ['the tables of the log', 'log', /\.sst$/],
  ['the write-ahead log', 'log', /\.log$/],
  ['the manifest', 'log', /^MANIFEST/],
  ['the name of the manifest', 'log', /^CURRENT$/],
  ['the tables of the snapshots', 'snapshots', /\.sst$/],
  ['the write-ahead log of the snapshots', 'snapshots', /\.log$/],
  ['the tail marker', '.', /^witness$/],
] as const)(
  'S23 a flipped byte in %s never silently shortens the log',
  async (_, use, pattern) => {
    const files = filesOf(use, pattern);
    expect(files.length).toBeGreaterThan(0);
    const seen = await damagedEverywhere(files);
    expect(seen.get('refused') ?? 0).toBe(0);
  },
  60_000,
);
