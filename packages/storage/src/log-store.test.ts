import type { Block } from '@grove/raft';
import { endOf, LOG_ORIGIN } from './block-codec';
import { blockKey, BLOCKS_END, BLOCKS_START, LogKey } from './log-keys';
import { blocksAfter, CLUSTER, CONFIG, finish, formattedMachine, LINEAGE, makeMachine, open, tryOpen } from './log-store.testkit';
import { LogStore, type OpenedLog } from './log-store';

test('a formatted data directory keeps its identity and counts each boot', () => {
  const machine = formattedMachine();
  finish(machine, (done) => machine.store.saveInitialConfig(CONFIG, LINEAGE, null, done));
  expect(machine.store.bootCounter).toBe(1);
  for (const bootCounter of [2, 3]) {
    machine.kv.crash();
    machine.tailMarker.crash();
    const opened = open(machine);
    expect(machine.store.lineage).toEqual(LINEAGE);
    expect(opened).toMatchObject({
      incarnation: 'one',
      clusterName: CLUSTER,
      replaced: false,
      hardState: { term: 1, votedFor: 1 },
      logStart: LOG_ORIGIN,
      blocks: [],
      damaged: false,
      damage: null,
      initialConfig: CONFIG,
      bootCounter,
    });
  }
});

test('refuses a data directory of another cluster or format version', () => {
  const machine = formattedMachine();
  machine.kv.reopen();
  let opened: OpenedLog | null = null;
  LogStore.open(machine.kv, machine.tailMarker, { clusterName: 'other' }, (_, result) => (opened = result));
  machine.queue.runAll();
  expect(opened).toEqual({ kind: 'refused', reason: expect.stringContaining('belongs to cluster test') as string });
});

test('blocks and hard state survive a restart, and blocks can be read in batches', () => {
  const machine = formattedMachine();
  const blocks = blocksAfter(LOG_ORIGIN, 1, 12);
  finish(machine, (done) => machine.store.persist(null, null, blocks, done));
  expect(machine.store.byteLength).toBe(blocks.reduce((sum, block) => sum + block.bytes.length, 0));
  const opened = open(machine);
  expect(opened.blocks).toEqual(blocks);
  const [, second, third] = blocks;
  if (second === undefined || third === undefined) throw new Error('expected 12 blocks');
  const results: (readonly number[])[] = [];
  const load = (from: number, bytes: number): void =>
    opened.store.loadBlocks(from, bytes, (error, loaded) => results.push(error === null ? loaded.map((block) => block.firstIndex) : [-1]));
  load(second.firstIndex, 1);
  load(second.firstIndex, second.bytes.length + third.bytes.length);
  load(third.lastIndex, 1000);
  load(1000, 1000);
  load(1, 1e9);
  machine.queue.runAll();
  expect(results).toEqual([[second.firstIndex], [second.firstIndex, third.firstIndex], [], [], blocks.map((block) => block.firstIndex)]);
});

test('writes queued during an fsync share the next one and complete in order', () => {
  const machine = formattedMachine();
  const blocks = blocksAfter(LOG_ORIGIN, 1, 10);
  const acknowledged: number[] = [];
  const before = machine.kv.syncs;
  blocks.forEach((block, n) =>
    machine.store.persist(n === 4 ? { term: 2, votedFor: null } : null, null, [block], () => acknowledged.push(n)),
  );
  machine.queue.runAll();
  expect(machine.kv.syncs - before).toBe(2);
  expect(acknowledged).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  expect(open(machine).blocks).toEqual(blocks);
});

test('S07 truncating at any block boundary keeps exactly the earlier blocks, also after a restart', () => {
  const blocks = blocksAfter(LOG_ORIGIN, 1, 9);
  for (let keep = 0; keep <= blocks.length; keep++) {
    const machine = formattedMachine();
    finish(machine, (done) => machine.store.persist(null, null, blocks, done));
    const prefix = blocks.slice(0, keep);
    const end = prefix[keep - 1] === undefined ? LOG_ORIGIN : endOf(prefix[keep - 1] ?? blocks[0] ?? fail());
    const replacement = blocksAfter(end, 2, 2, 100);
    finish(machine, (done) => machine.store.persist({ term: 2, votedFor: null }, end.index + 1, replacement, done));
    expect(machine.kv.dump().filter((row) => row.key[0] === BLOCKS_START[0]).length).toBe(keep + 2);
    machine.kv.crash('none');
    machine.tailMarker.crash('none');
    const opened = open(machine);
    expect(opened).toMatchObject({ damaged: false, hardState: { term: 2, votedFor: null } });
    expect(opened.blocks).toEqual([...prefix, ...replacement]);
  }
});

