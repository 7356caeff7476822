import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Block, ClusterConfig } from '@grove/raft';
import { blockCodec, endOf, JournaledStore, LogStore, type KeyValueStore, type OpenedLog } from '@grove/storage';
import { seededRandom } from '@grove/test-kit';
import { ErrorCode } from '@grove/wire';
import { openBlockSource } from '../history/block-source';
import type { RetainedLog } from './retained-log/retained-log';
import { listSegmentDatabases } from './segment-directory';
import { openStores, type Stores } from './stores';

const LEVEL = 4;
/** Results in 32 KiB segments, so that one large block overflows a write buffer. */
const SNAPSHOT_EVERY_BYTES = 256 * 1024;
const CONFIG: ClusterConfig = {
  members: [{ id: 1, incarnation: 'one', voter: true, peerAddress: 'localhost:7421', clientAddress: 'localhost:7411' }],
};

const root = fs.mkdtempSync(join(tmpdir(), 'grove-retained-'));
afterAll(() => fs.rmSync(root, { recursive: true, force: true }));
afterEach(() => jest.restoreAllMocks());

const run = (call: (done: (error: Error | null) => void) => void): Promise<void> => promisify(call)();

function fail(error: Error): never {
  throw error;
}

/** A log on real RocksDB databases, with a journal that is flushed only on demand. */
class Fixture {
  readonly dataDir = fs.mkdtempSync(join(root, 'data-'));
  readonly directory = join(this.dataDir, 'history', 'log');
  log!: LogStore;
  retained!: RetainedLog;
  private stores!: Stores;
  private salt = 0;

  async open(): Promise<this> {
    const stores = await openStores(this.dataDir, fail, SNAPSHOT_EVERY_BYTES);
    this.stores = stores;
    this.retained = stores.retainedLog ?? fail(new Error('no retained log'));
    this.retained.onFailure = fail;
    const store = await new Promise<KeyValueStore>((resolve) => {
      if (stores.journal === undefined) return resolve(stores.log);
      const options = { later: () => undefined, newGeneration: () => new Uint8Array(8).fill(++this.salt | 1), onFailure: fail };
      JournaledStore.open(stores.log, stores.journal, options, (_, opened) => resolve(opened?.store ?? stores.log));
    });
    const opened = await new Promise<OpenedLog | null>((resolve) =>
      LogStore.open(store, stores.tailMarker, { clusterName: 'test', levelMax: LEVEL }, (_, result) => resolve(result)),
    );
    if (opened === null || opened.kind === 'refused') throw new Error('cannot open the log');
    this.log = opened.store;
    if (opened.kind !== 'formed') await run((done) => this.log.format('one', 'test', done));
    this.log.noteLevel(LEVEL);
    await run((done) => this.log.persist({ term: 1, votedFor: null }, null, [], done));
    return this;
  }

  async close(): Promise<void> {
    await new Promise<void>((resolve) => this.log.syncTailMarker(resolve));
    for (const store of [this.log, this.stores.snapshots, this.stores.tailMarker]) await run((done) => store.close(done));
    await this.retained.idle();
  }

  async restart(): Promise<void> {
    await this.close();
    await this.open();
  }

  async append(count: number, bytes: number): Promise<Block[]> {
    const blocks: Block[] = [];
    for (let n = 0; n < count; n++) {
      const block = blockCodec.seal(this.log.logEnd, 1, 'entries', 2, Buffer.alloc(bytes, `${++this.salt},`));
      blocks.push(block);
      await run((done) => this.log.persist(null, null, [block], done));
    }
    return blocks;
  }

  /** Appends blocks until the next segment is in use. The next segment is opened in the background. */
  async fillSegment(): Promise<Block[]> {
    const newest = (): string | undefined => listSegmentDatabases(join(this.dataDir, 'log')).at(-1);
    const blocks: Block[] = [];
    for (const before = newest(); newest() === before;) blocks.push(...(await this.append(1, 20_000)));
    return blocks;
  }

  compactAll(): Promise<void> {
    return run((done) => this.log.compactTo(this.log.logEnd, done));
  }

