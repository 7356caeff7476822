import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RecordedChanges } from '@grove/engine';
import { sealChunk } from '@grove/storage';
import { openChangeSource } from './change-source';
import { FileHistoryStore } from './file-history-store';
import { FakeSegments } from './recorded-cluster.testkit';

const MIB = 1024 * 1024;
const RETENTION_MS = 1e9;

let directory: string;
let store: FileHistoryStore;

function beginRange(zxid: number): void {
  expect(store.recordFrom({ index: zxid, term: 1, chain: zxid })).toBe(true);
  store.beginBase({ zxid, chain: zxid, timeMs: 1_000, chunks: 1, bytes: 1 })?.add(sealChunk(zxid, 0, '', new Uint8Array(1)));
}

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'grove-history-'));
  store = await FileHistoryStore.open({
    directory,
    retentionMs: RETENTION_MS,
    maxBytes: 1e12,
    segments: new FakeSegments(),
    log: () => undefined,
  });
  store.connect('incarnation', {
    obstacle: null,
    stateBytes: 0,
    purgedZxid: 0,
    passOn: (done) => done(),
    afterLogSync: (done) => done(),
    flushLog: (done) => done(),
    resume: () => undefined,
  });
  beginRange(10);
});

afterEach(async () => {
  await store.close();
  rmSync(directory, { recursive: true });
});

/** Returns a batch of one block with one change. */
function batch(zxid: number, timeMs: number, pathBytes = 2): RecordedChanges {
  const zero = new Int32Array(1);
  return {
    after: zxid - 1,
    count: 1,
    columns: {
      zxids: Float64Array.of(zxid),
      ordinals: zero,
      kinds: new Uint8Array(1),
      parts: zero,
      aclRefs: zero,
      parentAclRefs: zero,
      pathEnds: Int32Array.of(pathBytes),
      paths: new Uint8Array(pathBytes),
    },
    acls: [],
    literals: new Map(),
    sessions: [],
    blocks: { lastIndexes: [zxid], chains: [zxid], timesMs: [timeMs] },
    logBytes: 1,
  };
}

it('leaves a gap instead of queueing without limit for a slow disk', async () => {
  let zxid = 10;
  while (store.isRecording) store.append(batch((zxid += 1), 2_000, 8 * MIB));
  expect([zxid, store.recordFrom({ index: zxid, term: 1, chain: zxid }), store.inactiveReason]).toEqual([
    19,
    false,
    expect.stringContaining('too slow'),
  ]);
  await store.settled();
  beginRange(20);
  await store.settled();
  expect((await openChangeSource(directory)).ranges.map(({ first, last }) => [first.zxid, last.zxid])).toEqual([
    [10, 18],
    [20, 20],
  ]);
});

it('gives a reader a fixed view across files, in both orders, while the writer appends', async () => {
  for (let zxid = 11; zxid <= 15; zxid += 1) store.append(batch(zxid, 2_000, 1.5 * MIB));
  await store.settled();
  const source = await openChangeSource(directory);
  store.append(batch(16, 2_000));
  await store.settled();
  const zxids: unknown[] = [];
  for (const order of ['oldestFirst', 'newestFirst'] as const)
    for await (const read of source.batches(11, 15, order)) zxids.push(read.zxids[0]);
  expect(zxids).toEqual([12, 13, 14, 15, 15, 14, 13, 12]);
  expect([source.ranges[0]?.last.zxid, await source.blockOf(14)]).toEqual([15, { firstIndex: 14, chain: 14 }]);
});

it('finds the last write at or before a time after the clock was set back', async () => {
  for (const [n, timeMs] of [2_000, 9_000, 3_000, 4_000].entries()) store.append(batch(11 + n, timeMs));
  await store.settled();
  const source = await openChangeSource(directory);
  expect(await Promise.all([999, 1_000, 2_500, 3_500, 9_000].map((timeMs) => source.zxidAt(timeMs)))).toEqual([null, 10, 11, 13, 14]);
});

it('deletes the history if the log has another block at its end', () => {
  store.append(batch(11, 2_000));
  store.stopRecording();
  expect(store.recordFrom({ index: 10, term: 1, chain: 10 })).toBe(false);
  expect([store.recordFrom({ index: 11, term: 1, chain: 99 }), store.ranges, store.isBaseDue]).toEqual([true, [], true]);
});

it('expires a range by its own end, although recording resumed much later', async () => {
  const firstZxidsAt = async (nowMs: number): Promise<number[]> => {
    store.poll(nowMs, nowMs);
    await store.settled();
    return store.ranges.map(({ first }) => first.zxid);
  };
  store.append(batch(11, 2_000));
  await firstZxidsAt(0);
  store.stopRecording();
  await firstZxidsAt(RETENTION_MS / 2);
  beginRange(20);
  await store.settled();
  expect(await firstZxidsAt(RETENTION_MS - 60_000)).toEqual([10, 20]);
  expect(await firstZxidsAt(RETENTION_MS)).toEqual([20]);
});

it('refuses a query whose base a purge has replaced by one with the same name', async () => {
  const bases = (): string[] => readdirSync(directory).filter((name) => name.startsWith('base'));
  await store.settled();
  const [source, before] = [await openChangeSource(directory), bases()];
  for (const nowMs of [0, 1_000]) store.poll(nowMs, nowMs);
  expect(await new Promise((resolve) => store.purge(10, resolve))).toBeNull();
  beginRange(10);
  await store.settled();
  expect(bases()).toEqual(before);
  await expect(source.baseAt(10).chunks()[Symbol.asyncIterator]().next()).rejects.toThrow('was deleted during the query');
});