function fail(): never {
  throw new Error('no such block');
}

test('S10 rejects a non-contiguous block, a truncation inside a block and a decreasing term without writing', () => {
  const machine = formattedMachine();
  const [first, second, third] = blocksAfter(LOG_ORIGIN, 1, 3);
  if (first === undefined || second === undefined || third === undefined) throw new Error('expected 3 blocks');
  const { store } = machine;
  const none = (): void => undefined;
  expect(() => store.persist(null, null, [second], none)).toThrow('does not follow');
  finish(machine, (done) => store.persist(null, null, [first, second, third], done));
  expect(() => store.persist(null, null, [third], none)).toThrow('does not follow');
  expect(() => store.persist(null, second.lastIndex, [], none)).toThrow('inside a block');
  expect(() => store.persist({ term: 0, votedFor: null }, null, [], none)).toThrow('cannot follow term 1');
  expect(() => store.persist({ term: 1, votedFor: 2 }, null, [], none)).toThrow('(vote: 1)');
  expect(() => store.persist(null, null, blocksAfter(endOf(third), 2, 1), none)).toThrow('recorded term');
});

test('S18 compaction preserves the new start and later blocks across a crash', () => {
  const machine = formattedMachine();
  const blocks = blocksAfter(LOG_ORIGIN, 1, 1200);
  finish(machine, (done) => machine.store.persist(null, null, blocks, done));
  const middle = machine.store.blockEndAtOrBefore(blocks[1100]?.firstIndex ?? 0);
  const laterBlocks = blocks.filter((block) => block.firstIndex > middle.index);
  finish(machine, (done) => machine.store.compactTo(middle, done));
  expect(machine.store.logStart).toEqual(middle);
  expect(machine.store.blockCount).toBe(laterBlocks.length);
  machine.kv.crash('none');
  machine.tailMarker.crash('none');
  const opened = open(machine);
  expect(opened).toMatchObject({ logStart: middle, damaged: false });
  expect(opened.blocks).toEqual(laterBlocks);
  // The deletions were not synced, so they are repeated the next time the log is opened.
  expect(machine.kv.dump().filter((row) => row.key[0] === BLOCKS_START[0]).length).toBe(laterBlocks.length);
  const end = opened.store.logEnd;
  finish(machine, (done) => opened.store.compactTo(end, done));
  expect(open(machine)).toMatchObject({ logStart: end, blocks: [], damaged: false });
});

test('a long compaction does not block writes', () => {
  const machine = formattedMachine();
  const blocks = blocksAfter(LOG_ORIGIN, 1, 3000);
  finish(machine, (done) => machine.store.persist(null, null, blocks, done));
  const order: string[] = [];
  machine.store.compactTo(machine.store.logEnd, () => order.push('compacted'));
  machine.store.persist(null, null, blocksAfter(machine.store.logEnd, 1, 1), () => order.push('persisted'));
  machine.queue.runAll();
  expect(order).toEqual(['persisted', 'compacted']);
});

test('after a reset the log continues from the snapshot position', () => {
  const machine = formattedMachine();
  finish(machine, (done) => machine.store.persist(null, null, blocksAfter(LOG_ORIGIN, 1, 5), done));
  const position = { index: 500, term: 1, chain: 0x80000001 };
  finish(machine, (done) => machine.store.resetTo(position, CONFIG, done));
  const next = blocksAfter(position, 1, 3);
  finish(machine, (done) => machine.store.persist(null, null, next, done));
  machine.kv.crash('none');
  machine.tailMarker.crash('none');
  const opened = open(machine);
  expect(opened).toMatchObject({ logStart: position, startConfig: CONFIG, damaged: false });
  expect(opened.blocks).toEqual(next);
});