  reclaim(): Promise<void> {
    return run((done) => this.stores.log.reclaim?.(done));
  }

  async expectReadable(blocks: readonly Block[]): Promise<void> {
    await run((done) => this.log.flush(done));
    const source = await openBlockSource(this.dataDir);
    for (const block of blocks) expect(Buffer.compare((await source.block(block)).bytes, block.bytes)).toBe(0);
    await source.close();
  }

  async expectMissing(block: Block | undefined): Promise<void> {
    const source = await openBlockSource(this.dataDir);
    await expect(source.block(block ?? fail(new Error('no block')))).rejects.toMatchObject({ code: ErrorCode.COMPACTED });
    await source.close();
  }
}

function refuseLinks(): void {
  jest.spyOn(fs, 'linkSync').mockImplementation(() => fail(Object.assign(new Error('not supported'), { code: 'EPERM' })));
}

test.each(['with', 'without'])(
  'retains every kept block across compactions, truncations, resets and restarts, %s hard links',
  async (links) => {
    if (links === 'without') refuseLinks();
    const random = seededRandom(7);
    const below = (bound: number): number => Math.floor(random() * bound);
    const fixture = await new Fixture().open();
    await fixture.retained.enable();
    const source = await openBlockSource(fixture.dataDir);
    const kept: Block[] = [];
    for (let step = 0; step < 60; step++) {
      const { log } = fixture;
      const appended = await fixture.append(1 + below(8), [20, 3_000, 90_000][below(3)] ?? 0);
      const kind = step % 10;
      const cut = kind === 1 || kind === 6 ? below(appended.length) : appended.length;
      const removed = appended[cut];
      if (removed !== undefined) await run((done) => log.persist(null, removed.firstIndex, [], done));
      kept.push(...appended.slice(0, cut));
      if (kind % 2 === 0) await fixture.compactAll();
      if (kind === 3) await run((done) => log.resetTo({ index: log.logEnd.index + 100, term: 1, chain: step }, CONFIG, done));
      if (kind === 4) await fixture.reclaim();
      if (kind === 8) await fixture.restart();
      if (links === 'without') await fixture.retained.whenCopied();
      // One reader stays open while files are renamed and deleted.
      await run((done) => fixture.log.flush(done));
      for (const block of [kept.at(-1), kept[below(kept.length)]])
        if (block !== undefined) expect(Buffer.compare((await source.block(block)).bytes, block.bytes)).toBe(0);
    }
    await source.close();
    await fixture.compactAll();
    await fixture.restart();
    await fixture.expectReadable([...kept, ...kept.toReversed()]);
    await fixture.close();
  },
  60_000,
);

test('retains the blocks that were already in tables when it was enabled', async () => {
  const fixture = await new Fixture().open();
  const blocks = await fixture.append(100, 200);
  await fixture.restart();
  await fixture.expectReadable(blocks);
  await fixture.retained.enable();
  blocks.push(...(await fixture.append(5, 30_000)));
  await fixture.compactAll();
  await fixture.restart();
  expect(fs.readdirSync(fixture.directory).filter((name) => name.endsWith('.sst'))).not.toEqual([]);
  await fixture.expectReadable(blocks);
  await fixture.close();
});

test('keeps the old blocks if a new log reuses the segment numbers and indexes', async () => {
  const fixture = await new Fixture().open();
  await fixture.retained.enable();
  const before = await fixture.append(8, 20_000);
  await fixture.close();
  fs.rmSync(join(fixture.dataDir, 'log'), { recursive: true });
  await fixture.open();
  const after = await fixture.append(8, 20_000);
  await fixture.compactAll();
  await fixture.expectReadable([...before, ...after]);
  await fixture.close();
});

