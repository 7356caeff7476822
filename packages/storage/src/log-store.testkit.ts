import type { Lineage } from '@grove/wire';
import type { Block, BlockType, ClusterConfig, LogPosition } from '@grove/raft';
import { blockCodec, endOf } from './block-codec';
import { JournaledStore } from './journaled-store';
import { LogStore, type LogStoreOptions, type OpenedLog } from './log-store';
import { CallbackQueue } from './testing/scheduling';
import { MemoryJournalFile } from './testing/memory-journal-file';
import { MemoryKeyValueStore } from './testing/memory-key-value-store';
import { MemoryTailMarkerFile } from './testing/memory-tail-marker-file';

/** Fixtures for the log store tests: a simulated machine and sample blocks. */

export const CLUSTER = 'test';

export const LINEAGE: Lineage = { id: 'c2', earlierIds: ['', 'c1'] };
export const CONFIG: ClusterConfig = {
  members: [{ id: 1, incarnation: 'one', voter: true, peerAddress: 'localhost:7421', clientAddress: 'localhost:7411' }],
};

export interface Machine {
  readonly queue: CallbackQueue;
  readonly kv: MemoryKeyValueStore;
  readonly tailMarker: MemoryTailMarkerFile;
  /** The simulated journal file, or null if the log writes directly to its key-value store. */
  readonly journal: MemoryJournalFile | null;
}

/** Size of the test journal, in pages. It is small enough that the journal wraps around every few batches. */
const JOURNAL_PAGES = 6;

export function makeMachine(random = (): number => 0.5, journaled = false): Machine {
  const queue = new CallbackQueue();
  const options = { schedule: queue.schedule, random };
  return {
    queue,
    kv: new MemoryKeyValueStore(options),
    tailMarker: new MemoryTailMarkerFile(options),
    journal: journaled ? new MemoryJournalFile(options, JOURNAL_PAGES) : null,
  };
}

/** Simulates a power loss. The arguments select which unsynced writes survive; the default is random. */
export function crash(
  machine: Machine,
  keep?: number | 'all' | 'none',
  tailMarkerKeep?: 'all' | 'none',
  journalKeep?: 'all' | 'none',
): void {
  machine.kv.crash(keep);
  machine.tailMarker.crash(tailMarkerKeep);
  machine.journal?.crash(journalKeep);
}

export type Formed = Extract<OpenedLog, { kind: 'formed' }>;

/** Starts opening the log, through the journal if the machine has one. */
export function beginOpen(
  machine: Machine,
  done: (error: Error | null, opened: OpenedLog | null) => void,
  onFailure: (error: Error) => void = () => undefined,
): void {
  const { kv, tailMarker, journal, queue } = machine;
  const options: LogStoreOptions = { clusterName: CLUSTER, onFailure };
  if (journal === null) return LogStore.open(kv, tailMarker, options, done);
  const { epoch } = journal;
  const later = (run: () => void): void => {
    queue.schedule({ kind: 'batch', sync: false, bytes: 0 }, () => {
      if (epoch === journal.epoch) run();
    });
  };
  const newGeneration = (): Uint8Array => Uint8Array.from({ length: 8 }, () => 1 + ((generation += 7) % 255));
  JournaledStore.open(kv, journal, { later, newGeneration, onFailure }, (error, opened) => {
    if (opened === null) return done(error, null);
    LogStore.open(opened.store, tailMarker, { ...options, lost: opened.lost }, done);
  });
}

let generation = 0;

export function tryOpen(machine: Machine, onFailure?: (error: Error) => void): OpenedLog {
  let result: OpenedLog | null = null;
  const failures: Error[] = [];
  beginOpen(
    machine,
    (error, opened) => {
      if (error !== null) failures.push(error);
      result = opened;
    },
    onFailure,
  );
  machine.queue.runAll();
  if (failures[0] !== undefined) throw failures[0];
  if (result === null) throw new Error('open never called back');
  return result;
}

export function open(machine: Machine, onFailure?: (error: Error) => void): Formed {
  const opened = tryOpen(machine, onFailure);
  if (opened.kind !== 'formed') throw new Error(`opened as ${opened.kind}: ${'reason' in opened ? opened.reason : ''}`);
  return opened;
}

/** Runs all pending callbacks and checks that `call` completed without an error. */
export function finish(machine: Machine, call: (done: (error: Error | null) => void) => void): void {
  let result: Error | null | undefined;
  call((error) => (result = error));
  machine.queue.runAll();
  if (result === undefined) throw new Error('the operation never called back');
  if (result !== null) throw result;
}

/** Returns a machine with an open, formatted log at term 1. */
export function formattedMachine(random?: () => number, journaled = false): Machine & { readonly store: LogStore } {
  const machine = makeMachine(random, journaled);
  const opened = tryOpen(machine);
  if (opened.kind !== 'empty') throw new Error('expected a new data directory to be empty');
  finish(machine, (done) => opened.store.format('one', CLUSTER, done));
  finish(machine, (done) => opened.store.persist({ term: 1, votedFor: 1 }, null, [], done));
  return { ...machine, store: opened.store };
}

/** Returns `count` consecutive blocks after `prev`, with 1, 2, 3, 1, … entries. `salt` varies the bodies. */
export function blocksAfter(prev: LogPosition, term: number, count: number, salt = 0): Block[] {
  const blocks: Block[] = [];
  let end = prev;
  for (let n = 0; n < count; n++) {
    const type: BlockType = n % 4 === 3 ? 'config' : 'entries';
    const body =
      type === 'config' ? blockCodec.encodeConfig(CONFIG) : Uint8Array.from({ length: 5 + n }, (_, i) => (salt + n * 7 + i) & 0xff);
    const block = blockCodec.seal(end, term, type, type === 'config' ? 1 : 1 + (n % 3), body);
    blocks.push(block);
    end = endOf(block);
  }
  return blocks;
}