test('a read that races with truncation or compaction returns only blocks that are still valid', () => {
  const machine = formattedMachine();
  const blocks = blocksAfter(LOG_ORIGIN, 1, 6);
  finish(machine, (done) => machine.store.persist(null, null, blocks, done));
  const third = blocks[2] ?? fail();
  const loaded: number[] = [];
  const load = (): void => machine.store.loadBlocks(1, 1e9, (error, result) => loaded.push(error === null ? result.length : -1));
  load();
  machine.store.persist({ term: 2, votedFor: null }, third.firstIndex, blocksAfter(endOf(blocks[1] ?? fail()), 2, 4, 50), () => undefined);
  load();
  machine.queue.runAll();
  load();
  machine.store.compactTo(endOf(blocks[0] ?? fail()), () => undefined);
  load();
  machine.queue.runAll();
  expect(loaded).toEqual([2, 2, 0, 0]);
});

test('writes the tail marker at most once per fsync', () => {
  const machine = formattedMachine();
  const before = { writes: machine.tailMarker.writes, syncs: machine.tailMarker.syncs, logSyncs: machine.kv.syncs };
  let end = LOG_ORIGIN;
  for (let n = 0; n < 50; n++) {
    const blocks = blocksAfter(end, 1, 1, n);
    end = endOf(blocks[0] ?? fail());
    finish(machine, (done) => machine.store.persist(null, null, blocks, done));
  }
  expect(machine.kv.syncs - before.logSyncs).toBe(50);
  expect(machine.tailMarker.writes - before.writes).toBeLessThanOrEqual(50);
  expect(machine.tailMarker.syncs - before.syncs).toBe(0);
});

test.each([
  ['an append', 1],
  ['the second append', 2],
])('S08 S09 S54 a disk failure at %s is reported once to every caller and stops all writes', (_, nth) => {
  const machine = formattedMachine();
  const blocks = blocksAfter(LOG_ORIGIN, 1, 6);
  const results: string[] = [];
  machine.kv.failWrite(nth, new Error('EIO'));
  blocks.forEach((block, n) => machine.store.persist(null, null, [block], (error) => results.push(`${n} ${error?.message ?? 'ok'}`)));
  machine.queue.runAll();
  expect(results).toEqual(nth === 1 ? [0, 1, 2, 3, 4, 5].map((n) => `${n} EIO`) : ['0 ok', ...[1, 2, 3, 4, 5].map((n) => `${n} EIO`)]);
  const writes = machine.kv.writes;
  machine.store.persist(null, null, blocksAfter(endOf(blocks[5] ?? fail()), 1, 1), () => results.push('late'));
  machine.queue.runAll();
  expect(machine.kv.writes).toBe(writes);
  expect(results).not.toContain('late');
  // All acknowledged blocks survive, without gaps.
  machine.kv.crash('none');
  machine.tailMarker.crash('none');
  expect(open(machine)).toMatchObject({ damaged: false, blocks: blocks.slice(0, nth - 1) });
});

test('S08 a vote is not acknowledged if the tail marker write fails', () => {
  const machine = formattedMachine();
  const results: string[] = [];
  machine.tailMarker.failWrite(1, new Error('ENOSPC'));
  machine.store.persist({ term: 2, votedFor: 3 }, null, [], (error) => results.push(error?.message ?? 'ok'));
  machine.queue.runAll();
  expect(results).toEqual(['ENOSPC']);
});

test('S54 reports a failed background write', () => {
  const machine = formattedMachine();
  machine.kv.crash('all');
  machine.tailMarker.crash('all');
  const results: string[] = [];
  const { store } = open(machine, (error) => results.push(error.message));
  machine.queue.runAll();
  // The append succeeds. Only the unsynced background write of the tail marker (the file that records the end of the log) fails.
  machine.tailMarker.failWrite(1, new Error('EIO'));
  store.persist(null, null, blocksAfter(LOG_ORIGIN, 1, 1), (error) => results.push(error?.message ?? 'ok'));
  machine.queue.runAll();
  expect(results).toEqual(['ok', 'EIO']);
});

test.each([false, true])('graceful shutdown finishes queued writes and ignores later ones (journal: %s)', (journaled) => {
  const machine = formattedMachine(undefined, journaled);
  const failures: string[] = [];
  machine.kv.crash('all');
  machine.tailMarker.crash('all');
  machine.journal?.crash('all');
  const { store } = open(machine, (error) => failures.push(error.message));
  const results: string[] = [];
  const [first, second, third] = blocksAfter(LOG_ORIGIN, 1, 3).map((block) => [block]) as [Block[], Block[], Block[]];
  // Close with one write in flight and one queued.
  store.persist(null, null, first, () => results.push('first'));
  store.persist(null, null, second, () => results.push('second'));
  store.close((error) => results.push(error?.message ?? 'closed'));
  store.persist(null, null, third, () => results.push('third'));
  machine.queue.runAll();
  expect([results, failures]).toEqual([['first', 'second', 'closed'], []]);
});