test('counts and drops only files that the live log no longer has', async () => {
  const fixture = await new Fixture().open();
  await fixture.retained.enable();
  await fixture.fillSegment();
  const [dropped, cleared, live] = [await fixture.fillSegment(), await fixture.fillSegment(), await fixture.fillSegment()];
  await fixture.retained.idle();
  const bytesWhileLive = fixture.retained.bytes();
  await run((done) => fixture.log.compactTo(endOf(cleared.at(-1) as Block), done));
  await fixture.restart();
  const { retained } = fixture;
  await retained.idle();
  const bytes = retained.bytes();
  expect(bytes - bytesWhileLive).toBeGreaterThan(30_000);
  const from = cleared[0]?.firstIndex ?? 0;
  const freed = retained.bytesBefore(from);
  expect(Math.min(freed, bytes - freed)).toBeGreaterThan(30_000);
  await retained.dropBefore(from);
  expect(retained.bytes()).toBe(bytes - freed);
  await fixture.expectMissing(dropped[0]);
  await fixture.expectReadable(cleared);

  await retained.disable();
  await retained.enable();
  await retained.idle();
  expect(retained.bytes()).toBe(0);
  await fixture.expectMissing(cleared[0]);
  await fixture.compactAll();
  await fixture.expectReadable(live);

  await retained.disable();
  await fixture.append(10, 10_000);
  await fixture.restart();
  expect(fs.existsSync(fixture.directory)).toBe(false);
  await fixture.close();
}, 30_000);

test.each(['with', 'without'])(
  'leaves no trace of compacted blocks after they are erased, %s hard links',
  async (links) => {
    if (links === 'without') refuseLinks();
    const fixture = await new Fixture().open();
    const filesWith = (blocks: readonly Block[], directory = fixture.dataDir): string[] =>
      fs.readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) => {
        const path = join(directory, name);
        const content = fs.statSync(path).isFile() ? fs.readFileSync(path) : Buffer.alloc(0);
        return blocks.some(({ bytes }) => content.includes(Buffer.from(bytes.subarray(-100))));
      });
    await fixture.retained.enable();
    for (const round of ['in the first segment', 'in a later segment']) {
      const secret = await fixture.append(3, 3_000);
      await fixture.restart();
      secret.push(...(await fixture.append(3, 3_000)));
      const { log } = fixture;
      const end = log.logEnd;
      expect(await promisify(log.closeSegment.bind(log))()).toBe(true);
      const later = await fixture.append(1, 200);
      await run((done) => log.compactTo(end, done));
      await fixture.retained.idle();
      // The compacted segment is being deleted in the background, so only the retained copy is certain to exist.
      expect(filesWith(secret, fixture.directory)).not.toEqual([]);
      const [isErased, meanwhile] = await Promise.all([promisify(log.erase.bind(log))(), fixture.append(5, 200)]);
      later.push(...meanwhile, ...(await fixture.append(1, 200)));
      await fixture.retained.disable();
      await fixture.retained.enable();
      await fixture.retained.idle();
      expect({ round, isErased, files: filesWith(secret) }).toEqual({ round, isErased: true, files: [] });
      await fixture.restart();
      expect(fixture.log).toMatchObject({ damage: null, blockCount: later.length });
      await fixture.expectReadable(later);
    }
    await fixture.close();
  },
  30_000,
);

test('never returns a corrupted block, or another block at the same index', async () => {
  const fixture = await new Fixture().open();
  await fixture.retained.enable();
  const [first, second] = (await fixture.append(2, 100)) as [Block, Block];
  await fixture.close();
  await fixture.expectMissing({ ...first, chain: first.chain ^ 1 });
  const path = join(fixture.directory, fs.readdirSync(fixture.directory)[0] ?? '');
  const content = fs.readFileSync(path);
  content.fill(0, content.indexOf(first.bytes) + 50, content.indexOf(first.bytes) + 51);
  fs.writeFileSync(path, content);
  await fixture.expectMissing(first);
  const source = await openBlockSource(fixture.dataDir);
  expect(Buffer.compare((await source.block(second)).bytes, second.bytes)).toBe(0);
  await source.close();
});

test('reports a failure to retain, and the log continues', async () => {
  const fixture = await new Fixture().open();
  await fixture.retained.enable();
  const onFailure = jest.fn();
  fixture.retained.onFailure = onFailure;
  fs.rmSync(fixture.directory, { recursive: true });
  const blocks = await fixture.fillSegment();
  await fixture.restart();
  expect(onFailure).toHaveBeenCalled();
  await fixture.expectReadable(blocks);
  await fixture.close();
});
