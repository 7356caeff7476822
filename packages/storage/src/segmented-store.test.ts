import { seededRandom } from '@grove/test-kit';
import type { Block, LogPosition } from '@grove/raft';
import { endOf, LOG_ORIGIN } from './block-codec';
import { JournaledStore } from './journaled-store';
import { firstIndexOf, RECORDS_END, RECORDS_START } from './log-keys';
import { LogStore, type OpenedLog } from './log-store';
import { blocksAfter, CLUSTER, CONFIG, crash, finish, formattedMachine, tryOpen, type Formed } from './log-store.testkit';
import type { KeyValueStore, SegmentDirectory } from './ports';
import { SegmentedStore } from './segmented-store';
import { MemoryKeyValueStore } from './testing/memory-key-value-store';

const LEVEL = 3;

function unexpected(error: Error | null): void {
  if (error !== null) throw error;
}

/** A formatted data directory whose log segments hold only a few blocks each. */
class SegmentedLogFixture {
  readonly machine;
  readonly segments = new Map<number, MemoryKeyValueStore>();
  hasCapacity = true;
  private boot = 0;

  constructor(
    private readonly random = seededRandom(1),
    { level = LEVEL, journaled = false } = {},
  ) {
    this.machine = formattedMachine(random, journaled);
    this.machine.store.noteLevel(level);
    this.machine.queue.runAll();
  }

  /** Simulates a power loss and reopens the log. */
  restart(): Formed {
    const { kv, tailMarker, journal, queue } = this.machine;
    this.boot += 1;
    crash(this.machine);
    for (const segment of this.segments.values()) segment.crash();
    const results: (OpenedLog | null)[] = [];
    const openLog = (store: KeyValueStore, lost: string | null): void =>
      LogStore.open(store, tailMarker, { clusterName: CLUSTER, levelMax: LEVEL, lost, onFailure: unexpected }, (_, opened) =>
        results.push(opened),
      );
    SegmentedStore.open(kv, this.segmentDirectory(), { segmentBytes: 300, level: LEVEL, onFailure: unexpected }, (error, store) => {
      if (store === null) return unexpected(error);
      if (journal === null) return openLog(store, null);
      const options = { later: this.later, newGeneration: () => new Uint8Array(8).fill(this.boot), onFailure: unexpected };
      JournaledStore.open(store, journal, options, (failure, opened) =>
        opened === null ? unexpected(failure) : openLog(opened.store, opened.lost),
      );
    });
    queue.runAll();
    const [opened] = results;
    if (opened?.kind !== 'formed') throw new Error(`opened as ${opened?.kind}`);
    return opened;
  }

  append(store: LogStore, count: number): Block[] {
    const blocks = blocksAfter(store.logEnd, 1, count);
    for (const block of blocks) finish(this.machine, (done) => store.persist(null, null, [block], done));
    return blocks;
  }

  private readonly later = (run: () => void): void => {
    const { boot } = this;
    this.machine.queue.schedule({ kind: 'get', sync: false, bytes: 0 }, () => {
      if (boot !== this.boot) return;
      if (this.random() < 0.5) this.later(run);
      else run();
    });
  };

  private segmentDirectory(): SegmentDirectory {
    const { segments, later, random } = this;
    const read: SegmentDirectory['read'] = (number, done) =>
      later(() => {
        // The simulated close does not sync the segment, because closing RocksDB does not sync either.
        const segment = segments.get(number);
        if (segment !== undefined) segment.close = (closed) => later(() => closed(null));
        done(null, segment ?? null);
      });
    return {
      numbers: [...segments.keys()],
      read,
      open: (number, done) => {
        if (this.hasCapacity && !segments.has(number))
          segments.set(number, new MemoryKeyValueStore({ schedule: this.machine.queue.schedule, random }));
        read(number, done);
      },
      remove: (number, done) =>
        later(() => {
          segments.delete(number);
          done(null);
        }),
    };
  }
}

const contentOf = (start: LogPosition, blocks: readonly Block[]): string => [start, ...blocks].map(({ chain }) => chain).join();