test('S24 acknowledges nothing while the disk hangs', () => {
  const machine = formattedMachine();
  const results: string[] = [];
  machine.kv.hang();
  machine.store.persist(null, null, blocksAfter(LOG_ORIGIN, 1, 1), () => results.push('ok'));
  machine.queue.runAll();
  expect(results).toEqual([]);
  machine.kv.resume();
  machine.queue.runAll();
  expect(results).toEqual(['ok']);
});

describe('data loss detection', () => {
  function filled() {
    const machine = formattedMachine();
    const blocks = blocksAfter(LOG_ORIGIN, 1, 10);
    for (const block of blocks) finish(machine, (done) => machine.store.persist(null, null, [block], done));
    return { machine, blocks };
  }

  test('S53 detects records missing from the middle of the write-ahead log and keeps the intact prefix', () => {
    const { machine, blocks } = filled();
    machine.kv.dropBatches(3, 2);
    const opened = open(machine);
    expect(opened).toMatchObject({
      damaged: true,
      damage: expect.stringContaining('first index') as string,
      hardState: { term: 1, votedFor: 1 },
    });
    expect(opened.blocks).toEqual(blocks.slice(0, 5));
    const stored = machine.kv.dump().filter((row) => row.key[0] === BLOCKS_START[0]);
    expect(stored.length).toBe(5);
  });

  test('S53 detects the loss of a synced tail even though the checksum chain is intact', () => {
    for (let lost = 1; lost <= 10; lost++) {
      const { machine, blocks } = filled();
      machine.kv.loseTail(lost);
      const opened = open(machine);
      expect(opened.damaged).toBe(true);
      expect(opened.blocks).toEqual(blocks.slice(0, 10 - lost));
    }
  });

  test('S53 detects the loss of blocks that were written in the same batch as a truncation', () => {
    const { machine, blocks } = filled();
    const cut = blocks[6] ?? fail();
    const after = blocksAfter(endOf(blocks[5] ?? fail()), 2, 2, 60);
    finish(machine, (done) => machine.store.persist({ term: 2, votedFor: null }, cut.firstIndex, after, done));
    machine.tailMarker.crash('none');
    machine.kv.loseTail(1);
    expect(open(machine)).toMatchObject({ damaged: true, hardState: { term: 2, votedFor: null } });
  });

  test('S02 recovers a lost vote from the tail marker', () => {
    const machine = formattedMachine();
    finish(machine, (done) => machine.store.persist({ term: 7, votedFor: 2 }, null, [], done));
    machine.tailMarker.crash('none');
    machine.kv.loseTail(1);
    expect(open(machine).hardState).toEqual({ term: 7, votedFor: 2 });
  });

  test('S23 a log stays marked as corrupted across restarts until it is marked as repaired', () => {
    const { machine, blocks } = filled();
    machine.kv.loseTail(2);
    expect(open(machine).damaged).toBe(true);
    const again = open(machine);
    expect(again).toMatchObject({ damaged: true, blocks: blocks.slice(0, 8) });
    finish(machine, (done) => again.store.persist(null, null, blocks.slice(8), done));
    expect(open(machine).damaged).toBe(true);
    const repaired = open(machine);
    finish(machine, (done) => repaired.store.markRepaired(done));
    machine.kv.crash('none');
    machine.tailMarker.crash('none');
    expect(open(machine)).toMatchObject({ damaged: false, damage: null, blocks });
  });

  test('S13 a lost tail marker counts as corruption, and a lost log is never reported as empty', () => {
    const { machine } = filled();
    machine.tailMarker.lose();
    expect(open(machine)).toMatchObject({ damaged: true, damage: expect.stringContaining('tail marker') as string });

    const other = filled().machine;
    other.kv.dropRange(new Uint8Array(0), Uint8Array.of(0xff));
    const opened = tryOpen(other);
    expect(opened).toMatchObject({ kind: 'termLost', reason: expect.stringContaining('log is missing') as string });

    // Even if the tail marker file is missing, a log that still has any records or blocks is not reported as empty.
    const unwritten = formattedMachine();
    unwritten.tailMarker.lose();
    unwritten.kv.dropRange(LogKey.identity, Uint8Array.of(...LogKey.identity, 0));
    expect(tryOpen(unwritten).kind).toBe('termLost');
    const bare = filled().machine;
    bare.tailMarker.lose();
    bare.kv.dropRange(new Uint8Array(0), BLOCKS_START);
    bare.kv.dropRange(BLOCKS_END, Uint8Array.of(0xff));
    expect(tryOpen(bare).kind).toBe('termLost');
  });

  test('a data directory that lost its term continues with a new incarnation and is marked as replaced', () => {
    const { machine } = filled();
    machine.kv.dropRange(new Uint8Array(0), BLOCKS_START);
    machine.kv.dropRange(BLOCKS_END, Uint8Array.of(0xff));
    const opened = tryOpen(machine);
    if (opened.kind !== 'termLost') throw new Error(opened.kind);
    finish(machine, (done) => opened.store.format('two', CLUSTER, done));
    expect(open(machine)).toMatchObject({
      incarnation: 'two',
      replaced: true,
      blocks: [],
      logStart: LOG_ORIGIN,
      hardState: { term: 0, votedFor: null },
      damaged: false,
    });
  });

  test('a log whose tail marker comes from another data directory is treated as having lost its identity', () => {
    const { machine } = filled();
    const foreign = makeMachine();
    const empty = tryOpen(foreign);
    if (empty.kind !== 'empty') throw new Error(empty.kind);
    finish(foreign, (done) => empty.store.format('other', CLUSTER, done));
    machine.tailMarker.replace(foreign.tailMarker.content());
    expect(tryOpen(machine)).toMatchObject({ kind: 'termLost', reason: expect.stringContaining('incarnation other') as string });
  });

  test('S23 flipping any bit of any row is reported or leaves the state unchanged', () => {
    const original = filled();
    const rows = original.machine.kv.dump();
    const seen = new Set<string>();
    for (const row of rows) {
      for (let offset = 0; offset < row.value.length; offset++) {
        const { machine, blocks } = filled();
        expect(machine.kv.flipByte(row.key, offset, 1 << (offset % 8))).toBe(true);
        const opened = tryOpen(machine);
        seen.add(opened.kind);
        if (opened.kind !== 'formed') continue;
        expect(opened.hardState).toEqual({ term: 1, votedFor: 1 });
        expect(opened.incarnation).toBe('one');
        expect(opened.bootCounter).toBe(2);
        expect(opened.blocks).toEqual(blocks.slice(0, opened.blocks.length));
        if (!opened.damaged) expect(opened.blocks).toEqual(blocks);
      }
    }
    expect([...seen].sort()).toEqual(['formed', 'termLost']);
  });

  test('S23 corrupting any byte of the tail marker fails log verification', () => {
    const content = filled().machine.tailMarker.content() ?? new Uint8Array(0);
    for (let offset = 0; offset < content.length; offset++) {
      const { machine, blocks } = filled();
      const changed = content.slice();
      changed[offset] = (changed[offset] ?? 0) ^ 0x10;
      machine.tailMarker.replace(changed);
      expect(open(machine)).toMatchObject({ damaged: true, blocks, hardState: { term: 1, votedFor: 1 } });
    }
  });

  test('S23 losing any row is reported or harmless', () => {
    expect.hasAssertions();
    for (const row of filled().machine.kv.dump()) {
      const { machine, blocks } = filled();
      const past = new Uint8Array(row.key.length + 1);
      past.set(row.key);
      expect(machine.kv.dropRange(row.key, past)).toBe(1);
      const opened = tryOpen(machine);
      if (opened.kind === 'formed' && !opened.damaged) {
        expect(opened).toMatchObject({ blocks, hardState: { term: 1, votedFor: 1 }, bootCounter: 2 });
      } else expect(['formed', 'termLost']).toContain(opened.kind);
    }
  });

  test('reading a block that was corrupted after startup fails with an error', () => {
    const { machine, blocks } = filled();
    machine.kv.flipByte(blockKey(blocks[3]?.firstIndex ?? 0), 41);
    const results: string[] = [];
    machine.store.loadBlocks(1, 1e9, (error) => results.push(error?.message ?? 'ok'));
    machine.queue.runAll();
    expect(results[0]).toContain('cannot read the log block');
  });
});
