import { CallbackQueue, MemoryKeyValueStore } from '@grove/storage';
import { Tree } from '@grove/tree';
import { defaultEngineOptions } from '../defaults';
import type { Clock, Host } from '../ports';
import { Snapshots } from './snapshots';
import { treeOptions } from './tree-options';

const CONFIG = { members: [] };
const ended = (error: Error | null): void => {
  if (error !== null) throw error;
};

function opened(kv: MemoryKeyValueStore, queue: CallbackQueue): { readonly snapshots: Snapshots; readonly found: () => number | null } {
  const clock: Clock = {
    nowMs: () => 0,
    wallMs: () => 0,
    setTimer: () => undefined,
    clearTimer: () => undefined,
    defer: (fire) => queue.schedule({ kind: 'get', sync: false, bytes: 0 }, fire),
  };
  const host = {
    fatal: (_reason: string, error: Error | null) => ended(error),
    log: () => undefined,
    observe: { snapshot: () => undefined },
  };
  const snapshots = new Snapshots(kv, 3, clock, host as unknown as Host);
  snapshots.open(ended);
  queue.runAll();
  return {
    snapshots,
    found: () => {
      let index: number | null = null;
      snapshots.loadNewest(treeOptions({ ...defaultEngineOptions, replica: 1, initialMembers: [] }), (error, loaded) => {
        ended(error);
        index = loaded?.meta.index ?? null;
      });
      queue.runAll();
      return index;
    },
  };
}

test('discards the snapshots of a diverged state at any stage of writing, without compacting the log', () => {
  let completed = 0;
  for (let turns = 0; ; turns++) {
    const queue = new CallbackQueue();
    const kv = new MemoryKeyValueStore({ schedule: queue.schedule, random: () => 0.5 });
    const { snapshots } = opened(kv, queue);
    const tree = new Tree(treeOptions({ ...defaultEngineOptions, replica: 1, initialMembers: [] }));
    let [taken, discarded] = [0, false];
    const take = (): void => {
      snapshots.take(tree, { index: 0, term: 1, chain: 7 }, CONFIG, (error, stored) => {
        ended(error);
        if (stored !== null) taken += 1;
      });
    };
    take();
    let ran = 0;
    while (ran < turns && queue.runOne()) ran += 1;
    const before = taken;
    snapshots.stop();
    snapshots.distrustAfter(-1, (error) => {
      ended(error);
      discarded = true;
    });
    // After `stop`, this call must not start a new snapshot.
    take();
    queue.runAll();
    expect({ turns, discarded, taken }).toEqual({ turns, discarded: true, taken: before });
    kv.crash('all');
    const restarted = opened(kv, queue);
    // Until the next start, a completed snapshot is only marked.
    if (before > 0) expect(restarted.found()).toBe(0);
    restarted.snapshots.discardOutvoted(ended);
    queue.runAll();
    expect({ turns, found: restarted.found() }).toEqual({ turns, found: null });
    completed += before;
    if (ran < turns) break;
  }
  // Check that the last iterations covered discarding a snapshot that had already been reported as complete.
  expect(completed).toBeGreaterThan(0);
});

test('writes one slice of a snapshot per event loop iteration, so a chunk takes several iterations', () => {
  const SLICES = 10;
  const queue = new CallbackQueue();
  const kv = new MemoryKeyValueStore({ schedule: queue.schedule, random: () => 0.5 });
  const { snapshots } = opened(kv, queue);
  let left = SLICES;
  let bytes = 0;
  const cursor = {
    digest: 'd',
    release: () => undefined,
    next: (maxBytes: number): Uint8Array | null => {
      if (left === 0) return null;
      left -= 1;
      bytes += maxBytes;
      return new Uint8Array(maxBytes).fill(left);
    },
  };
  let chunks = 0;
  snapshots.take({ beginSnapshot: () => cursor } as unknown as Tree, { index: 7, term: 1, chain: 7 }, CONFIG, (error, stored) => {
    ended(error);
    chunks = stored?.chunks ?? 0;
  });
  for (let before = SLICES; ; before = left) {
    expect(before - left).toBeLessThanOrEqual(1);
    if (!queue.runOne()) break;
  }
  expect(left).toBe(0);
  expect(bytes / SLICES).toBeLessThanOrEqual(64 * 1024);
  expect(chunks).toBe(Math.ceil(bytes / (256 * 1024)));
});
