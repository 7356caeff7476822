import type { Block } from '@grove/raft';
import { LOG_ORIGIN, blockCodec, endOf } from '@grove/storage';
import { Tree } from '@grove/tree';
import { ByteReader, EntryGroupBuilder, EntryKind, encodeBlockBody, encodeOperation } from '@grove/wire';
import type { Clock } from '../ports';
import { ApplyLoop } from './apply-loop';
import { noopEvents } from './log-replay';

const clock: Clock = { nowMs: () => 0, wallMs: () => 0, setTimer: () => null, clearTimer: () => undefined, defer: () => undefined };
/** A group of entries that cannot be decoded. Its entries are applied as no-ops. */
const NOTHING = new Uint8Array(6);
const newTree = (): Tree => new Tree({ maxDataBytes: 1000, maxMultiParts: 10, historyMaxBytes: 10_000 });

describe('the apply loop', () => {
  test('a configuration block produces the same state regardless of where replay began', () => {
    const group = (number: number): Uint8Array => {
      const builder = new EntryGroupBuilder();
      builder.add(
        { kind: EntryKind.noop, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 },
        new Uint8Array(0),
        0,
        0,
      );
      return builder.take(1, 1, number);
    };
    const config = { members: [{ id: 1, incarnation: 'a', voter: true, peerAddress: 'p', clientAddress: 'c' }] };
    const first = blockCodec.seal(LOG_ORIGIN, 1, 'entries', 1, encodeBlockBody(1_000, [group(1)]));
    // The second block repeats the first block's entry with a later timestamp. The duplicate has no effect.
    const repeat = blockCodec.seal(endOf(first), 1, 'entries', 1, encodeBlockBody(2_000, [group(1)]));
    const change = blockCodec.seal(endOf(repeat), 1, 'config', 1, blockCodec.encodeConfig(config));

    const throughout = newTree();
    new ApplyLoop(throughout, LOG_ORIGIN, [first, repeat, change], clock, noopEvents).commitTo(3);
    const restarted = newTree();
    new ApplyLoop(restarted, LOG_ORIGIN, [first, repeat], clock, noopEvents).commitTo(2);
    new ApplyLoop(restarted, endOf(repeat), [change], clock, noopEvents).commitTo(3);
    expect(restarted.digest()).toBe(throughout.digest());
    expect(throughout.lastTimeMs).toBe(1_000);
  });

  test('reports a configuration before the applied index advances, so that a snapshot at that index includes it', () => {
    const config = { members: [{ id: 1, incarnation: 'a', voter: true, peerAddress: 'p', clientAddress: 'c' }] };
    const change = blockCodec.seal(LOG_ORIGIN, 1, 'config', 1, blockCodec.encodeConfig(config));
    const notifications: string[] = [];
    const events = {
      ...noopEvents,
      onLevelApplied: () => undefined,
      onConfigApplied: ({ members }: typeof config) => void notifications.push(`config of ${members.length}`),
      onProgress: (index: number) => void notifications.push(`applied ${index}`),
    };
    new ApplyLoop(newTree(), LOG_ORIGIN, [change], clock, events).commitTo(1);
    expect(notifications).toEqual(['config of 1', 'applied 1']);
  });

  test('discards blocks of the old log that extend beyond an installed snapshot', () => {
    const loop = new ApplyLoop(newTree(), LOG_ORIGIN, [], clock, noopEvents);
    const stale: Block[] = [];
    for (let at = 1; at <= 4; at += 1) {
      const prev = stale[at - 2];
      stale.push(blockCodec.seal(prev === undefined ? LOG_ORIGIN : endOf(prev), 1, 'entries', 2, encodeBlockBody(at, [NOTHING])));
    }
    loop.onBlocksAppended(null, stale);
    // Install a snapshot of another leader's log up to index 6. That leader's next block covers a different range of indexes than the stale
    // block that follows index 6.
    const snapshotEnd = { index: 6, term: 2, chain: 7 };
    loop.restart(newTree(), snapshotEnd);
    const next = blockCodec.seal(snapshotEnd, 2, 'entries', 3, encodeBlockBody(9, [NOTHING]));
    loop.onBlocksAppended(null, [next]);
    loop.commitTo(9);
    expect(loop.position).toEqual(endOf(next));
  });

  test.each([
    ['small writes', '/', 1, 9],
    ['large writes', '/', 3_000, 2],
    ['failed writes', '/missing', 1, 2],
  ])('yields if %s become slow', (_, path, dataBytes, applied) => {
    const command = { kind: EntryKind.command, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };
    const operation = encodeOperation({ type: 'setData', path, data: new Uint8Array(dataBytes), version: -1 });
    const builder = new EntryGroupBuilder();
    for (let n = 0; n < 20; n += 1) builder.add(command, operation, 0, operation.length);
    const block = blockCodec.seal(LOG_ORIGIN, 1, 'entries', 20, encodeBlockBody(1_000, [builder.take(1, 1, 1)]));
    const tree = new Tree({ maxDataBytes: 3_000, maxMultiParts: 10, historyMaxBytes: 10_000 });
    const nowMs = (): number => 5 * Math.max(0, tree.appliedZxid - 1);
    const loop = new ApplyLoop(tree, LOG_ORIGIN, [block], { ...clock, nowMs }, noopEvents);
    loop.commitTo(20);
    expect(tree.appliedZxid).toBe(applied);
    loop.commitTo(20);
    expect(tree.appliedZxid).toBe(applied + 1);
  });

  test('applies a slow block over several ticks, each entry once and in order, and advances the applied index only at its end', () => {
    const ENTRIES = 10;
    const SLOW_MS = 5;
    const noop = { kind: EntryKind.noop, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };
    const builder = new EntryGroupBuilder();
    for (let n = 0; n < ENTRIES; n += 1) builder.add(noop, new Uint8Array(0), 0, 0);
    const quick = blockCodec.seal(LOG_ORIGIN, 1, 'noop', 1, new Uint8Array(0));
    const block = blockCodec.seal(endOf(quick), 1, 'entries', ENTRIES, encodeBlockBody(1_000, [builder.take(1, 1, 1)]));
    const next = blockCodec.seal(endOf(block), 1, 'noop', 1, new Uint8Array(0));
    const progressReports: [number, boolean][] = [];
    let nowMs = 0;
    const deferred: (() => void)[] = [];
    const applied: number[] = [];
    const indexes: number[] = [];
    const slow: Clock = { ...clock, nowMs: () => nowMs, defer: (fire) => void deferred.push(fire) };
    const loop: ApplyLoop = new ApplyLoop(newTree(), LOG_ORIGIN, [quick, block, next], slow, {
      ...noopEvents,
      onProgress: (index) => {
        progressReports.push([index, loop.isAtBlockEnd]);
      },
      onEntry: (zxid) => {
        nowMs += SLOW_MS;
        applied.push(zxid);
        indexes.push(loop.appliedIndex);
      },
    });
    loop.commitTo(ENTRIES + 2);
    let turns = 1;
    for (let fire = deferred.shift(); fire !== undefined; fire = deferred.shift()) {
      const before = applied.length;
      fire();
      turns += 1;
      expect(applied.length - before).toBeLessThanOrEqual(2);
    }
    expect(applied).toEqual(Array.from({ length: ENTRIES }, (_, n) => n + 2));
    expect(new Set(indexes)).toEqual(new Set([1]));
    expect(loop.appliedIndex).toBe(ENTRIES + 2);
    // Progress for the first block is reported while the second block is only partly applied. No snapshot may be taken at that point.
    expect(progressReports).toEqual([
      [1, false],
      [ENTRIES + 1, true],
      [ENTRIES + 2, true],
    ]);
    expect(turns).toBeGreaterThanOrEqual(ENTRIES / 2);
  });

  test('decodes a block only once, so the number of ticks grows linearly with its entries', () => {
    const ticksFor = (entries: number): number => {
      const noop = { kind: EntryKind.noop, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };
      const builder = new EntryGroupBuilder();
      for (let n = 0; n < entries; n += 1) builder.add(noop, new Uint8Array(0), 0, 0);
      const block = blockCodec.seal(LOG_ORIGIN, 1, 'entries', entries, encodeBlockBody(1_000, [builder.take(1, 1, 1)]));
      const fields = jest.spyOn(ByteReader.prototype, 'next');
      const deferred: (() => void)[] = [];
      const slow: Clock = { ...clock, nowMs: () => fields.mock.calls.length / 10, defer: (fire) => void deferred.push(fire) };
      const loop = new ApplyLoop(newTree(), LOG_ORIGIN, [block], slow, noopEvents);
      loop.commitTo(entries);
      for (const fire of deferred) fire();
      fields.mockRestore();
      expect(loop.appliedIndex).toBe(entries);
      return deferred.length + 1;
    };
    expect(ticksFor(30)).toBeGreaterThan(1);
    expect(ticksFor(300)).toBeLessThanOrEqual(10 * ticksFor(30));
  });

  test('an installed snapshot replaces a partly applied block', () => {
    const noop = { kind: EntryKind.noop, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };
    const builder = new EntryGroupBuilder();
    for (let n = 0; n < 4; n += 1) builder.add(noop, new Uint8Array(0), 0, 0);
    const block = blockCodec.seal(LOG_ORIGIN, 1, 'entries', 4, encodeBlockBody(1_000, [builder.take(1, 1, 1)]));
    let nowMs = 0;
    const deferred: (() => void)[] = [];
    const applied: number[] = [];
    const slow: Clock = { ...clock, nowMs: () => nowMs, defer: (fire) => void deferred.push(fire) };
    const onEntry = (zxid: number): void => {
      nowMs += 10;
      applied.push(zxid);
    };
    const loop = new ApplyLoop(newTree(), LOG_ORIGIN, [block], slow, { ...noopEvents, onEntry });
    loop.commitTo(4);
    expect(applied).toEqual([1]);
    const end = { index: 8, term: 1, chain: 3 };
    loop.restart(newTree(), end);
    for (let fire = deferred.shift(); fire !== undefined; fire = deferred.shift()) fire();
    const more = new EntryGroupBuilder();
    for (let n = 0; n < 2; n += 1) more.add(noop, new Uint8Array(0), 0, 0);
    loop.onBlocksAppended(null, [blockCodec.seal(end, 1, 'entries', 2, encodeBlockBody(1_000, [more.take(1, 1, 5)]))]);
    loop.commitTo(10);
    for (let fire = deferred.shift(); fire !== undefined; fire = deferred.shift()) fire();
    expect(applied).toEqual([1, 9, 10]);
    expect(loop.appliedIndex).toBe(10);
  });
});