test.each([false, true])(
  'random power loss during appends, truncations, compactions and resets keeps all acknowledged writes (journal: %s)',
  (journaled) => {
    for (let seed = 1; seed <= 8; seed++) {
      const random = seededRandom(seed);
      const below = (bound: number): number => Math.floor(random() * bound);
      const volume = new SegmentedLogFixture(random, { journaled });
      let possible = [contentOf(LOG_ORIGIN, [])];
      for (let boot = 0; boot < 30; boot++) {
        const { store, damage, logStart, ...opened } = volume.restart();
        let { blocks } = opened;
        expect({ seed, boot, damage, isKnown: possible.includes(contentOf(logStart, blocks)) }).toEqual({
          seed,
          boot,
          damage: null,
          isKnown: true,
        });
        possible = [contentOf(logStart, blocks)];
        for (let steps = below(30); steps > 0; steps--) {
          const own = possible.length;
          const done = (error: Error | null): void => {
            unexpected(error);
            possible.fill('', 0, own);
          };
          const kind = below(30);
          const at = below(blocks.length);
          const block = blocks[at];
          if (block === undefined || kind > 4) {
            const more = blocksAfter(store.logEnd, 1, 1 + below(3), steps);
            store.persist(null, null, more, done);
            blocks = [...blocks, ...more];
          } else if (kind > 2) {
            store.compactTo(endOf(block), done);
            blocks = blocks.slice(at + 1);
          } else if (kind > 0) {
            const other = blocksAfter(store.blockEndAtOrBefore(block.firstIndex - 1), 1, below(3), 99);
            store.persist(null, block.firstIndex, other, done);
            blocks = [...blocks.slice(0, at), ...other];
          } else {
            store.resetTo({ index: block.lastIndex + below(9), term: 1, chain: steps }, CONFIG, done);
            blocks = [];
          }
          possible.push(contentOf(store.logStart, blocks));
          store.loadBlocks(blocks[below(blocks.length)]?.firstIndex ?? 0, 1_000, unexpected);
          for (let turns = below(16); turns > 0; turns--) volume.machine.queue.runOne();
        }
      }
      expect(Math.max(...volume.segments.keys())).toBeGreaterThan(20);
    }
  },
);

test.each([false, true])(
  'reads blocks across segments, and compaction deletes segments without further writes (journal: %s)',
  (journaled) => {
    const volume = new SegmentedLogFixture(undefined, { journaled });
    const { store } = volume.restart();
    const blocks = volume.append(store, 40);
    expect(volume.segments.size).toBeGreaterThan(5);
    const loaded = jest.fn();
    store.loadBlocks(1, Infinity, loaded);
    volume.machine.queue.runAll();
    expect(loaded).toHaveBeenCalledWith(null, blocks);
    finish(volume.machine, (done) => store.compactTo(store.logEnd, done));
    expect(volume.segments.size).toBeLessThanOrEqual(2);
    expect(volume.machine.kv.dump().filter(({ key }) => firstIndexOf(key) !== null)).toEqual([]);
  },
);

test.each([
  ['one in the middle', (number: number) => number === 3],
  ['the newest', (number: number) => number > 5],
  ['all', () => true],
])('lost segments count as corruption, and the log can be repaired: %s', (_, isLost) => {
  const volume = new SegmentedLogFixture();
  const before = volume.restart().store;
  volume.append(before, 40);
  finish(volume.machine, (done) => before.syncTailMarker(() => done(null)));
  for (const number of volume.segments.keys()) if (isLost(number)) volume.segments.delete(number);
  const { store, damaged, blocks } = volume.restart();
  expect(damaged).toBe(true);
  const more = volume.append(store, 10);
  finish(volume.machine, (done) => store.markRepaired(done));
  expect(volume.restart()).toMatchObject({ damaged: false, blocks: [...blocks, ...more] });
});

test.each([
  [1, 'formed'],
  [LEVEL, 'refused'],
])('a version without log segments opens a data directory at feature level %i as %s', (level, kind) => {
  const volume = new SegmentedLogFixture(undefined, { level });
  const blocks = volume.append(volume.restart().store, 40);
  expect(tryOpen(volume.machine)).toMatchObject(kind === 'formed' ? { kind, damaged: false, blocks } : { kind });
});

test('keeps writing to the newest segment if there is no space for another', () => {
  const volume = new SegmentedLogFixture();
  const { store } = volume.restart();
  volume.hasCapacity = false;
  const blocks = volume.append(store, 20);
  volume.hasCapacity = true;
  blocks.push(...volume.append(store, 20));
  expect(volume.segments.size).toBeGreaterThan(0);
  expect(volume.restart()).toMatchObject({ damaged: false, blocks });
});

test('a newest segment without metadata counts as corruption, not as a lost identity, and its blocks never reappear', () => {
  const volume = new SegmentedLogFixture();
  const before = volume.restart().store;
  volume.append(before, 40);
  finish(volume.machine, (done) => before.syncTailMarker(() => done(null)));
  for (const [number, segment] of volume.segments) if (number > 3) segment.dropRange(RECORDS_START, RECORDS_END);
  const { store, damaged, blocks } = volume.restart();
  expect(damaged).toBe(true);
  const more = volume.append(store, 10);
  finish(volume.machine, (done) => store.markRepaired(done));
  expect(volume.restart()).toMatchObject({ damaged: false, blocks: [...blocks, ...more] });
});
